package sqlsync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlmigrate"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/plugins"
)

// Syncer makes one table equal to its source. Its writer stages the rows. It is not safe for concurrent use.
type Syncer struct {
	*sqldb.Job
	db       *sqldb.Database
	migrator *sqlmigrate.Migrator
	writer   *sqlwrite.Writer

	run        plugins.SyncRun
	difference *difference // between PlanChanges and ApplyChanges
	spans      *syncSpans  // nil unless checksums have proved the other rows equal
	equal      *EqualRows  // nil unless keepIfEqual has found the rows equal

	// PlanComparison sets these.
	newKey         []string // the key by which later syncs will compare a new table
	oldMarkColumns []string // the columns of marks that the record may not name
}

// NewSyncer returns the syncer of a writer's table, and gives that writer its steps. It does no I/O.
func NewSyncer(writer *sqlwrite.Writer) *Syncer {
	sy := &Syncer{Job: writer.Job, db: writer.DB, migrator: writer.Migrator, writer: writer}
	writer.UseSyncSteps(sy)
	return sy
}

// LoadRecord implements plugins.SyncTarget.
func (sy *Syncer) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	record, err := sy.db.LoadRecord(ctx, sy.migrator.Plan != nil && sy.migrator.Plan.Made != nil)
	record.MarkColumns = sy.oldMarkColumns
	return record, err
}

// UseSync implements plugins.SyncTarget.
func (sy *Syncer) UseSync(run plugins.SyncRun) { sy.run = run }

// ReadsOnlyChanges reports whether the run reads only changed rows. It then looks only at their keys in the target.
func (sy *Syncer) ReadsOnlyChanges() bool { return sy.run.Reads != plugins.ReadsAllRows }

// isLogged reports whether the run gets the rows that the log of its source has changed.
func (sy *Syncer) isLogged() bool { return sy.run.Reads == plugins.ReadsLoggedRows }

// SyncInfo tells the engine what a sync can do with the table.
func (sy *Syncer) SyncInfo() plugins.SyncInfo {
	info := plugins.SyncInfo{IsOn: sy.Config.Syncs(), Name: "table " + sy.Target.String(), FencesRuns: true,
		Identity: sy.db.TableIdentity, CountRows: sy.countLiveRows, HasMarks: sy.hasMarks, CountStaged: sy.countStaged, KeepIfEqual: sy.keepIfEqual}
	info.SyncAbilities = plugins.SyncAbilities{WithKey: plugins.SyncReplace, WithoutKey: plugins.SyncReplace, IsAtomic: true, LinksTables: sy.System.Linker != nil}
	if merger := sy.System.Merger; merger != nil {
		info.WithKey = plugins.SyncDifferences
		if merger.Content != nil {
			info.WithoutKey = plugins.SyncDifferences
		}
	}
	if p, _ := sy.migrator.LoadPlan(); p != nil { // the next step of the run reports the error
		info.Table = plugins.SyncTable{HasKey: p.ComparedKey != nil, Key: sy.migrator.SyncKey(), IsNew: p.Creates, IsAltered: p.Alters || p.Rebuilds()}
		if sy.newKey != nil {
			info.Table.Key = sqldb.KeyOf([][]string{sy.newKey}, p.Written)
		}
	}
	return info
}
