package rowsync

import (
	"context"
	"time"
)

// ZonedReader reads a system whose columns of instants have zones, as ClickHouse does. Its writer stores a time without a
// zone in that of the column, whatever the zone of the job is. If the plan gives such a column plugins.KindDatetime, the
// reader delivers the clock of that zone.
type ZonedReader interface {
	// ColumnZones returns the zone of each column of times or of their arrays, by its name.
	ColumnZones(context.Context) (map[string]*time.Location, error)
}

// MillisecondReader reads a store whose writer cuts times to milliseconds. weft diff compares no more digits with such a target.
type MillisecondReader interface {
	HasOnlyMilliseconds()
}
