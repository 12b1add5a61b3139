package sqldb

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// The manifest column of the run's row says when the run was planned, what it reads and
// writes (origin), and whether the loaded table was empty:
// "2026-03-01T08:00:00Z {...} empty".
const (
	NoteEmpty      = "empty"
	NoteFilled     = "filled"
	NoteUnreadable = "unseen" // the account may not read it
	noteNew        = "new"    // it was not looked at yet
)

// RunOrigin records in the run's checkpoint row what the run reads and writes. Earlier versions of
// weft stored none.
type RunOrigin struct {
	// Table is the name of the target.
	Table string `json:"table"`
	// Run is the whole run id, if the column run has a shortened one.
	Run string `json:"run,omitempty"`
	// Reads is plugins.Setup.Reads.
	Reads string `json:"reads,omitempty"`
	// Selection is SelectedRows of plugins.Setup.Source.
	Selection string `json:"selection,omitempty"`
	// Identity is TableInspector.TableIdentity of the loaded table before the first row.
	Identity string `json:"identity,omitempty"`
	// Deleted is true if an operator has accepted that rows were deleted.
	Deleted bool `json:"deleted,omitempty"`
	// Applied says that the table has got the staged rows. It is set in the transaction that has changed them, unless that
	// step may be repeated or has left the replaced table.
	Applied bool `json:"applied,omitempty"`
}

// text is the run's row: "<planned> <origin as JSON> <note>".
func (o RunOrigin) text(planned, note string) (string, error) {
	text, err := json.Marshal(o)
	return planned + " " + string(text) + " " + note, err
}

// OriginOf parses the run's row. known is false for earlier versions of weft.
func OriginOf(run *CheckpointRow) (o RunOrigin, known bool) {
	_, rest, _ := strings.Cut(run.manifest, " ")
	text := rest[:max(strings.LastIndexByte(rest, ' '), 0)]
	return o, text != "" && json.Unmarshal([]byte(text), &o) == nil
}

// NoteOf says whether the loaded table was empty before the run, as in NoteEmpty.
func NoteOf(run *CheckpointRow) string {
	return run.manifest[strings.LastIndexByte(run.manifest, ' ')+1:]
}

// PlannedOf returns when a run was planned, in RFC 3339.
func PlannedOf(run *CheckpointRow) string {
	planned, _, _ := strings.Cut(run.manifest, " ")
	return planned
}

// UpdateRunRow updates the run's row, if it exists.
func (c Checkpoints) UpdateRunRow(ctx context.Context, conn Conn, change func(o *RunOrigin, note *string)) error {
	return WithTransaction(ctx, conn, func() error { return c.changeRunRow(ctx, conn, change) })
}

// changeRunRow locks and updates the run's row in the open transaction, if that row exists.
func (c Checkpoints) changeRunRow(ctx context.Context, conn Conn, change func(o *RunOrigin, note *string)) error {
	r, err := c.read(ctx, conn, runSplit, true)
	if err != nil || r == nil {
		return err
	}
	o, _ := OriginOf(r)
	note := NoteOf(r)
	change(&o, &note)
	text, err := o.text(PlannedOf(r), note)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {manifest} = ? WHERE {run} = ? AND {split} = ?"), text, c.Run, runSplit)
	return err
}

// MarkApplied sets origin.Applied in the open transaction.
func (db *Database) MarkApplied(ctx context.Context, s Session) error {
	return db.Checkpoints().changeRunRow(ctx, s, func(o *RunOrigin, _ *string) { o.Applied = true })
}

// RunRowIfAny returns nil if the run has no checkpoints.
func (db *Database) RunRowIfAny(ctx context.Context, s Session) (*CheckpointRow, error) {
	row, err := db.Checkpoints().read(ctx, s, runSplit, false)
	if db.System.IsTableMissing(err) {
		return nil, nil
	}
	return row, err
}

// RequireOwnRow fails a run that a later one has given up. In a transaction it locks the run's row.
func (db *Database) RequireOwnRow(ctx context.Context, s Session) error {
	_, err := db.OwnRow(ctx, s)
	return err
}

// OwnRow returns the row of the run, and locks it in a transaction. It fails if a later run has given this one up.
func (db *Database) OwnRow(ctx context.Context, s Session) (*CheckpointRow, error) {
	row, err := db.Checkpoints().read(ctx, s, runSplit, s.InTransaction())
	if err != nil || row != nil {
		return row, err
	}
	return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Hint: "sync again",
		Err: errors.New("a later run has taken the table over, or the database was restored")}
}

// ExplainTakeOver replaces the error of a sync that a later run has given up. It would name only the missing staging table.
func (db *Database) ExplainTakeOver(ctx context.Context, failure error) error {
	if failure == nil || !db.Config.Syncs() || plugins.ClassOf(failure) == plugins.Transient {
		return failure
	}
	s, err := db.Connect(ctx)
	if err == nil {
		err = db.RequireOwnRow(ctx, s)
	}
	if plugins.ReasonOf(err) == plugins.ReasonGone {
		return err
	}
	return failure
}

// RunRow returns the row that stands for the run itself; nil if the run has ended. It takes no lock.
func (c Checkpoints) RunRow(ctx context.Context, conn Conn) (*CheckpointRow, error) {
	return c.read(ctx, conn, runSplit, false)
}
