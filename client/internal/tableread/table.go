package tableread

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Table is one table of the source or of the target.
type Table struct {
	Options plan.Options
	// Sketch is nil for a missing table, and for files that have neither rows nor columns.
	Sketch  *plan.Sketch
	Columns []plugins.Column
	Key     []string
}

// Describe asks for the columns and the key. spec is nil for a missing table.
func Describe(ctx context.Context, op *operation.Op, spec *job.Spec) (s Table, err error) {
	if spec == nil {
		return s, nil
	}
	return DescribeWith(ctx, plan.Options{Spec: spec, Run: "diff", Registry: op.Registry, Log: op.Log})
}

// DescribeWith describes a table with plugins of the caller's choice.
func DescribeWith(ctx context.Context, o plan.Options) (s Table, err error) {
	s.Options = o
	switch s.Sketch, err = plan.MakeSketch(ctx, s.Options); {
	case errors.Is(err, plugins.ErrNoRows), isEmptyFolder(o.Spec, err):
		return s, nil
	case err != nil:
		return s, err
	case s.Sketch.TransformError != nil:
		return s, s.Sketch.TransformError
	}
	s.Columns = s.Sketch.Plan.Columns
	s.Key, err = s.Sketch.PrimaryKey(ctx, s.Options)
	return s, err
}

// isEmptyFolder reports whether a listed table has no files. A copy of an empty table leaves such a folder.
func isEmptyFolder(spec *job.Spec, err error) bool {
	return spec.Table != nil && errors.Is(err, filesource.ErrNoFiles)
}

// Expect gives a target without a schema the columns that a sync would write.
func (s *Table) Expect(columns []plugins.Column, mark string) error {
	if mark != "" && !slices.ContainsFunc(columns, func(c plugins.Column) bool { return c.Name == mark }) {
		columns = append(slices.Clone(columns), plugins.Column{Name: mark, Kind: plugins.KindTimestamp})
	}
	err := s.Sketch.Expect(s.Options, columns)
	s.Columns = s.Sketch.Plan.Columns
	return err
}

// Names returns the names of the columns.
func (s Table) Names() (names []string) {
	for _, c := range s.Columns {
		names = append(names, c.Name)
	}
	return names
}

// Fit lets the types of the other side decide how columns with guessed types are read.
func (s Table) Fit(side int, other []plugins.Column, pairs []rowdiff.Pair) {
	types := slices.Repeat([]plugins.Column{{Kind: plugins.KindString, Nullable: true}}, len(s.Columns))
	for _, p := range pairs {
		own, to := s.Columns[p[side]], other[p[1-side]]
		isBase64 := side == rowdiff.Target && to.Kind == plugins.KindBytes // rowdiff decodes it
		wouldLoseCodes := own.HasCodes && textfile.IsNumeric(to.Kind)
		if staysText := own.Kind == plugins.KindString && (to.IsInferred || isBase64 || wouldLoseCodes); !staysText {
			types[p[side]] = rowdiff.Widened(to)
		}
	}
	if s.Sketch != nil && s.Sketch.Program != nil {
		s.Sketch.Program.FitSource(s.Sketch.Plan.Source, s.Columns, types)
	} else {
		plugins.FitSource(s.Columns, types)
	}
}

// Compared returns the side for the comparison, in which the text 007 is not the number 7.
func (s Table) Compared() rowdiff.Side {
	columns := slices.Clone(s.Columns)
	for i, c := range columns {
		columns[i].KeepsSpelling = plan.HasOwnType(c) || c.HasCodes
	}
	return rowdiff.Side{Columns: columns, Read: s.Read}
}

// NewReader returns a reader of the side, which must have a sketch.
func (s Table) NewReader() (plugins.Reader, error) {
	o := s.Options
	return o.Spec.NewReader(o.Registry, o.Run, s.Sketch.Plan, o.Log)
}

// Read passes all rows to visit. A missing table has none.
func (s Table) Read(ctx context.Context, visit func(*plugins.Batch) error) error {
	if s.Sketch == nil {
		return nil
	}
	return s.Sketch.ReadAll(ctx, s.Options, visit)
}

// TargetNameOf returns the table, the file or the folder of a writer.
func TargetNameOf(writer plugins.Writer) string {
	if resources := plugins.ResourcesOf(writer); len(resources) > 0 {
		return cmp.Or(resources[0].Table, resources[0].Dataset.Name, "target")
	}
	return cmp.Or(plugins.TargetInfoOf(writer).Target.Name, "target")
}
