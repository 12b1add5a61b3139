package cutover

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// A dry run and a preparation try what the cut-over does after the mark, and compare the dumps of both sides. The cut-over
// itself does neither, because that would add to the downtime.

// rehearse corrects the missing objects of the report by what the target really takes.
func (c *cutover) rehearse(ctx context.Context) (r schemacopy.Rehearsal, err error) {
	if !c.onlyChecks() || !c.comparesDefinitions() || c.list == nil {
		return r, nil
	}
	c.Step("rehearsing the cut-over")
	if r, err = schemacopy.Rehearse(ctx, c.schemaOptions(), c.list); err != nil {
		return r, err
	}
	isTried := map[[2]string]bool{}
	for _, m := range slices.Concat(r.Passed, r.Missing) {
		isTried[[2]string{m.Plural(), m.Name}] = true
	}
	report := c.report
	report.Missing = slices.DeleteFunc(report.Missing, func(item catalogues.Item) bool { return isTried[[2]string{item.Kind, item.Name}] })
	for _, m := range r.Missing {
		item := catalogues.ItemOf(m)
		report.Missing = append(report.Missing, item)
		if !c.accepts(item) {
			report.SourceSQL.add(m.SourceSQL)
			report.TargetSQL.add(m.TargetSQL...)
		}
	}
	var untried []catalogues.Item
	for _, m := range r.Untried {
		untried = append(untried, catalogues.ItemOf(m))
	}
	c.refuseUntried(untried)
	return r, nil
}

// untriedKind names the checks that a dry run could not make. None of them counts as passed, unless the user accepts that.
const untriedKind = "untried"

func (c *cutover) refuseUntried(steps []catalogues.Item) {
	if steps != nil && !c.awaitsCopy() { // a step may need a table that is not copied yet
		c.refuseUnchecked("weft could not try "+missingText(steps), "such a step has no harmless trial, its table was in use, "+
			"or it takes more than two seconds, which adds to the downtime. Repeat the command with --prepare")
	}
}

func (c *cutover) refuseUnchecked(text, hint string) {
	if c.accepts(catalogues.Item{Kind: untriedKind, Name: text}) {
		c.report.noteOnce(Finding{Kind: untriedKind, Text: text})
		return
	}
	hint += ". --accept-missing=" + strings.Join(append(slices.Clone(c.Accepted), untriedKind), ",") + " takes the risk"
	c.report.Problems = append(c.report.Problems, Finding{Kind: untriedKind, Text: text, Hint: hint})
}

// printedKind begins the kind of an item that only the dumps show to differ.
const printedKind = "printed"

// shownPrinted is the number of such items that get a problem of their own.
const shownPrinted = 10

// refusePrinted adds the problems "printed".
func (c *cutover) refusePrinted(r schemacopy.Rehearsal) {
	report := c.report
	if r.WhyNotDumped != nil {
		c.refuseUnchecked("no dump has confirmed the schema: "+r.WhyNotDumped.Error(), "remove that cause")
	}
	var translated, rest []catalogues.Item
	shown := 0
	for _, d := range r.Printed {
		item := catalogues.ItemOf(d.Missing)
		if d.Way == schemacopy.Translated {
			translated = append(translated, item)
			continue
		}
		item.Kind = printedKind + " " + item.Kind
		report.Missing = append(report.Missing, item)
		if c.accepts(item) || shown == shownPrinted {
			rest = append(rest, item)
			continue
		}
		shown++
		report.Problems = append(report.Problems, Finding{Kind: printedKind, Text: "the dumps differ in " + d.Kind + " " + d.Name + ": " + d.Reason,
			Hint: "change it in the target, or add --accept " + remedy.ShellWord(d.Name)})
	}
	c.refuseItems(printedKind, rest, "the dumps differ in ", "--missing-sql FILE writes both forms", "keeps them as they are")
	if translated != nil {
		report.Notes = append(report.Notes, Finding{Kind: printedKind, Text: "the target's server prints another form of " + missingText(translated),
			Hint: translated[0].Name + ": " + translated[0].Reason})
	}
}
