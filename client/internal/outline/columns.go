package outline

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// ColumnMap says what becomes of the columns of one table. It is about the table's own transform: that of its rule,
// or that of a job with one table.
type ColumnMap struct {
	// Columns has those that the transform gets, and then those that it adds.
	Columns []MappedColumn `json:"columns"`
	// Target names the target of one of many tables.
	Target string `json:"target,omitempty"`
	// Remarks are those that are about no single column.
	Remarks []operation.Remark `json:"remarks"`
	// FollowsJob says that the columns have already passed the transform of the job. Keys are the names for hmac.
	FollowsJob bool     `json:"follows_job,omitempty"`
	Keys       []string `json:"keys,omitempty"`
	// TransformError says why the transform does not fit. TargetError says why no column has a Target.
	TransformError *apierror.Error `json:"transform_error,omitempty"`
	TargetError    *apierror.Error `json:"target_error,omitempty"`

	Source []plugins.Column `json:"-"`
}

// MappedColumn is one column on its way. Source is nil for a new one, and Result for a dropped one.
type MappedColumn struct {
	Source *plugins.Column `json:"source,omitempty"`
	Result *plugins.Column `json:"result,omitempty"`
	Target *plugins.Column `json:"target,omitempty"`
	// Remarks name the losses.
	Remarks []operation.Remark `json:"remarks,omitempty"`
}

// Columns asks source and target for the columns of a table. t is nil for an outline that IsSingle. It changes nothing.
func Columns(ctx context.Context, env *operation.Env, d *Outline, t *tables.Assigned) (m *ColumnMap, err error) {
	err = Ask(ctx, env, d, "describe the table", 0, func(ctx context.Context, op *operation.Op, open *job.Spec) error {
		one, err := SpecOf(op, op.Pooled(open), t)
		if err != nil {
			return err
		}
		sketch, err := plan.MakeSketch(ctx, plan.Options{Spec: one, Run: "plan", Registry: op.Registry, Log: op.Log})
		if err != nil {
			return err
		}
		shared := one.Transforms[:0]
		if t != nil {
			shared = open.Transforms
		}
		m, err = columnMapOf(op, one, shared, sketch)
		return err
	})
	return m, err
}

// columnMapOf turns a sketch into a ColumnMap. shared are the steps of the job that come before those of the table.
func columnMapOf(op *operation.Op, one *job.Spec, shared []job.Transform, s *plan.Sketch) (*ColumnMap, error) {
	m := &ColumnMap{Source: s.Source, Remarks: op.Remarks(s.Findings), TransformError: errorOf(op, s.TransformError), TargetError: errorOf(op, s.TargetError)}
	if one.Table != nil {
		m.Target = one.Table.Target
	}
	for _, step := range one.Transforms {
		for name := range step.Keys {
			m.Keys = append(m.Keys, name)
		}
	}
	slices.Sort(m.Keys)
	m.FollowsJob = slices.ContainsFunc(shared, func(t job.Transform) bool { return len(t.Columns)+len(t.Rename)+len(t.Drop)+len(t.Keep) > 0 })
	given, err := compileSteps(one, shared, s.Source)
	if err != nil {
		return nil, err
	}
	for i := range given.Columns {
		m.Columns = append(m.Columns, MappedColumn{Source: &given.Columns[i]})
	}
	if s.TransformError != nil {
		return m, nil
	}
	own := slices.Clone(one.Transforms)
	for i := range shared {
		own[i] = job.Transform{Keys: own[i].Keys}
	}
	program, err := compileSteps(one, own, given.Columns)
	if err != nil {
		return nil, err
	}
	places := make([]int, len(program.Columns)) // in m.Columns
	for i := range places {
		if places[i] = program.SourceOf(i); places[i] < 0 {
			places[i], m.Columns = len(m.Columns), append(m.Columns, MappedColumn{})
		}
		if m.Columns[places[i]].Result = &program.Columns[i]; s.Plan.Target != nil {
			m.Columns[places[i]].Target = &s.Plan.Target[i]
		}
	}
	for _, r := range op.Remarks(s.Mapped) {
		if i := columnOfRemark(r, program.Columns); i >= 0 {
			m.Columns[places[i]].Remarks = append(m.Columns[places[i]].Remarks, r)
		} else if r.Grade != plugins.OK.String() && r.Grade != plugins.Fail.String() { // TargetError has the failures
			m.Remarks = append(m.Remarks, r)
		}
	}
	return m, nil
}

// columnOfRemark returns the column of the result that a writer's remark is about, or -1.
func columnOfRemark(r operation.Remark, result []plugins.Column) int {
	var i int
	if _, err := fmt.Sscanf(r.Key, "column[%d]", &i); err == nil && i >= 0 && i < len(result) {
		return i
	}
	var name string
	if _, err := fmt.Sscanf(r.Text, "column %q", &name); err != nil {
		return -1
	}
	return slices.IndexFunc(result, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

func compileSteps(spec *job.Spec, steps []job.Transform, source []plugins.Column) (*transform.Program, error) {
	some := *spec
	some.Transforms = append([]job.Transform{{}}, steps...) // without a step there is no Program
	return some.SetColumns(new(job.Plan), slices.Clone(source))
}

func errorOf(op *operation.Op, err error) *apierror.Error {
	e, _ := apierror.OfSession(err, op.Session).(*apierror.Error)
	return e
}

// CheckTransforms tells, without I/O, whether the transforms of a rule fit the columns of its source. The rule -1 is the job.
func (d *Outline) CheckTransforms(rule int, source []plugins.Column) error {
	steps := d.Job.Spec.Transforms
	if rule >= 0 && rule < len(d.Rules()) {
		steps = slices.Concat(steps, d.Rules()[rule].Transforms)
	}
	_, err := compileSteps(d.Job.Spec, steps, source)
	return apierror.From(err, nil)
}
