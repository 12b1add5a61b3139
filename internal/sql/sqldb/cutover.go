package sqldb

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// CutoverDatabase is equal for the writers whose tables one cut-over can take. It is "" unless the job syncs into MySQL,
// MariaDB or PostgreSQL. It does no I/O.
func (db *Database) CutoverDatabase() string {
	if !db.Config.Syncs() || db.System.FindTable == nil {
		return ""
	}
	return db.ConnectionName()
}

// cutoverTag identifies the session of the cut-over of this job. A lock of MySQL holds for the whole server.
func (db *Database) cutoverTag() uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "weft cut-over\x00%s\x00%s", db.Endpoint.Targets[0].Database, db.Setup.Job)
	return h.Sum64()
}

// CheckCutoverSession refuses a connection through a pooler in transaction mode.
func (db *Database) CheckCutoverSession(ctx context.Context) error {
	s, err := db.Connect(ctx)
	if err == nil && !db.System.HasOwnSession(s) {
		return OwnSessionError("a cut-over")
	}
	return err
}

// AnnounceCutover makes IsCutoverActive true for other writers, until this one is closed or its process dies.
func (db *Database) AnnounceCutover(ctx context.Context) error {
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	if err := db.CheckCutoverSession(ctx); err != nil {
		return err
	}
	db.isSessionAltered = true // no other writer may get this session
	db.System.Tag(ctx, s, db.cutoverTag())
	return nil
}

// IsCutoverActive reports whether another writer has announced a cut-over of this job.
func (db *Database) IsCutoverActive(ctx context.Context) (bool, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return false, err
	}
	return db.System.IsTagged(ctx, s, db.cutoverTag()), nil
}

// roundTag identifies the session that a follower of this job keeps during a round.
func (db *Database) roundTag() uint64 { return db.cutoverTag() + 1 }

// AnnounceRound makes IsRoundActive true for other writers, until this one is closed. It does nothing during a cut-over.
// Both sides first announce themselves and then look, so at least one sees the other.
func (db *Database) AnnounceRound(ctx context.Context) (isCutoverActive bool, _ error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return false, err
	}
	db.SetTag(ctx, s, db.roundTag())
	if isCutoverActive = db.System.IsTagged(ctx, s, db.cutoverTag()); isCutoverActive {
		db.RemoveTag(ctx, s)
	}
	return isCutoverActive, nil
}

// IsRoundActive reports whether a follower of this job is in a round.
func (db *Database) IsRoundActive(ctx context.Context) (bool, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return false, err
	}
	return db.System.IsTagged(ctx, s, db.roundTag()), nil
}

// CheckSyncInto returns the error with which each sync would refuse the writer's table, such as one for a parent of inheritance.
func (db *Database) CheckSyncInto(ctx context.Context) error {
	if db.System.Merger == nil || db.System.Merger.Refuse == nil {
		return nil
	}
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	return db.System.Merger.Refuse(ctx, s, db.Target)
}

// AdoptTable makes the writer's table one of weft's own, so that it follows each migration. made is the text in CreatedTable
// of its copy in the same system.
func (db *Database) AdoptTable(ctx context.Context, made string) error {
	var design *sqlddl.Made
	if err := json.Unmarshal([]byte(made), &design); err != nil {
		return fmt.Errorf("read the design of table %s: %w", db.Target, err)
	}
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	return db.System.WrapError("write "+CreatedTable, d.CreatedList().SetAfter(ctx, nil, design))
}

// MirrorPlan is what the old database needs for the way back.
type MirrorPlan struct {
	// Grants are the statements that an administrator must run.
	Grants []string
	// Changes are those that the cut-over runs. They give the tables in Changed an engine with transactions.
	Changes, Changed []string
}

// PlanMirror leaves the database as it was. With rehearses it also tries a scratch table, and the changes of the plan.
func (db *Database) PlanMirror(ctx context.Context, tables []sqlconn.Table, rehearses bool) (MirrorPlan, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return MirrorPlan{}, err
	}
	plan, err := db.System.PlanMirror(ctx, s, tables, rehearses)
	return plan, db.System.WrapError("write to the old database", err)
}

// MatchSequences calls System.MatchCounters, if the system has that.
func (db *Database) MatchSequences(ctx context.Context, tables []sqlconn.Table, source [][]sqlconn.Counter) (raised []string, _ error) {
	s, err := db.Connect(ctx)
	if err != nil || db.System.MatchCounters == nil {
		return nil, err
	}
	raised, err = db.System.MatchCounters(ctx, s.Query, tables, source)
	return raised, db.System.WrapError("set the sequences of the target", err)
}
