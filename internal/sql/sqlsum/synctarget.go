package sqlsum

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/plugins"
)

// SyncTarget is the writer of a sync that can leave out the rows whose checksums are equal.
type SyncTarget interface {
	// ChecksumOptions returns the options that compare a source with the target, and what to close afterwards. written is
	// the result of Map. The caller sets Options.Source, whose columns must have the places that they have in a batch.
	ChecksumOptions(ctx context.Context, written []plugins.Column) (Options, io.Closer, error)
	// LimitToSpans says that the run delivers only the rows of some spans. Its commit then deletes no row outside of them.
	LimitToSpans(key []sqlread.KeyColumn, spans []sqlread.Span)
}
