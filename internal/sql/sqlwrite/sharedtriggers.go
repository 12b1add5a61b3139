package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// A trigger, rule or event of the target is shared if the source has one of the same name, as after a restore of its
// schema. A run suspends those before its first row. A copy resumes them at its end, and a sync leaves that to the
// cut-over. All others are the user's, and fire.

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
const cutoverHint = "weft cutover brings them back. To move by hand, see \"Triggers\" in docs/reference/sync.md"

// opResumeTriggers is the operation of a commit plan with which a copy resumes the triggers of its table.
const opResumeTriggers = "resumeTriggers"

// suspendsTriggers is true for a sync, and for a copy that adds to its table. A swap of tables fires no trigger.
func (m *Mapper) suspendsTriggers() bool {
	_, hasSource := m.Setup.Source.(readerMaker)
	return hasSource && m.System.Triggers != nil && m.isNativeJob() && m.MayCreate() && (m.Config.Syncs() || !m.Config.Staging())
}

// withSource calls ask with the job's reader and its first table, unless the source is no table of a database.
func (m *Mapper) withSource(ctx context.Context, ask func(reader plugins.Reader, table sqlconn.Table) error) error {
	reader, err := m.Setup.Source.(readerMaker).NewReader()
	if err != nil {
		return err
	}
	defer reader.Close() // it has read only the catalogue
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
func (m *Mapper) lookups(ctx context.Context, c Conn, reader plugins.Reader, from sqlconn.Table) (source, target TriggerLookup, isOneSchema bool, err error) {
	server, ok := plugins.As[TriggerSource](reader)
	if !ok || m.System.Triggers.Lookup == nil {
		return nil, nil, false, nil
	}
	if source, err = server.TriggerLookup(ctx); err != nil {
		return nil, nil, false, err
	}
	target = m.System.Triggers.Lookup(c.Query)
	there, err := source.Place(ctx, from.Schema)
	if err != nil {
		return nil, nil, false, err
	}
	here, err := target.Place(ctx, m.Target.Schema)
	return source, target, here == there, err
}

// findTriggers returns the triggers and rules that the rows of the run would fire. It asks the source only if there are some.
func (m *Mapper) findTriggers(ctx context.Context) (shared, own []Trigger, _ error) {
	c, err := m.connect(ctx)
	if err != nil {
		return nil, nil, err
	}
	own, mayHide, err := m.System.Triggers.List(ctx, c, m.Target)
	if err != nil {
		return nil, nil, m.System.WrapError("look for triggers", err)
	}
	mayHide = mayHide && len(own) == 0 && (m.plan == nil || m.plan.Known == nil) // a table of weft's was not restored
	if onlyInserts := !m.Config.Syncs() && m.Config.Writes() == Insert && len(m.Config.PreSQL) == 0; onlyInserts {
		own = slices.DeleteFunc(own, func(t Trigger) bool { return t.IgnoresInserts })
	}
	if len(own) == 0 && !mayHide {
		return nil, nil, nil
	}
	err = m.withSource(ctx, func(reader plugins.Reader, from sqlconn.Table) error {
		source, target, isOneSchema, err := m.lookups(ctx, c, reader, from)
		if err != nil || isOneSchema {
			return err
		}
		names := sourceTriggers{reader: reader, table: from, lookup: source, known: map[sqlconn.Table][]string{}}
		if !mayHide {
			shared, err = m.selectShared(ctx, names, own)
		} else if target != nil {
			shared, err = m.findHidden(ctx, names, target)
		}
		return err
	})
	own = slices.DeleteFunc(own, func(t Trigger) bool { return slices.ContainsFunc(shared, t.isSame) })
	return shared, own, m.System.WrapError("", err)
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
func (m *Mapper) selectShared(ctx context.Context, source sourceTriggers, list []Trigger) (shared []Trigger, _ error) {
	for _, t := range list {
		from := source.table
		if isOfPartition := !strings.EqualFold(t.Table, m.Target.Name); isOfPartition {
			from.Name = t.Table
			if m.Target.Schema != "" && t.Schema != m.Target.Schema {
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
func (m *Mapper) findHidden(ctx context.Context, source sourceTriggers, target TriggerLookup) (hidden []Trigger, _ error) {
	names, err := source.of(ctx, source.table)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		isHidden, err := target.HidesTrigger(ctx, m.Target.Schema, name)
		if err != nil {
			return nil, err
		}
		if isHidden {
			t := Trigger{Kind: KindTrigger, Schema: m.Target.Schema, Table: m.Target.Name, Name: name}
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
func (m *Mapper) findSharedEvents(ctx context.Context) (shared []Trigger, _ error) {
	if !m.Config.Syncs() || m.System.Triggers.Lookup == nil {
		return nil, nil
	}
	c, err := m.connect(ctx)
	if err != nil {
		return nil, err
	}
	events, _, err := m.System.Triggers.Lookup(c.Query).Events(ctx, m.Target.Schema)
	events = slices.DeleteFunc(events, func(e Event) bool {
		return !e.IsEnabled || m.Setup.Table == "" && !strings.Contains(strings.ToLower(e.Body), strings.ToLower(m.Target.Name))
	})
	if err != nil || len(events) == 0 {
		return nil, m.System.WrapError("look for events", err)
	}
	err = m.withSource(ctx, func(reader plugins.Reader, from sqlconn.Table) error {
		source, _, isOneSchema, err := m.lookups(ctx, c, reader, from)
		if err != nil || source == nil || isOneSchema {
			return err
		}
		others, areHidden, err := source.Events(ctx, from.Schema)
		if areHidden {
			m.Setup.Log.Warn("the target runs "+events[0].String()+", and the source does not show whether it has that too",
				"hint", "grant the account of the source EVENT, and weft suspends the events that both have. Or disable them in the target")
		}
		for _, e := range events {
			if slices.ContainsFunc(others, func(other Event) bool { return strings.EqualFold(other.Name, e.Name) }) {
				shared = append(shared, e.Trigger)
			}
		}
		return err
	})
	return shared, m.System.WrapError("", err)
}

// findShared returns all that the run must suspend in an existing table.
func (m *Mapper) findShared(ctx context.Context) ([]Trigger, error) {
	if p, err := m.tablePlan(); err != nil || !m.suspendsTriggers() || p != nil && p.Creates {
		return nil, err
	}
	triggers, _, err := m.findTriggers(ctx)
	if err != nil {
		return nil, err
	}
	events, err := m.findSharedEvents(ctx)
	return append(triggers, events...), err
}

// suspendsRule reports whether the run will suspend a rule. Prepare looks at the table again when that is done.
func (m *Mapper) suspendsRule(ctx context.Context) (bool, error) {
	if !m.suspendsTriggers() {
		return false, nil
	}
	shared, _, err := m.findTriggers(ctx)
	return slices.ContainsFunc(shared, func(t Trigger) bool { return t.Kind == KindRule }), err
}

// planTriggers says what becomes of the triggers in the table of a sync.
func (m *Mapper) planTriggers(ctx context.Context, c Conn, t *Table) (found []plugins.Finding, err error) {
	var shared, own []Trigger
	if m.suspendsTriggers() {
		shared, own, err = m.findTriggers(ctx)
	} else {
		var name string
		if name, err = m.System.FindTrigger(ctx, c, m.Target); name != "" {
			own = []Trigger{{Kind: KindTrigger, Name: name}}
		}
	}
	for _, trigger := range shared {
		if trigger.Obstacle != nil {
			return []plugins.Finding{plugins.FindingOf("", trigger.Obstacle)}, nil
		}
	}
	if len(shared) > 0 {
		found = append(found, syncNote("suspends what the source has too, until the cut-over: %s", triggerNames(shared)))
	}
	if len(own) > 0 {
		found = append(found, sqlddl.Warning("weft diff shows whether it does. Leave out each table that the trigger fills, with --exclude",
			"%s %s may change the values that the sync writes into %s", own[0].Kind, own[0].Name, t))
	}
	return found, m.System.WrapError("look for triggers", err)
}

// SuspendTriggers suspends the shared triggers, rules and events. Each master calls it before Prepare, and may repeat it.
// confirm fails if the master was replaced: its successor may have ended the run.
func (w *Writer) SuspendTriggers(ctx context.Context, confirm func(context.Context) error) error {
	if err := w.joinSuspension(ctx); err != nil {
		return err
	}
	shared, err := w.findShared(ctx)
	if err != nil || len(shared) == 0 {
		return err
	}
	if err := w.prepareTriggers(ctx, shared); err != nil {
		return err
	}
	if err := confirm(ctx); err != nil {
		return err
	}
	old, err := w.triggerNotesOf(ctx, w.Target.Name)
	if err != nil {
		return err
	}
	var notes triggerNotes
	for _, t := range shared {
		n := w.newTriggerNote(w.Target.Name, t)
		if t.Kind == KindEvent {
			n = w.newTriggerNote("", t)
		}
		n.EndsWithRun = !w.Config.Syncs()
		notes = append(notes, n)
	}
	if w.Config.Syncs() {
		w.Setup.Log.Warn("suspending in the target until the cut-over, because the source has them too: "+triggerNames(shared), "hint", cutoverHint)
	} else {
		w.takeOverRun(ctx, w.session) // the tag tells other copies that this one is alive
		w.hasSuspendedTriggers = true
		w.Setup.Log.Warn("suspending in the target until the copy ends, because the source has them too: "+triggerNames(shared),
			"hint", "they fire for no session meanwhile. After a kill, weft resume or the next copy into the table brings them back")
	}
	return w.suspendNoted(ctx, notes, old)
}

// WarnOfSuspendedTriggers lets a sync name all that is suspended in the schema of its table.
func (w *Writer) WarnOfSuspendedTriggers(ctx context.Context) {
	if !w.Config.Syncs() {
		return
	}
	list, _ := w.SuspendedTriggers(ctx) // the run reports a fault of the server by itself
	if len(list) > 0 {
		w.Setup.Log.Warn("suspended in the target until the cut-over: "+triggerNames(list), "hint", cutoverHint)
	}
}

// notesOfCopies returns the notes that copies have left for the table. An account that may not read them sees none.
func (w *Writer) notesOfCopies(ctx context.Context) (triggerNotes, error) {
	if p, err := w.tablePlan(); err != nil || w.Config.Syncs() || !w.isNativeJob() || p != nil && p.Creates {
		return nil, err
	}
	notes, err := w.triggerNotesOf(ctx, w.Target.Name)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	return slices.DeleteFunc(notes, func(n triggerNote) bool { return !n.EndsWithRun }), err
}

// joinSuspension notes that this copy needs the triggers off which another copy has suspended. The last one to end resumes them.
func (w *Writer) joinSuspension(ctx context.Context) error {
	if !w.suspendsTriggers() {
		return nil
	}
	notes, err := w.notesOfCopies(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	w.takeOverRun(ctx, w.session)
	w.hasSuspendedTriggers = true
	if slices.ContainsFunc(notes, func(n triggerNote) bool { return n.run == w.Setup.Run }) {
		return nil
	}
	own := w.newTriggerNote(w.Target.Name, notes[0].Trigger)
	own.EndsWithRun = true
	return w.storeTriggerNotes(ctx, triggerNotes{own}, nil)
}

// triggerOps returns the operation that ends the suspension of a copy, if there is one.
func (w *Writer) triggerOps(ctx context.Context) ([]plugins.Op, error) {
	notes, err := w.notesOfCopies(ctx)
	if err != nil || len(notes) == 0 {
		return nil, err
	}
	return []plugins.Op{{Do: opResumeTriggers, Label: "resume the triggers of " + w.Target.String()}}, nil
}

// resumeAfterCopy brings back the triggers that copies have suspended, unless another copy still writes to the table.
func (w *Writer) resumeAfterCopy(ctx context.Context) error {
	notes, err := w.notesOfCopies(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	// This comes before the look at the others, so that two copies that end together do not wait for each other.
	leave := w.onSuspendedTable("UPDATE {} SET {run} = '' WHERE {name} = ? AND {run} = ?")
	if _, err := w.session.Exec(ctx, leave, triggerNotePrefix+w.Target.Name, w.Setup.Run); err != nil {
		return w.System.WrapError("change "+w.suspendedTable().String(), err)
	}
	if notes, err = w.notesOfCopies(ctx); err != nil {
		return err
	}
	isInUse := func(n triggerNote) bool {
		return n.run != "" && w.System.IsTagged(ctx, w.session, w.tagOfRun(n.run, runSplit))
	}
	if slices.ContainsFunc(notes, isInUse) {
		return nil
	}
	_, err = w.resume(ctx, notes)
	return err
}
