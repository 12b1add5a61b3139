package sqlwrite

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// triggerNotePrefix begins the name in each row of SuspendedTable that stands for a trigger:
//
//	id         name                   run   foreign_key
//	9999-K5Q.  _weft_triggers:orders  r-17  {"kind":"trigger","schema":"public","table":"orders","name":"audit","sql":"ALTER TABLE ..."}
//
// No table of a job can have such a name, so no release takes the row for a foreign key. The notes of events have only the
// prefix. The triggers of one table fire in the order of their ids.
const triggerNotePrefix = "_weft_triggers:"

// triggerNote is a row of SuspendedTable.
type triggerNote struct {
	Trigger
	// EndsWithRun says that a copy has suspended it. Other triggers wait for the cut-over.
	EndsWithRun bool `json:"ends_with_run,omitempty"`

	id, name, run string
}

type triggerNotes []triggerNote

// newTriggerNote returns the note of a trigger that fires for the rows of a table, or of one of its partitions.
func (w *Writer) newTriggerNote(table string, t Trigger) triggerNote {
	id := fmt.Sprintf("%04d-%s", 9999-len(t.Later), rand.Text())
	return triggerNote{Trigger: t, id: id, name: triggerNotePrefix + table, run: w.Setup.Run}
}

// triggers returns each trigger once. Runs that overlap may have noted one twice.
func (notes triggerNotes) triggers() (list []Trigger) {
	isListed := map[[4]string]bool{}
	for _, n := range notes {
		key := [4]string{n.Kind, n.Schema, n.Table, n.Name}
		if !isListed[key] {
			list = append(list, n.Trigger)
		}
		isListed[key] = true
	}
	return list
}

// allTriggerNotes returns the notes of the target's schema.
func (w *Writer) allTriggerNotes(ctx context.Context) (triggerNotes, error) {
	return w.readTriggerNotes(ctx, fmt.Sprintf("substr({name}, 1, %d) = ?", len(triggerNotePrefix)), triggerNotePrefix)
}

// triggerNotesOf returns the notes of one table. The table "" has those of the events.
func (w *Writer) triggerNotesOf(ctx context.Context, table string) (triggerNotes, error) {
	return w.readTriggerNotes(ctx, "{name} = ?", triggerNotePrefix+table)
}

func (w *Writer) readTriggerNotes(ctx context.Context, condition, name string) (triggerNotes, error) {
	if w.System.Triggers == nil {
		return nil, nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := w.ifExists(s, w.suspendedTable()).Query(ctx, w.onSuspendedTable("SELECT {id}, {name}, {run}, {foreign_key} FROM {} WHERE "+condition), name)
	if w.System.IsTableMissing(err) {
		return nil, nil
	}
	op := "read " + w.suspendedTable().String()
	if err != nil {
		return nil, w.System.WrapError(op, err)
	}
	notes := make(triggerNotes, len(rows))
	for i, row := range rows {
		n := &notes[i]
		sqlconn.Scan(row, &n.id, &n.name, &n.run)
		if err := json.Unmarshal([]byte(sqlconn.Text(row[3])), n); err != nil {
			return nil, sqlconn.Fatal(op, plugins.ReasonChanged, "bring its trigger back by hand, and delete the row", "row %s is damaged: %w", n.id, err)
		}
	}
	slices.SortFunc(notes, func(a, b triggerNote) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(len(b.Later), len(a.Later)), cmp.Compare(a.Name, b.Name))
	})
	return notes, nil
}

// storeTriggerNotes adds some notes and removes others, in one transaction.
func (w *Writer) storeTriggerNotes(ctx context.Context, added, removed triggerNotes) error {
	if len(added)+len(removed) == 0 {
		return nil
	}
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	err = cr.repeatAfterConflict(ctx, func() error {
		if len(added) > 0 {
			if err := w.createSuspendedTable(ctx, w.session); err != nil {
				return err
			}
		}
		return WithTransaction(ctx, w.session, func() error { return w.changeTriggerNotes(ctx, added, removed) })
	})
	err = w.System.WrapError("note the suspended triggers in "+w.suspendedTable().String(), err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return withHint(err, "let the account create that table, and read and change its rows")
	}
	return err
}

func (w *Writer) changeTriggerNotes(ctx context.Context, added, removed triggerNotes) error {
	for some := range slices.Chunk(removed, triggersPerStatement) {
		statement, ids := "DELETE FROM {} WHERE {id} IN (?", []any{some[0].id}
		for _, n := range some[1:] {
			statement += ", ?"
			ids = append(ids, n.id)
		}
		if _, err := w.session.Exec(ctx, w.onSuspendedTable(statement+")"), ids...); err != nil {
			return err
		}
	}
	for _, n := range added {
		text, err := json.Marshal(n)
		if err == nil {
			_, err = w.session.Exec(ctx, w.onSuspendedTable(insertSuspension), n.id, n.name, n.run, string(text))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
