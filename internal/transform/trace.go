package transform

import (
	"context"

	"github.com/weft-hadoop/weft/plugins"
)

// Trace says what the steps have done with the rows of one batch of the source.
type Trace struct {
	// Origins has the row of the source for each row of the result.
	Origins []int32
	// Failed are the rows that a step has refused, by their rows in the source. All others are filtered.
	Failed []plugins.RowError
}

// ReadTraced is Read for a preview. It passes the batch of the source to look, with its hidden values, before the steps
// change it. The Trace is valid until the next call.
func (r *Reader) ReadTraced(ctx context.Context, b *plugins.Batch, look func(source *plugins.Batch)) (Trace, error) {
	if err := r.readSource(ctx, b); err != nil {
		return Trace{}, err
	}
	look(&r.source)
	err := r.transform(b)
	return Trace{r.origins, r.failed}, err
}

// SourceOf returns the column of the source that a column of the result is or replaces; -1 for a new one.
func (p *Program) SourceOf(column int) int { return p.lineage[column].source }

// IsComputed reports whether an expression gives the values of a column of the result.
func (p *Program) IsComputed(column int) bool { return p.lineage[column].isComputed }
