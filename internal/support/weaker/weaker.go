// Package weaker names the ways in which a run can promise less than usual, or be slower. The summary of the run lists them.
package weaker

import (
	"log/slog"
	"slices"
)

// Code names one way. The codes are part of the output, so they never change.
type Code string

// The ways that the engine knows. Message explains each. A plugin adds its own as a plugins.Loss.
const (
	DirtyRows      Code = "dirty_rows"
	RecentRows     Code = "recent_rows"
	AtLeastOnce    Code = "at_least_once"
	SnapshotLost   Code = "snapshot_lost"
	Moments        Code = "moments"
	TablesApart    Code = "tables_apart"
	NoConsistency  Code = "no_consistency"
	MergedKeys     Code = "merged_keys"
	UnsearchedKeys Code = "unsearched_keys"
	TakeOver       Code = "take_over"
	MassDelete     Code = "mass_delete"
	AcceptDeleted  Code = "accept_deleted"
	GivenUp        Code = "given_up"
	LateRows       Code = "late_rows"
	NoLookBack     Code = "no_look_back"
	RewrittenRows  Code = "rewritten_rows"
	WaitingRows    Code = "waiting_rows"
	Gap            Code = "gap"
)

var messages = map[Code]string{
	DirtyRows:      "the dirty rows were not written",
	RecentRows:     "only recent rows were read, so deletes and other differences stay until a comparison",
	AtLeastOnce:    "a fault may have doubled rows",
	SnapshotLost:   "the snapshot was lost, so some rows were read as of a later moment",
	Moments:        "the moment of the table was lost, so its rows may show different moments of the source",
	TablesApart:    "the snapshot of the run was lost, so the tables may show different moments of the source",
	NoConsistency:  "consistency is none, so each query has seen the source at its own moment",
	MergedKeys:     "mergeDuplicateKeys keeps any one of several rows with one key",
	UnsearchedKeys: "weft could not rule out that different rows have one key, of which the target keeps only one",
	TakeOver:       "the sync has taken the target over, so it may have changed or deleted rows of another source",
	MassDelete:     "the sync has deleted rows without the guard against mass deletes",
	AcceptDeleted:  "the run was allowed to go on although rows may be missing",
	GivenUp:        "an unfinished run was given up, so its rows are there twice unless they were removed",
	LateRows:       "lookBack is 0, so rows that commit late or have a NULL in the increasing column are missed",
	NoLookBack:     "the upsert could not look back, so it may have missed rows that have committed late",
	RewrittenRows:  "the look-back could not tell all old rows from late ones, so it may have undone deletes and edits in the target",
	WaitingRows:    "rows whose increasing column is NULL were left out, until they get a time above the position",
	Gap:            "the run has passed a gap in the changes of its source",
}

// Message says what the run does not promise.
func (c Code) Message() string { return messages[c] }

// Subject is the attribute "subject" of a log record whose text is the Message of a code.
const Subject = "weaker"

// CodeOf returns the code with a message; "" if there is none.
func CodeOf(message string) Code {
	for code, text := range messages {
		if text == message {
			return code
		}
	}
	return ""
}

// Report passes a way to the summary, through the log of the master. log may be nil.
func Report(log *slog.Logger, c Code) {
	if log != nil {
		log.Info(c.Message(), "subject", Subject)
	}
}

// Way is one entry of a result.
type Way struct {
	// Code names the way. Plugins add `no_lock` (withNoLock of SQL Server), `row_security` (PostgreSQL), `fast_load` (fastLoad of
	// Elasticsearch) and `no_wal` (HBase without its log).
	Code Code `json:"code"`
	// Message says what the run does not promise.
	Message string `json:"message"`
	// Tables has the first tables that it concerns, in a job with many tables.
	Tables []string `json:"tables,omitempty"`
}

// maxTables limits the result of a run with thousands of tables.
const maxTables = 100

// List has each code once.
type List []Way

// Add notes a way. table may be empty.
func (l *List) Add(c Code, table string) { l.AddWithMessage(c, c.Message(), table) }

// AddWithMessage is Add for a code that may come from a plugin.
func (l *List) AddWithMessage(c Code, message, table string) {
	i := slices.IndexFunc(*l, func(w Way) bool { return w.Code == c })
	if i < 0 {
		i = len(*l)
		*l = append(*l, Way{Code: c, Message: message})
	}
	way := &(*l)[i]
	if table != "" && len(way.Tables) < maxTables && !slices.Contains(way.Tables, table) {
		way.Tables = append(way.Tables, table)
		slices.Sort(way.Tables)
	}
}

// AddIf notes a way of the whole run, if it applies.
func (l *List) AddIf(applies bool, c Code) {
	if applies {
		l.Add(c, "")
	}
}

// AddAll notes the ways of another list.
func (l *List) AddAll(other List) {
	for _, way := range other {
		l.AddWithMessage(way.Code, way.Message, "")
		for _, table := range way.Tables {
			l.Add(way.Code, table)
		}
	}
}
