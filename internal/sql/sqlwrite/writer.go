package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/plugins"
)

// Writer writes rows to one table. The rows of a unit and the checkpoint row
// that describes it are one transaction:
//
//	Open     end the session of an attempt that this one replaces; claim the split's row
//	Write    BEGIN (first batch); convert, check; the Sender sends
//	Seal     UPDATE of the checkpoint row, compare-and-set; COMMIT
//	Close    closes a connection with a transaction: what was not committed never was
//
// The session is that of its database.
type Writer struct {
	Mapper
	// Notebook is nil until UseNotebook.
	Notebook plugins.Notebook

	load     *Load    // of the open attempt, on this session; nil if none is open
	sender   Sender   // of load
	sampler  *sampler // of the rows that the open attempt writes; nil without checkpoints
	comparer Comparer // of the open attempt; nil unless a sync compares its rows
	// committedSums cover the units that the split of the open attempt has committed; nil if they are unknown.
	committedSums *sqldb.Sums
	// triesRows says that each attempt has a trial.
	triesRows bool
	trial     *trial
	// replacedFiles are the rows of the target that give way to the staged ones.
	replacedFiles []ledger.FileRows
	// isUnchecked says that weft has turned off the foreign keys of the session.
	isUnchecked bool
}

// NewWriter returns the writer of a database's table. It does no I/O. Close also closes the database.
func NewWriter(db *sqldb.Database) *Writer {
	w := &Writer{Mapper: Mapper{Job: db.Job, DB: db, Migrator: sqlmigrate.NewMigrator(db)}}
	db.OnDisconnect(func() {
		w.load = nil
		w.sender = nil
		w.isUnchecked = false
	})
	return w
}

// TargetInfo implements plugins.TargetDescriber.
func (w *Writer) TargetInfo() plugins.TargetInfo {
	bulk, isBulk := w.sender.(BulkSender)
	return plugins.TargetInfo{
		Target: plugins.Target{Servers: w.Endpoint.Addresses(), Name: w.DB.Name(), Scope: w.Endpoint.Scope(w.Config.Session),
			Partition: w.Config.Part().Partition()},
		Part:      w.Config.Part(),
		Resources: w.DB.Resources,
		Guarantee: w.Guarantee, Delivery: w.delivery(), IrreversibleRows: w.IrreversibleRows(), DuplicateRows: w.DuplicateRows,
		Removal: w.Removal(), CountRemoved: w.CountRemoved, FindRows: w.FindRows, Audit: w.Audit,
		RestoreSettings: w.RestoreSettings, SchemaChanges: w.Migrator.SchemaChanges(), DependsOnOrder: w.mayNumberRows,
		AlterToTake: w.Migrator.AlterToTake,
		// Statements that change existing rows stay short. A comparison sends few rows.
		WantsLargeBatches: isBulk && bulk.WantsLargeBatches() && w.Config.Writes() == sqlconfig.Insert && w.comparer == nil,
	}
}

// Open implements plugins.Writer. It returns the newest committed unit.
func (w *Writer) Open(ctx context.Context, a plugins.Attempt) (newest *plugins.Manifest, err error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if w.DB.Session() != nil && w.DB.Session().InTransaction() || w.load != nil && w.load.UnitRows > 0 {
		w.DB.Disconnect() // an attempt that was given up without Close
	}
	if _, err := w.DB.Connect(ctx); err != nil {
		return nil, err
	}
	defer func() { err = w.DB.ExplainTakeOver(ctx, err) }()
	if err := w.PrepareAttempt(ctx, a); err != nil {
		return nil, err
	}
	if newest, err = w.claim(ctx, a); err != nil {
		return nil, w.failSession(fmt.Sprintf("open table %s for %s", w.LoadTable(), a.Split), err)
	}
	return newest, w.openComparer(ctx)
}

// PrepareAttempt maps the attempt's columns and creates its Sender.
func (w *Writer) PrepareAttempt(ctx context.Context, a plugins.Attempt) error {
	w.load, w.sender = nil, nil
	if err := w.uncheckSession(ctx); err != nil {
		return err
	}
	t, err := w.DB.Session().DescribeTable(ctx, w.LoadTable())
	if err != nil {
		return err
	}
	if t.Unwritable != nil {
		return t.Unwritable
	}
	a.Target = w.Migrator.AfterRelaxations(a.Target, t)
	load := &Load{System: &w.System, Session: w.DB.Session(), Config: w.Config, LoadTarget: sqldb.LoadTarget{Table: t, Into: w.LoadTable()}, Native: w.IsNativeJob(),
		IsStreamed: w.IsStreamed, HasTrial: w.triesRows, Attempt: a}
	columns, sent, err := w.ColumnsOf(t, a)
	if err != nil {
		return err
	}
	load.Columns = sent
	if w.Config.Writes() != sqlconfig.Insert {
		load.Key, load.NamedKey = sqldb.KeyOf(w.keysOf(t), a.Target), w.namedKey(t, a.Target)
		if found := w.checkKey(t, a.Target); len(found) > 0 {
			return sqlconfig.ErrorOf(found[0])
		}
		key := w.declaredKey(t, a.Target)
		if exact := w.exactColumns(key); len(exact) > 0 {
			load.ExactKey, load.ExactColumns = key, exact
		}
	}
	if load.selfKeys, err = w.findSelfKeys(ctx, a.Target); err != nil {
		return err
	}
	if load.Converter, err = w.NewConverter(a, columns, load.Key); err != nil {
		return err
	}
	load.findingKeys = w.findingKeys(t, a.Target)
	if w.triesRows {
		if w.trial, err = w.newTrial(ctx, load); err != nil {
			return err
		}
	}
	if w.sender, err = load.NewSender(ctx); err != nil {
		return err
	}
	load.buffering, _ = w.sender.(BufferingSender)
	w.load = load
	return nil
}

// ColumnsOf finds each planned column in a table. It also returns those that are sent.
func (w *Writer) ColumnsOf(t *sqldb.Table, a plugins.Attempt) (columns []sqldb.TargetColumn, sent []sqldb.SentColumn, _ error) {
	columns = make([]sqldb.TargetColumn, len(a.Target))
	for i, planned := range a.Target {
		var c sqldb.TargetColumn
		of := sqldb.ColumnIndex(t.Columns, planned.Name)
		if of >= 0 {
			c = t.Columns[of]
		}
		if planned.SourceType == sqldb.NotWritten {
			columns[i] = sqldb.IgnoredColumn(planned.Name)
			continue
		}
		if c.ForTextSource != nil && planned.Kind == plugins.KindString {
			c = *c.ForTextSource
		}
		if w.System.DateTextsOf != "" && sqlddl.IsDateText(planned) && sqlddl.SameType(planned.SourceType, c.SourceType) {
			c = c.AsDateText()
		}
		if w.MayCreate() && of >= 0 && keepsValues(c.Column, planned) {
			planned.SourceType = c.SourceType // the server spells a created type in its own way
		}
		if err := checkColumnUnchanged(w.LoadTable().String(), planned, c.Column, of >= 0); err != nil {
			return nil, nil, err
		}
		if planned.Tagged {
			c.Bind = func(v *plugins.Vector, i int) any { return sqlconn.Untag(string(v.Bytes(i))) }
		}
		columns[i] = c
		if !c.Generated {
			sent = append(sent, sqldb.SentColumn{TargetColumn: c, BatchIndex: i, TableIndex: of})
		}
	}
	return columns, sent, nil
}

// Load returns what the open attempt writes, or nil.
func (w *Writer) Load() *Load { return w.load }

// Sender returns the Sender of the open attempt, or nil.
func (w *Writer) Sender() Sender { return w.sender }

// errNotOpen is returned by calls that need an open attempt.
var errNotOpen = errors.New("no attempt is open")

// Write implements plugins.Writer.
func (w *Writer) Write(ctx context.Context, b *plugins.Batch) (err error) {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if w.load == nil {
		return fmt.Errorf("write: %w", errNotOpen)
	}
	load := w.load
	load.Convert(b)
	if err := w.sender.CheckBatch(ctx, b); err != nil {
		return w.failSession("ask which values "+w.LoadTable().String()+" keeps as they are", err)
	}
	if err := w.refuseExisting(ctx, b); err != nil {
		return w.failSession("look up the keys in "+w.LoadTable().String(), err)
	}
	rows := load.ParentsFirst(b, load.Rows(b))
	if w.comparer != nil {
		if rows, err = w.comparer.Differing(ctx, b, rows); err != nil {
			return err
		}
	}
	if rows, err = w.tryRows(ctx, b, rows); err != nil {
		return w.failSession("try rows in "+w.Target.String(), err)
	}
	if len(rows) > 0 {
		if err := w.sender.Send(ctx, b, rows); err != nil {
			return w.DB.ExplainTakeOver(ctx, w.failSession(fmt.Sprintf("write %d rows to %s", len(rows), w.LoadTable()), err))
		}
	}
	w.skipDuplicates()
	if err := w.relaxForRows(ctx, b); err != nil {
		return err
	}
	load.UnitRows += int64(len(rows))
	if w.comparer != nil {
		w.comparer.NoteRows(load.Refused)
	}
	return load.Done(b)
}

// failSession closes the unusable session and classifies its error.
func (w *Writer) failSession(op string, err error) error {
	w.DB.Disconnect()
	if w.System.IsLockConflict(err) {
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: op, Err: err,
			Hint: "another session holds rows of the table; the unit is written again"}
	}
	return w.System.WrapError(op, err)
}

// UnitBytes implements plugins.UnitSizer: what was sent.
func (w *Writer) UnitBytes() int64 {
	if w.load == nil {
		return 0
	}
	if limited, ok := w.Sender().(LimitedSender); ok && limited.MaxUnitBytes() > 0 && w.load.UnitBytes >= limited.MaxUnitBytes() {
		return math.MaxInt64
	}
	return w.load.UnitBytes
}

// Seal implements plugins.Writer.
func (w *Writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	if ctx.Err() != nil {
		return plugins.Manifest{}, context.Cause(ctx)
	}
	if w.load == nil {
		return plugins.Manifest{}, fmt.Errorf("seal: %w", errNotOpen)
	}
	a := w.load.Attempt
	u.Counters.BytesWritten = w.load.UnitBytes
	m := plugins.ManifestOf(a, u)
	err := w.beginSeal(ctx)
	if err == nil && w.isUnchecked {
		err = w.DB.NoteSuspension(ctx, w.DB.Session(), sqldb.SuspendedKey{})
	}
	if err == nil {
		var renewed bool
		if renewed, err = w.commit(ctx, w.DB.Session(), a, m); err == nil && renewed {
			err = w.PrepareAttempt(ctx, a) // recreate the state of the session
		}
	}
	if err != nil {
		return plugins.Manifest{}, w.DB.ExplainTakeOver(ctx, w.failSession(fmt.Sprintf("commit unit %d to %s", u.Sequence, w.LoadTable()), err))
	}
	w.load.UnitRows, w.load.UnitBytes = 0, 0
	return m, nil
}

// beginSeal brings all rows of the unit into its transaction.
func (w *Writer) beginSeal(ctx context.Context) error {
	if w.load.buffering == nil {
		return w.load.Begin(ctx)
	}
	if !w.DB.Session().InTransaction() {
		if _, err := w.DB.Session().Exec(ctx, "BEGIN"); err != nil {
			return err
		}
	}
	return w.load.buffering.Flush(ctx)
}

// Close implements plugins.Writer.
func (w *Writer) Close() error {
	w.closeComparer()
	return w.DB.Close()
}

// keepsValues reports whether a column takes the values of a planned one, whose type weft has only predicted.
func keepsValues(now, planned plugins.Column) bool {
	return now.Kind == planned.Kind && sqlddl.Covers(now, planned) && (now.Kind != plugins.KindDecimal || now.Precision == 0 || now.Scale == planned.Scale)
}
