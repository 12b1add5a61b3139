package catalogues

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Applications copy values into other columns: the name of a customer into the shipping name of an order, or an address into a
// tsvector. No catalog shows that. So the texts of each table of an SQL database are compared with the hidden ones, once: in
// the first run of a job, when the table appears, and when the job changes what it hides.
//
// The search reads a sample. It misses values that are encoded or cut, that are in only a few rows, or that are copied later.

const (
	// sampledRows limits what is read of each table for its shown columns.
	sampledRows = 1000
	// tablesAtOnce limits the connections of the search.
	tablesAtOnce = 4
)

// ComparesValues reports whether a job with many tables hides columns whose values other columns may have.
func ComparesValues(spec *job.Spec, registry *plugins.Registry) bool {
	conceals := func(r job.Rule) bool { return len(transform.Steps(r.Transforms).Concealed()) > 0 }
	return spec.Dialect == plugins.DialectNative && (Conceals(spec) || slices.ContainsFunc(spec.Rules, conceals)) &&
		spec.ReaderTraits(registry).IsSQLDatabase && !spec.ReadsHistory(registry)
}

var dateInCommand = lazyregexp.New(`\b(19|20)\d\d-?\d\d-?\d\d\b`)

// comparedName is the name under which the state folder knows the tables that have passed the search. It changes with the
// columns that the job hides or computes, but not with a date in the target of a command.
func comparedName(spec *job.Spec) string {
	undated := *spec
	undated.Arguments = dateInCommand().ReplaceAllString(strings.ReplaceAll(spec.Arguments, "_", " "), "")
	sum := sha256.New()
	for _, r := range slices.Concat([]job.Rule{{Transforms: spec.Transforms}}, spec.Rules) {
		for _, step := range r.Transforms {
			fmt.Fprintln(sum, r.Match, transform.Steps{step}.Concealed())
			for _, c := range step.Columns {
				fmt.Fprintln(sum, c.Name)
			}
		}
	}
	return fmt.Sprintf("compared-%.6x-%s", sum.Sum(nil), undated.SeriesName())
}

// NoteCompared follows GuardTables in a run, so that later runs do not compare the same tables again.
func NoteCompared(ctx context.Context, o Options, root checkpoint.Root, list *checkpoint.TableList) error {
	if !ComparesValues(o.Spec, o.Registry) {
		return nil
	}
	var names []string
	for _, t := range list.Tables {
		for _, source := range t.Sources {
			if t.Refusal == "" && !t.StaysNew {
				names = append(names, fullName(source))
			}
		}
	}
	slices.Sort(names)
	return root.PutKnownTables(ctx, comparedName(o.Spec), append([]string{}, names...))
}

// copiedColumns are the shown columns of a table that have hidden values.
type copiedColumns struct {
	table *job.Table
	names []string
	// origin is the hidden column of the first one, as TABLE.COLUMN.
	origin string
}

func (c copiedColumns) text() string {
	return fmt.Sprintf("the job hides %s, but %s.%s has the same values", c.origin, c.table.Name, c.names[0])
}

// qualified returns the names with that of their table, for a question about a whole run.
func (c copiedColumns) qualified() (names []string) {
	for _, name := range c.names {
		names = append(names, c.table.Name+"."+name)
	}
	return names
}

// refuseCopiedValues gives a Refusal to each table that would show hidden values in another column. It refuses the whole
// job instead if the job has not run yet, or needs an empty target, so that its correction finds the target untouched.
func (g newTableGuard) refuseCopiedValues(ctx context.Context) error {
	compared, err := g.root.KnownTables(ctx, comparedName(g.Spec))
	if err != nil {
		return err
	}
	var open []*job.Table
	hasRun := g.hasState
	for i := range g.list.Tables {
		t := &g.list.Tables[i]
		isOpen := func(source plugins.Table) bool {
			_, isCompared := slices.BinarySearch(compared, fullName(source))
			return !isCompared
		}
		if t.Refusal != "" || !slices.ContainsFunc(t.Sources, isOpen) {
			continue
		}
		if !g.hasState && g.traceOf(ctx, *t) == ownRecord { // each run may have a new machine
			hasRun = true
			continue
		}
		open = append(open, t)
	}
	found, err := g.findCopiedValues(ctx, open)
	if err == nil {
		found, err = g.withoutAnswered(ctx, found)
	}
	if len(found) == 0 || err != nil {
		return err
	}
	if !hasRun || compared == nil && g.Spec.Setting.RequireEmptyTarget {
		return g.refusalOfRun(found)
	}
	for _, c := range found {
		c.table.Refusal, c.table.Question = c.text(), question.ShownColumn.AboutColumns(c.names).Asked()
		c.table.Hint, c.table.Advice = g.adviceForCopies([]copiedColumns{c}).Fields()
	}
	return nil
}

// findCopiedValues compares some tables with the hidden texts of all. It returns only errors that can pass, because the run of
// a table reports the others.
func (g newTableGuard) findCopiedValues(ctx context.Context, open []*job.Table) ([]copiedColumns, error) {
	if len(open) == 0 {
		return nil, nil
	}
	var hidden []holder
	for _, t := range g.list.Tables {
		if concealed := g.stepsOf(t.Rule).Concealed(); len(concealed) > 0 && t.Refusal == "" {
			h, err := g.textsOf(ctx, t, func(name string) bool { return hasName(concealed, name) })
			if mayPass(err) {
				return nil, err
			}
			hidden = append(hidden, h)
		}
	}
	index, origins, err := g.indexValues(ctx, hidden)
	if mayPass(err) {
		return nil, err
	} else if index.IsEmpty() {
		return nil, nil
	}
	found := make([]copiedColumns, len(open))
	err = parallel.Each(ctx, tablesAtOnce, open, func(ctx context.Context, i int, t *job.Table) error {
		steps := g.stepsOf(t.Rule)
		shown, err := g.textsOf(ctx, *t, func(name string) bool { return !steps.Hides(name) })
		comparisons, readErr := g.compareWith(ctx, index, shown, sampledRows)
		if err = errors.Join(err, readErr); mayPass(err) {
			return err
		}
		found[i].table = t
		for at, comparison := range comparisons {
			if origin, isCopied := comparison.Origin(); isCopied {
				if found[i].names == nil {
					found[i].origin = origins[origin]
				}
				found[i].names = append(found[i].names, shown.columns[at].Name)
			}
		}
		return nil
	})
	return slices.DeleteFunc(found, func(c copiedColumns) bool { return c.names == nil }), err
}

func mayPass(err error) bool { return err != nil && plugins.ClassOf(err) == plugins.Transient }

// textsOf returns those wanted columns of a table that have texts or JSON.
func (o Options) textsOf(ctx context.Context, t job.Table, isWanted func(name string) bool) (holder, error) {
	columns, err := o.describeTable(ctx, t)
	return holder{t, slices.DeleteFunc(columns, func(c plugins.Column) bool {
		return c.Kind != plugins.KindString && c.Kind != plugins.KindJSON || !isWanted(c.Name)
	})}, err
}

// withoutAnswered leaves out the tables whose columns a person has let pass. The first table of a run keeps the answer to a
// question about the whole run.
func (g newTableGuard) withoutAnswered(ctx context.Context, found []copiedColumns) (open []copiedColumns, _ error) {
	first := g.list.Tables[0]
	first.Refusal = ""
	for _, c := range found {
		q, err := g.askAboutColumns(ctx, g.root, first, c.qualified())
		if q != nil {
			q, err = g.askAboutColumns(ctx, g.root, *c.table, c.names)
		}
		if err != nil {
			return nil, err
		}
		if q != nil {
			open = append(open, c)
		}
	}
	return open, nil
}

func (g newTableGuard) refusalOfRun(found []copiedColumns) error {
	var names []string
	for _, c := range found {
		names = append(names, c.qualified()...)
	}
	text := found[0].text()
	if len(names) > 1 {
		text += ". Hidden values are also in " + job.Lack{Count: len(names) - 1, Names: names[1:]}.Some()
	}
	refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonHiddenValues, Op: "transform", Err: errors.New(text)}
	return question.ShownColumn.AboutColumns(names).Mark(refusal.WithAdvice(remedy.Join("; ", remedy.Hint("%s", remedy.NothingChanged), g.adviceForCopies(found))))
}

func (g newTableGuard) adviceForCopies(found []copiedColumns) plugins.Advice {
	var masks, keeps []plugins.Advice
	for _, c := range found {
		for _, name := range c.names {
			table := c.table.Sources[0].Name
			masks = append(masks, remedy.Hint("%s", remedy.Mask.To(name).For(table)))
			keeps = append(keeps, remedy.Hint("%s", keepColumn(table, name)))
		}
	}
	return remedy.Hint("mask or drop these values too: %s. %s: %s", remedy.Join(" ", masks...), asItIs, remedy.Join(" ", keeps...))
}
