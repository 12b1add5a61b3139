package job

import (
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// NewPlainReader makes a reader of some columns of an SQL source, without the job's condition, limit and transforms. Its
// values may be hidden ones. It is a plugins.RowSelector, or else the error is errors.ErrUnsupported.
func (s *Spec) NewPlainReader(ctx context.Context, registry *plugins.Registry, run string, columns []plugins.Column) (plugins.Reader, error) {
	plain := *s
	plain.Transforms, plain.Setting.Limit = nil, 0
	reader, err := plain.NewReader(registry, run, &Plan{Run: run, Columns: slices.Clone(columns)}, nil)
	if err != nil {
		return nil, err
	}
	_, canSelect := plugins.As[plugins.RowSelector](reader)
	if searcher, canSearch := plugins.As[rowsync.Searcher](reader); canSelect && canSearch {
		err = searcher.Narrow(ctx, rowsync.Search{})
	} else {
		err = errors.ErrUnsupported
	}
	if err != nil {
		return nil, errors.Join(err, reader.Close())
	}
	return reader, nil
}

// hasOptionalKeys asks a renames.KeyedSource.
func (s *Spec) hasOptionalKeys(registry *plugins.Registry, run string, plan *Plan) bool {
	reader, err := s.NewReader(registry, run, plan, nil)
	if err != nil { // the plan has made the same reader
		return false
	}
	defer func() { _ = reader.Close() }() // it has opened nothing
	keyed, isKeyed := plugins.As[renames.KeyedSource](reader)
	return isKeyed && keyed.HasOptionalKeys()
}

// RenameSource returns the source of a plan that has its columns. Only an SQL database can be asked for old rows.
func (s *Spec) RenameSource(registry *plugins.Registry, run string, plan *Plan) (source renames.Source) {
	if plan == nil {
		return source
	}
	if !s.ReaderTraits(registry).IsSQLDatabase {
		return renames.Source{HasOptionalKeys: s.hasOptionalKeys(registry, run, plan)}
	}
	columns := plan.Source
	if columns == nil {
		columns = plan.Columns
	}
	program, err := s.SetColumns(&Plan{Run: run}, slices.Clone(columns))
	if err != nil { // the plan has compiled the same steps
		return source
	}
	source.Columns = columns
	for i := range columns {
		result := i
		if program != nil {
			result = -1
			for n := range program.Columns {
				if program.SourceOf(n) == i && !program.IsComputed(n) {
					result = n
				}
			}
		}
		source.Results = append(source.Results, result)
	}
	source.Open = func(ctx context.Context, columns []plugins.Column) (plugins.Reader, error) {
		return s.NewPlainReader(ctx, registry, run, columns)
	}
	return source
}
