package sqldb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A trigger, rule or event of the target is shared if the source has one of the same name, as after a restore of its
// schema. A run suspends those before its first row. A copy resumes them at its end, and a sync leaves that to the
// cut-over. All others are the user's, and fire. In a data-only sync all count as shared: the application has made the
// triggers of both sides for the same work, whatever their names are.

// TriggerSource is a reader of MySQL.
type TriggerSource interface {
	TriggerLookup(ctx context.Context) (TriggerLookup, error)
}

// readerMaker is the plugins.Setup.Source of a job.
type readerMaker interface {
	NewReader() (plugins.Reader, error)
}

// ErrIgnoresRules is in the Table.Unwritable of a table with a rule for INSERT.
var ErrIgnoresRules = errors.New("weft writes with COPY, which ignores rules")

// cutoverHint says how suspended triggers come back.
const cutoverHint = "weft cutover brings them back. To move by hand, see \"Suspended triggers\" in docs/guide/11-migrate-a-database.md"

// AreSuspendedByJob is true for a sync, and for a copy that adds to its table. A swap of tables fires no trigger.
func (tr Triggers) AreSuspendedByJob() bool {
	_, hasSource := tr.Setup.Source.(readerMaker)
	return hasSource && tr.System.Triggers != nil && tr.IsNativeJob() && tr.MayCreate() && (tr.Config.Syncs() || !tr.Config.Staging())
}

// withSource calls ask with the job's reader and its first table, unless the source is no table of a database.
func (tr Triggers) withSource(ctx context.Context, ask func(reader plugins.Reader, table sqlconn.Table) error) error {
	reader, err := tr.Setup.Source.(readerMaker).NewReader()
	if err != nil {
		return err
	}
	defer reader.Close() // it has read only the catalog
	lister, ok := plugins.As[inventory.Lister](reader)
	if !ok {
		return nil
	}
	scope, err := lister.Scope(ctx)
	if err == nil && len(scope.Tables) > 0 {
		err = ask(reader, scope.Tables[0])
	}
	if err != nil {
		return fmt.Errorf("compare the triggers of source and target: %w", err)
	}
	return nil
}

// lookups returns those of both sides. They are nil unless both are MySQL. isOneSchema says that source and target are
// in the same schema, where two triggers cannot have one name.
func (tr Triggers) lookups(ctx context.Context, c Conn, reader plugins.Reader, from sqlconn.Table) (source, target TriggerLookup, isOneSchema bool, err error) {
	server, ok := plugins.As[TriggerSource](reader)
	if !ok || tr.System.Triggers.Lookup == nil {
		return nil, nil, false, nil
	}
	if source, err = server.TriggerLookup(ctx); err != nil {
		return nil, nil, false, err
	}
	target = tr.System.Triggers.Lookup(c.Query)
	there, err := source.Place(ctx, from.Schema)
	if err != nil {
		return nil, nil, false, err
	}
	here, err := target.Place(ctx, tr.Target.Schema)
	return source, target, here == there, err
}

// Find returns the triggers and rules that the rows of the run would fire. It asks the source only if there are some.
// isOwn says that weft has created the table.
func (tr Triggers) Find(ctx context.Context, isOwn bool) (shared, own []Trigger, _ error) {
	c, err := tr.Connect(ctx)
	if err != nil {
		return nil, nil, err
	}
	own, mayHide, err := tr.System.Triggers.List(ctx, c, tr.Target)
	if err != nil {
		return nil, nil, tr.System.WrapError("look for triggers", err)
	}
	if tr.Config.DataOnly && mayHide {
		return nil, nil, errHiddenTriggers()
	}
	if tr.Config.DataOnly {
		return own, nil, nil
	}
	mayHide = mayHide && len(own) == 0 && !isOwn // a table of weft's was not restored
	if onlyInserts := !tr.Config.Syncs() && tr.Config.Writes() == sqlconfig.Insert && len(tr.Config.PreSQL) == 0; onlyInserts {
		own = slices.DeleteFunc(own, func(t Trigger) bool { return t.IgnoresInserts })
	}
	if len(own) == 0 && !mayHide {
		return nil, nil, nil
	}
	err = tr.withSource(ctx, func(reader plugins.Reader, from sqlconn.Table) error {
		source, target, isOneSchema, err := tr.lookups(ctx, c, reader, from)
		if err != nil || isOneSchema {
			return err
		}
		names := sourceTriggers{reader: reader, table: from, lookup: source, known: map[sqlconn.Table][]string{}}
		if !mayHide {
			shared, err = tr.selectShared(ctx, names, own)
		} else if target != nil {
			shared, err = tr.findHidden(ctx, names, target)
		}
		return err
	})
	own = slices.DeleteFunc(own, func(t Trigger) bool { return slices.ContainsFunc(shared, t.isSame) })
	return shared, own, tr.System.WrapError("", err)
}

// sourceTriggers has the names of the triggers and rules in the source.
type sourceTriggers struct {
	reader plugins.Reader
	table  sqlconn.Table // that the job reads
	lookup TriggerLookup // may be nil
	known  map[sqlconn.Table][]string
}

// of returns the names that the account can see in a table.
func (s sourceTriggers) of(ctx context.Context, t sqlconn.Table) ([]string, error) {
	if names, ok := s.known[t]; ok {
		return names, nil
	}
	lister, _ := plugins.As[inventory.Lister](s.reader) // withSource has found it
	objects, err := lister.ListObjects(ctx, inventory.Request{Schema: t.Schema, Table: t.Name})
	var names []string
	for _, o := range objects {
		if o.Kind == inventory.Triggers {
			names = append(names, o.Name)
		}
	}
	s.known[t] = names
	return names, err
}

// selectShared returns those of the target's triggers that the source has too.
func (tr Triggers) selectShared(ctx context.Context, source sourceTriggers, list []Trigger) (shared []Trigger, _ error) {
	for _, t := range list {
		from := source.table
		if isOfPartition := !strings.EqualFold(t.Table, tr.Target.Name); isOfPartition {
			from.Name = t.Table
			if tr.Target.Schema != "" && t.Schema != tr.Target.Schema {
				from.Schema = t.Schema
			}
		}
		names, err := source.of(ctx, from)
		isShared := slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, t.Name) })
		if err == nil && !isShared && source.lookup != nil {
			isShared, err = source.lookup.HidesTrigger(ctx, from.Schema, t.Name)
		}
		if err != nil {
			return nil, err
		}
		if isShared {
			shared = append(shared, t)
		}
	}
	return shared, nil
}

// findHidden returns the shared triggers that the account of the target cannot even see. Each has an Obstacle.
func (tr Triggers) findHidden(ctx context.Context, source sourceTriggers, target TriggerLookup) (hidden []Trigger, _ error) {
	names, err := source.of(ctx, source.table)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		isHidden, err := target.HidesTrigger(ctx, tr.Target.Schema, name)
		if err != nil {
			return nil, err
		}
		if isHidden {
			t := Trigger{Kind: KindTrigger, Schema: tr.Target.Schema, Table: tr.Target.Name, Name: name}
			t.Obstacle = RefuseTrigger(t, "grant the account TRIGGER on the database, or drop the trigger in the target", errors.New("the account lacks the privilege TRIGGER"))
			hidden = append(hidden, t)
		}
	}
	return hidden, nil
}

// RefuseTrigger returns the error for a trigger that the account cannot suspend, or could not bring back.
func RefuseTrigger(t Trigger, hint string, cause error) error {
	return sqlconn.Fatal("", plugins.ReasonPermission, hint, "%s would act on rows that the source has already processed, and weft cannot suspend it: %w", t, cause)
}

// findSharedEvents returns the enabled events that a sync must suspend. A job with one table leaves those that do not name it.
func (tr Triggers) findSharedEvents(ctx context.Context) (shared []Trigger, _ error) {
	if !tr.Config.Syncs() || tr.System.Triggers.Lookup == nil {
		return nil, nil
	}
	c, err := tr.Connect(ctx)
	if err != nil {
		return nil, err
	}
	events, _, err := tr.System.Triggers.Lookup(c.Query).Events(ctx, tr.Target.Schema)
	events = slices.DeleteFunc(events, func(e Event) bool {
		return !e.IsEnabled || tr.Setup.Table == "" && !strings.Contains(strings.ToLower(e.Body), strings.ToLower(tr.Target.Name))
	})
	if err != nil || len(events) == 0 {
		return nil, tr.System.WrapError("look for events", err)
	}
	if tr.Config.DataOnly {
		for _, e := range events {
			shared = append(shared, e.Trigger)
		}
		return shared, nil
	}
	err = tr.withSource(ctx, func(reader plugins.Reader, from sqlconn.Table) error {
		source, _, isOneSchema, err := tr.lookups(ctx, c, reader, from)
		if err != nil || source == nil || isOneSchema {
			return err
		}
		others, areHidden, err := source.Events(ctx, from.Schema)
		if areHidden {
			tr.Setup.Log.Warn("the target runs "+events[0].String()+", and the source does not show whether it has that too",
				"hint", "grant the account of the source EVENT, and weft suspends the events that both have. Or disable them in the target")
		}
		for _, e := range events {
			if slices.ContainsFunc(others, func(other Event) bool { return strings.EqualFold(other.Name, e.Name) }) {
				shared = append(shared, e.Trigger)
			}
		}
		return err
	})
	return shared, tr.System.WrapError("", err)
}

// FindShared returns all that the run must suspend in an existing table. isOwn says that weft has created it.
func (tr Triggers) FindShared(ctx context.Context, isOwn bool) ([]Trigger, error) {
	if !tr.AreSuspendedByJob() {
		return nil, nil
	}
	triggers, _, err := tr.Find(ctx, isOwn)
	if err != nil {
		return nil, err
	}
	events, err := tr.findSharedEvents(ctx)
	return append(triggers, events...), err
}

// suspendsRule reports whether the run will suspend a rule. Prepare looks at the table again when that is done.
func (tr Triggers) suspendsRule(ctx context.Context) (bool, error) {
	if !tr.AreSuspendedByJob() {
		return false, nil
	}
	shared, _, err := tr.Find(ctx, false)
	return slices.ContainsFunc(shared, func(t Trigger) bool { return t.Kind == KindRule }), err
}

// SuspendShared suspends the shared triggers, rules and events of an existing table. It may be repeated.
// isOwn says that weft has created the table. confirm fails if the master was replaced: its successor may have ended the run.
func (tr Triggers) SuspendShared(ctx context.Context, isOwn bool, confirm func(context.Context) error) error {
	if err := tr.joinSuspension(ctx); err != nil {
		return err
	}
	shared, err := tr.FindShared(ctx, isOwn)
	if err != nil || len(shared) == 0 {
		return err
	}
	if err := tr.prepareTriggers(ctx, shared); err != nil {
		return err
	}
	if err := confirm(ctx); err != nil {
		return err
	}
	old, err := tr.triggerNotesOf(ctx, tr.Target.Name)
	if err != nil {
		return err
	}
	var notes triggerNotes
	for _, t := range shared {
		n := tr.newTriggerNote(tr.Target.Name, t)
		if t.Kind == KindEvent {
			n = tr.newTriggerNote("", t)
		}
		n.EndsWithRun = !tr.Config.Syncs()
		notes = append(notes, n)
	}
	switch {
	case tr.Config.DataOnly: // the master names all suspended triggers at the end of the run
	case tr.Config.Syncs():
		tr.Setup.Log.Warn("suspending in the target until the cut-over, because the source has them too: "+TriggerNames(shared), "hint", cutoverHint)
	default:
		tr.TakeOverRun(ctx, tr.session) // the tag tells other copies that this one is alive
		tr.hasSuspendedTriggers = true
		tr.Setup.Log.Warn("suspending in the target until the copy ends, because the source has them too: "+TriggerNames(shared),
			"hint", remedy.Hint("they fire for no session meanwhile. After a kill, %s or the next copy into the table brings them back",
				remedy.Resume))
	}
	return tr.suspendNoted(ctx, notes, old)
}

// WarnOfSuspended lets a sync name all that is suspended in the schema of its table.
func (tr Triggers) WarnOfSuspended(ctx context.Context) {
	if !tr.Config.Syncs() {
		return
	}
	list, _ := tr.Suspended(ctx) // the run reports a fault of the server by itself
	if len(list) > 0 {
		tr.Setup.Log.Warn("suspended in the target until the cut-over: "+TriggerNames(list), "hint", cutoverHint)
	}
}

// notesOfCopies returns the notes that copies have left for the table. An account that may not read them sees none.
func (tr Triggers) notesOfCopies(ctx context.Context) (triggerNotes, error) {
	if tr.Config.Syncs() || !tr.IsNativeJob() {
		return nil, nil
	}
	notes, err := tr.triggerNotesOf(ctx, tr.Target.Name)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	return slices.DeleteFunc(notes, func(n triggerNote) bool { return !n.EndsWithRun }), err
}

// joinSuspension notes that this copy needs the triggers off which another copy has suspended. The last one to end resumes them.
func (tr Triggers) joinSuspension(ctx context.Context) error {
	if !tr.AreSuspendedByJob() {
		return nil
	}
	notes, err := tr.notesOfCopies(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	tr.TakeOverRun(ctx, tr.session)
	tr.hasSuspendedTriggers = true
	if slices.ContainsFunc(notes, func(n triggerNote) bool { return n.run == tr.Setup.Run }) {
		return nil
	}
	own := tr.newTriggerNote(tr.Target.Name, notes[0].Trigger)
	own.EndsWithRun = true
	return tr.storeTriggerNotes(ctx, triggerNotes{own}, nil)
}

// ResumeAfterCopy brings back the triggers that copies have suspended, unless another copy still writes to the table.
func (tr Triggers) ResumeAfterCopy(ctx context.Context) error {
	notes, err := tr.notesOfCopies(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	// This comes before the look at the others, so that two copies that end together do not wait for each other.
	leave := tr.onSuspendedTable("UPDATE {} SET {run} = '' WHERE {name} = ? AND {run} = ?")
	if _, err := tr.session.Exec(ctx, leave, triggerNotePrefix+tr.Target.Name, tr.Setup.Run); err != nil {
		return tr.System.WrapError("change "+tr.SuspendedTable().String(), err)
	}
	if notes, err = tr.notesOfCopies(ctx); err != nil {
		return err
	}
	isInUse := func(n triggerNote) bool {
		return n.run != "" && tr.IsActive(ctx, tr.session, n.run)
	}
	if slices.ContainsFunc(notes, isInUse) {
		return nil
	}
	_, err = tr.resumeTriggers(ctx, notes)
	return err
}

// AreSuspendedByCopy reports whether a copy has suspended triggers of the table, and has not resumed them.
func (tr Triggers) AreSuspendedByCopy(ctx context.Context) (bool, error) {
	notes, err := tr.notesOfCopies(ctx)
	return len(notes) > 0, err
}

// MustResume reports whether a copy has suspended triggers through this value.
func (tr Triggers) MustResume() bool { return tr.hasSuspendedTriggers }
