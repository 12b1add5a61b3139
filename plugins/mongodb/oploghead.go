package mongodb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ changelog.Observer = (*oplog)(nil)

// Head implements changelog.Observer. End writes nothing.
func (l *oplog) Head(ctx context.Context) (cdc.Position, error) { return l.End(ctx) }
