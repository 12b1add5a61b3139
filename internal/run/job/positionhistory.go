package job

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Increment is one entry in the history of a position: which rows a run has moved, and where to.
// The plan of a run holds its entry, and the commit adds it to the history.
type Increment struct {
	// Number counts the entries of a position from 1.
	Number int `json:"number,omitempty"`
	// Kind says what has made the entry.
	Kind IncrementKind `json:"kind"`
	// Run is the id of its run.
	Run string `json:"run,omitempty"`
	// Planned is the time of the run's plan.
	Planned time.Time `json:"planned,omitzero"`
	// LogicalDate is the time for which a scheduler has run the job. It is zero if none was named, or if it is unknown.
	LogicalDate time.Time `json:"logical_date,omitzero"`
	// From is exclusive and Until inclusive. A table that has no value in From was read from Source.Start on.
	From  string `json:"from"`
	Until string `json:"until"`
	// KeepsPosition says that the run does not move the position.
	KeepsPosition bool `json:"keeps_position,omitempty"`
	// ColumnKind is that of the increasing column, which gives From and Until their meaning. It is empty if it is unknown.
	ColumnKind string `json:"column_kind,omitempty"`
	// Source has only what may differ between the runs of a position: query, condition and start.
	Source plugins.Stream `json:"source,omitzero"`
	// Target is where the rows went.
	Target plugins.Target `json:"target,omitzero"`
	// Variables has the values of the job's variables in that run.
	Variables map[string]string `json:"variables,omitempty"`
	// Removal is what the run has removed from its target. Replaces has the IDs of the entries whose
	// rows are gone with it.
	Removal  plugins.Removal `json:"removal,omitzero"`
	Replaces []string        `json:"replaces,omitempty"`
	// Rows were written. Partitions got them; they are listed only for plugins.RemovesPartitions.
	Rows       int64    `json:"rows"`
	Partitions []string `json:"partitions,omitempty"`
	// RowsRead also counts the dirty and the filtered rows. It is 0 if it is unknown.
	RowsRead int64 `json:"rows_read,omitempty"`
	// RowsLookedBack is the part of RowsRead that lies below From, or has a NULL. The plan has counted it.
	RowsLookedBack int64 `json:"rows_looked_back,omitempty"`
	// LateRows says how many late rows an append has added from the ranges of earlier entries, by their IDs.
	LateRows map[string]int64 `json:"late_rows,omitempty"`
	// MovedValues are those of the late rows whose range was loaded into another partition. Each is a rowkey.Key.
	MovedValues [][]byte `json:"moved_values,omitempty"`
	// RowsElsewhere counts the rows of the range that the run has left out, because another partition has them as late rows.
	RowsElsewhere int64 `json:"rows_elsewhere,omitempty"`
	// HasWaitingRows says that the run has left out rows whose time is still NULL.
	HasWaitingRows bool `json:"waiting_rows,omitempty"`
	// Kept is nil unless the entry is SetByHand, and later runs still look for late rows below it.
	Kept *KeptRanges `json:"kept,omitempty"`
}

// KeptRanges describe the ranges of earlier entries at the time when a position was set.
type KeptRanges struct {
	// Since is the Planned of the oldest of these entries.
	Since time.Time `json:"since"`
	// Counts has the rows that the source has had in their ranges, by their IDs.
	Counts map[string]int64 `json:"counts,omitempty"`
	// Floor is the location down to which an upsert may still look back. It is nil if the position has lost its KnownRows.
	Floor *string `json:"floor,omitempty"`
}

// ID identifies an entry among those of a job.
func (n Increment) ID() string { return n.Run + "#" + strconv.Itoa(n.Number) }

// IsOldDay reports whether the run reads nothing, because a later logical date has been loaded. n may be nil.
func (n *Increment) IsOldDay() bool { return n != nil && n.Kind == NewRows && n.KeepsPosition }

// ReplacesOnlyOwnRun reports whether the run reads the rows again that its own id has loaded before. n may be nil.
func (n *Increment) ReplacesOnlyOwnRun() bool {
	if n == nil || n.Kind != WindowAgain || len(n.Replaces) == 0 {
		return false
	}
	return !slices.ContainsFunc(n.Replaces, func(id string) bool { return !strings.HasPrefix(id, n.Run+"#") })
}

// IncrementKind says how an entry of a history came about.
type IncrementKind string

// The kinds.
const (
	// NewRows: the run has read the rows above the position.
	NewRows IncrementKind = "new rows"
	// WindowAgain: the run has removed rows of earlier runs, and has read them again.
	WindowAgain IncrementKind = "window again"
	// BackFill: the run has read the range of --from and --until.
	BackFill IncrementKind = "back-fill"
	// EarlierRuns stands for runs that are not known one by one. Target is the greatest of their targets.
	EarlierRuns IncrementKind = "earlier runs"
	// SetByHand: weft position has moved the position from From to Until.
	SetByHand IncrementKind = "set by hand"
)
