package sqldb

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// RunRecord is what the column manifest has in the row of a run: "2026-03-01T08:00:00Z {...} empty".
type RunRecord struct {
	// Planned says when the run was planned, in RFC 3339.
	Planned string
	// HasOrigin is false if Origin is unknown.
	Origin    RunOrigin
	HasOrigin bool
	Before    RowsBefore
}

// RowsBefore says whether the loaded table had rows before the run.
type RowsBefore string

// The values of RowsBefore. The checkpoint table stores them.
const (
	WasEmpty      RowsBefore = "empty"
	WasFilled     RowsBefore = "filled"
	WasUnreadable RowsBefore = "unseen" // the account may not read the table
	notLookedAt   RowsBefore = "new"
)

// RunOrigin records in the run's checkpoint row what the run reads and writes.
type RunOrigin struct {
	// Table is the name of the target.
	Table string `json:"table"`
	// Run is the whole run id, if the column run has a shortened one.
	Run string `json:"run,omitempty"`
	// Part is the part of the table that the run loads, as plugins.Part.String has it.
	Part string `json:"part,omitempty"`
	// StagesFiles is that of Job.
	StagesFiles bool `json:"stages_files,omitempty"`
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

func (r RunRecord) encode() (string, error) {
	origin, err := json.Marshal(r.Origin)
	return r.Planned + " " + string(origin) + " " + string(r.Before), err
}

// RunRecord decodes the row that stands for a run. It does not serve the row of a split.
func (r *CheckpointRow) RunRecord() RunRecord {
	planned, rest, _ := strings.Cut(r.manifest, " ")
	record := RunRecord{Planned: planned, Before: RowsBefore(r.manifest[strings.LastIndexByte(r.manifest, ' ')+1:])}
	origin := rest[:max(strings.LastIndexByte(rest, ' '), 0)]
	record.HasOrigin = origin != "" && json.Unmarshal([]byte(origin), &record.Origin) == nil
	return record
}

// UpdateRunRow updates the run's row, if it exists.
func (c Checkpoints) UpdateRunRow(ctx context.Context, conn Conn, change func(*RunRecord)) error {
	return WithTransaction(ctx, conn, func() error { return c.changeRunRow(ctx, conn, change) })
}

// changeRunRow locks and updates the run's row in the open transaction, if that row exists.
func (c Checkpoints) changeRunRow(ctx context.Context, conn Conn, change func(*RunRecord)) error {
	r, err := c.read(ctx, conn, runSplit, true)
	if err != nil || r == nil {
		return err
	}
	record := r.RunRecord()
	change(&record)
	text, err := record.encode()
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {manifest} = ? WHERE {run} = ? AND {split} = ?"), text, c.Run, runSplit)
	return err
}

// MarkApplied sets RunOrigin.Applied in the open transaction.
func (db *Database) MarkApplied(ctx context.Context, s Session) error {
	return db.Checkpoints().changeRunRow(ctx, s, func(r *RunRecord) { r.Origin.Applied = true })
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
