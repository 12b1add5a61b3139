package sqldb

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// System holds the database-specific parts of writing. It has no state, and each plugin has one
// value.
type System struct {
	Dialect
	SessionTagger
	Stager
	TableInspector
	ErrorClassifier
	// FindTrigger returns the name of a trigger that may change rows which are
	// inserted into a table; "" if it has none.
	FindTrigger func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// FindInterference names an object of a table that acts when the table is emptied and filled, as in "the trigger t"; "" if
	// there is none. It is nil unless Stager.Swap renames tables.
	FindInterference func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// ExplainSlowLoad, if not nil, says why a session cannot send rows in the fastest way; "" if it can. It does no I/O.
	ExplainSlowLoad func(Session) string
	// FindTable returns false only for a table that certainly does not exist, and does not fail for one. It is nil if the
	// server logs no failed statements.
	FindTable func(ctx context.Context, c Conn, t sqlconn.Table) (mayExist bool, _ error)
	// WarnOfStaging, if not nil, says what harm a staging table beside a target does. The target may be missing. isSwapped says
	// that the staging table takes the place of the target. The result is an error if other systems would then lose rows.
	// An error with a question comes with the warning that takes its place where nobody can be asked.
	WarnOfStaging func(ctx context.Context, c Conn, target sqlconn.Table, isSwapped bool) ([]plugins.Finding, error)
	// FindPolicy, if not nil, names what hides rows or values of a table from its readers, such as "a masked column". The
	// result is "" if there is nothing, or if the account cannot see it. A system needs it if a grant can cover a staging table.
	FindPolicy func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// RowCount returns the number of rows of a table from the catalog. Only a database whose
	// TableIdentity survives a TRUNCATE sets it.
	RowCount func(ctx context.Context, c Conn, t sqlconn.Table) (int64, error)
	// DDL returns the dialect in which a session creates tables. It does no I/O.
	DDL func(c Catalog) sqlddl.Dialect
	// Inventory lists the objects of the database, for readers too.
	Inventory inventory.Func
	// ListCounters, if not nil, returns the sequences of each of some tables. It needs only a few queries.
	ListCounters func(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table) ([][]sqlconn.Counter, error)
	// MatchCounters, if not nil, gives the sequences of some tables the state of their source, also an earlier one. It
	// returns the columns whose sequences must stay ahead, because their next numbers are taken.
	MatchCounters func(ctx context.Context, query sqlddl.Query, tables []sqlconn.Table, source [][]sqlconn.Counter) (raised []string, _ error)
	// PlanMirror says what the tables of an application need before a sync can write them. It is set with FindTable.
	PlanMirror func(ctx context.Context, c Conn, tables []sqlconn.Table, rehearses bool) (MirrorPlan, error)
	// ShowState, if not nil, is sqlread.StateShower.ShowState. Such a System has Triggers.
	ShowState func(ctx context.Context, c Conn, t sqlconn.Table) (string, error)
	// ListIdentities, if not nil, returns sqlddl.Place.Identity for the tables of a schema, by their names. It may leave some out.
	ListIdentities func(ctx context.Context, c Conn, schema string) (map[string]string, error)
	// RedefinesSequences says that setting a sequence also resets its options. The job must then ask for identities.
	RedefinesSequences bool
	// ForeignKeys is the plugin's reader of foreign keys. It may be nil if Parents, Refiller, Suspender and Linker are unset.
	ForeignKeys func(ctx context.Context, c Conn, scope sqlcatalog.KeyScope) (sqlcatalog.ForeignKeys, error)
	// Parents, Refiller and Suspender are optional.
	Parents  Parents
	Refiller Refiller
	// Merger is nil if a sync must replace all rows.
	Merger    *Merger
	Suspender *Suspender
	// Triggers is nil if weft cannot suspend triggers.
	Triggers *TriggerSuspender
	// Linker is nil if the database has no foreign keys.
	Linker *Linker
	// Briefly, if not nil, runs statements that fail with a lock conflict instead of waiting for a reader.
	Briefly func(ctx context.Context, c Conn, run func() error) error
	// WithShortWaits, if not nil, runs statements that wait at most two seconds for each lock.
	WithShortWaits func(ctx context.Context, c Conn, run func() error) error
	// Rebuilder is nil if weft cannot build a table anew.
	Rebuilder *Rebuilder
	// KeyBuilder is nil if a new table gets its key before its rows.
	KeyBuilder *KeyBuilder
	// FileStager is nil if the rows of files wait in the table of Stager.CreateStaging, and only for a target without triggers.
	FileStager *FileStager
	// IsPooled, if not nil, reports whether each transaction of a connection may get another session. It does no I/O.
	IsPooled func(Conn) bool
	// FindOlderSnapshot, if not nil, reports whether a reader may need the old rows of a target, and keeping them costs little.
	FindOlderSnapshot func(ctx context.Context, c Conn, target, staging sqlconn.Table) (bool, error)
	// DateTextsOf names the source system whose dates the server takes as texts, also those that no calendar has. Optional.
	DateTextsOf string
}

// SessionTagger tags the session that writes a split with a number. Any process can then find and end a
// session that hangs with locked rows. If the server or the account does not allow that, timeouts
// apply.
type SessionTagger interface {
	// Tag and Untag are best effort: the checkpoint row decides who may write.
	Tag(ctx context.Context, c Conn, tag uint64)
	Untag(ctx context.Context, c Conn, tag uint64)
	// KillTagged ends another session that has the tag, and returns its name; "" if there is none.
	KillTagged(ctx context.Context, c Conn, tag uint64) (session string)
	// FindTag reports whether this session sees another one that has the tag.
	FindTag(ctx context.Context, c Conn, tag uint64) (bool, error)
	// FindsOwnTag tests FindTag with a tag of this session. It is false if the server has other nodes that take writes.
	FindsOwnTag(ctx context.Context, c Conn, tag uint64) bool
	// ShowsTags reports whether a tag that this session finds is found by every account. It does no I/O.
	ShowsTags(c Conn) bool
}

// IsTagged is FindTag as best effort.
func (s *System) IsTagged(ctx context.Context, c Conn, tag uint64) bool {
	isFound, _ := s.FindTag(ctx, c, tag) // the next statement meets the same error
	return isFound
}

// HasOwnSession reports whether settings, locks and temporary tables outlast a transaction of the connection.
func (s *System) HasOwnSession(c Conn) bool { return s.IsPooled == nil || !s.IsPooled(c) }

// HasTags reports whether the SessionTagger has an effect on a connection.
func (s *System) HasTags(c Conn) bool {
	_, isUntagged := s.SessionTagger.(NoSessionTags)
	return !isUntagged && s.HasOwnSession(c)
}

// NoSessionTags is the SessionTagger of databases whose sessions cannot be found, or cannot hang.
type NoSessionTags struct{}

// Tag implements SessionTagger.
func (NoSessionTags) Tag(context.Context, Conn, uint64) {}

// Untag implements SessionTagger.
func (NoSessionTags) Untag(context.Context, Conn, uint64) {}

// KillTagged implements SessionTagger.
func (NoSessionTags) KillTagged(context.Context, Conn, uint64) string { return "" }

// FindTag implements SessionTagger.
func (NoSessionTags) FindTag(context.Context, Conn, uint64) (bool, error) { return false, nil }

// FindsOwnTag implements SessionTagger.
func (NoSessionTags) FindsOwnTag(context.Context, Conn, uint64) bool { return false }

// ShowsTags implements SessionTagger.
func (NoSessionTags) ShowsTags(Conn) bool { return false }

// ErrorClassifier classifies the errors of a Conn.
type ErrorClassifier struct {
	// IsLockConflict matches a lock timeout or deadlock. IsCreateConflict matches two sessions that create one table
	// at once. A retry may succeed.
	IsLockConflict, IsCreateConflict func(error) bool
	// IsTableMissing reports whether there is no such table.
	IsTableMissing func(error) bool
	// IsCommitUnknown reports whether an error leaves the outcome of COMMIT unknown.
	IsCommitUnknown func(error) bool
	// RowError converts an error that a row caused.
	RowError func(l *LoadTarget, err error) (row plugins.RowError, isRowError bool)
	// WrapError classifies an error. op names the operation and its object.
	WrapError func(op string, err error) error
}
