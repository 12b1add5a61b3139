package sqldb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// TableState returns a text that changes with all that a plan reads in the target, except the rows. It is "" for a table
// that needs a new plan in each run. It needs no plan.
func (db *Database) TableState(ctx context.Context) (string, error) {
	if db.System.ShowState == nil {
		return "", nil
	}
	s, err := db.Connect(ctx)
	if err != nil {
		return "", err
	}
	record, err := db.readRecord(ctx, s) // it comes first, because a table without a record may be missing
	if err != nil || record == "" {
		return "", err
	}
	schema, err := db.knownSchema(ctx, s)
	if err != nil || schema.areAllBusy || schema.isBusy[strings.ToLower(db.Target.Name)] {
		return "", err
	}
	definition, err := db.System.ShowState(ctx, s, db.Target)
	if err != nil || definition == "" {
		return "", err
	}
	made, err := db.DDLOn(s).CreatedList().Read(ctx)
	if err != nil && !db.System.IsTableMissing(err) {
		return "", err
	}
	return fmt.Sprintf("%q %t %q %q %q", schema.server, schema.mayHideTriggers, record, definition, sqlconn.Texts(made)), nil
}

// schemaState is what a run reads once for all tables of a schema in the target.
type schemaState struct {
	server          string
	mayHideTriggers bool
	// isBusy has the tables with a trigger, a suspended foreign key or an unfinished run, in lower case.
	isBusy     map[string]bool
	areAllBusy bool
}

// Close lets a plugins.Pool keep the value.
func (*schemaState) Close() error { return nil }

func (db *Database) knownSchema(ctx context.Context, s Session) (state *schemaState, _ error) {
	key := "state of " + db.tableKey(db.CheckpointTable()) + db.tableKey(db.OwnTable(SyncedTable))
	err := inTurn(ctx, key, func() error {
		var isKnown bool
		state, isKnown = db.Setup.Pool.Take(key).(*schemaState)
		if !isKnown {
			state = &schemaState{isBusy: map[string]bool{}}
			if err := db.readSchema(ctx, s, state); err != nil { // the other tables need not try again
				db.Setup.Log.Debug("each table of the schema gets a new plan", "err", err)
				state.areAllBusy = true
			}
		}
		return db.Setup.Pool.Put(key, state)
	})
	return state, err
}

func (db *Database) readSchema(ctx context.Context, s Session, state *schemaState) (err error) {
	if state.server, err = s.ServerVersion(ctx); err != nil {
		return err
	}
	triggers, mayHide, err := db.System.Triggers.List(ctx, s, db.OwnTable(""))
	if err != nil {
		return err
	}
	state.mayHideTriggers = mayHide
	for _, t := range triggers {
		state.isBusy[strings.ToLower(t.Table)] = true
	}
	if lookup := db.System.Triggers.Lookup; lookup != nil {
		events, _, err := lookup(s.Query).Events(ctx, db.Target.Schema)
		if err != nil {
			return err
		}
		state.areAllBusy = slices.ContainsFunc(events, func(e Event) bool { return e.IsEnabled })
	}
	names, err := sqlconn.FirstColumn(db.IfExists(s, db.SuspendedTable()).Query(ctx, db.onSuspendedTable("SELECT {name} FROM {}")))
	if err != nil && !db.System.IsTableMissing(err) {
		return err
	}
	for _, name := range names {
		state.isBusy[strings.ToLower(name)] = true
	}
	runs, err := db.IfExists(s, db.CheckpointTable()).Query(ctx,
		db.Checkpoints().expand("SELECT {generation}, {attempt}, {sequence}, {manifest} FROM {}"+db.System.NoLockHint+" WHERE {split} = ?"), runSplit)
	if err != nil && !db.System.IsTableMissing(err) {
		return err
	}
	for _, cells := range runs {
		run, err := parseRow(cells)
		if err != nil {
			return err
		}
		record := run.RunRecord()
		state.isBusy[strings.ToLower(record.Origin.Table)] = true
		state.areAllBusy = state.areAllBusy || !record.HasOrigin
	}
	return nil
}

// MayHideTriggers reports whether the account may not see all triggers in the schema of the table.
func (db *Database) MayHideTriggers(ctx context.Context, s Session) (bool, error) {
	schema, err := db.knownSchema(ctx, s)
	if err != nil {
		return false, err
	}
	return schema.mayHideTriggers, nil
}
