package sqlwrite

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// SuspendedTable lists the foreign keys of its schema that a run has suspended, and that none has validated since:
//
//	id     name   run   foreign_key
//	K5Q..  store  r-17  {"name":"boss","parent":"16421","definition":"FOREIGN KEY (boss) REFERENCES public.staff(id)"}
//
// A session without checks adds a row in the transaction of each unit. A validation removes only the rows that it has
// read before. So unchecked rows always have a note, even if two runs overlap.
//
// It also lists the suspended triggers (triggernotes.go).
const SuspendedTable = "_weft_suspended"

const insertSuspension = "INSERT INTO {} ({id}, {name}, {run}, {foreign_key}) VALUES (?, ?, ?, ?)"

// suspension is a row of SuspendedTable.
type suspension struct {
	id, run string
	key     SuspendedKey
}

func (w *Writer) isOwn(n suspension) bool { return n.run == w.Setup.Run }

func (w *Writer) suspendedTable() sqlconn.Table {
	return sqlconn.Table{Schema: w.Target.Schema, Name: SuspendedTable}
}

func (w *Writer) onSuspendedTable(statement string) string {
	return Checkpoints{Dialect: w.System.Dialect, Table: w.quoted(w.suspendedTable())}.expand(statement)
}

// suspensions returns those of the target. Jobs of FlinkX and DataX see none, nor does an account that may not read them.
func (w *Writer) suspensions(ctx context.Context) ([]suspension, error) {
	if w.System.Suspender == nil || !w.isNativeJob() || w.System.Suspender.Keys == nil && !w.Config.Syncs() {
		return nil, nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := w.ifExists(s, w.suspendedTable()).Query(ctx, w.onSuspendedTable("SELECT {id}, {run}, {foreign_key} FROM {} WHERE {name} = ?"), w.Target.Name)
	if w.System.IsTableMissing(err) {
		return nil, nil
	}
	op := "read " + w.suspendedTable().String()
	if err = w.System.WrapError(op, err); plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	notes := make([]suspension, len(rows))
	for i, row := range rows {
		n := &notes[i]
		sqlconn.Scan(row, &n.id, &n.run)
		if err := json.Unmarshal([]byte(sqlconn.Text(row[2])), &n.key); err != nil {
			return nil, sqlconn.Fatal(op, plugins.ReasonChanged, "check the foreign keys of "+w.Target.String()+", and delete the row", "row %s is damaged: %w", n.id, err)
		}
	}
	// The server derives the names of a partition's keys from those that exist, so keys return in a fixed order.
	slices.SortFunc(notes, func(a, b suspension) int {
		return cmp.Or(cmp.Compare(a.key.Table, b.key.Table), cmp.Compare(a.key.Name, b.key.Name))
	})
	return notes, err
}

// hasSuspensions reports whether another table is known to have some.
func (w *Writer) hasSuspensions(ctx context.Context, s Session, t sqlconn.Table) bool {
	name := sqlconn.Table{Schema: t.Schema, Name: SuspendedTable}
	list := Checkpoints{Dialect: w.System.Dialect, Table: w.quoted(name)}
	rows, err := w.ifExists(s, name).Query(ctx, list.expand("SELECT 1 FROM {} WHERE lower({name}) = lower(?)"), t.Name)
	return err == nil && len(rows) > 0
}

// createSuspendedTable also fails if the account may not read the table or delete from it.
func (w *Writer) createSuspendedTable(ctx context.Context, s Session) error {
	if !w.isMissing(ctx, s, w.suspendedTable()) {
		if _, err := s.Exec(ctx, w.onSuspendedTable("DELETE FROM {} WHERE {id} = ''")); !w.System.IsTableMissing(err) {
			return err
		}
	}
	return w.creatorOn(s).createOwnTable(ctx, w.suspendedTable(), "weft: the foreign keys and triggers that it must still restore",
		textColumn("id", 64), textColumn("name", 128), textColumn("run", 0), textColumn("foreign_key", 0))
}

func (w *Writer) noteSuspension(ctx context.Context, s Session, k SuspendedKey) error {
	text, err := json.Marshal(k)
	if err != nil {
		return err
	}
	_, err = s.Exec(ctx, w.onSuspendedTable(insertSuspension), rand.Text(), w.Target.Name, w.Setup.Run, string(text))
	return err
}

func (w *Writer) forgetSuspensions(ctx context.Context, notes []suspension) error {
	return WithTransaction(ctx, w.session, func() error {
		for _, n := range notes {
			if _, err := w.session.Exec(ctx, w.onSuspendedTable("DELETE FROM {} WHERE {id} = ?"), n.id); err != nil {
				return err
			}
		}
		return nil
	})
}

// settleSuspensions deals with the notes of earlier runs, before preSql. The keys of a table that was dropped are void.
func (w *Writer) settleSuspensions(ctx context.Context) error {
	if w.plan == nil || !w.plan.Creates {
		return w.restoreKeys(ctx)
	}
	notes, err := w.suspensions(ctx)
	notes = slices.DeleteFunc(notes, func(n suspension) bool { return n.key.Owner(w.Target).Name != w.Target.Name })
	if err != nil || len(notes) == 0 {
		return err
	}
	return w.System.WrapError("delete from "+w.suspendedTable().String(), w.forgetSuspensions(ctx, notes))
}

// warnOfSuspensions names the keys that an earlier run has left.
func (w *Writer) warnOfSuspensions(ctx context.Context) ([]plugins.Finding, error) {
	if w.plan != nil && w.plan.Creates {
		return nil, nil
	}
	notes, err := w.suspensions(ctx)
	var names []string
	for _, n := range notes {
		if n.key.Name != "" && !slices.Contains(names, n.key.Name) {
			names = append(names, n.key.Name)
		}
	}
	if len(names) == 0 {
		return nil, err
	}
	return []plugins.Finding{sqlddl.Warning("a run that succeeds has restored and validated them",
		"an earlier run has suspended foreign keys of %s, and has not validated them: %s", w.Target, sqlconn.ShortList(names))}, nil
}
