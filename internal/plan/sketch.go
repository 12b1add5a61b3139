package plan

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Sketch is the part of a plan that is about columns. Unlike a plan, it keeps what was found before a mistake.
type Sketch struct {
	// Source are the columns of the reader.
	Source []plugins.Column
	// Plan has no splits. Its Target is nil if the job has no writer, or after an error.
	Plan *job.Plan
	// Program is nil if the job has no transform, or after a TransformError.
	Program *transform.Program
	// Findings are those of the reader and the transforms. Mapped are those of the writer, also of severity Fail.
	Findings, Mapped []plugins.Finding
	// TransformError says why the transforms do not fit the source. TargetError says why the writer has not answered.
	TransformError, TargetError error
}

// MakeSketch asks source and target for their columns. It fails only if the source does. The job may lack a writer.
func MakeSketch(ctx context.Context, o Options) (*Sketch, error) {
	made := &Result{Plan: &job.Plan{Run: o.Run}}
	source, err := describe(ctx, o, made)
	if err != nil {
		return nil, err
	}
	s := &Sketch{Source: slices.Clone(source), Plan: made.Plan, Findings: made.Findings}
	if s.Program, s.TransformError = o.Spec.SetColumns(s.Plan, source); s.Program != nil {
		s.Findings = append(s.Findings, s.Program.Warnings...)
	}
	if s.TransformError == nil && o.Spec.HasWriter() {
		s.TargetError = s.mapTarget(ctx, o, newNumberSizer(o, made, s.Program))
		if s.TargetError == nil && made.hasTypes {
			s.TargetError = protectTexts(o.Spec, s.Plan)
		}
	} else if s.TransformError == nil {
		s.keepAllNaN(o)
	}
	return s, nil
}

func (s *Sketch) mapTarget(ctx context.Context, o Options, numbers *numberSizer) (err error) {
	plan := s.Plan
	if plan.Definition, err = Define(ctx, o, plan); err != nil {
		return err
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	if plan.Target, s.Mapped, err = numbers.mapColumns(ctx, abilities.OfWriter(writer)); err != nil {
		return err
	}
	if s.Program == nil {
		plugins.FitSource(plan.Columns, plan.Target)
	} else {
		s.Program.FitSource(plan.Source, plan.Columns, plan.Target)
	}
	return nil
}

// Expect lets a source without a schema deliver these columns. Other sources keep their own.
func (s *Sketch) Expect(o Options, columns []plugins.Column) error {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return err
	}
	if r := abilities.OfReader(reader).SchemalessReader; r != nil && r.HasNoSchema() {
		s.Plan.Columns = nil
		for _, c := range columns {
			expected := plugins.Column{Name: c.Name, Kind: c.Kind, Precision: c.Precision, Scale: c.Scale, Nullable: true}
			if c.IsArray() { // the source may have its text, or a list of any depth
				expected.List = &plugins.List{Element: c.List.Element}
			}
			s.Plan.Columns = append(s.Plan.Columns, expected)
		}
	}
	return reader.Close()
}
