package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/precheck"
	"github.com/weft-hadoop/weft/client/internal/tableread"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// JobOptions say what CompareJob reports, and how long it waits. The fields mean what they do in Options.
type JobOptions struct {
	Rows    int
	EachRow func(table string, row rowdiff.Row) error
	Wait    time.Duration
}

// CompareJob compares the target of a job with the rows that the job makes of its source. It needs no run, and only reads.
func CompareJob(ctx context.Context, env *operation.Env, j *jobload.Job, o JobOptions) (_ *Result, err error) {
	op := env.Begin("")
	defer op.End(&err)
	spec, err := jobload.Use(op, j)
	if err != nil {
		return nil, err
	}
	open, err := op.ResolveSecrets(ctx, spec)
	if err != nil {
		return nil, err
	}
	if err := precheck.CheckOptionalColumns(ctx, op, open); err != nil {
		return nil, err
	}
	list, err := openrun.TablesOfJob(ctx, op, open)
	if err != nil {
		return nil, err
	}
	if list, err = list.Only(j.Table); err != nil {
		return nil, err
	}
	result := &Result{Tables: make([]Table, len(list.List))}
	reporter := &rowReporter{op: op, rows: o.Rows, eachRow: o.EachRow}
	waits := newFollowerWaits(o.Wait)
	err = list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		return compareWithSource(ctx, t, reporter, waits, &result.Tables[i])
	})
	if err != nil {
		return nil, err
	}
	result.setState()
	return result, nil
}

// CompareTable compares the target of one table of a run with its source as it is now. It lists up to rows different rows.
func CompareTable(ctx context.Context, r *openrun.Run, rows int) (*Table, error) {
	result := new(Table)
	return result, compareWithSource(ctx, r, &rowReporter{op: r.Op, rows: rows}, newFollowerWaits(0), result)
}

// compareWithSource compares the target of one table of a job with its source, and fills result.
func compareWithSource(ctx context.Context, r *openrun.Run, reporter *rowReporter, waits *followerWaits, result *Table) error {
	if r.SpecErr != nil {
		return r.SpecErr
	}
	pair, err := pairWithTarget(ctx, r, result)
	if errors.Is(err, plugins.ErrNotReadable) {
		problem := errcode.New(errcode.Usage, "compare target and source", err)
		problem.Hint = "weft diff SOURCE TARGET reads a target with the settings of --target-reader"
		return problem
	}
	if err != nil {
		return err
	}
	return pair.compare(ctx, reporter, waits, result)
}

// pairWithTarget describes both sides of the job, and names them in result.
func pairWithTarget(ctx context.Context, r *openrun.Run, result *Table) (p tablePair, err error) {
	op := r.Op
	switch {
	case r.Spec.Dialect != plugins.DialectNative:
		return p, fmt.Errorf("a job of FlinkX or DataX changes values by the rules of its tool: %w", plugins.ErrNotReadable)
	case r.Spec.ReadsHistory(op.Registry):
		return p, fmt.Errorf("the job writes a history of changes, which its source does not keep: %w", plugins.ErrNotReadable)
	}
	source := *r.Spec
	source.OnlyReads = true
	source.Setting.Channel, source.Setting.Consistency = 1, plugins.ConsistencySplit
	if p.source, err = tableread.Describe(ctx, op, &source); err != nil {
		return p, err
	}
	if p.source.Sketch == nil {
		return p, fmt.Errorf("the source has neither rows nor columns: %w", plugins.ErrNotReadable)
	}
	planned := *p.source.Sketch.Plan
	planned.Columns = slices.Clone(planned.Columns)
	if planned.Definition, err = plan.Define(ctx, p.source.Options, &planned); err != nil {
		return p, err
	}
	writer, err := r.Spec.NewWriter(op.Registry, planned.Run, &planned, op.Log)
	if err != nil {
		return p, err
	}
	defer job.Close("writer", writer, &err)
	target := abilities.OfWriter(writer).ComparableWriter
	if target == nil {
		return p, fmt.Errorf("plugin %s: %w", r.Spec.Writer.Plugin, plugins.ErrNotReadable)
	}
	result.Target = cmp.Or(r.Table.Target, tableread.TargetNameOf(writer))
	result.Table = cmp.Or(r.Table.Name, result.Target)
	contents, err := target.Contents(ctx)
	if err == nil {
		p.target, err = describeContents(ctx, p.source.Options, contents)
	}
	p.isMissing = plugins.ReasonOf(err) == plugins.ReasonNotFound
	if err != nil && !p.isMissing {
		return p, fmt.Errorf("read the target: %w", err)
	}
	p.newWriter = func() (plugins.Writer, error) { return r.Spec.NewWriter(op.Registry, planned.Run, nil, op.Log) }
	p.rereads = plugins.TargetInfoOf(writer).Folder == nil
	settings, _ := tablesync.SettingsOf(r.Spec, op.Registry) // a writer that cannot sync has none
	p.settings = settings.Settings
	if p.isMissing {
		return p, nil
	}
	err = p.followJob(contents, r.Spec.Transforms, result)
	return p, err
}

// followJob pairs the columns as the job writes them. It notes in result which ones cannot be compared.
func (p *tablePair) followJob(contents plugins.Contents, steps transform.Steps, result *Table) error {
	names := p.source.Names()
	p.storedNames = slices.Clone(contents.Names)
	if len(p.storedNames) == 0 {
		p.storedNames = slices.Clone(names)
	}
	if len(p.storedNames) != len(names) {
		return apierror.Usage("column", "", "the reader delivers %d columns, but the writer lists %d", len(names), len(p.storedNames))
	}
	for _, name := range contents.Key {
		if at := indexOfName(p.storedNames, name); at >= 0 {
			name = names[at]
		}
		p.jobKey = append(p.jobKey, name)
	}
	mark := p.settings.MarkColumn()
	for i, name := range names {
		switch stored := p.storedNames[i]; {
		case mark != "" && (strings.EqualFold(name, mark) || strings.EqualFold(stored, mark)):
			p.settings.DeletedColumn = stored
		case stored == "" || steps.DependsOnTime(name):
			result.SkippedColumns = append(result.SkippedColumns, name)
		}
	}
	return nil
}

// describeContents describes the target of a job as a table.
func describeContents(ctx context.Context, source plan.Options, contents plugins.Contents) (tableread.Table, error) {
	o, err := source.OfContents(contents)
	if err != nil {
		return tableread.Table{}, err
	}
	return tableread.DescribeWith(ctx, o)
}

// DifferingTables compares some tables of a job as they are now.
func DifferingTables(ctx context.Context, op *operation.Op, open *job.Spec, tables []job.Table) (names []string, _ error) {
	list := openrun.Tables{Whole: &openrun.Run{Op: op, Spec: open}, List: tables, IsPlain: !open.HasTables()}
	results := make([]Table, len(tables))
	reporter, waits := &rowReporter{op: op}, newFollowerWaits(0)
	err := list.Each(ctx, func(ctx context.Context, i int, t *openrun.Run) error {
		return compareWithSource(ctx, t, reporter, waits, &results[i])
	})
	for i, result := range results {
		if result.State != "equal" {
			names = append(names, tables[i].Name)
		}
	}
	return names, err
}
