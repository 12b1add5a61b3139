package precheck

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// The tables of a job fail one by one, so that a schema change in one does not stop the others. A new job is different: a failure
// is then most likely a mistake in the job, and its correction should find the target untouched.

// CheckFirstRun looks at all tables of a new command before the first one is written. hasNewID says that weft
// has made the run id for this start.
func CheckFirstRun(ctx context.Context, op *operation.Op, root checkpoint.Root, run string, spec *job.Spec, hasNewID bool) error {
	open := op.Pooled(spec)
	if !open.HasTables() || open.Dialect != plugins.DialectNative || !open.IsCommand() || !mayMissColumns(open) {
		return nil
	}
	known, err := root.KnownTables(ctx, open.SeriesName())
	beginsAnew := hasNewID && (open.Setting.RequireEmptyTarget && !jobtext.HasIncrements(open) || open.Setting.Subset != nil)
	if err != nil || known != nil && !beginsAnew {
		return err
	}
	source := *open
	source.Setting.Subset = nil
	list, err := tables.List(ctx, tables.Options{Spec: &source, Run: run, Registry: op.Registry})
	if err != nil {
		return ctx.Err() // the run reports why it cannot list its tables
	}
	return cmp.Or(refuseMistakes(sketchSources(ctx, op, source.ForTables(list))), ctx.Err())
}

// mayMissColumns reports whether a job names columns in a transform or a condition.
func mayMissColumns(spec *job.Spec) bool {
	hasOwn := func(r job.Rule) bool { return len(r.Transforms) > 0 || len(r.Reader) > 0 }
	return len(spec.Transforms) > 0 || jobtext.HasCondition(spec) || slices.ContainsFunc(spec.Rules, hasOwn)
}

// sourceSketch has the columns of one table. sketch is nil after an error.
type sourceSketch struct {
	options plan.Options
	sketch  *plan.Sketch
	// mistake says why a transform or a condition does not fit the table.
	mistake error
}

// sketchSources describes the source of each job. It does not ask the target. The run of each table reports the errors that
// are no mistakes of the job.
func sketchSources(ctx context.Context, op *operation.Op, jobs []*job.Spec) []sourceSketch {
	sketches := make([]sourceSketch, len(jobs))
	_ = parallel.Each(ctx, 4, jobs, func(ctx context.Context, i int, one *job.Spec) error { // the caller sees the end of ctx
		limit := time.Duration(one.Setting.Timeout.Call)
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		s := &sketches[i]
		s.options = plan.Options{Spec: outline.ForPreview(one, limit), Run: "preview", Registry: op.Registry}
		s.options.Spec.Writer = job.Side{Config: []byte("{}")}
		var err error
		if s.sketch, err = plan.MakeSketch(ctx, s.options); err == nil {
			s.mistake = s.sketch.TransformError
		}
		if s.mistake == nil && jobtext.HasCondition(one) {
			s.mistake = checkCondition(ctx, s.options)
		}
		return nil
	})
	return sketches
}

// checkCondition returns the error of a database that does not understand the job's condition.
func checkCondition(ctx context.Context, o plan.Options) error {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, nil, nil)
	if err != nil {
		return nil // such as a setting that a preview refuses
	}
	defer reader.Close()
	if source := abilities.OfReader(reader).SQL; source != nil {
		err = source.Shared().CheckCondition(ctx)
	}
	if !slices.Contains([]plugins.Reason{plugins.ReasonConfig, plugins.ReasonSchema, plugins.ReasonNotFound}, plugins.ReasonOf(err)) {
		return nil
	}
	return err
}

// refuseMistakes names the first mistake, and the tables that have one.
func refuseMistakes(sketches []sourceSketch) error {
	var names []string
	var first sourceSketch
	for _, s := range sketches {
		if s.mistake == nil {
			continue
		}
		if names == nil {
			first = s
		}
		names = append(names, s.options.Spec.TableName())
	}
	if names == nil {
		return nil
	}
	hint := remedy.OfError(first.mistake)
	if first.sketch == nil || first.sketch.TransformError == nil {
		hint = remedy.Hint("correct the condition, or give it to single tables with %s", remedy.TableWhere.To("TABLE:CONDITION"))
	} else if column := first.missingColumn(); slices.ContainsFunc(sketches, func(s sourceSketch) bool { return s.has(column) }) {
		hint = remedy.Hint("write %s in place of %s for the tables that have that column", remedy.ShellWord("*."+column), column)
	} else if first.options.Spec.ListsColumns() && len(names) < len(sketches) {
		hint = remedy.Join("; ", hint, remedy.Hint("%s lists the columns of one table", remedy.Columns.To("TABLE.COLUMN,...")))
	}
	subject := pick.If(len(names) == 1, "table ", "tables ") + job.Lack{Count: len(names), Names: names}.Some()
	refusal := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: subject, Err: errors.New(first.mistake.Error())}
	return refusal.WithAdvice(remedy.Join("; ", hint, remedy.NothingChanged))
}

// missingColumn returns a column that the job hides or renames, and that the table does not have; "" if there is none.
func (s sourceSketch) missingColumn() string {
	steps := transform.Steps(s.options.Spec.Transforms)
	names := steps.Concealed()
	for _, step := range steps {
		for _, r := range step.Rename {
			names = append(names, r.From)
		}
	}
	for _, name := range names {
		isOptional := slices.ContainsFunc(steps, func(step transform.Step) bool { return slices.Contains(step.Optional, name) })
		if !s.has(name) && !isOptional {
			return name
		}
	}
	return ""
}

func (s sourceSketch) has(column string) bool {
	return s.sketch != nil && slices.ContainsFunc(s.sketch.Source, func(c plugins.Column) bool { return strings.EqualFold(c.Name, column) })
}
