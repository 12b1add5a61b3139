package sqldb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// The rows of a source already show the work of its triggers, rules and events. If the target has the same ones, they must
// not act again. So weft suspends them:
//
//	suspend   first a note in SuspendedTable says what brings the trigger back. Then it is disabled, or dropped in MySQL
//	resume    first the trigger is brought back, unless it is there already. Then its note is removed
//
// A kill between the two halves of a step leaves an active trigger with a note, so each step can be repeated.
// This file has the steps for a whole schema. sharedtriggers.go has those of a run, and triggernotes.go the notes.

// TriggerNames lists some triggers for a message.
func TriggerNames(list []Trigger) string {
	names := make([]string, len(list))
	for i, t := range list {
		names[i] = t.String()
	}
	return sqlconn.ShortList(names)
}

// Triggers suspends the triggers, rules and events of a Database, and brings them back.
type Triggers struct{ *Database }

// Triggers returns the triggers of the table, and of its schema. It does no I/O.
func (db *Database) Triggers() Triggers { return Triggers{db} }

// triggersPerStatement limits the tables that one transaction locks.
const triggersPerStatement = 200

// Schema is equal for the writers of one schema. It is "" if weft cannot suspend triggers there. It does no I/O.
func (tr Triggers) Schema() string {
	if tr.System.Triggers == nil {
		return ""
	}
	return tr.ConnectionName() + tr.Target.Schema
}

// Suspended returns the triggers, rules and events that are suspended in the schema of the table.
func (tr Triggers) Suspended(ctx context.Context) ([]Trigger, error) {
	notes, err := tr.allTriggerNotes(ctx)
	return notes.triggers(), err
}

// ResumeAll brings back all that is suspended in the schema of the table. Those that the server refuses keep their
// notes, and the error names them.
func (tr Triggers) ResumeAll(ctx context.Context) (resumed []Trigger, _ error) {
	notes, err := tr.allTriggerNotes(ctx)
	if err != nil {
		return nil, err
	}
	return tr.resumeTriggers(ctx, notes)
}

// Forget removes the notes of some suspended triggers in the schema of the table, so that they do not come back.
func (tr Triggers) Forget(ctx context.Context, list []Trigger) error {
	if len(list) == 0 {
		return nil
	}
	notes, err := tr.allTriggerNotes(ctx)
	if err != nil {
		return err
	}
	notes = slices.DeleteFunc(notes, func(n triggerNote) bool { return !slices.ContainsFunc(list, n.isSame) })
	for _, t := range notes.triggers() {
		tr.Setup.Log.Warn(t.String()+" was suspended, and does not come back: the source has dropped or disabled it", "sql", strings.TrimSpace(t.SQL+" "+string(t.Statement)))
	}
	return tr.storeTriggerNotes(ctx, nil, notes)
}

// CheckSuspendAll returns the refusal of SuspendAll, if there is one. It changes nothing.
func (tr Triggers) CheckSuspendAll(ctx context.Context) error {
	_, err := tr.prepareAllTriggers(ctx)
	return err
}

// SuspendAll suspends all triggers, rules and events in the schema of the table, until ResumeAll.
func (tr Triggers) SuspendAll(ctx context.Context) (suspended []Trigger, _ error) {
	list, err := tr.prepareAllTriggers(ctx)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	old, err := tr.allTriggerNotes(ctx)
	if err != nil {
		return nil, err
	}
	var notes triggerNotes
	for _, t := range list {
		notes = append(notes, tr.newTriggerNote(t.Table, t))
	}
	for _, n := range old { // no copy may bring them back
		if n.EndsWithRun && !slices.ContainsFunc(list, n.isSame) {
			notes = append(notes, tr.newTriggerNote(n.Table, n.Trigger))
		}
	}
	return list, tr.suspendNoted(ctx, notes, old)
}

// prepareAllTriggers returns all that is active in the schema, ready to be suspended.
func (tr Triggers) prepareAllTriggers(ctx context.Context) ([]Trigger, error) {
	s, err := tr.Connect(ctx)
	if err != nil {
		return nil, err
	}
	suspender := tr.System.Triggers
	if suspender == nil {
		return nil, tr.refuseAnyTrigger(ctx, s)
	}
	list, mayHide, err := suspender.List(ctx, s, tr.OwnTable(""))
	if err == nil && suspender.Lookup != nil {
		var events []Event
		var areHidden bool
		events, areHidden, err = suspender.Lookup(s.Query).Events(ctx, tr.Target.Schema)
		mayHide = mayHide || areHidden
		for _, e := range events {
			if e.IsEnabled {
				list = append(list, e.Trigger)
			}
		}
	}
	if err != nil {
		return nil, tr.System.WrapError(opListTriggers, err)
	}
	if mayHide {
		return nil, errHiddenTriggers()
	}
	return list, tr.prepareTriggers(ctx, list)
}

const opListTriggers = "look for triggers and events"

func errHiddenTriggers() error {
	return sqlconn.Fatal(opListTriggers, plugins.ReasonPermission, "grant the account TRIGGER and EVENT on the whole database", "the server hides them from the account")
}

// refuseAnyTrigger is for a system in which weft cannot suspend one.
func (tr Triggers) refuseAnyTrigger(ctx context.Context, s Session) error {
	const op = "suspend the triggers"
	objects, err := tr.ListCatalog(ctx, inventory.Request{Schema: tr.Target.Schema})
	if err != nil {
		return tr.System.WrapError(op, err)
	}
	for _, o := range objects {
		if o.Kind != inventory.Triggers {
			continue
		}
		name, err := tr.System.FindTrigger(ctx, s, tr.OwnTable(o.Table))
		if err != nil {
			return tr.System.WrapError(op, err)
		}
		if name != "" {
			return sqlconn.Fatal(op, plugins.ReasonConfig, "disable or drop the triggers of this database by hand",
				"table %s has the trigger %s, and weft suspends triggers only in PostgreSQL, MySQL and MariaDB", o.Table, name)
		}
	}
	return nil
}

// prepareTriggers completes each trigger of a list. It refuses the list if one of them cannot be suspended and brought back.
func (tr Triggers) prepareTriggers(ctx context.Context, list []Trigger) error {
	prepare := tr.System.Triggers.Prepare
	for i, t := range list {
		if t.Obstacle != nil {
			return t.Obstacle
		}
		if prepare == nil {
			continue
		}
		if err := tr.Patiently(ctx, func() error { return prepare(ctx, tr.session, &list[i]) }); err != nil {
			return tr.System.WrapError("suspend "+t.String(), err)
		}
	}
	return nil
}

// suspendNoted stores notes in the place of the old ones of the same triggers. Then it suspends these triggers.
func (tr Triggers) suspendNoted(ctx context.Context, notes, old triggerNotes) error {
	list := notes.triggers()
	old = slices.DeleteFunc(slices.Clone(old), func(n triggerNote) bool { return !slices.ContainsFunc(list, n.isSame) })
	if err := tr.storeTriggerNotes(ctx, notes, old); err != nil {
		return err
	}
	for some := range slices.Chunk(list, triggersPerStatement) {
		if err := tr.Patiently(ctx, func() error { return tr.System.Triggers.Suspend(ctx, tr.session, some) }); err != nil {
			return tr.System.WrapError("suspend "+TriggerNames(some), err)
		}
	}
	return nil
}

// resumeTriggers brings back the triggers of some notes, and removes these notes.
func (tr Triggers) resumeTriggers(ctx context.Context, notes triggerNotes) (resumed []Trigger, _ error) {
	run := func(list ...Trigger) error {
		return tr.Patiently(ctx, func() error { return tr.System.Triggers.Resume(ctx, tr.session, list) })
	}
	var failed []Trigger
	var failures Violations
	for some := range slices.Chunk(notes.triggers(), triggersPerStatement) {
		if len(some) > 1 && run(some...) == nil { // after a failure each is tried alone
			resumed = append(resumed, some...)
			continue
		}
		for _, t := range some {
			switch err := run(t); {
			case err == nil:
				resumed = append(resumed, t)
			case errors.Is(err, ErrTriggerGone):
				tr.Setup.Log.Warn(fmt.Sprintf("%s was suspended, and does not come back: %v", t, err), "sql", strings.TrimSpace(t.SQL+" "+string(t.Statement)))
			case tr.System.IsPermanent(err):
				failed = append(failed, t)
				failures = append(failures, WithHint(tr.System.WrapError("resume "+t.String(), err),
					"correct the cause, and try again. Or create it by hand, and delete its row in "+tr.SuspendedTable().String()))
			default:
				return resumed, tr.System.WrapError("resume "+t.String(), err)
			}
		}
	}
	done := slices.DeleteFunc(slices.Clone(notes), func(n triggerNote) bool { return slices.ContainsFunc(failed, n.isSame) })
	if err := tr.storeTriggerNotes(ctx, nil, done); err != nil {
		return resumed, err
	}
	return resumed, failures.Err()
}
