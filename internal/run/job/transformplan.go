package job

import (
	"cmp"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// newTransformed makes a reader with the columns of the source, and wraps it in the job's transforms.
func (s *Spec) newTransformed(newReader func(plugins.Setup) (plugins.Reader, error), setup plugins.Setup, plan *Plan) (plugins.Reader, error) {
	o := transform.Options{Steps: s.Transforms, Key: []byte(s.Key.Reveal()), OnlyFormats: s.FrontEnd() == remedy.Sqoop,
		Env: transform.Env{Zone: setup.Zone, Now: cmp.Or(s.Began, setup.Planned, time.Now()), MaxRowBytes: setup.MaxRowBytes}}
	if plan != nil {
		o.Source = plan.Source
	}
	if s.Table != nil && len(s.Table.Sources) == 1 {
		o.Table = s.Table.Sources[0].Name
	}
	setup.Columns, setup.Definition = slices.Clone(o.Source), nil
	inner, err := newReader(setup)
	if err != nil {
		return nil, err
	}
	return transform.NewReader(inner, o), nil
}

// SetColumns gives a new plan the columns of the source, and those that the transforms make of them. It returns the
// compiled transforms; nil if the job has none.
func (s *Spec) SetColumns(plan *Plan, source []plugins.Column) (*transform.Program, error) {
	if plan.Columns = source; len(s.Transforms) == 0 {
		return nil, nil
	}
	setup, err := s.newSetup(nil, plan.Run, plan, nil)
	if err != nil {
		return nil, err
	}
	program, err := transform.Compile(s.Transforms, source, transform.Env{Zone: setup.Zone, Now: time.Now(), MaxRowBytes: setup.MaxRowBytes, IsPlanning: true})
	if err != nil {
		return nil, err
	}
	plan.Source, plan.Columns = source, slices.Clone(program.Columns)
	return program, nil
}

// Filter describes which rows the job's transforms keep; it is empty if they keep all.
func (s *Spec) Filter() string { return transform.Steps(s.Transforms).Filter() }

// ExcludesAll reports whether the job's filter drops all rows that have these values in some columns of the source.
func (s *Spec) ExcludesAll(columns []plugins.Column, values *plugins.Batch) (bool, error) {
	setup, err := s.newSetup(nil, "", &Plan{}, nil)
	if err != nil {
		return false, err
	}
	env := transform.Env{Zone: setup.Zone, Now: cmp.Or(s.Began, time.Now()), MaxRowBytes: setup.MaxRowBytes}
	return transform.Steps(s.Transforms).ExcludesAll(columns, values, env), nil
}

// Hides reports whether the job's transforms may hide a column of the source.
func (s *Spec) Hides(column string) bool { return transform.Steps(s.Transforms).Hides(column) }

// ListsColumns reports whether a transform of the job or of a rule passes only the columns that it lists.
func (s *Spec) ListsColumns() bool {
	for _, r := range s.Rules {
		if transform.Steps(r.Transforms).ListsColumns() {
			return true
		}
	}
	return transform.Steps(s.Transforms).ListsColumns()
}
