package sqlapply

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// An applier writes the batches of a stream straight into the tables, with their foreign keys on. It owns the session and
// the transaction. Package sqlapply decides the order of the changes.

// LogTarget lets the stream of a log write to a table, and lets the audit read it.
type LogTarget struct {
	*sqldb.Job
	db     *sqldb.Database
	writer *sqlwrite.Writer
}

var _ changelog.Target = (*LogTarget)(nil)

// NewLogTarget returns the LogTarget of a writer's table.
func NewLogTarget(w *sqlwrite.Writer) *LogTarget {
	return &LogTarget{Job: w.Job, db: w.DB, writer: w}
}

// applier implements changelog.Applier. lead is the database that owns its session.
type applier struct {
	lead        *sqldb.Database
	session     sqldb.Session
	foreignKeys sqlcatalog.ForeignKeys
	// foreignKeysRead is when foreignKeys were last seen in the target; zero before the first look.
	foreignKeysRead time.Time
	tables          []*appliedTable
	// failedTries counts the failures of Try in a row. skippedTries is the number of the next tries that it leaves out.
	failedTries, skippedTries int
}

// StreamDatabase implements changelog.Target. The statements of a job run once for each run of a table, so they need one.
func (lt *LogTarget) StreamDatabase() string {
	if !lt.Config.Syncs() || lt.System.Merger == nil || len(lt.Config.PreSQL)+len(lt.Config.PostSQL) > 0 {
		return ""
	}
	return lt.ConnectionName()
}

// OpenApplier implements changelog.Target.
func (lt *LogTarget) OpenApplier(ctx context.Context) (changelog.Applier, error) {
	s, err := lt.db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &applier{lead: lt.db, session: s}, nil
}

// Streamed is the writer of a plugin whose table can join a stream.
type Streamed interface{ streamWriter() *sqlwrite.Writer }

func (lt *LogTarget) streamWriter() *sqlwrite.Writer { return lt.writer }

// writerOf returns the writer of a table in the stream. StreamDatabase has shown that the table has one.
func writerOf(plugin plugins.Writer) *sqlwrite.Writer {
	streamed, _ := plugins.As[Streamed](plugin)
	return streamed.streamWriter()
}

func streamTag(token string) uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "weft stream\x00%s", token)
	return h.Sum64()
}

// Own implements changelog.Applier.
func (a *applier) Own(ctx context.Context, token string) {
	a.lead.SetTag(ctx, a.session, streamTag(token))
}

// Evict implements changelog.Applier.
func (a *applier) Evict(ctx context.Context, token string) {
	if ended := a.lead.System.KillTagged(ctx, a.session, streamTag(token)); ended != "" {
		a.lead.Setup.Log.Info("ended the session of a stream that was replaced", "session", ended)
	}
}

// Records implements changelog.RecordKeeper.
func (a *applier) Records(w plugins.Writer) changelog.Records {
	return writerOf(w).DB.RecordsOn(a.session)
}

func (a *applier) readForeignKeys(ctx context.Context) (err error) {
	if !a.foreignKeysRead.IsZero() {
		return nil
	}
	if a.foreignKeys, err = a.lead.ReadForeignKeys(ctx, a.session); err != nil {
		return err
	}
	a.foreignKeysRead = time.Now()
	return nil
}

// ForeignKeyIDs implements changelog.Applier. A table of the default schema also gets the keys of its namesakes in other schemas.
// That only groups more tables than needed, and saves a look at each.
func (a *applier) ForeignKeyIDs(ctx context.Context, writer plugins.Writer) (ids []string, _ error) {
	if err := a.readForeignKeys(ctx); err != nil || len(a.foreignKeys) == 0 {
		return nil, err
	}
	w := writerOf(writer)
	family, err := w.DB.FamilyOf(ctx, a.session, w.Target, a.foreignKeys)
	if w.System.IsTableMissing(err) {
		return nil, nil
	}
	isAmong := func(end sqlconn.Table) bool {
		return slices.ContainsFunc(family, func(t sqlconn.Table) bool {
			return strings.EqualFold(t.Name, end.Name) && (t.Schema == "" || end.Schema == "" || strings.EqualFold(t.Schema, end.Schema))
		})
	}
	for _, l := range a.foreignKeys {
		if isAmong(l.Child) || isAmong(l.Parent) {
			ids = append(ids, l.ID())
		}
	}
	return ids, err
}

// Open implements changelog.Applier.
func (a *applier) Open(ctx context.Context, writer plugins.Writer) (changelog.AppliedTable, error) {
	if err := a.readForeignKeys(ctx); err != nil {
		return nil, err
	}
	w := writerOf(writer)
	a.lead.MarkSessionAltered()
	w.DB.BorrowSession(a.session)
	w.IsStreamed = true
	t := &appliedTable{writer: w, session: a.session, name: w.Quoted(w.Target)}
	a.tables = append(a.tables, t)
	if err := t.open(ctx, a.foreignKeys); err != nil {
		return nil, w.System.WrapError("open table "+w.Target.String(), err)
	}
	return t, nil
}

// LocksDatabase implements changelog.Applier.
func (a *applier) LocksDatabase() bool { return a.lead.System.LockClause+a.lead.System.LockHint == "" }

// Begin implements changelog.Applier.
func (a *applier) Begin(ctx context.Context) error {
	_, err := a.session.Exec(ctx, "BEGIN")
	return a.lead.System.WrapError("begin a transaction", err)
}

// Commit implements changelog.Applier. Cancellation does not interrupt it, because its outcome would be unknown.
func (a *applier) Commit(ctx context.Context) (bool, error) {
	if !a.session.InTransaction() {
		return false, sqldb.ErrTransactionEnded
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), sqldb.CommitTimeout)
	defer cancel()
	_, err := a.session.Exec(ctx, "COMMIT")
	return err == nil, a.lead.System.WrapError("commit the changes of the log", err)
}

// Finish implements changelog.Applier. Each commit has stored all that counts.
func (a *applier) Finish(context.Context) error { return nil }

// Close implements changelog.Applier.
func (a *applier) Close() {
	for _, t := range a.tables {
		t.writer.DB.ForgetSession()
	}
	a.lead.UntagBeforeClose()
	a.lead.ReleaseSession()
}

// Apply implements changelog.Applier.
func (a *applier) Apply(ctx context.Context, tables []*changelog.TableChanges) error {
	failed, err := Apply(ctx, tables, a)
	if err != nil {
		return a.explain(failed.(*appliedTable), err)
	}
	return nil
}

// Check implements Transaction.
func (a *applier) Check() error {
	if !a.session.InTransaction() {
		return sqldb.ErrTransactionEnded
	}
	return nil
}

// mostSkippedTries limits the pause after failed tries to 2 to the power of this many batches.
const mostSkippedTries = 8

// Try implements Transaction. A target that has surprised it once will often do so again, as with a filter on the
// rows. So it leaves out more tries after each failed one.
func (a *applier) Try(ctx context.Context, steps func() error) (bool, error) {
	if a.skippedTries > 0 {
		a.skippedTries--
		return false, nil
	}
	if err := sqldb.ExecAll(ctx, a.session, "SAVEPOINT weft_try"); err != nil {
		return false, err
	}
	failure := steps()
	if failure == nil {
		a.failedTries = 0
		return true, sqldb.ExecAll(ctx, a.session, "RELEASE SAVEPOINT weft_try")
	}
	if a.lead.System.IsLockConflict(failure) {
		return false, failure
	}
	if sqldb.ExecAll(ctx, a.session, "ROLLBACK TO SAVEPOINT weft_try") != nil { // the failure has ended the transaction
		return false, failure
	}
	a.failedTries = min(a.failedTries+1, mostSkippedTries)
	a.skippedTries = 1 << a.failedTries
	a.lead.Setup.Log.Debug("the target has other keys than the log says, so they are looked up")
	return false, sqldb.ExecAll(ctx, a.session, "RELEASE SAVEPOINT weft_try")
}

// explain blames a table, unless the same batch may pass in the next try.
func (a *applier) explain(t *appliedTable, err error) error {
	system, op := &a.lead.System, "apply the changes to "+t.writer.Target.String()
	if system.IsLockConflict(err) {
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op, Err: err}
	}
	if row, isRowError := system.RowError(&t.inserts.load.LoadTarget, err); isRowError { // the server's message may have values
		return &changelog.TableError{Table: t, Err: refusedRowError(row)}
	}
	if err = system.WrapError(op, err); plugins.ClassOf(err) == plugins.Transient || errors.Is(err, context.Canceled) {
		return err
	}
	return &changelog.TableError{Table: t, Err: err}
}

func refusedRowError(row plugins.RowError) error {
	return fmt.Errorf("the target refuses a row (%s)", row.Code)
}
