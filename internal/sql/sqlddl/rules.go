package sqlddl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// This file designs what only createWith all copies: checks, other indexes, generated columns and custom types.

// Rule is a check, or an index that a plugins.Index cannot describe. Its text is in the words of the target.
type Rule struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Text is the condition of a check. For another kind it follows the names of the index and its table.
	Text string `json:"text"`
	// Attributes follow the condition of a check.
	Attributes string `json:"attributes,omitempty"`
	Unique     bool   `json:"unique,omitempty"`
	// Columns are all that it reads.
	Columns []string `json:"columns,omitempty"`
}

// The values of Rule.Kind. A RuleConstraint is an index that is declared as a constraint, such as an exclusion constraint.
const (
	RuleCheck      = "check"
	RuleIndex      = "index"
	RuleConstraint = "constraint"
)

// NotValid ends the attributes of a check or a foreign key that rows of the source may violate.
const NotValid = "NOT VALID"

// IsNotValid reports whether rows of the source may violate the rule.
func (r Rule) IsNotValid() bool { return strings.HasSuffix(r.Attributes, NotValid) }

// ComparesRows reports whether one row can make the rule refuse another.
func (r Rule) ComparesRows() bool { return r.Unique || r.Kind == RuleConstraint }

// String names the rule for messages, as in "check constraint c".
func (r Rule) String() string {
	if r.Kind == RuleCheck {
		return "check constraint " + r.Name
	}
	return "index " + r.Name
}

func (r Rule) omissionKind() omission.Kind {
	return pick.If(r.Kind == RuleCheck, omission.Check, omission.Index)
}

// RuleKeeper is a Dialect whose tables can have rules, generated columns and custom types. Its Inspect returns the Kind
// and the Name of each rule.
type RuleKeeper interface {
	AddRule(t *Table, r Rule) []string
	DropRule(t *Table, r Rule) []string
}

// GenerationFitter is a RuleKeeper that asks the server about each generated column of a design.
type GenerationFitter interface {
	// FitGenerated returns the generation that the server can do in its place, or why it has none.
	FitGenerated(ctx context.Context, query Query, t *Table, g plugins.Generated) (fit plugins.Generated, whyNot string, err error)
}

// rulesOf returns the rules of a definition, with its names.
func rulesOf(d *plugins.Definition) (rules []Rule) {
	for _, c := range d.Checks {
		rules = append(rules, Rule{Kind: RuleCheck, Name: c.Name, Text: c.Expression, Attributes: c.Attributes, Columns: c.Columns})
	}
	for _, index := range d.OtherIndexes {
		r := Rule{Kind: RuleIndex, Name: index.Name, Text: index.Text, Unique: index.Unique, Columns: index.Columns}
		if index.IsConstraint {
			r.Kind = RuleConstraint
		}
		rules = append(rules, r)
	}
	return rules
}

// StoredRule returns a designed rule under the name that it has in a table. ok is false if the table lacks it.
func (t *Table) StoredRule(traits Traits, designed Rule) (stored Rule, ok bool) {
	var names []string
	for _, r := range t.Rules {
		if (r.Kind == RuleCheck) == (designed.Kind == RuleCheck) {
			names = append(names, r.Name)
		}
	}
	for _, index := range t.Indexes {
		if designed.Kind != RuleCheck {
			names = append(names, index.Name)
		}
	}
	i := slices.IndexFunc(names, func(name string) bool { return traits.IsNamed(t.Name.Name, name, designed.Name) })
	if i >= 0 {
		designed.Name = names[i]
	}
	return designed, i >= 0
}

// MissingRules returns those of some rules that a table lacks, although it has their columns.
func (t *Table) MissingRules(traits Traits, rules []Rule) []Rule {
	return slices.DeleteFunc(slices.Clone(rules), func(r Rule) bool {
		_, isThere := t.StoredRule(traits, r)
		return isThere || !t.hasColumns(r.Columns)
	})
}

// mayRenew reports whether each column may get another form than an earlier run has given it.
func (r Request) mayRenew() bool {
	return r.IsNew || r.Rebuild || r.CanRebuild && r.Known != nil && r.With(WithSchema)
}

// madeColumn returns what an earlier run has made of a column. It is zero if there is none, or if a rebuild starts afresh.
func (r Request) madeColumn(name string) Column {
	if r.Rebuild {
		return Column{}
	}
	return *cmp.Or(r.Known.design().Column(name), new(Column))
}

// isFresh reports whether a column may get the rules of its source. An existing one keeps its form, so that an upgrade of
// weft rebuilds no table.
func (r Request) isFresh(name string) bool {
	switch {
	case !r.WithRules():
		return false
	case r.mayRenew():
		return true
	case r.Known == nil:
		return false
	case r.Known.Design != nil:
		return r.Known.Design.Column(name) == nil
	}
	_, isMade := r.Known.Types[name]
	return !isMade
}

// MayRetype reports whether a column of the target may have a custom or a translated type.
func (r Request) MayRetype(name string) bool { return r.isFresh(name) || r.madeColumn(name).IsCustom }

// keepAllowedRules removes from column i of the source what the target's column may not get.
func (d *designer) keepAllowedRules(i int) {
	c, name := &d.source.Columns[i], d.table.Columns[i].Name
	_, keepsRules := d.dialect.(RuleKeeper)
	isPossible, was := keepsRules && d.sameSystem, d.madeColumn(name)
	if !isPossible || !d.MayRetype(name) {
		c.CustomType = nil
	}
	if !isPossible || !d.isFresh(name) && was.Generated == nil {
		c.Generated = nil
	}
	if c.Identity != nil {
		c.Identity = new(*c.Identity)
		c.Identity.IsAlways = c.Identity.IsAlways && isPossible && (d.isFresh(name) || was.isAlways())
	}
}

// whyUnlike says how column i differs from that of the source, so that an expression of the source may not hold for
// it; "" if it does not differ.
func (d *designer) whyUnlike(i int) string {
	c := d.table.Columns[i]
	switch {
	case !d.sameSystem: // the translation has looked at it
		return ""
	case c.IsOverridden, !c.IsGiven:
		return fmt.Sprintf("column %q has another type in the target", c.Name)
	case c.Name != c.Source.Name:
		return fmt.Sprintf("column %q has another name in the target", c.Source.Name)
	case c.Collation == "" && (d.Definition.Columns[i].Collation != "" || omission.Has(&d.source, omission.Collation, c.Source.Name)):
		return fmt.Sprintf("column %q has another collation in the target", c.Name)
	}
	return ""
}

// whyAnyUnlike returns the first answer of whyUnlike for the columns that isRead selects by the reader's names.
func (d *designer) whyAnyUnlike(isRead func(name string) bool) string {
	for i, c := range d.Columns {
		if why := d.whyUnlike(i); why != "" && isRead(c.Name) {
			return why
		}
	}
	return ""
}

// addGenerated lets the target compute each generated column whose values it can reproduce.
func (d *designer) addGenerated(ctx context.Context, query Query) (err error) {
	for i := range d.table.Columns {
		c, generated := &d.table.Columns[i], d.source.Columns[i].Generated
		if generated == nil {
			continue
		}
		why := d.whyAnyUnlike(func(name string) bool {
			return name == c.Source.Name || schemachange.Mentions(generated.Expression, name)
		})
		if why == "" && slices.Contains(d.table.IdentifyingKey(), c.Name) && (!d.table.IsExact || d.KeepsOldRows) {
			why = "weft finds the rows by it"
		}
		if fitter, ok := d.dialect.(GenerationFitter); ok && why == "" {
			generated = new(*generated)
			if *generated, why, err = fitter.FitGenerated(ctx, query, d.table, *generated); err != nil {
				return err
			}
		}
		omission.Remove(&d.source, omission.Expression, c.Source.Name)
		if why != "" {
			d.report(Warning("", "generated column %q becomes a plain one: %s", c.Name, why))
			continue
		}
		c.Generated, c.Default = generated, ""
	}
	return nil
}

// addRules follows addIndexes. A rule replaces the plain index that only approximates it.
func (d *designer) addRules() {
	if _, keepsRules := d.dialect.(RuleKeeper); !keepsRules || !d.WithRules() {
		return
	}
	for _, r := range rulesOf(&d.source) {
		d.addRule(r)
	}
}

// addRule takes a rule with the reader's names of its columns.
func (d *designer) addRule(r Rule) {
	subject, sourceName, read := r.String(), r.Name, r.Columns
	r.Columns = d.targetNames(read)
	if r.Kind == RuleCheck {
		r.Name = d.objectName(r.Name, "chk", r.Columns, d.traits.CheckNamesInSchema)
	} else {
		r.Name = d.objectName(r.Name, "idx", r.Columns, d.traits.IndexNamesInSchema)
	}
	isPlainTwin := func(index plugins.Index) bool { return r.Kind != RuleCheck && index.Name == r.Name }
	hasTwin := slices.ContainsFunc(d.table.Indexes, isPlainTwin)
	why := d.whyAnyUnlike(func(name string) bool { return slices.Contains(read, name) })
	mayMeetOldRows := d.KeepsOldRows || d.MissesDeletes && !d.With(WithSchema)
	if why == "" && (mayMeetOldRows && r.ComparesRows() || d.KeepsOldRows && r.IsNotValid()) {
		why = "the table keeps rows that the source has deleted, and these could violate it"
	}
	switch {
	case len(r.Columns) < len(read):
	case hasTwin && (why != "" || !d.mayRenew() && slices.ContainsFunc(d.Known.design().Indexes, isPlainTwin)):
	case why != "":
		omission.Remove(&d.source, r.omissionKind(), sourceName)
		d.report(NotCopied("", subject, "%s", why))
	default:
		omission.Remove(&d.source, r.omissionKind(), sourceName)
		d.table.Indexes = slices.DeleteFunc(d.table.Indexes, isPlainTwin)
		d.table.Rules = append(d.table.Rules, r)
	}
}
