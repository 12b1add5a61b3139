package plugins

import (
	"log/slog"
	"time"
)

// Plugin describes one system. Its package exports the value, and plugins/all lists it;
// there is no registration. The constructors of a missing reader or writer are nil.
type Plugin struct {
	// Name is the system's name in job files: "mysql". The old forms with a
	// suffix ("mysqlreader", "mysqlwriter") find it too.
	Name string
	// Aliases are the names that FlinkX and DataX have for the system, in lower case and
	// without suffix: "es".
	Aliases []string
	// Summary says in one line what it reads and writes.
	Summary string
	// Instead is the hint for a job that asks for the missing reader or writer. It names an
	// alternative, or is empty.
	Instead string
	// Sample is a commented job that uses the plugin (sample.json).
	Sample string
	// NewReaderConfig and NewWriterConfig return a pointer to a struct that
	// holds the defaults, for the engine to decode the job's settings into.
	// JSON tags name the keys.
	NewReaderConfig func() Config
	NewWriterConfig func() Config
	// NewReader and NewWriter take a config that was decoded and validated.
	// They do no I/O.
	NewReader func(Config, Setup) (Reader, error)
	NewWriter func(Config, Setup) (Writer, error)
	// Source lists and selects tables for jobs with many tables; nil if the reader has none.
	Source TableSource
	// Target names the target of each table in such jobs. If it is nil, the settings must have {table}.
	Target TableTarget
	// URLs says what the plugin's URLs mean; nil if it has none.
	URLs *URLs
	// Traits are what the engine must know about the system.
	Traits Traits
	// Presentation is what the help and the pages show of it.
	Presentation Presentation
}

// Config is a plugin's user settings, one side of a job.
//
// Passwords, keys and tokens are fields of type Secret. Struct tags beside
// `json`: `weft:"ignored"` (a key of FlinkX or DataX that has no effect here,
// reported as a note), `weft:"alias=a,b"` (other spellings of the key),
// `weft:"filled"` (empty text is refused in native jobs; FlinkX and DataX take it
// for the default). Setting lists the tags that describe a field to users.
type Config interface {
	// Validate reports everything wrong with the settings at once, without
	// I/O. It may fill in values that follow from others.
	Validate() []Finding
}

// DialectConfig is a Config whose defaults depend on the job's dialect.
type DialectConfig interface {
	Config
	// DefaultsOf sets the defaults of a dialect. It is called once, before the job's
	// settings are decoded.
	DefaultsOf(d Dialect)
}

// KeyedConfig is a Config that must tell a setting with its default value from a missing one.
type KeyedConfig interface {
	Config
	// Given is called before Validate, for each top-level key that the job has. An alias is replaced
	// by its key.
	Given(key string)
}

// Dialect says whose rules a job file follows.
type Dialect string

// The dialects.
const (
	// DialectNative is a job with a top-level "weft": 1.
	DialectNative Dialect = "native"
	// DialectFlinkX is a FlinkX or ChunJun job.
	DialectFlinkX Dialect = "flinkx"
	// DialectDataX is a DataX job.
	DialectDataX Dialect = "datax"
)

// Setup is what the engine gives a plugin beside its own config. Before the
// plan exists (describing, splitting, checking), Columns is nil.
type Setup struct {
	// Run is the run id; it is part of the names of everything the run makes.
	// In a job with many tables it has the form RUN~HASH, with up to 71 characters.
	Run string
	// Planned is when the plan was made. It tells a run from an earlier one that
	// had the same id and whose run folder was deleted. It is the same in all processes
	// of the run, and zero before the plan exists.
	Planned time.Time
	// Earlier has the plan times of successful runs with the same id. A repeated run replaces their
	// output, if the target can identify it. It is set when Planned is.
	Earlier []time.Time
	// Job is the job's name.
	Job string
	// Channel is the number of slots that the job asks for; 0 if unknown. Use it only for settings that
	// FlinkX or DataX count per channel.
	Channel int
	// Columns are what the reader delivers, from the plan.
	Columns []Column
	// Target has the column of the target for each of them, as Map has returned it. It is nil before that.
	Target []Column
	// Dialect says whose defaults hold.
	Dialect Dialect
	// Zone renders instants as text; never nil, UTC for native jobs.
	Zone *time.Location
	// ToolSessions asks for database sessions in the time zone that the driver of FlinkX or DataX has.
	// It is false in native jobs, and in runs that were planned with sessions in UTC.
	ToolSessions bool
	// SessionZone is the time zone of the job's SQL in a database: "server", an offset such as +08:00, or a name. It is empty
	// for UTC, unless the job has named that.
	SessionZone string
	// TakesWallClocks says that the job needs only the wall clock of an instant in SessionZone, as a command of Sqoop does.
	TakesWallClocks bool
	// HashesDoubles says that the checksums of the run have the nearest double in place of each number in JSON.
	// It is false in each new run.
	HashesDoubles bool
	// SpellAdvice puts a hint into the words of the user's front end. The engine does that for each error and finding, so a
	// plugin needs it only for the cause of a refused row. It may be nil.
	SpellAdvice func(Advice) Advice
	// MaxRowBytes is the largest row, in bytes as the source delivers it;
	// larger ones are refused. Always above 0.
	MaxRowBytes int
	// Reads identifies the selected rows. Two runs with the same non-empty text read the same rows of
	// an unchanged source.
	Reads string
	// Source is the job's reader, for a writer that records unfinished runs. It may be nil.
	Source SelectionComparer
	// Peer has the validated settings of the job's other side, if that is the same plugin; otherwise it is
	// nil. With it a plugin can copy what columns do not carry, such as the mapping of an index.
	Peer Config
	// Transform is nil if the writer gets the columns as the reader delivers them.
	Transform Transform
	// StartLocation is where an incremental reader continues, exclusive; empty
	// at the first run.
	StartLocation string
	// Until is the location beyond which a back-fill must not read; nil if there is none. An empty
	// location selects no row.
	Until *string
	// Consistency is what the job asks of the source; "" is ConsistencySplit.
	Consistency Consistency
	// Survey is the answer of TargetRecorder.Survey, from the plan.
	Survey string
	// Inferred is the answer of the reader's Inferrer, from the plan, as text; empty if there is none.
	Inferred string
	// Definition is the answer of the reader's Definer, from the plan; nil if there is none.
	Definition *Definition
	// RequiresEmptyTarget says that the run fails if its target has rows, and that no later run of the job adds to them.
	RequiresEmptyTarget bool
	// Table is the name of the table in a run with many tables; otherwise empty.
	Table string
	// Migration says how far a writer may change an existing table.
	Migration Migration
	// IsSmall says that the catalogue estimates fewer than 10,000 rows for that table. Only speed may depend on it.
	IsSmall bool
	// KeepsFilesWhole tells a Splitter that the order of the rows in a CSV file may change the result.
	KeepsFilesWhole bool
	// WriterOf returns the validated settings of the writer of another table of the source, or nil if the run does
	// not copy that table. It is nil unless the tables of the run are known.
	WriterOf func(schema, table string) Config
	// NextTargets names the targets of some tables that the run will plan next, as Plugin.Target has named them. A writer
	// may read their definitions in one call. Only speed may depend on it.
	NextTargets []string
	// Syncs says that the job makes its target equal to the source, or compares both. A reader has it only with a Peer.
	Syncs bool
	// ReadsAll says that all columns means also the invisible ones, and those that only some of the tables have.
	ReadsAll bool
	// Pool keeps connections between the readers and writers of such a run; otherwise nil.
	Pool *Pool
	// Log is for lifecycle events; never nil.
	Log *slog.Logger
}

// Transform tells a plugin that looks at its Peer what happens to columns between reader and writer.
type Transform interface {
	// Uses reports whether an expression may read the column.
	Uses(column string) bool
	// Changes reports whether the name may mean another column for the writer than for the reader, or none.
	Changes(column string) bool
}

// OlderConfig is a Config whose settings have other defaults or effects under the older rules; see Rules.Older.
type OlderConfig interface {
	// UseOlderRules is called before DefaultsOf, in a FlinkX or DataX run that was planned with those rules.
	UseOlderRules()
}

// PreviewConfig is a Config with settings that could change a server, such as SQL statements. A preview must change nothing.
type PreviewConfig interface {
	// LimitToPreview makes the validated settings read-only, or refuses them. limit is the time that the preview has.
	LimitToPreview(limit time.Duration) error
}
