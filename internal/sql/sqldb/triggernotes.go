package sqldb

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
// No table of a job can have such a name, so nothing takes the row for a foreign key. The notes of events have only the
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
func (tr Triggers) newTriggerNote(table string, t Trigger) triggerNote {
	id := fmt.Sprintf("%04d-%s", 9999-len(t.Later), rand.Text())
	return triggerNote{Trigger: t, id: id, name: triggerNotePrefix + table, run: tr.Setup.Run}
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
func (tr Triggers) allTriggerNotes(ctx context.Context) (triggerNotes, error) {
	return tr.readTriggerNotes(ctx, fmt.Sprintf("substr({name}, 1, %d) = ?", len(triggerNotePrefix)), triggerNotePrefix)
}

// triggerNotesOf returns the notes of one table. The table "" has those of the events.
func (tr Triggers) triggerNotesOf(ctx context.Context, table string) (triggerNotes, error) {
	return tr.readTriggerNotes(ctx, "{name} = ?", triggerNotePrefix+table)
}

func (tr Triggers) readTriggerNotes(ctx context.Context, condition, name string) (triggerNotes, error) {
	if tr.System.Triggers == nil {
		return nil, nil
	}
	s, err := tr.Connect(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := tr.IfExists(s, tr.SuspendedTable()).Query(ctx, tr.onSuspendedTable("SELECT {id}, {name}, {run}, {foreign_key} FROM {} WHERE "+condition), name)
	if tr.System.IsTableMissing(err) {
		return nil, nil
	}
	op := "read " + tr.SuspendedTable().String()
	if err != nil {
		return nil, tr.System.WrapError(op, err)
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
func (tr Triggers) storeTriggerNotes(ctx context.Context, added, removed triggerNotes) error {
	if len(added)+len(removed) == 0 {
		return nil
	}
	d, err := tr.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	err = d.RepeatAfterConflict(ctx, func() error {
		if len(added) > 0 {
			if err := tr.CreateSuspendedTable(ctx, tr.session); err != nil {
				return err
			}
		}
		return WithTransaction(ctx, tr.session, func() error { return tr.changeTriggerNotes(ctx, added, removed) })
	})
	err = tr.System.WrapError("note the suspended triggers in "+tr.SuspendedTable().String(), err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return WithHint(err, "let the account create that table, and read and change its rows")
	}
	return err
}

func (tr Triggers) changeTriggerNotes(ctx context.Context, added, removed triggerNotes) error {
	for some := range slices.Chunk(removed, triggersPerStatement) {
		statement, ids := "DELETE FROM {} WHERE {id} IN (?", []any{some[0].id}
		for _, n := range some[1:] {
			statement += ", ?"
			ids = append(ids, n.id)
		}
		if _, err := tr.session.Exec(ctx, tr.onSuspendedTable(statement+")"), ids...); err != nil {
			return err
		}
	}
	for _, n := range added {
		text, err := json.Marshal(n)
		if err == nil {
			_, err = tr.session.Exec(ctx, tr.onSuspendedTable(insertSuspension), n.id, n.name, n.run, string(text))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
