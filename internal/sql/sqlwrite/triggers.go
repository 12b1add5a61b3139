package sqlwrite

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

// The kinds of a Trigger.
const (
	KindTrigger = "trigger"
	KindRule    = "rule"
	KindEvent   = "event"
)

// Trigger is a trigger, a rule of PostgreSQL, or an event of MySQL.
type Trigger struct {
	Kind   string `json:"kind"`
	Schema string `json:"schema"`
	// Table is empty for an event.
	Table string `json:"table,omitempty"`
	Name  string `json:"name"`
	// SQL brings it back. In MySQL it only sets up the session for Statement, whose bytes are in the character set Charset.
	SQL       string `json:"sql,omitempty"`
	Statement []byte `json:"statement,omitempty"`
	Charset   string `json:"charset,omitempty"`
	// Later names the triggers that fire after it for the same change, if the names do not decide that.
	Later []string `json:"later,omitempty"`
	// IgnoresInserts says that only an update or a delete fires it.
	IgnoresInserts bool `json:"-"`
	// Obstacle is the refusal, if the catalogue shows that the account cannot suspend it.
	Obstacle error `json:"-"`
}

// String returns the kind and the name, as in "trigger orders.audit".
func (t Trigger) String() string {
	if t.Table == "" {
		return t.Kind + " " + t.Name
	}
	return t.Kind + " " + t.Table + "." + t.Name
}

func (t Trigger) isSame(other Trigger) bool {
	return t.Kind == other.Kind && t.Schema == other.Schema && t.Table == other.Table && t.Name == other.Name
}

func triggerNames(list []Trigger) string {
	names := make([]string, len(list))
	for i, t := range list {
		names[i] = t.String()
	}
	return sqlconn.ShortList(names)
}

// TriggerSuspender has the SQL with which a database suspends triggers.
type TriggerSuspender struct {
	// List returns the triggers and rules that fire in this session for the rows of a table. A table without a name stands
	// for its whole schema. mayHide says that the account may not see all of them.
	List func(ctx context.Context, c Conn, t sqlconn.Table) (list []Trigger, mayHide bool, _ error)
	// Prepare, if not nil, adds what brings a listed trigger back. It fails unless the account may do that. It changes nothing.
	Prepare func(ctx context.Context, c Conn, t *Trigger) error
	// Suspend and Resume may be repeated. Resume fails with ErrTriggerGone if there is nothing left to bring back.
	Suspend, Resume func(ctx context.Context, c Conn, list []Trigger) error
	// Lookup is set only for MySQL. That server has events, drops a suspended trigger, and hides both from some accounts.
	Lookup func(query inventory.Query) TriggerLookup
}

// TriggerLookup asks a server of MySQL what its inventory may not show. The schema "" is that of the connection.
type TriggerLookup interface {
	// Place is equal for two connections only if they mean one schema of one server.
	Place(ctx context.Context, schema string) (string, error)
	// HidesTrigger reports whether the schema has a trigger of this name that the account may not read.
	HidesTrigger(ctx context.Context, schema, name string) (bool, error)
	// Events returns the events of a schema. areHidden says that the account may not see them.
	Events(ctx context.Context, schema string) (list []Event, areHidden bool, _ error)
}

// Event is a statement that MySQL runs on a schedule.
type Event struct {
	Trigger
	IsEnabled bool
	Body      string
}

// ErrTriggerGone says that a suspended trigger cannot come back, because somebody has dropped it or its table.
var ErrTriggerGone = errors.New("it was dropped, or its table was")

// triggersPerStatement limits the tables that one transaction locks.
const triggersPerStatement = 200

// TriggerSchema is equal for the writers of one schema. It is "" if weft cannot suspend triggers there. It does no I/O.
func (w *Writer) TriggerSchema() string {
	if w.System.Triggers == nil {
		return ""
	}
	return w.connectionName() + w.Target.Schema
}

// SuspendedTriggers returns the triggers, rules and events that are suspended in the schema of the table.
func (w *Writer) SuspendedTriggers(ctx context.Context) ([]Trigger, error) {
	notes, err := w.allTriggerNotes(ctx)
	return notes.triggers(), err
}

// ResumeTriggers brings back all that is suspended in the schema of the table. Those that the server refuses keep their
// notes, and the error names them.
func (w *Writer) ResumeTriggers(ctx context.Context) (resumed []Trigger, _ error) {
	notes, err := w.allTriggerNotes(ctx)
	if err != nil {
		return nil, err
	}
	return w.resume(ctx, notes)
}

// ForgetTriggers removes the notes of some suspended triggers in the schema of the table, so that they do not come back.
func (w *Writer) ForgetTriggers(ctx context.Context, list []Trigger) error {
	if len(list) == 0 {
		return nil
	}
	notes, err := w.allTriggerNotes(ctx)
	if err != nil {
		return err
	}
	notes = slices.DeleteFunc(notes, func(n triggerNote) bool { return !slices.ContainsFunc(list, n.isSame) })
	for _, t := range notes.triggers() {
		w.Setup.Log.Warn(t.String()+" was suspended, and does not come back: the source has dropped or disabled it", "sql", strings.TrimSpace(t.SQL+" "+string(t.Statement)))
	}
	return w.storeTriggerNotes(ctx, nil, notes)
}

// CheckSuspendAll returns the refusal of SuspendAllTriggers, if there is one. It changes nothing.
func (w *Writer) CheckSuspendAll(ctx context.Context) error {
	_, err := w.prepareAllTriggers(ctx)
	return err
}

// SuspendAllTriggers suspends all triggers, rules and events in the schema of the table, until ResumeTriggers.
func (w *Writer) SuspendAllTriggers(ctx context.Context) (suspended []Trigger, _ error) {
	list, err := w.prepareAllTriggers(ctx)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	old, err := w.allTriggerNotes(ctx)
	if err != nil {
		return nil, err
	}
	var notes triggerNotes
	for _, t := range list {
		notes = append(notes, w.newTriggerNote(t.Table, t))
	}
	for _, n := range old { // no copy may bring them back
		if n.EndsWithRun && !slices.ContainsFunc(list, n.isSame) {
			notes = append(notes, w.newTriggerNote(n.Table, n.Trigger))
		}
	}
	return list, w.suspendNoted(ctx, notes, old)
}

// prepareAllTriggers returns all that is active in the schema, ready to be suspended.
func (w *Writer) prepareAllTriggers(ctx context.Context) ([]Trigger, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	suspender := w.System.Triggers
	if suspender == nil {
		return nil, w.refuseAnyTrigger(ctx, s)
	}
	list, mayHide, err := suspender.List(ctx, s, w.ownTable(""))
	if err == nil && suspender.Lookup != nil {
		var events []Event
		var areHidden bool
		events, areHidden, err = suspender.Lookup(s.Query).Events(ctx, w.Target.Schema)
		mayHide = mayHide || areHidden
		for _, e := range events {
			if e.IsEnabled {
				list = append(list, e.Trigger)
			}
		}
	}
	const op = "look for triggers and events"
	if err != nil {
		return nil, w.System.WrapError(op, err)
	}
	if mayHide {
		return nil, sqlconn.Fatal(op, plugins.ReasonPermission, "grant the account TRIGGER and EVENT on the whole database", "the server hides them from the account")
	}
	return list, w.prepareTriggers(ctx, list)
}

// refuseAnyTrigger is for a system in which weft cannot suspend one.
func (w *Writer) refuseAnyTrigger(ctx context.Context, s Session) error {
	const op = "suspend the triggers"
	objects, err := w.Mapper.ListObjects(ctx, inventory.Request{Schema: w.Target.Schema})
	if err != nil {
		return w.System.WrapError(op, err)
	}
	for _, o := range objects {
		if o.Kind != inventory.Triggers {
			continue
		}
		name, err := w.System.FindTrigger(ctx, s, w.ownTable(o.Table))
		if err != nil {
			return w.System.WrapError(op, err)
		}
		if name != "" {
			return sqlconn.Fatal(op, plugins.ReasonConfig, "disable or drop the triggers of this database by hand",
				"table %s has the trigger %s, and weft suspends triggers only in PostgreSQL, MySQL and MariaDB", o.Table, name)
		}
	}
	return nil
}

// prepareTriggers completes each trigger of a list. It refuses the list if one of them cannot be suspended and brought back.
func (w *Writer) prepareTriggers(ctx context.Context, list []Trigger) error {
	prepare := w.System.Triggers.Prepare
	for i, t := range list {
		if t.Obstacle != nil {
			return t.Obstacle
		}
		if prepare == nil {
			continue
		}
		if err := w.patiently(ctx, func() error { return prepare(ctx, w.session, &list[i]) }); err != nil {
			return w.System.WrapError("suspend "+t.String(), err)
		}
	}
	return nil
}

// suspendNoted stores notes in the place of the old ones of the same triggers. Then it suspends these triggers.
func (w *Writer) suspendNoted(ctx context.Context, notes, old triggerNotes) error {
	list := notes.triggers()
	old = slices.DeleteFunc(slices.Clone(old), func(n triggerNote) bool { return !slices.ContainsFunc(list, n.isSame) })
	if err := w.storeTriggerNotes(ctx, notes, old); err != nil {
		return err
	}
	for some := range slices.Chunk(list, triggersPerStatement) {
		if err := w.patiently(ctx, func() error { return w.System.Triggers.Suspend(ctx, w.session, some) }); err != nil {
			return w.System.WrapError("suspend "+triggerNames(some), err)
		}
	}
	return nil
}

// resume brings back the triggers of some notes, and removes these notes.
func (w *Writer) resume(ctx context.Context, notes triggerNotes) (resumed []Trigger, _ error) {
	run := func(list ...Trigger) error {
		return w.patiently(ctx, func() error { return w.System.Triggers.Resume(ctx, w.session, list) })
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
				w.Setup.Log.Warn(fmt.Sprintf("%s was suspended, and does not come back: %v", t, err), "sql", strings.TrimSpace(t.SQL+" "+string(t.Statement)))
			case w.isPermanent(err):
				failed = append(failed, t)
				failures = append(failures, withHint(w.System.WrapError("resume "+t.String(), err),
					"correct the cause, and try again. Or create it by hand, and delete its row in "+w.suspendedTable().String()))
			default:
				return resumed, w.System.WrapError("resume "+t.String(), err)
			}
		}
	}
	done := slices.DeleteFunc(slices.Clone(notes), func(n triggerNote) bool { return slices.ContainsFunc(failed, n.isSame) })
	if err := w.storeTriggerNotes(ctx, nil, done); err != nil {
		return resumed, err
	}
	return resumed, failures.Err()
}

// ListObjects implements inventory.Lister. It adds the triggers that MySQL has dropped for their suspension, because the
// target does not lack them.
func (w *Writer) ListObjects(ctx context.Context, r inventory.Request) ([]inventory.Object, error) {
	list, err := w.Mapper.ListObjects(ctx, r)
	if err != nil || r.Part != inventory.Contents || w.System.Triggers == nil || w.System.Triggers.Lookup == nil {
		return list, err
	}
	suspended, err := w.beside(sqlconn.Table{Schema: r.Schema}).SuspendedTriggers(ctx)
	for _, t := range suspended {
		if t.Kind == KindTrigger && (r.Table == "" || strings.EqualFold(r.Table, t.Table)) {
			list = append(list, inventory.Object{Kind: inventory.Triggers, Table: t.Table, Name: t.Name})
		}
	}
	return list, err
}
