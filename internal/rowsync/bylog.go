package rowsync

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// byLog stands in the place of a column for tables whose changes are read from the log of their database.
const byLog = "log"

// The values of RecentSettings.OnGap.
const (
	compareOnGap = "compare"
	FailOnGap    = "fail"
)

func isByLog(entry string) bool { return entry == byLog || strings.HasSuffix(entry, "."+byLog) }

// HasLog reports whether some table may be synced by log.
func (s RecentSettings) HasLog() bool { return slices.ContainsFunc(s.By, isByLog) }

// UsesLog reports whether a table with one of these names is synced by log.
func (s RecentSettings) UsesLog(names []string) bool {
	ways := s.waysOf(names)
	return slices.Contains(ways, byLog) && !slices.Contains(ways, byCompare)
}

// LogMark is the part of a Position that many tables share, so that one statement can move them all.
type LogMark struct {
	// At is a changelog.Position.
	At string `json:"at"`
	// Job is a digest of the job. It is set when a whole run of that job has succeeded. The table needs no run while
	// it is the same, and the log has no change.
	Job string `json:"job"`
}

// ChangedKeys passes the key of each row that has changed to visit, once. The batches have the columns of the
// target's key, in its order and in the types of the source.
type ChangedKeys func(ctx context.Context, visit func(keys *plugins.Batch) error) error

// LogTarget is a writer that can sync by log.
type LogTarget interface {
	// StoredPosition returns the position in the target. It needs no plan.
	StoredPosition(ctx context.Context) (Position, error)
	// PositionPlace names the list that has this position, and its entry there. It does no I/O.
	PositionPlace() (list, entry string)
	// MoveLogMarks changes those entries of the list that have the mark from.
	MoveLogMarks(ctx context.Context, entries []string, from, to LogMark) error
	// AddDependencies applies Position.AddDependencies to the position in the target. It needs no plan.
	AddDependencies(ctx context.Context, at LogMark, dependencies string) error
	// SyncKey returns the indexes of the columns by which rows are found; none if the target is replaced. It is called after Map.
	SyncKey() []int
	// UseChangedKeys is called before the commit of a run that reads only changed rows. The commit deletes those of the
	// keys that the run has not written.
	UseChangedKeys(ChangedKeys)
}
