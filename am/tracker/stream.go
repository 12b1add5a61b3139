package tracker

import (
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// Stream says how current the tables of a repeated sync by log are.
type Stream struct {
	// AsOf says that the stream has all tables, and that they have all changes that were committed before.
	AsOf time.Time `json:"as_of,omitzero"`
	// Log has the largest delay of the tables. It and Changes count what the stream has done in this round.
	Log     changelog.Report `json:"log"`
	Changes plugins.Changes  `json:"changes"`
	// Tables says how current each table is.
	Tables []StreamTable `json:"tables,omitempty"`
}

// StreamTable is one table of a Stream.
type StreamTable struct {
	// Name is the name in the source.
	Name string `json:"table"`
	// State is streaming if the stream applies its changes, syncing if each round gives it a run of its own, or behind if its last run
	// has failed.
	State string `json:"state"`
	// AsOf says that the table has all changes that were committed before. It is absent if this attempt does not know such a time.
	AsOf time.Time `json:"as_of,omitzero"`
	// DelayMillis is how long its changes wait in a stream that is current. Otherwise it is the age of AsOf.
	DelayMillis int64 `json:"delay_ms"`
	// Changes counts what the stream has done to the table.
	Changes plugins.Changes `json:"changes"`
}

// The values of StreamTable.State.
const (
	// TableStreaming: the stream applies its changes.
	TableStreaming = "streaming"
	// TableSyncing: it is outside of the stream, and each round gives it a run if it needs one.
	TableSyncing = "syncing"
	// TableBehind: its last run has failed.
	TableBehind = "behind"
)

// WorstFirst returns the tables that are behind, then those outside of the stream, then the others.
func (s *Stream) WorstFirst() []StreamTable {
	states := []string{TableBehind, TableSyncing, TableStreaming}
	return slices.SortedStableFunc(slices.Values(s.Tables), func(a, b StreamTable) int {
		return slices.Index(states, a.State) - slices.Index(states, b.State)
	})
}

// DelaySeconds is DelayMillis in seconds, for the pages.
func (t StreamTable) DelaySeconds() float64 { return float64(t.DelayMillis) / 1000 }
