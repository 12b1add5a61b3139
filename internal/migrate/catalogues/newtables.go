package catalogues

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// GuardTables is RefuseLeaks for the list of a run. It also gives a Refusal to each new table that would show a column
// which the job hides in another table, or values that it hides. The other tables go on, except in the first run of a job.
func GuardTables(ctx context.Context, o Options, root checkpoint.Root, list *checkpoint.TableList) error {
	members, err := searchLeaks(ctx, o, o.Spec.ForTables(list.Tables))
	if err != nil {
		return err
	}
	if err := refuseRenamedTables(ctx, o, root, list); err != nil {
		return err
	}
	comparesValues := ComparesValues(o.Spec, o.Registry)
	if !HidesInRules(o.Spec) && !comparesValues {
		return nil
	}
	known, err := root.KnownTables(ctx, o.Spec.SeriesName())
	if err != nil {
		return err
	}
	list.Doubts = map[string]plugins.Finding{}
	g := newTableGuard{newLookalikeSearch(o, list.Tables, members), root, list, known != nil, map[string]trace{}}
	for i := range list.Tables {
		if err := g.check(ctx, &list.Tables[i]); err != nil {
			return err
		}
	}
	if comparesValues {
		return cmp.Or(g.refuseCopiedValues(ctx), ctx.Err())
	}
	return ctx.Err()
}

// newTableGuard is the state of GuardTables.
type newTableGuard struct {
	*lookalikeSearch
	root checkpoint.Root
	list *checkpoint.TableList
	// hasState says that the state folder knows the job's previous run. Otherwise only the target can tell which tables are new.
	hasState bool
	traces   map[string]trace // by the name of the table
}

func (g newTableGuard) check(ctx context.Context, t *job.Table) error {
	hasNewSource := slices.ContainsFunc(t.Sources, func(source plugins.Table) bool { return isNew(g.list, source) })
	if t.Refusal != "" || len(t.Sources) == 0 || g.hasState && !hasNewSource || !g.mayShow(*t) {
		return nil
	}
	columns, err := g.columnsOf(ctx, *t)
	if err != nil && (plugins.ClassOf(err) == plugins.Transient || plugins.ReasonOf(err) == plugins.ReasonAuth) {
		return err
	}
	found := g.find(ctx, *t, columns, func(*hidingRule, string) bool { return true })
	if found == nil && len(columns) > 0 {
		return nil
	}
	if !g.hasState {
		ofJob := g.bestTrace(ctx, found)
		if g.traceOf(ctx, *t) >= max(ofJob, someRows) {
			return nil
		}
		if ofJob == noTrace && found != nil {
			return g.judgeFirstRun(*t, found)
		}
		for _, source := range t.Sources {
			g.list.New = append(g.list.New, fullName(source))
		}
		slices.Sort(g.list.New)
	}
	switch {
	case err != nil: // the table stays new, so the next run looks again
		t.Refusal = err.Error()
		t.Hint, t.Advice = remedy.OfError(err).Fields()
	case found == nil:
		t.StaysNew = true
	default:
		return g.judgeValues(ctx, t, columns)
	}
	return nil
}

// judgeValues refuses a new table that the names of its columns accuse, unless its values or a person clear it.
func (g newTableGuard) judgeValues(ctx context.Context, t *job.Table, columns map[string]bool) error {
	values := g.newValueCheck(*t)
	var passed []string
	isSuspect := func(r *hidingRule, name string) bool { return !hasName(passed, name) && values.isSuspect(ctx, r, name) }
	found := g.find(ctx, *t, columns, isSuspect)
	for found != nil {
		var err error
		if t.Question, err = g.askAboutColumns(ctx, g.root, *t, found.columns); err != nil {
			return err
		}
		if t.Question != nil {
			break
		}
		passed = append(passed, found.columns...)
		found = g.find(ctx, *t, columns, isSuspect)
	}
	if found == nil {
		t.StaysNew = values.hasEmptyColumn
		return nil
	}
	t.Refusal = found.text("the new table " + t.Name)
	if values.evidence != "" {
		t.Refusal += ". Its column " + values.evidence
	}
	t.Hint, t.Advice = found.advice(g.Spec, *t).Fields()
	return values.err
}

// judgeFirstRun refuses a whole job that hides a column in only some of several similar files, topics or the like. Such a
// job may get a new machine and a new target each night. Of an SQL database, refuseCopiedValues looks at the values instead.
func (g newTableGuard) judgeFirstRun(t job.Table, found *lookalike) error {
	text, hint := found.text("table "+t.Name), found.advice(g.Spec, t)
	switch {
	case g.Spec.ReaderTraits(g.Registry).IsSQLDatabase:
	case found.isCopy:
		return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonHiddenValues, Op: "transform", Err: errors.New(text)}).WithAdvice(hint)
	default:
		g.list.Doubts[t.Name] = plugins.Finding{Severity: plugins.Warn, Key: "transform",
			Text: text + ". It is copied as it is, because this is the job's first run"}.WithAdvice(hint)
	}
	return nil
}

func fullName(t plugins.Table) string {
	if t.Schema == "" {
		return t.Name
	}
	return t.Schema + "." + t.Name
}

func isNew(list *checkpoint.TableList, t plugins.Table) bool {
	_, found := slices.BinarySearch(list.New, fullName(t))
	return found
}

// trace is what a target shows of earlier runs. A higher one is more certain.
type trace int

const (
	noTrace trace = iota
	someRows
	ownRecord
)

// bestTrace looks at the targets of the tables in which the job hides a column. If those are gone, it looks at all.
func (g newTableGuard) bestTrace(ctx context.Context, found *lookalike) (best trace) {
	if found == nil {
		return noTrace
	}
	tables := found.rule.tables
	if len(tables) == 0 {
		tables = g.list.Tables
	}
	for i := 0; i < len(tables) && best < ownRecord; i++ {
		best = max(best, g.traceOf(ctx, tables[i]))
	}
	return best
}

func (g newTableGuard) traceOf(ctx context.Context, t job.Table) trace {
	found, isKnown := g.traces[t.Name]
	if !isKnown {
		found = g.readTrace(ctx, t)
		g.traces[t.Name] = found
	}
	return found
}

// readTrace asks the target of a table. The run of the table reports any error.
func (o Options) readTrace(ctx context.Context, t job.Table) trace {
	one, err := o.Spec.ForTable(t)
	if err != nil {
		return noTrace
	}
	writer, err := one.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return noTrace
	}
	defer writer.Close()
	can := abilities.OfWriter(writer)
	if finder := can.MissingFinder; finder != nil {
		if missing, err := finder.FindMissing(ctx); err == nil && missing != "" {
			return noTrace
		}
	}
	if target := can.SyncTarget; target != nil {
		if record, err := target.LoadRecord(ctx); err == nil && (record.Text != "" || record.IsCreated) {
			return ownRecord
		}
	}
	if findRows := plugins.TargetInfoOf(writer).FindRows; findRows != nil {
		if found, err := findRows(ctx); err == nil && found != "" {
			return someRows
		}
	}
	return noTrace
}
