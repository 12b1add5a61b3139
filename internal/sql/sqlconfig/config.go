package sqlconfig

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings that all writers of SQL databases have, under the keys
// of FlinkX and DataX. A plugin embeds it into its own.
type Config struct {
	sqlconn.Servers
	Column          sqlconn.Columns        `json:"column" type:"string or list of strings or objects" keys:"name" doc:"The table's columns, in the order of the reader's. Without it native jobs match columns by name, FlinkX and DataX jobs by position. A generated column is not written if the reader has a column of that name."`
	WriteMode       string                 `json:"writeMode" weft:"anycase" values:"insert,update,replace" also:"append,upsert,insert into,replace into,on duplicate key update,update(*),update (*)" default:"insert" doc:"What happens to a row whose key exists. With insert it is dirty. update (upsert) changes the columns that the job writes. replace also resets the others to their defaults. Both need a unique key whose columns the job writes."`
	Mode            string                 `json:"mode" values:"direct,staging,sync" also:"insert,append,update,upsert,replace,INSERT,APPEND,UPDATE,UPSERT,REPLACE,insert into,replace into,on duplicate key update" doc:"staging writes the rows into a new table, which replaces the rows of the target in one step at the end. sync writes only the rows that differ, and deletes those that the source lacks. ChunJun puts the value of writeMode here."`
	UpdateKey       json.RawMessage        `json:"updateKey" level:"advanced" type:"string or object or list of strings" doc:"The columns of the unique key by which update and replace find rows; also as FlinkX's {\"key\": [...]}. Default: the first unique key whose columns the job writes, the primary key before others. A created table gets it as its primary key." doc.mysql:"The primary key of a table that is created for update or replace. In an existing table the server finds rows by every unique key. With update in a native job, a row is dirty if the row that it finds differs in this key."`
	UniqueKey       jobsetting.Strings     `json:"uniqueKey" level:"old" type:"string or list of strings" doc:"ChunJun's name for updateKey."`
	AllReplace      *bool                  `json:"allReplace" level:"advanced" default:"true" doc:"With false, update keeps the old value for a NULL. That is the default in jobs with ChunJun's uniqueKey, or with mode in place of writeMode."`
	SkipExisting    bool                   `json:"skipExisting" level:"advanced" doc:"With insert, leaves out each row whose primary key or unique key the table has, and counts it as filtered."`
	KeepSnapshots   bool                   `json:"keepSnapshots" level:"hidden" level.mysql:"advanced" level.postgresql:"advanced" doc:"Replaces rows by DELETE and INSERT, and not by a swap of tables. That is slower, but a reader with an older snapshot never finds the table empty."`
	Partition       jobsetting.Strings     `json:"partition" type:"string or list of strings" when:"dialect=native" doc:"The part of the table that the run loads, such as dt=2026-03-01. Each row gets these values, and a replacement or a sync changes only the rows that have them."`
	PreSQL          Statements             `json:"preSql" type:"string or list of strings" doc:"Statements that run once, before the first row. @table stands for the table. weft does not split a string at a semicolon."`
	PostSQL         Statements             `json:"postSql" type:"string or list of strings" doc:"Statements that run once, after the last row. They have the form of preSql."`
	Session         jobsetting.Strings     `json:"session" level:"advanced" type:"string or list of strings" doc:"SQL statements that run first on every connection. They cannot change the formats in which weft transfers values."`
	BatchSize       int                    `json:"batchSize" level:"advanced" range:"1,200000" doc:"The most rows of one statement." doc.oracle:"The most rows of one array bind. At most 10,000 are used."`
	EmptyAsNull     *bool                  `json:"emptyAsNull" level:"advanced" doc:"Strings that are empty or only spaces become NULL in columns of numbers, dates and times. Otherwise their rows are dirty. It is true in FlinkX and DataX jobs."`
	Round           bool                   `json:"round" level:"hidden" doc:"For weft sqoop --round: values are fitted to their columns as in a job of DataX."`
	ExactlyOnce     bool                   `json:"exactlyOnce" level:"advanced" doc:"With false, weft writes no checkpoints, so the rows of a failed unit may be in the table twice."`
	CheckpointTable string                 `json:"checkpointTable" level:"advanced" doc:"The table of checkpoints, which weft creates beside the target."`
	Create          string                 `json:"create" values:"missing,never" doc:"missing creates the table if it does not exist. It is the default in jobs with tables, and never is the default in others."`
	Sync            rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`
	DataOnly        bool                   `json:"dataOnly" level:"advanced" doc:"With mode sync, writes only rows, into the tables that an application has created. weft then creates and alters no table, and leaves out the tables of migration tools."`
	sqlddl.Settings
	SuspendKeys bool   `json:"suspendKeys" level:"advanced" doc:"With create missing, weft suspends the foreign keys that close a cycle in existing tables, and validates them at the end. With false, a row that comes before its parent is dirty. SQL Server and Oracle suspend no keys."`
	Names       string `json:"names" level:"advanced" values:"target,keep" default:"target" doc:"target gives created tables, columns and indexes the usual case of the database. keep spells them as the source does."`

	part      plugins.Part // Partition, parsed
	writes    Mode         // WriteMode, parsed
	updateKey []string     // UpdateKey or UniqueKey, parsed

	followsByDefault bool // see NamedSchemaChange
}

// Ignored are settings of FlinkX, ChunJun and DataX that have no effect here.
type Ignored struct {
	FullColumn    json.RawMessage `json:"fullColumn" weft:"ignored,alias=fullcolumn" doc:"the catalogue of the database is asked"`
	Properties    json.RawMessage `json:"properties" weft:"ignored" doc:"put parameters of the connection into jdbcUrl"`
	InsertMode    json.RawMessage `json:"insertSqlMode" weft:"ignored" doc:"the fastest way that the database takes is found"`
	FieldDelim    json.RawMessage `json:"fieldDelim" weft:"ignored,alias=nullDelim" doc:"texts of all characters are written as they are"`
	WithNoLock    json.RawMessage `json:"withNoLock" weft:"ignored" doc:"concerns SQL Server"`
	Semantic      json.RawMessage `json:"semantic" weft:"ignored" doc:"see exactlyOnce"`
	AutoCommit    json.RawMessage `json:"isAutoCommit" weft:"ignored" doc:"see exactlyOnce"`
	FlushInterval json.RawMessage `json:"flushIntervalMills" weft:"ignored" doc:"setting.unitInterval says how often rows are committed"`
}

// Values of the setting mode.
const (
	modeDirect  = "direct"
	ModeStaging = "staging"
	modeSync    = "sync"
)

// Values of the setting create.
const (
	createMissing = "missing"
	createNever   = "never"
)

// maxBatchSize is the largest batchSize, FlinkX's own limit.
const maxBatchSize = 200_000

// NewConfig returns the settings with their defaults.
func NewConfig(batchSize int) Config {
	return Config{Servers: sqlconn.NewServers(), Mode: modeDirect, BatchSize: batchSize, ExactlyOnce: true, SuspendKeys: true, CheckpointTable: CheckpointTable}
}

// Shared implements Settings for the plugins.
func (c *Config) Shared() *Config { return c }

// Writes returns the parsed write mode; "" before Validate.
func (c *Config) Writes() Mode { return c.writes }

// FindsRowsByKey reports whether the job updates, replaces or skips the rows that exist.
func (c *Config) FindsRowsByKey() bool { return c.writes != Insert || c.SkipExisting }

// KeyColumns returns the columns that updateKey or uniqueKey names; nil if the job names none.
func (c *Config) KeyColumns() []string { return c.updateKey }

// AsksForKey reports whether the job only adds rows, and names a key for a table that it may create.
func (c *Config) AsksForKey() bool {
	isOfTool := c.Dialect() == plugins.DialectFlinkX || c.Dialect() == plugins.DialectDataX
	return len(c.updateKey) > 0 && !c.FindsRowsByKey() && !c.Syncs() && c.Create == createMissing && !isOfTool
}

// Distinct returns the columns of a key in their order, each once.
func Distinct(key []string) (columns []string) {
	for _, name := range key {
		if !slices.Contains(columns, name) {
			columns = append(columns, name)
		}
	}
	return columns
}

// UseKey makes a job find rows by some columns, as if updateKey named them.
func UseKey(c *Config, columns []string) { c.updateKey = columns }

// UpsertOf returns a copy of some settings whose rows overwrite those with the same key, also with NULL.
func UpsertOf(c *Config) *Config {
	upsert := *c
	upsert.writes = Upsert
	upsert.AllReplace = nil
	return &upsert
}

// KeepsOld reports whether a NULL keeps the old value, as in ChunJun without allReplace. FlinkX
// and DataX write the NULL.
func (c *Config) KeepsOld() bool {
	return c.writes == Upsert && c.AllReplace != nil && !*c.AllReplace
}

// applyChunJun accepts mode in place of writeMode. If mode or uniqueKey is used so, allReplace
// defaults to false.
func (c *Config) applyChunJun() {
	chunjun := len(c.UniqueKey) > 0
	if _, err := ParseMode(c.Mode); err == nil {
		chunjun = chunjun || c.Mode != ""
		c.WriteMode, c.Mode = cmp.Or(c.WriteMode, c.Mode), modeDirect
	}
	if chunjun && c.AllReplace == nil {
		c.AllReplace = new(bool)
	}
}

// applyAddax accepts "update(id, day)" as writeMode.
func (c *Config) applyAddax() {
	mode, key, _ := strings.Cut(strings.TrimSpace(c.WriteMode), "(")
	if key, ok := strings.CutSuffix(key, ")"); ok && strings.EqualFold(strings.TrimSpace(mode), "update") {
		c.WriteMode, c.UniqueKey = "update", strings.FieldsFunc(key, func(r rune) bool { return r == ',' || r == ' ' })
		c.AllReplace = cmp.Or(c.AllReplace, new(true))
	}
}

// Staging reports whether rows are loaded into a table of the run's own.
func (c *Config) Staging() bool { return c.Mode == ModeStaging || c.Syncs() }

// Part returns the part of the table that the job loads; nil before Validate.
func (c *Config) Part() plugins.Part { return c.part }

// ReplacesTable reports whether the staged rows are all that the table will have, so that a swap or a rebuild may replace it.
func (c *Config) ReplacesTable() bool { return c.Staging() && len(c.part) == 0 }

func (c *Config) validatePartition() []plugins.Finding {
	if d := c.Dialect(); d == plugins.DialectFlinkX || d == plugins.DialectDataX {
		return nil // the tag when reports it
	}
	part, others, err := plugins.SplitPartition(c.Partition)
	if err == nil && len(others) > 0 {
		err = fmt.Errorf("%q has no value, and weft creates no partitions in a database", others[0])
	}
	if err != nil {
		return []plugins.Finding{plugins.Misconfigured("partition", err.Error(), "name the part that the run loads, as in dt=2026-03-01")}
	}
	c.part = part
	return c.Sync.ValidatePart(part)
}

// Validate checks the settings. endpoints are the servers, and found are the findings about them.
// nameLimit is the maximum length of a name.
func (c *Config) Validate(endpoints []sqlconn.Endpoint, found []plugins.Finding, nameLimit int) []plugins.Finding {
	given := *c
	c.applyAddax()
	c.applyChunJun()
	found = append(found, c.Column.Validate("column")...)
	if !slices.ContainsFunc(found, func(f plugins.Finding) bool { return f.Severity == plugins.Fail }) {
		found = append(found, oneTable(ofConnection(endpoints))...)
	}
	for i, column := range c.Column {
		if column.Value != nil {
			found = append(found, plugins.Misconfigured(fmt.Sprintf("column[%d]", i), "a constant is given in the reader's columns, not in the writer's", ""))
		}
	}
	var err error
	if c.writes, err = ParseMode(c.WriteMode); err != nil {
		found = append(found, plugins.Misconfigured("writeMode", err.Error(), ""))
	}
	if c.updateKey, err = parseUpdateKey(c.UpdateKey); err != nil {
		found = append(found, plugins.Misconfigured("updateKey", err.Error(), ""))
	}
	if len(c.updateKey) == 0 {
		c.updateKey = c.UniqueKey
	}
	c.updateKey = Distinct(c.updateKey)
	found = append(append(found, c.PreSQL.check("preSql")...), c.PostSQL.check("postSql")...)
	found = append(found, sqlconn.OneOf("mode", c.Mode, modeDirect, ModeStaging, modeSync)...)
	if c.BatchSize < 1 || c.BatchSize > maxBatchSize {
		found = append(found, plugins.Misconfigured("batchSize", fmt.Sprintf("%d is no number of rows from 1 to %d", c.BatchSize, maxBatchSize), ""))
	}
	if c.CheckpointTable == "" || len(c.CheckpointTable) > nameLimit {
		found = append(found, plugins.Misconfigured("checkpointTable", fmt.Sprintf("%q is no name of a table", c.CheckpointTable), ""))
	}
	if c.Staging() && !c.ExactlyOnce {
		found = append(found, plugins.Misconfigured("exactlyOnce", "the staging table is swapped in once, which needs the checkpoints", "leave exactlyOnce out"))
	}
	if c.SkipExisting && (c.writes != Insert || c.Staging()) {
		found = append(found, plugins.Misconfigured("skipExisting", "only a direct insert leaves the old rows as they are", "remove skipExisting, or remove mode and writeMode"))
	}
	found = append(found, c.validatePartition()...)
	found = append(found, c.validateDataOnly()...)
	found = append(found, c.validateSync()...)
	found = append(found, c.validateCreate()...)
	found = append(found, c.unusedInMode(&given)...)
	found = append(found, sqlconn.ValidateSeconds("queryTimeOut", c.QueryTimeOut)...)
	return append(found, sqlconn.ValidateSeconds("connectTimeout", c.ConnectTimeout)...)
}

// Unused reports a setting that has no effect. An old job gets only a note, as for the tag when.
func (c *Config) Unused(key, reason string) plugins.Finding {
	f := plugins.Finding{Severity: plugins.Warn, Key: key, Text: fmt.Sprintf("option %q has no effect %s", key, reason), Hint: "remove it"}
	if d := c.Dialect(); d == plugins.DialectFlinkX || d == plugins.DialectDataX {
		f.Severity, f.Hint = plugins.Note, ""
	}
	return f
}

// unusedInMode reports the settings that the write mode does not use. The tag when cannot, because a mode has two keys and many
// spellings. given has the settings as the job spells them.
func (c *Config) unusedInMode(given *Config) (found []plugins.Finding) {
	if c.writes == "" {
		return nil // the mode is refused
	}
	report := func(key string, isUnused bool, reason string) {
		if isUnused {
			found = append(found, c.Unused(key, reason))
		}
	}
	updateKey, _ := parseUpdateKey(given.UpdateKey) // Validate reports the error
	hasUniqueKey := len(given.UniqueKey) > 0
	mode, err := ParseMode(given.Mode)
	report("mode", given.Mode != "" && err == nil && mode != c.writes, "beside writeMode")
	report("updateKey", len(updateKey) > 0 && !c.FindsRowsByKey() && !c.Syncs() && !c.AsksForKey(), "without writeMode update or replace")
	report("uniqueKey", hasUniqueKey && c.writes == Insert && !c.Syncs(), "without writeMode update or replace")
	report("allReplace", given.AllReplace != nil && !*given.AllReplace && c.writes != Upsert, "without writeMode update")
	report("checkpointTable", c.CheckpointTable != CheckpointTable && !c.ExactlyOnce, "with exactlyOnce false")
	return found
}

// KeyUnusedByReplace reports the job's key for a database whose REPLACE finds rows by every unique key.
func (c *Config) KeyUnusedByReplace() []plugins.Finding {
	if c.writes != Replace || len(c.updateKey) == 0 || c.Create == createMissing {
		return nil
	}
	key := "updateKey"
	if len(c.UpdateKey) == 0 {
		key = "uniqueKey"
	}
	return []plugins.Finding{c.Unused(key, "with writeMode replace in an existing table: a row replaces those that have any of its unique keys")}
}

// validateCreate checks the settings of created tables.
func (c *Config) validateCreate() []plugins.Finding {
	found := append(c.Settings.Validate(), sqlconn.OneOf("create", cmp.Or(c.Create, createNever), createMissing, createNever)...)
	return append(found, sqlconn.OneOf("names", cmp.Or(c.Names, sqlddl.NamesTarget), sqlddl.NamesTarget, sqlddl.NamesKeep)...)
}

// ErrNotValidated is the error for a config on which nobody has called Validate.
var ErrNotValidated = errors.New("its config was not validated")

// OneEndpoint returns the only endpoint of a validated config.
func OneEndpoint(endpoints []sqlconn.Endpoint, d plugins.Dialect) (sqlconn.Endpoint, error) {
	if d == plugins.DialectFlinkX || d == plugins.DialectDataX {
		endpoints = ofConnection(endpoints)
	}
	if found := oneTable(endpoints); len(found) > 0 {
		return sqlconn.Endpoint{}, ErrorOf(found[0])
	}
	return endpoints[0], nil
}

// ErrorOf converts a finding to a fatal error.
func ErrorOf(f plugins.Finding) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: f.Reason, Err: errors.New(f.Text), Hint: f.Hint, Advice: f.Advice}
}

// ofConnection removes a server named outside connection, which FlinkX and DataX ignore. In a
// native job it is an error.
func ofConnection(endpoints []sqlconn.Endpoint) []sqlconn.Endpoint {
	if len(endpoints) < 2 {
		return endpoints
	}
	return slices.DeleteFunc(slices.Clone(endpoints), func(e sqlconn.Endpoint) bool { return e.Key == "" })
}

// oneTable refuses settings that do not name exactly one server and one table.
func oneTable(endpoints []sqlconn.Endpoint) []plugins.Finding {
	if len(endpoints) != 1 {
		return []plugins.Finding{plugins.Misconfigured("connection", fmt.Sprintf("%d servers are named, rows go to one", len(endpoints)), "write one job for each")}
	}
	if e := endpoints[0]; len(e.Queries) > 0 || len(e.Tables) != 1 {
		return []plugins.Finding{plugins.Misconfigured(strings.TrimPrefix(e.Key+".table", "."),
			fmt.Sprintf("%d tables are named, rows go to one", len(e.Tables)), "write one job for each")}
	}
	return nil
}

var _ plugins.PreviewConfig = (*Config)(nil)

// LimitToPreview refuses session statements that could change data. A preview only asks a writer for its columns.
func (c *Config) LimitToPreview(time.Duration) error { return sqlconn.RequireSettings(c.Session) }

// CheckpointTable is the default name of the checkpoint table. It is in the database or schema of
// the target, because both change in one transaction.
const CheckpointTable = "_weft_checkpoint"

// Creates reports whether a missing table is created.
func (c *Config) Creates(setup plugins.Setup) bool {
	return c.Create == createMissing || c.Create == "" && setup.Table != ""
}

// parseUpdateKey reads a name, a list of names, or FlinkX's object of one such list.
func parseUpdateKey(text json.RawMessage) ([]string, error) {
	var list []string
	var named map[string][]string
	switch {
	case len(text) == 0 || string(text) == "null":
		return nil, nil
	case jobsetting.FirstByte(text) == '"':
		var one jobsetting.Strings
		err := one.UnmarshalJSON(text)
		return one, err
	case json.Unmarshal(text, &list) == nil:
		return list, nil
	case json.Unmarshal(text, &named) != nil || len(named) > 1:
		return nil, errors.New("want a list of columns, or one such list under the name key")
	}
	for _, columns := range named {
		list = columns
	}
	return list, nil
}

// NameWithinSystem lets the tables and columns of a copied schema keep the case of their names, on which views and
// functions rely. It returns that change of the settings.
func (c *Config) NameWithinSystem() plugins.Edits {
	if c.Names != "" || !c.With(sqlddl.WithSchema) {
		return nil
	}
	c.Names = sqlddl.NamesKeep
	return plugins.Edits{"/names": c.Names}
}

// Settings are the writer settings of a plugin. They embed Config.
type Settings interface {
	plugins.Config
	// Shared returns the Config.
	Shared() *Config
	// Endpoint returns the server and its one table, by the rules of the job's dialect.
	Endpoint(d plugins.Dialect) (sqlconn.Endpoint, error)
}
