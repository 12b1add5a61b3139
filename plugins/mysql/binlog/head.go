package binlog

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

var _ changelog.Observer = (*Log)(nil)

// Head implements changelog.Observer. The server logs each transaction before it shows it, so Head waits for none.
func (l *Log) Head(ctx context.Context) (cdc.Position, error) {
	end, err := l.endOfFile(ctx)
	end.server = l.server()
	return end.text(), err
}
