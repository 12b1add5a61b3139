package job

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// Spec is one job as the user asked for it, variables expanded and defaults
// filled in, whatever dialect the file was written in. It is stored as
// spec.json in the run folder and never changed.
type Spec struct {
	// Name is the job's name. The default is the file name without its extension.
	Name string `json:"name"`
	// Dialect says whose rules the file follows.
	Dialect plugins.Dialect `json:"dialect"`
	// Reader and Writer are the source and the target.
	Reader Side `json:"reader"`
	Writer Side `json:"writer"`
	// Transforms change the rows between them, one after the other.
	Transforms []Transform `json:"transforms,omitempty"`
	// HasChosenPseudonyms says that the user has named the version of the pseudonyms in Transforms.
	HasChosenPseudonyms bool `json:"chosen_pseudonyms,omitempty"`
	// Rules select the tables of a job with many tables. Reader and Writer are then their defaults.
	Rules []Rule `json:"tables,omitempty"`
	// Binlog is set in a job of FlinkX with a binlogreader.
	Binlog *Binlog `json:"binlog,omitempty"`
	// Table is set in the Spec of one of these tables; see ForTable.
	Table *Table `json:"table,omitempty"`
	// Began is when the tables of the run were listed; zero unless Table is set.
	Began time.Time `json:"began,omitzero"`
	// Setting holds the engine's settings.
	Setting Setting `json:"setting"`
	// Notices are the job's own receivers.
	Notices map[string]Receiver `json:"notices,omitempty"`
	// Secrets are the JSON pointers (RFC 6901) of the strings below Reader
	// and Writer that must not be shown, "/reader/password": what Resolve,
	// Encrypt and Masked work on.
	Secrets []string `json:"secrets,omitempty"`
	// References says where Resolve has read the secrets of logins, by their pointers.
	References map[string]string `json:"references,omitempty"`
	// Variables has the values of the variables in Reader and Writer, except those in secrets.
	Variables map[string]string `json:"variables,omitempty"`
	// Dates is nil unless the job repeats, and has dates that follow its rounds.
	Dates *Dates `json:"dates,omitempty"`
	// Arguments name the job on a command line, for hints: its file and its variables, without secrets.
	Arguments string `json:"arguments,omitempty"`
	// Route tells jobs apart whose name weft copy has made. It is empty for any other name.
	Route string `json:"route,omitempty"`
	// Origin tells saved jobs of one name apart.
	Origin
	// StartedBy names who has started the run through the server of a team. It may be empty.
	StartedBy string `json:"started_by,omitempty"`
	// Start is set by the client that creates the run folder.
	Start Start `json:"start,omitzero"`
	// Range is set if the run is a back-fill.
	Range *Range `json:"range,omitempty"`
	// AcceptDeleted says that the operator has removed the rows of earlier runs that this run would write again.
	AcceptDeleted bool `json:"accept_deleted,omitempty"`
	// Answers are set by Accepting. The ledger stores them, and the run folder does not.
	Answers []question.Choice `json:"-"`
	// FailsOnEmpty says that a run without rows must fail, and leave its target as it is. Each try gets it from its Changes.
	FailsOnEmpty bool `json:"-"`
	// Resolved is true after Resolve and Decrypt. The secrets are then values, even those that
	// look like references.
	Resolved bool `json:"-"`
	// Key is the key of the run folder, once that exists. It encrypts the splits and positions that have hidden values.
	Key plugins.Secret `json:"-"`
	// ReadMounted is set if the job names Secrets of Kubernetes. Each new reader and writer calls it.
	ReadMounted func(MountedSecret) (string, error) `json:"-"`
	// Preview, if not 0, is the time that a preview has. The plugins must then change nothing.
	Preview time.Duration `json:"-"`
	// OnlyReads says that the writer is not asked, although the reader delivers its rows as it would for that writer.
	OnlyReads bool `json:"-"`
	// IsOfCutover says that a cut-over runs this sync, which therefore has no audit and does not wait for that cut-over.
	IsOfCutover bool `json:"-"`
	// ComparesOwnSystem says that the rows are compared with those of the same plugin, so they are read as a sync reads them.
	ComparesOwnSystem bool `json:"-"`
	// Pool is passed to the plugins; see plugins.Setup.
	Pool *plugins.Pool `json:"-"`
	// Spool has the changes that the run has read from the log of its source.
	Spool changelog.Spool `json:"-"`
	// WriterOf is that of plugins.Setup, in the job of one table.
	WriterOf func(schema, table string) plugins.Config `json:"-"`
	// RunSnapshot is set in the master of a run whose tables may share a snapshot by default; see SnapshotOfRun.
	RunSnapshot func(ctx context.Context, table *Spec) string `json:"-"`
	// NextTargets names the targets of the tables that the run plans after this one. The writer may read their definitions ahead.
	NextTargets []string `json:"-"`
}

// Side is the reader or the writer of a job.
type Side struct {
	// Plugin is the plugin's name as in the registry.
	Plugin string `json:"plugin"`
	// Config holds the plugin's settings as standard JSON; see jsonconfig.Decode.
	Config json.RawMessage `json:"config"`
}

// Has reports whether the settings have a key.
func (s Side) Has(key string) bool {
	var settings map[string]any
	_ = json.Unmarshal(s.Config, &settings) // no plugin can be made from invalid JSON
	for name, value := range settings {
		if value != nil && strings.EqualFold(name, key) {
			return true
		}
	}
	return false
}

// Setting holds the engine's settings of a job. Zero values are never used:
// jobfile.Load fills in the defaults.
type Setting struct {
	// Channel is the number of slots that move rows at the same time.
	Channel int `json:"channel"`
	// BytesPerSecond and RowsPerSecond limit the whole job; 0 is no limit.
	BytesPerSecond int64 `json:"bytesPerSecond"`
	RowsPerSecond  int64 `json:"rowsPerSecond"`
	// ErrorLimit says how many dirty rows are too many.
	ErrorLimit ErrorLimit `json:"errorLimit"`
	// UnitBytes and UnitInterval seal a unit by the size of what was written
	// and by its age, whichever comes first.
	UnitBytes    int64               `json:"unitBytes"`
	UnitInterval jsonconfig.Duration `json:"unitInterval"`
	// MaxRowBytes is the largest row; larger ones are dirty.
	MaxRowBytes int `json:"maxRowBytes"`
	// Verify is off, count or checksum.
	Verify Verify `json:"verify"`
	// Consistency selects the state of the source that the run reads: auto, snapshot, split or none. OnSnapshotLoss is the
	// reaction to a lost snapshot: fail or degrade.
	Consistency    plugins.Consistency `json:"consistency"`
	OnSnapshotLoss SnapshotLoss        `json:"onSnapshotLoss"`
	// OnTableError says what the other tables do after one has failed; "" is ContinueTables.
	OnTableError TableError `json:"onTableError,omitempty"`
	// NewFiles reads only the files that the ledger of the target does not list.
	NewFiles bool `json:"newFiles,omitempty"`
	// LoadedFiles says what happens to a listed file that has changed or moved, or whose rows are gone. "" is RefuseLoadedFiles.
	LoadedFiles string `json:"loadedFiles,omitempty"`
	// MinFileAge leaves a new or changed file to a later run until it has this age.
	MinFileAge jsonconfig.Duration `json:"minFileAge,omitempty"`
	// CurrentRows merges the history that the reader delivers.
	CurrentRows bool `json:"currentRows,omitempty"`
	// MergeDuplicateKeys lets an upsert keep any one of several rows with the same key.
	MergeDuplicateKeys bool `json:"mergeDuplicateKeys,omitempty"`
	// AllowLocalLedger lets the state folder keep a ledger that the account may not keep in the target.
	AllowLocalLedger bool `json:"allowLocalLedger,omitempty"`
	// RequireEmptyTarget refuses a target that has rows before the run.
	RequireEmptyTarget bool `json:"requireEmptyTarget,omitempty"`
	// Rebuild names the tables that the run builds anew. Prune drops the tables and columns that the source has lost.
	Rebuild []string `json:"rebuild,omitempty"`
	Prune   bool     `json:"prune,omitempty"`
	// ReadAt is when the rows of a replay were read from their first source; zero for other jobs.
	ReadAt time.Time `json:"readAt,omitzero"`
	// Decisions lift guards for this run. No job file has them.
	Decisions Decisions `json:"decisions,omitzero"`
	// Limit is the number of rows that a trial reads of each table; 0 for all.
	Limit int64 `json:"limit,omitempty"`
	// Subset is nil if each table gives all rows that its own condition selects.
	Subset *Subset `json:"subset,omitempty"`
	// Every is the interval at which the run repeats the job; 0 runs it once.
	Every jsonconfig.Duration `json:"every,omitempty"`
	// KeepSplits forbids to divide running splits. It is the opposite of the job's divideSplits.
	KeepSplits bool `json:"keepSplits,omitempty"`
	// StallAfter is the time without progress after which a unit is cancelled and retried.
	StallAfter jsonconfig.Duration `json:"stallAfter"`
	// MaxAttempts is how often one split may fail before the job does.
	MaxAttempts int `json:"maxAttempts"`
	// Zone is the IANA name of the zone that renders instants as text.
	Zone string `json:"timezone"`
	// SessionZone is plugins.Setup.SessionZone.
	SessionZone string `json:"sessionTimezone,omitempty"`
	// YARN holds the cluster settings.
	YARN YARN `json:"yarn"`
	// AM holds the ApplicationMaster's settings.
	AM AM `json:"am"`
	// Timeout holds the time limits.
	Timeout Timeout `json:"timeout"`
	// Dirty says where dirty rows are exported.
	Dirty Dirty `json:"dirty"`
}

// AM says how the ApplicationMaster works. `weft run` ignores it.
type AM struct {
	KeepContainers bool `json:"keepContainers" doc:"Containers continue when the ApplicationMaster dies, and the next one adopts their work."`
}

// Timeout holds time limits. All are positive unless stated otherwise.
type Timeout struct {
	Call    jsonconfig.Duration `json:"call" doc:"The limit for each request of weft check and weft plan to the source, the target or the cluster."`
	Run     jsonconfig.Duration `json:"run" doc:"The limit for the whole run, which then ends with exit code 10. Default: no limit."`
	Cluster jsonconfig.Duration `json:"cluster" doc:"How long a run waits for HDFS, YARN or Kubernetes during a restart, a failover or safe mode. Then it fails and can be resumed."`
}

// YARN says how the job runs on a cluster. `weft run` ignores it.
type YARN struct {
	Queue              string   `json:"queue" doc:"The queue of the scheduler."`
	Staging            string   `json:"staging" level:"advanced" doc:"The folder of programs and runs: a URI, or a path on the default file system. A relative path is in the user's home folder there."`
	ContainerMemoryMiB int      `json:"containerMemoryMiB" range:"0,16777216" doc:"The size of a container that moves rows. Default: calculated from slots and maxRowBytes."`
	MasterMemoryMiB    int      `json:"masterMemoryMiB" level:"advanced" range:"256,16777216" doc:"The size of the ApplicationMaster's container."`
	VCores             int      `json:"vcores" level:"advanced" range:"1,1024" doc:"The virtual cores of a container."`
	Slots              int      `json:"slots" level:"advanced" range:"1,256" doc:"The number of splits that one container moves at the same time."`
	Priority           int      `json:"priority" level:"advanced" doc:"The priority of the application in its queue."`
	NodeLabel          string   `json:"nodeLabel" level:"advanced" doc:"The node label expression. Default: that of the queue."`
	ViewACL            string   `json:"viewAcl,omitempty" level:"advanced" doc:"Who else may see the application and its logs: \"user1,user2 group1,group2\", or \"*\" for everybody."`
	ModifyACL          string   `json:"modifyAcl,omitempty" level:"advanced" doc:"Who else may kill the application, in the form of viewAcl."`
	Tags               []string `json:"tags" level:"advanced" doc:"Further tags of the application."`
	MaxMasterAttempts  int      `json:"maxMasterAttempts" level:"advanced" range:"1,100" doc:"The number of ApplicationMasters that YARN may start for one application."`
}

// ErrorLimit says when dirty rows fail the job.
type ErrorLimit struct {
	// Record is the largest tolerated number of dirty rows; -1 is no limit.
	Record int64 `json:"record"`
	// Percentage is the largest tolerated share of dirty rows among the rows
	// read, in percent; -1 is no limit.
	Percentage float64 `json:"percentage"`
	// Dialect selects the rules of comparison.
	Dialect plugins.Dialect `json:"dialect"`
}

// IsStated is false for a job that has neither limit.
func (l ErrorLimit) IsStated() bool { return l.Record >= 0 || l.Percentage >= 0 }

// Verify says how a run is verified.
type Verify string

// The ways to verify.
const (
	// VerifyOff compares nothing.
	VerifyOff Verify = "off"
	// VerifyCount compares the number of rows.
	VerifyCount Verify = "count"
	// VerifyChecksum compares an order-independent hash of the rows too.
	VerifyChecksum Verify = "checksum"
)

// SnapshotLoss says what a run does when its snapshot is lost.
type SnapshotLoss string

// The values of SnapshotLoss.
const (
	// LossFail ends the run. Accepted units stay, and the run can be resumed with another consistency.
	LossFail SnapshotLoss = "fail"
	// LossDegrade reads the remaining rows with the consistency "split", and notes that in the result.
	LossDegrade SnapshotLoss = "degrade"
)

// TableError says what a run with many tables does when one of them has failed.
type TableError string

// The values of TableError.
const (
	// ContinueTables moves all other tables.
	ContinueTables TableError = "continue"
	// StopTables completes the tables that have begun, and begins no other.
	StopTables TableError = "stop"
)
