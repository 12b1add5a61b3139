package job

import (
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// StreamTask lets a slot follow the log for some tables of a sync.
type StreamTask struct {
	// Token identifies this attempt. Consumer is the name under which the job reads the log.
	Token    string `json:"token"`
	Consumer string `json:"consumer"`
	// Cursors has the oldest first.
	Cursors []StreamCursor  `json:"cursors"`
	Tables  []StreamedTable `json:"tables"`
	// End is where the stream stops, unless IsEndless. An endless one commits at the interval Every.
	End       cdc.Position  `json:"end"`
	IsEndless bool          `json:"endless,omitempty"`
	Every     time.Duration `json:"every_ns,omitempty"`
	// Catalogue is the digest of the source's catalog from before the tables were inspected.
	Catalogue string `json:"catalogue,omitempty"`
	// Confirms says that no other table of the job needs the log.
	Confirms bool `json:"confirms,omitempty"`
	// SendsPlans asks for StreamedCounts.Plan, for lineage.
	SendsPlans bool `json:"sends_plans,omitempty"`
	// Audit is nil unless the stream audits some of its tables. Such a stream is endless, because each check needs later changes.
	Audit *AuditTask `json:"audit,omitempty"`
}

// AuditTask lets a stream check its tables against the source.
type AuditTask struct {
	// Budget is the share of the time in which it may work, between 0 and 1. It has used the budget up to RestsUntil. A pause
	// saves budget for later, but only for the time Savings.
	Budget     float64       `json:"budget"`
	RestsUntil time.Time     `json:"rests_until,omitzero"`
	Savings    time.Duration `json:"savings_ns"`
	// DueAt is zero in a follower's stream. Otherwise the stream ends when it has done the work that was due then, or when its
	// budget is used. The remaining fields apply only to such a stream.
	DueAt time.Time `json:"due_at,omitzero"`
	// FinishesLatePasses lets it exceed the budget where audit.Schedule.MustFinish says so.
	FinishesLatePasses bool `json:"finishes,omitempty"`
	// Deadline is the time after which it begins no step; zero for none. Patience limits each of its waits.
	Deadline time.Time     `json:"deadline,omitzero"`
	Patience time.Duration `json:"patience_ns,omitempty"`
}

// AuditedTable is a table that a stream audits.
type AuditedTable struct {
	// Name is the name in messages.
	Name     string         `json:"name"`
	Schedule audit.Schedule `json:"schedule"`
	State    audit.State    `json:"state"`
	// DirtyKeys are the keys of the rows that earlier runs have left out. They are no drift.
	DirtyKeys [][]byte `json:"dirty_keys,omitempty"`
}

// IsAuditOfRun reports whether the stream only serves the audit of a run, before that run takes its log range.
func (t *StreamTask) IsAuditOfRun() bool { return t.Audit != nil && !t.Audit.DueAt.IsZero() }

// StreamCursor is the entry of a list of records that has the position of some tables while a stream runs.
type StreamCursor struct {
	Name string `json:"name"`
	// At, Seen, Job and IsExact are those of the tables when they have joined.
	At      cdc.Position `json:"at"`
	Seen    cdc.Position `json:"seen,omitempty"`
	Job     string       `json:"job"`
	IsExact bool         `json:"exact,omitempty"`
}

// StreamedTable is a table of a StreamTask.
type StreamedTable struct {
	Table  Table       `json:"table"`
	Shards []cdc.Table `json:"shards"`
	// State has only the digests at the end of the stream, and the partitions if the table NeedsMaintenance.
	State cdc.TableState `json:"state"`
	// NeedsMaintenance says that its position has other Partitions. Dropped has those that are gone without a trace in the log.
	NeedsMaintenance bool              `json:"upkeep,omitempty"`
	Partitions       *cdc.Partitioning `json:"partitions,omitempty"`
	Dropped          []cdc.Range       `json:"dropped,omitempty"`
	// Snapshot is the view in which its last comparison has read it; "" if that is unknown.
	Snapshot changelog.Snapshot `json:"view,omitempty"`
	// PlanKey is equal in the attempts of a repeated run that may share the plan of the table; "" if none may.
	PlanKey string `json:"plan_key,omitempty"`
	// Audit is nil unless the stream audits it.
	Audit *AuditedTable `json:"audit,omitempty"`
	// Cursor is an index into Cursors, and Entry the name of the table's record.
	Cursor int    `json:"cursor"`
	Entry  string `json:"entry"`
}

// StreamState is what an attempt of a StreamTask has committed so far.
type StreamState struct {
	// Tables has those that have changed, by their names.
	Tables map[string]StreamedCounts `json:"tables,omitempty"`
	// Oldest is the commit of its first change in the source.
	Oldest time.Time `json:"oldest,omitzero"`
	// AsOf says that the target has all changes that were committed before. DelayMillis is how long the oldest change of
	// the last batch has waited. Only an endless stream sets these and Retention.
	AsOf        time.Time     `json:"as_of,omitzero"`
	DelayMillis int64         `json:"delay_ms,omitempty"`
	Retention   cdc.Retention `json:"retention,omitzero"`
	// Left says why the stream cannot go on with some tables, by their names. It has ended then.
	Left map[string]string `json:"left,omitempty"`
	// Audits has the tables in which the audit has worked, by their names. NeedsLinkedComparisons says that the target has
	// refused a repair, perhaps because of drift in a table that a foreign key links.
	Audits                 map[string]audit.Progress `json:"audits,omitempty"`
	NeedsLinkedComparisons bool                      `json:"linked_comparisons,omitempty"`
	// IsRedefined says that the catalogue of the source has changed. That ends an endless stream.
	IsRedefined bool `json:"redefined,omitempty"`
	// IsFenced says that the stream has ended because another run has taken a table.
	IsFenced bool `json:"fenced,omitempty"`
}

// StreamedCounts is what a stream has done to one table.
type StreamedCounts struct {
	plugins.Counters
	Changes plugins.Changes `json:"changes"`
	// Logged counts the changes that the log has had.
	Logged int64 `json:"logged"`
	// Hash is that of the written rows, as in Result.
	Hash uint64 `json:"hash,string"`
	// Plan has only the columns.
	Plan *Plan `json:"plan,omitempty"`
	// Planned has what the plan of the stream says about the columns; nil if it says nothing.
	Planned *plugins.SchemaChanges `json:"planned,omitempty"`
}

// WithBetterTypes returns the changes of an idle table, which may be nil, with the better types that the stream has found.
func (c StreamedCounts) WithBetterTypes(idle *plugins.SchemaChanges) *plugins.SchemaChanges {
	if c.Planned == nil || len(c.Planned.BetterTypes) == 0 {
		return idle
	}
	changes := &plugins.SchemaChanges{BetterTypes: c.Planned.BetterTypes}
	if idle != nil {
		changes.StaleColumns = idle.StaleColumns
	}
	return changes
}

// Add adds the counts of later batches.
func (c *StreamedCounts) Add(more StreamedCounts) {
	c.Counters.Add(more.Counters)
	c.Changes = *c.Changes.Plus(&more.Changes)
	c.Logged += more.Logged
	c.Hash += more.Hash
	if more.Plan != nil {
		c.Plan = more.Plan
	}
	if more.Planned != nil {
		c.Planned = more.Planned
	}
}

// StreamedPlan is the plan with which a stream changes one table.
type StreamedPlan struct {
	*Plan
	// Key has the indexes of the written columns by which the target finds rows. Mirror.Key lacks those that are constants.
	Key        []int
	IsConstant []bool
	// Columns has the index of each column of the source in the rows that are written, by its name in lower case. It lacks
	// those that do not arrive unchanged.
	Columns map[string]int
	// IsUsed has the columns of the source from which others are computed.
	IsUsed map[string]bool
	// IsFiltered says that the target may lack rows of the source.
	IsFiltered bool
}
