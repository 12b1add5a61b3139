package job

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/plugins"
)

// Plan is derived from the Spec once per run, by the first ApplicationMaster or by `weft
// run`. It is stored as plan.json and never changed. Successors reuse it, so the splits stay
// the same even if the source changes.
type Plan struct {
	// Run is the run id.
	Run string `json:"run"`
	// Created is the time of planning; see plugins.Setup.
	Created time.Time `json:"made"`
	// Earlier holds the planning times of earlier successful runs with this id.
	Earlier []time.Time `json:"earlier,omitempty"`
	// Columns are the reader's columns, and Target the matching columns of the writer.
	Columns []plugins.Column `json:"columns"`
	Target  []plugins.Column `json:"target"`
	// Inferred has the settings that the reader has found; see plugins.Inferrer.
	Inferred json.RawMessage `json:"inferred,omitempty"`
	// Memory is what the ledger keeps of them for the next run.
	Memory FileMemory `json:"memory,omitzero"`
	// NewFiles is nil unless the job reads only the files that its target has not got.
	NewFiles *NewFiles `json:"new_files,omitempty"`
	// AppendedFiles is zero unless a second run of the job would add the rows of the same files again.
	AppendedFiles AppendedFiles `json:"appended_files,omitzero"`
	// Source are the reader's own columns if the job has transforms. Columns are then their result.
	Source []plugins.Column `json:"source_columns,omitempty"`
	// MayHaveVersions says that the source is a table that does not declare the key of the upsert as unique.
	MayHaveVersions bool `json:"versions,omitempty"`
	// UndeclaredKey is that key; nil if it is unknown. A plan without it always respects later days.
	UndeclaredKey *UpsertKey `json:"undeclared_key,omitempty"`
	// HidesPosition says that a transform hides the increasing column, so that its locations must not be shown.
	HidesPosition bool `json:"hides_position,omitempty"`
	// Definition describes the source for a writer that may create its target; otherwise nil.
	Definition *plugins.Definition `json:"definition,omitempty"`
	// SourceDigest tells whether the columns or keys of the source have changed since. It is empty if nothing can tell that.
	SourceDigest string `json:"source_digest,omitempty"`
	// ToolSessions is that of plugins.Setup. A plan of a FlinkX or DataX job without it has the older rules.
	// Those are sessions in UTC, the older conversions and the older defaults of text files. They do not cover the elements of
	// nested values in text files, nor what the plugins for HBase, Elasticsearch and streams make of a value.
	ToolSessions bool `json:"tool_sessions,omitempty"`
	// HashesDigits is set in each new plan. It is the opposite of plugins.Setup.HashesDoubles.
	HashesDigits bool `json:"hashes_digits,omitempty"`
	// Survey is what the writer has noted about its target; see plugins.TargetRecorder.
	Survey string `json:"survey,omitempty"`
	// HasAllRows says that the source can deliver all rows of the target again.
	HasAllRows bool `json:"has_all_rows,omitempty"`
	// CanConvert says that the source is a topic of changes, and that the rows of the target can be read beside it.
	// Converts says that the run may build the table anew from both.
	CanConvert bool `json:"can_convert,omitempty"`
	Converts   bool `json:"converts,omitempty"`
	// Prunes says that the run drops the columns that the source has lost.
	Prunes bool `json:"prunes,omitempty"`
	// SchemaChanges are those that the writer has planned; nil if there are none, and nothing to say about a column.
	SchemaChanges *plugins.SchemaChanges `json:"schema_changes,omitempty"`
	// ChosenTypes are the columns whose types the user has chosen.
	ChosenTypes []plugins.ChosenType `json:"chosen_types,omitempty"`
	SyncWay
	// Sync is what internal/tablesync has planned: for a sync, or for the record of a copy.
	Sync json.RawMessage `json:"sync,omitempty"`
	// Logged is set if a sync reads the changes of a log in place of the table.
	Logged *changelog.ChangePlan `json:"mirror,omitempty"`
	// UnreadRows count for the percentage of the error limit, although the run does not read them. They are the clean rows
	// of the run whose dirty rows this one tries again, or the rows whose checksums are equal.
	UnreadRows int64 `json:"unread_rows,omitempty"`
	// Kept is set beside Logged if the run also writes the unchanged rows of the target again.
	Kept *changelog.KeptPlan `json:"kept,omitempty"`
	// Converted is set beside Logged if the run builds the table anew. Those rows have the types of Columns.
	Converted *changelog.KeptPlan `json:"converted,omitempty"`
	// History is set if the changes of a log become rows.
	History *changelog.HistoryPlan `json:"history,omitempty"`
	// Splits in the order of their ids.
	Splits []plugins.Split `json:"splits"`
	// MissingPartition says which partition the job names in vain. It is set only if the run removes rows from its target.
	MissingPartition string `json:"missing_partition,omitempty"`
	// Accepted are the answers with which the plan was made; see Spec.AcceptedIn.
	Accepted []question.Choice `json:"accepted,omitempty"`
	// Question belongs to a warning of the plan. It may be nil.
	Question *question.Question `json:"question,omitempty"`
	// BuildsKeyLater says that the writer loads a new table without its key; see sqldb.KeyBuilder.
	BuildsKeyLater bool `json:"builds_key_later,omitempty"`
	// FileStaging is set if the rows of files wait in a staging table, although the job keeps the rows of its target.
	FileStaging FileStaging `json:"file_staging,omitempty"`
	// BlockSnapshot is set if the splits of such a table are ranges of blocks. It ends with the master that has made the plan.
	BlockSnapshot string `json:"block_snapshot,omitempty"`
	// Application is that of the master that has made the plan; empty in a local run.
	Application string `json:"application,omitempty"`
	// IsSecondRead says that the run has discarded an earlier plan, because the table had lost its moment.
	IsSecondRead bool `json:"second_read,omitempty"`
	// KeepsOrder says that the order of the rows in a split decides which one stays. No split is then divided.
	KeepsOrder bool `json:"keeps_order,omitempty"`
	// KeepsFilesWhole is that of plugins.Setup. Only the planning of the splits needs it.
	KeepsFilesWhole bool `json:"-"`
	// StartLocation and Until bound an incremental run: (start, until].
	// Both are empty for a job that is not incremental.
	StartLocation string `json:"start_location,omitempty"`
	Until         string `json:"until,omitempty"`
	// SourceKey names the tables and the column of these positions; see plugins.IncrementalReader.Grows.
	SourceKey string `json:"grows,omitempty"`
	// Stream is the stream that the run reads. It is nil if the reader has no streams, or if it is unknown.
	Stream *Stream `json:"stream,omitempty"`
	// Increment is the run's entry for the history of its position. It is nil without a Stream.
	// A plan without it adds to no history, and lacks the following fields.
	Increment *Increment `json:"increment,omitempty"`
	// Position is where the position was. A window or a back-fill starts elsewhere, and has a Limit: see
	// plugins.Setup.Until.
	Position string  `json:"position,omitempty"`
	Limit    *string `json:"limit,omitempty"`
	// Known has the number of the newest entry that the planner has seen in each history, by Stream.Key.
	Known map[string]int `json:"known,omitempty"`
	// Protected names the run that has loaded each partition which this run must not overwrite.
	Protected map[string]string `json:"protected,omitempty"`
	// KnownRows go to the position. They are nil unless the run looks back.
	KnownRows *KnownRows `json:"known_rows,omitempty"`
	// OutdatedRows are the digests of the position whose rows the run may write. If they are nil, it may write any row.
	OutdatedRows *rowdigest.List `json:"outdated_rows,omitempty"`
}

// ColumnsOf returns the columns of the batches of a split. Earlier rows of the target have its types.
func (p *Plan) ColumnsOf(split int) []plugins.Column {
	if p.Kept.Has(split) {
		return p.Target
	}
	return p.Columns
}

// PositionBefore returns where the position was when the run was planned.
func (p *Plan) PositionBefore() string {
	if p.Increment == nil {
		return p.StartLocation
	}
	return p.Position
}

// isOlder reports whether the plan of a FlinkX or DataX job has the older rules; see ToolSessions.
func (p *Plan) isOlder(d plugins.Dialect) bool {
	return plugins.RulesOf(d, "") != "" && !p.toolSessions(d)
}

// toolSessions returns plugins.Setup.ToolSessions. A plan without columns is still being made,
// and gets the answer recorded.
func (p *Plan) toolSessions(d plugins.Dialect) bool {
	if len(p.Columns) == 0 && plugins.RulesOf(d, "") != "" {
		p.ToolSessions = true
	}
	return p.ToolSessions
}

// Stream identifies the source rows and the target of an incremental job. Each stream has
// its own position.
type Stream struct {
	// ID names the position: the job's positionName, or a name made by weft.
	ID string `json:"id"`
	// Source comes from the reader. Writer is the plugin that writes to Target.
	Source plugins.Stream `json:"source"`
	Writer string         `json:"writer"`
	Target plugins.Target `json:"target"`
	// TargetFile identifies a target on the local disk, however the job spells it. It is empty for other targets.
	TargetFile string `json:"target_file,omitempty"`
	// ServerIDs has a digest of the plugins.Site of each server of Source, or "". It is nil if no server has named itself.
	ServerIDs []string `json:"server_ids,omitempty"`
	// FirstServers are the servers of Source in the first run of the position. It is nil if they have the same addresses now.
	FirstServers [][]string `json:"first_servers,omitempty"`
	// LedgerText names the text of the ledger that has the position. If it is empty, the other fields give that name.
	LedgerText string `json:"ledger_text,omitempty"`
	// SourceKey is that of the plan; empty if it is unknown.
	SourceKey string `json:"grows,omitempty"`
	// Shared is the location of a position whose stream was unknown, if this stream
	// continued from it. Other streams may have been read up to there.
	Shared string `json:"shared,omitempty"`
	// Earlier holds the first step and the last steps before Source, oldest first.
	Earlier []Step `json:"earlier,omitempty"`
	// Dropped has all rows of the first step and of those that were dropped from Earlier; see
	// plugins.ConditionWidener. It is nil if none was dropped, or if they are unknown.
	Dropped *plugins.Stream `json:"dropped,omitempty"`
	// Overruled has the locations of the other positions that overlapped when an operator set this
	// one, by Key. They do not count while they stay there.
	Overruled map[string]string `json:"overruled,omitempty"`
	// Follows names the positions of other jobs whose rows this one continues, as job/Key. Neither job may
	// move rows that the other has moved since.
	Follows []string `json:"follows,omitempty"`
}

// FirstAddresses returns the servers of Source in the first run of the position.
func (s *Stream) FirstAddresses() [][]string {
	if s.FirstServers != nil {
		return s.FirstServers
	}
	return s.Source.Servers
}

// Key identifies the position of a stream among those of its job.
func (s *Stream) Key() string {
	return ID(strings.Join(s.Source.Tables, ",")+"."+s.Source.Column) + "/" + ID(s.ID)
}

// Step records what was read between the previous step and Location.
type Step struct {
	Source   plugins.Stream `json:"source"`
	Location string         `json:"location"`
}

// Task is an attempt that is assigned to a slot, and its start position.
type Task struct {
	plugins.Attempt
	// From is the position of the newest accepted unit of the split.
	From plugins.Position `json:"from"`
	// Sequence is the number the next unit gets.
	Sequence int `json:"sequence"`
}

// AttemptID identifies an attempt within its run. It includes the generation, because
// generations may reuse numbers.
type AttemptID struct {
	// Generation started the attempt.
	Generation int64 `json:"generation"`
	// Split is the id of the split, Number counts its tries from 1.
	Split  int `json:"split"`
	Number int `json:"attempt"`
}

// HeldSnapshot is the journal record of the source's snapshot and of the slots that have joined it.
type HeldSnapshot struct {
	plugins.Snapshot
	// Slots have joined the snapshot. For a Late one, so has any slot with its token.
	Slots []SlotID `json:"slots,omitempty"`
	// Degraded is why the run continued without the snapshot; otherwise empty.
	Degraded string `json:"degraded,omitempty"`
}

// SlotID is one slot of one container.
type SlotID struct {
	Container string `json:"container"`
	Number    int    `json:"slot"`
}

// UpsertKey has indexes into Plan.Columns. Caseless are the columns in which the target ignores case.
type UpsertKey struct {
	Columns  []int `json:"columns"`
	Caseless []int `json:"caseless,omitempty"`
}
