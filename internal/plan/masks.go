package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

// maskPreviewTime is how long a plan without a run looks for copied values.
const maskPreviewTime = 2 * time.Second

// maskGuard is the state of guardMasks.
type maskGuard struct {
	Options
	made       *Result
	transforms *transform.Program
	source     *knowncolumns.Source
}

// guardMasks refuses a table whose source has renamed or copied a hidden column since the last run, or whose target would
// keep the clear values of one. Otherwise it stores the columns twice: the record outlasts the state folder, and the
// state folder serves targets that are new each day.
func guardMasks(ctx context.Context, o Options, made *Result, transforms *transform.Program, record *tablesync.Planner) error {
	if err := guardPseudonyms(ctx, o, made, transforms, record); err != nil {
		return err
	}
	if err := guardHistory(ctx, o, made); err != nil {
		return err
	}
	if transforms == nil || !catalogues.Conceals(o.Spec) || onlyMarks(o.Spec, record) {
		return nil
	}
	g := maskGuard{o, made, transforms, knowncolumns.NewSource(made.Plan.Source, o.Spec.Transforms)}
	g.source.MayPass = func(column string) bool { return o.Spec.AcceptsColumn(question.ShownColumn, column) }
	name, stored, err := g.loadStored(ctx)
	if err != nil {
		return err
	}
	earlier, err := g.findEarlier(ctx, stored)
	if err != nil {
		return err
	}
	if o.Streamed != nil && earlier == "" && g.mayHide() {
		return errors.New("only the state folder knows which of its columns are new beside a hidden one")
	}
	if earlier.HidesAny() {
		if err := g.check(ctx, earlier); err != nil {
			return err
		}
	}
	newMasks, err := g.checkNewMasks(ctx, record)
	if err != nil {
		return err
	}
	list := g.source.List().WithPseudonyms(transforms.Pseudonyms())
	if earlier == "" && !g.mayHide() && transforms.Pseudonyms() == 0 {
		return nil
	}
	record.SetColumns(list.WithNewMasks(newMasks))
	if o.Root == nil || list == stored {
		return nil
	}
	return o.Root.PutKnownColumns(ctx, o.Spec.SeriesName(), name, list)
}

// onlyMarks reports whether the transforms conceal nothing, but add the column that marks deleted rows.
func onlyMarks(spec *job.Spec, record *tablesync.Planner) bool {
	return record != nil && slices.Equal(transform.Steps(spec.Transforms).Concealed(), []string{record.Settings.MarkColumn()})
}

// mayHide is false for a job that only adds columns.
func (g maskGuard) mayHide() bool {
	hasOptional := func(s job.Transform) bool { return len(s.Optional) > 0 }
	return g.source.List().HidesAny() || slices.ContainsFunc(g.Spec.Transforms, hasOptional)
}

// loadStored returns the name of the source in the state folder, and its columns there.
func (g maskGuard) loadStored(ctx context.Context) (name string, _ knowncolumns.List, err error) {
	if g.Root == nil {
		return "", "", nil
	}
	if name, err = g.sourceName(); err != nil {
		return "", "", err
	}
	stored, err := g.Root.KnownColumns(ctx, g.Spec.SeriesName(), name)
	return name, stored, err
}

// sourceName has no path of a file, because each night may bring another one.
func (g maskGuard) sourceName() (string, error) {
	if g.Spec.Table != nil {
		return catalogues.KnownName(g.Spec), nil
	}
	reader, err := g.Spec.NewReader(g.Registry, g.Run, g.made.Plan, g.Log)
	if err != nil {
		return "", err
	}
	name := g.Spec.Reader.Plugin
	if resources := plugins.ResourcesOf(reader); len(resources) == 1 {
		name = cmp.Or(resources[0].Table, name)
	}
	return name, reader.Close()
}

// findEarlier returns the best knowledge about the columns of the last run; "" if there was none.
func (g maskGuard) findEarlier(ctx context.Context, stored knowncolumns.List) (_ knowncolumns.List, err error) {
	writer, err := g.Spec.NewWriter(g.Registry, g.Run, g.made.Plan, g.Log)
	if err != nil {
		return "", err
	}
	defer job.Close("writer", writer, &err)
	recorded, isCurrent, err := tablesync.KnownColumns(ctx, writer)
	switch {
	case err != nil || isCurrent && recorded.IsWhole():
		return recorded, err
	case g.Root == nil: // a preview must not refuse what the run may know better
		return "", nil
	case stored != "" || recorded != "" || !g.mayHide():
		return cmp.Or(stored, recorded), nil
	}
	columns, err := g.columnsOfTarget(ctx, abilities.OfWriter(writer))
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		return "", err
	}
	if 2*len(columns) < len(g.made.Plan.Source) { // the target is missing, unreadable, or has other names
		return "", nil
	}
	return knowncolumns.NewSource(columns, g.Spec.Transforms).List(), nil
}

// describeTarget returns the columns that the target has now; nil if it cannot be read.
func (g maskGuard) describeTarget(ctx context.Context, writer *abilities.Writer) ([]plugins.Column, error) {
	target := writer.ComparableWriter
	if target == nil {
		return nil, nil
	}
	stored, err := oldRowsOf(ctx, g.Options, target)
	return stored.Columns, err
}

// columnsOfTarget tells from the target which columns the source had. It cannot see a dropped one that is gone.
func (g maskGuard) columnsOfTarget(ctx context.Context, writer *abilities.Writer) (columns []plugins.Column, _ error) {
	stale, err := g.describeTarget(ctx, writer)
	if err != nil || len(stale) == 0 {
		return nil, err
	}
	isNew := map[int]bool{}
	for i, written := range g.made.Plan.Target {
		before := len(stale)
		stale = slices.DeleteFunc(stale, func(c plugins.Column) bool { return strings.EqualFold(c.Name, written.Name) })
		isNew[g.transforms.SourceOf(i)] = len(stale) == before
	}
	for i, c := range g.made.Plan.Source {
		if !isNew[i] {
			columns = append(columns, c)
		}
	}
	isShown := func(c plugins.Column) bool { return !g.Spec.Hides(c.Name) }
	return append(columns, slices.DeleteFunc(stale, isShown)...), nil
}

func (g maskGuard) check(ctx context.Context, earlier knowncolumns.List) error {
	g.source.Follow(earlier)
	if found := g.source.FindRenamed(); found != nil {
		return g.refusal(found)
	}
	for _, scan := range g.source.Scans() {
		if g.Streamed != nil { // a run looks at its changes before it writes any
			return errors.New("a new column may still get the values of a hidden one")
		}
		err := g.read(ctx, scan)
		if errors.Is(err, errExport) {
			g.warnOfUnread(scan)
		} else if err != nil {
			return fmt.Errorf("look for hidden values in new columns: %w", err)
		}
		if found := cmp.Or(scan.End(), g.source.FindRenamed()); found != nil {
			return g.refusal(found)
		}
	}
	return nil
}

func (g maskGuard) refusal(s *knowncolumns.Suspicion) error {
	refusal := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonHiddenValues, Op: "transform",
		Err: fmt.Errorf("%s would reach the target without a mask, but %s", strings.Join(s.Columns, ", "), s.Why)}).
		WithAdvice(catalogues.AdviceToDecide(g.Spec, s.Columns...))
	return question.ShownColumn.AboutColumns(s.Columns).Mark(refusal)
}

func (g maskGuard) warnOfUnread(scan *knowncolumns.Scan) {
	var names []string
	for _, i := range scan.Columns {
		names = append(names, g.made.Plan.Source[i].Name)
	}
	g.made.Findings = append(g.made.Findings, plugins.Finding{Severity: plugins.Warn, Key: "transform",
		Text: "the source must be exported first, so weft cannot look for hidden values in " + strings.Join(names, ", ")}.
		WithAdvice(catalogues.AdviceToDecide(g.Spec, names...)))
}

// read gives a scan the rows that the run will read, until it has enough.
func (g maskGuard) read(ctx context.Context, scan *knowncolumns.Scan) (err error) {
	plan := g.made.Plan
	readsLog := plan.IsByLog || plan.History != nil
	if readsLog && g.Root == nil { // only a run has the changes
		return nil
	}
	made, err := g.Spec.NewReader(g.Registry, g.Run, plan, nil)
	if err != nil {
		return err
	}
	defer job.Close("reader", made, &err)
	reader := made.(*transform.Reader)
	if _, err := reader.Export(ctx, plan.Splits, func(string) error { return errExport }); err != nil {
		return err
	}
	if database, ok := reader.Unwrap().(sqlread.SharedReader); ok && !readsLog {
		if err := database.Shared().SkipEmptyRows(ctx, scan.Columns); err != nil {
			return err
		}
	}
	began := time.Now()
	for _, split := range plan.Splits {
		err := reader.Open(ctx, split, "")
		for err == nil {
			if g.Root == nil && time.Since(began) > maskPreviewTime {
				return nil
			}
			var b *plugins.Batch
			b, err = reader.ReadSource(ctx)
			if err == nil && !scan.Add(b) {
				return nil
			}
		}
		if err != io.EOF {
			return err
		}
	}
	return nil
}
