package sqlwrite

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Sender sends the rows of an attempt over one session. It may be a BulkSender.
type Sender interface {
	// CheckBatch refuses rows that the database would change or reject. It is called before Send.
	CheckBatch(ctx context.Context, b *plugins.Batch) error
	// Send sends the rows, in their order, in the transaction of the unit. It refuses
	// those that the server refuses; after an error the session is closed.
	Send(ctx context.Context, b *plugins.Batch, rows []int32) error
}

// SenderMaker is the Session of a plugin.
type SenderMaker interface {
	// NewSender prepares to send rows in the fastest way that the database has. The session has described l.Table.
	NewSender(ctx context.Context, l *Load) (Sender, error)
}

// BulkSender is a Sender that may send a whole batch with one statement.
type BulkSender interface {
	WantsLargeBatches() bool
}

// LimitedSender is a Sender whose server limits the size of a transaction.
type LimitedSender interface {
	// MaxUnitBytes returns the Load.UnitBytes at which a unit must end; 0 for no limit.
	MaxUnitBytes() int64
}

// BufferingSender is a Sender that buffers a unit outside of the table until Seal. It is for databases in
// which one writer blocks all others.
type BufferingSender interface {
	// Flush moves the rows into the table, in the transaction that Seal commits.
	Flush(ctx context.Context) error
}

// Load tells a Sender what an attempt writes.
type Load struct {
	System  *sqldb.System
	Session sqldb.Session
	Config  *sqlconfig.Config
	sqldb.LoadTarget
	// Native is false in FlinkX and DataX jobs.
	Native bool
	// IsStreamed says that the Senders of many tables share the session and its transaction. A refused row ends that.
	IsStreamed bool
	// HasTrial says that two Senders share the session: one tries the rows in the target, and one stages them.
	HasTrial bool
	// MustExist says that each row of a streamed upsert must find its old row; see Table.ChecksUpdates.
	MustExist bool
	// Key has the batch indexes of the key columns. It is nil in mode insert, and if the job writes no
	// complete key.
	Key []int
	// NamedKey has the batch indexes of the key of a native upsert, if the server may also find rows by another.
	// A row must not update one that differs in these columns.
	NamedKey []int
	// ExactKey has the batch indexes of a key, and ExactColumns those of its texts in which the source tells case apart.
	// Both are nil if there are no such texts. A row should not update one that has this key in another spelling.
	ExactKey, ExactColumns []int
	*Converter
	// UnitRows and UnitBytes were sent since the last seal. A Sender counts the bytes.
	UnitRows, UnitBytes int64

	Attempt   plugins.Attempt
	buffering BufferingSender // nil if the Sender is none
	selfKeys  []selfKey
}

// Begin opens the unit's transaction if needed. For a BufferingSender, Seal opens it, unless that Sender has done so.
func (l *Load) Begin(ctx context.Context) error {
	if l.buffering != nil || l.Session.InTransaction() {
		return nil
	}
	if l.UnitRows > 0 {
		return sqldb.ErrTransactionEnded
	}
	_, err := l.Session.Exec(ctx, "BEGIN")
	return err
}

// Bisect sends rows with insert and finds refused rows by bisection. A failed insert must leave the
// transaction unchanged. cause is the error of an earlier try with all rows, or nil.
func (l *Load) Bisect(ctx context.Context, rows []int32, cause error, insert func(ctx context.Context, rows []int32) error) error {
	finding := Bisection{
		Insert:     func(ctx context.Context, from, to int) error { return insert(ctx, rows[from:to]) },
		IsRowError: l.IsRowError, AnyOrder: l.System.AnyOrder,
		Refuse: func(row int, err error) { l.RefuseFor(int(rows[row]), err) },
	}
	if cause != nil {
		return finding.RunAfter(ctx, len(rows), cause)
	}
	return finding.Run(ctx, len(rows))
}

// IsRowError reports whether a row caused the error.
func (l *Load) IsRowError(err error) bool {
	_, isRowError := l.System.RowError(&l.LoadTarget, err)
	return isRowError || errors.Is(err, sqldb.ErrRowSkipped)
}

// RefuseFor refuses a row because of a server error.
func (l *Load) RefuseFor(index int, err error) {
	e, _ := l.System.RowError(&l.LoadTarget, err)
	if errors.Is(err, sqldb.ErrRowSkipped) {
		e = plugins.RowError{Code: plugins.RowConstraint, Cause: err.Error()}
	}
	if e.Code == plugins.RowDuplicate && l.writer != nil {
		e.Advice = l.writer.RepeatedMaskAdvice(slices.Concat(l.Table.Keys, l.Table.OtherKeys), e.Cause)
	}
	if e.Code == plugins.RowDuplicate && e.Advice != "" {
		e.Cause = strings.TrimSuffix(e.Cause, ".") + ". " + e.Advice // the text of the server may end with a period
	} else if l.Config.Syncs() && l.writer.comparer != nil && (e.Code == plugins.RowDuplicate || e.Code == plugins.RowConstraint) {
		if e.Code == plugins.RowDuplicate {
			e.Cause += ". If the source has moved this value while it was read, sync again"
		}
		e.Advice = l.writer.LostConstraintAdvice().String()
		e.Cause += ". " + e.Advice
	}
	e.Index, e.Cause = index, sqldb.WithoutStagingName(e.Cause, l.Into.Name)
	l.Refuse(e)
}

// SendWithoutCascades tries some rows, and then sends those that the server has taken again, with the keys off.
func (l *Load) SendWithoutCascades(ctx context.Context, rows []int32, send func(rows []int32) error) error {
	if err := l.Begin(ctx); err != nil {
		return err
	}
	unitRows, unitBytes := l.UnitRows, l.UnitBytes
	l.UnitRows++ // send must not begin another transaction
	defer func() { l.UnitRows = unitRows }()
	if err := sqldb.TryAndUndo(ctx, l.Session, func() error { return send(rows) }); err != nil {
		return err
	}
	l.UnitBytes = unitBytes
	taken := slices.DeleteFunc(slices.Clone(rows), func(row int32) bool { return l.Refusals.Has(int(row)) })
	if len(taken) == 0 {
		return nil
	}
	return l.System.Linker.KeysOff(ctx, l.Session, nil, nil, func() error { return send(taken) })
}

// NewSender returns the plugin's Sender for the load.
func (l *Load) NewSender(ctx context.Context) (Sender, error) {
	return l.Session.(SenderMaker).NewSender(ctx, l)
}

// Buffers reports whether the Sender keeps the rows of a unit outside of the table until Seal.
func (l *Load) Buffers() bool { return l.buffering != nil }
