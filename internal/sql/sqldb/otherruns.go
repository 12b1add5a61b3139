package sqldb

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// DropRun removes the checkpoints and the staging tables of a run into the target.
func (db *Database) DropRun(ctx context.Context, s Session, run string) error {
	checkpoints := db.Checkpoints().Of(run)
	// These go first, because a missing staging table looks like a finished swap.
	if err := checkpoints.Delete(ctx, s); err != nil && !db.System.IsTableMissing(err) {
		return err
	}
	staging, replaced := StagingNames(run, db.Target.Name, db.System.NameLimit)
	for _, name := range []string{staging, replaced} {
		if err := db.DropIfExists(ctx, s, sqlconn.Table{Schema: db.Target.Schema, Name: name}); err != nil {
			return err
		}
	}
	return nil
}

// OtherRun is another run that has a row in the checkpoint table: it has not ended.
type OtherRun struct {
	Run    string
	Row    CheckpointRow
	Origin RunOrigin
	// IsOriginUnknown says that Origin is zero, so the run may have written another table.
	IsOriginUnknown bool
}

// OtherRuns returns the other runs into the table, except those into another part of it.
// One whose origin is unknown is returned if its id starts with the job's name. The newest come first, because they
// most likely wrote the existing rows.
func (db *Database) OtherRuns(ctx context.Context, s Session) (list []OtherRun, err error) {
	rows, err := db.IfExists(s, db.CheckpointTable()).Query(ctx, db.Checkpoints().expand("SELECT {run}, {generation}, {attempt}, {sequence}, {manifest} FROM {}"+db.System.NoLockHint+
		" WHERE {split} = ? AND {run} <> ? AND "+outsideOfLedgers+" ORDER BY {changed} DESC"),
		runSplit, db.Checkpoints().Run)
	if db.System.IsTableMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for unfinished runs: %w", err)
	}
	for _, cells := range rows {
		run, err := parseRow(cells[1:])
		if err != nil || cells[0] == nil {
			continue // that run reports its own error
		}
		record := run.RunRecord()
		part, _, _ := plugins.SplitPartition(strings.Split(record.Origin.Part, "/")) // that run has checked it
		writesTarget := record.HasOrigin && record.Origin.Table == db.Target.Name && !part.Excludes(db.Config.Part())
		mayBeOfJob := !record.HasOrigin && strings.HasPrefix(*cells[0], db.Setup.Job+"-")
		if writesTarget || mayBeOfJob {
			list = append(list, OtherRun{Run: cmp.Or(record.Origin.Run, *cells[0]), Row: *run, Origin: record.Origin, IsOriginUnknown: !record.HasOrigin})
		}
	}
	return list, nil
}

// UndoBegin deletes the row that Begin inserted, unless a generation owns it.
func (c Checkpoints) UndoBegin(ctx context.Context, conn Conn) error {
	_, err := conn.Exec(ctx, c.expand("DELETE FROM {} WHERE {run} = ? AND {split} = ? AND {generation} = 0"), c.Run, runSplit)
	return err
}
