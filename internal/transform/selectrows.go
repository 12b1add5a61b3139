package transform

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.RowSelector = (*Reader)(nil)

// SelectRows implements plugins.RowSelector. The source can search only the columns whose values no step changes.
func (r *Reader) SelectRows(ctx context.Context, s plugins.RowSelection) (_ []plugins.Split, isSelected bool, _ error) {
	inner, ok := plugins.As[plugins.RowSelector](r.inner)
	if !ok {
		return nil, false, errors.ErrUnsupported
	}
	if err := r.compile(); err != nil {
		return nil, false, err
	}
	inSource := plugins.RowSelection{Values: s.Values}
	for _, i := range s.Columns {
		if r.program.IsComputed(i) || r.program.SourceOf(i) < 0 {
			return inner.SelectRows(ctx, plugins.RowSelection{})
		}
		inSource.Columns = append(inSource.Columns, r.program.SourceOf(i))
	}
	return inner.SelectRows(ctx, inSource)
}
