package sqldb

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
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

// Suspension is a row of SuspendedTable.
type Suspension struct {
	id, run string
	Key     SuspendedKey
}

// IsOwnSuspension reports whether this run has suspended a foreign key.
func (db *Database) IsOwnSuspension(n Suspension) bool { return n.run == db.Setup.Run }

// SuspendedTable names the list of suspended foreign keys and triggers in the schema of the target.
func (db *Database) SuspendedTable() sqlconn.Table {
	return sqlconn.Table{Schema: db.Target.Schema, Name: SuspendedTable}
}

func (db *Database) onSuspendedTable(statement string) string {
	return Checkpoints{Dialect: db.System.Dialect, Table: db.Quoted(db.SuspendedTable())}.expand(statement)
}

// maySuspend reports whether the job is of a kind that suspends foreign keys.
func (db *Database) maySuspend() bool {
	if db.System.HasBlockingKeys() && db.Config.ReplacesTable() {
		return true
	}
	return db.System.Suspender != nil && db.IsNativeJob() && (db.System.Suspender.Keys != nil || db.Config.Syncs())
}

// Suspensions returns those of the target. A job that suspends no keys sees none, nor does an account that may not read them.
func (db *Database) Suspensions(ctx context.Context) ([]Suspension, error) {
	if !db.maySuspend() {
		return nil, nil
	}
	if hasNone, err := db.isNothingSuspended(ctx); hasNone || err != nil {
		return nil, err
	}
	s, err := db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := db.IfExists(s, db.SuspendedTable()).Query(ctx, db.onSuspendedTable("SELECT {id}, {run}, {foreign_key} FROM {} WHERE {name} = ?"), db.Target.Name)
	if db.System.IsTableMissing(err) {
		return nil, nil
	}
	op := "read " + db.SuspendedTable().String()
	if err = db.System.WrapError(op, err); plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	notes := make([]Suspension, len(rows))
	for i, row := range rows {
		n := &notes[i]
		sqlconn.Scan(row, &n.id, &n.run)
		if err := json.Unmarshal([]byte(sqlconn.Text(row[2])), &n.Key); err != nil {
			return nil, sqlconn.Fatal(op, plugins.ReasonChanged, "check the foreign keys of "+db.Target.String()+", and delete the row", "row %s is damaged: %w", n.id, err)
		}
	}
	// The server derives the names of a partition's keys from those that exist, so keys return in a fixed order.
	slices.SortFunc(notes, func(a, b Suspension) int {
		return cmp.Or(cmp.Compare(a.Key.Table, b.Key.Table), cmp.Compare(a.Key.Name, b.Key.Name))
	})
	return notes, err
}

// HasSuspensions reports whether another table is known to have some.
func (db *Database) HasSuspensions(ctx context.Context, s Session, t sqlconn.Table) bool {
	name := sqlconn.Table{Schema: t.Schema, Name: SuspendedTable}
	list := Checkpoints{Dialect: db.System.Dialect, Table: db.Quoted(name)}
	rows, err := db.IfExists(s, name).Query(ctx, list.expand("SELECT 1 FROM {} WHERE lower({name}) = lower(?)"), t.Name)
	return err == nil && len(rows) > 0
}

// CreateSuspendedTable also fails if the account may not read the table or delete from it.
func (db *Database) CreateSuspendedTable(ctx context.Context, s Session) error {
	if !db.isMissing(ctx, s, db.SuspendedTable()) {
		if _, err := s.Exec(ctx, db.onSuspendedTable("DELETE FROM {} WHERE {id} = ''")); !db.System.IsTableMissing(err) {
			return err
		}
	}
	return db.DDLOn(s).createOwnTable(ctx, db.SuspendedTable(), "weft: the foreign keys and triggers that it must still restore",
		textColumn("id", 64), textColumn("name", 128), textColumn("run", 0), textColumn("foreign_key", 0))
}

// NoteSuspension stores that this run has suspended a foreign key of the target.
func (db *Database) NoteSuspension(ctx context.Context, s Session, k SuspendedKey) error {
	text, err := json.Marshal(k)
	if err != nil {
		return err
	}
	_, err = s.Exec(ctx, db.onSuspendedTable(insertSuspension), rand.Text(), db.Target.Name, db.Setup.Run, string(text))
	return err
}

// ForgetSuspensions removes some notes in one transaction.
func (db *Database) ForgetSuspensions(ctx context.Context, notes []Suspension) error {
	return WithTransaction(ctx, db.session, func() error {
		for _, n := range notes {
			if _, err := db.session.Exec(ctx, db.onSuspendedTable("DELETE FROM {} WHERE {id} = ?"), n.id); err != nil {
				return err
			}
		}
		return nil
	})
}

// RestoreForeignKeys adds the keys that this run has dropped, or one that has ended.
func (db *Database) RestoreForeignKeys(ctx context.Context) error {
	if db.System.Suspender == nil || db.System.Suspender.Add == nil {
		return nil
	}
	notes, err := db.Suspensions(ctx)
	if err != nil {
		return err
	}
	isInUse := func(n Suspension) bool {
		return !db.IsOwnSuspension(n) && db.IsActive(ctx, db.session, n.run)
	}
	if slices.ContainsFunc(notes, isInUse) {
		return nil
	}
	return db.addDropped(ctx, notes)
}

// addDropped adds each key that the server accepts, and names the others.
func (db *Database) addDropped(ctx context.Context, notes []Suspension) error {
	add := db.System.Suspender.Add
	if add == nil {
		return nil
	}
	return CheckEachKey(notes, db.System.IsPermanent, func(n Suspension) error {
		owner := n.Key.Owner(db.Target)
		err := db.DDLOn(db.session).RepeatAfterConflict(ctx, func() error {
			return WithTransaction(ctx, db.session, func() error { return add(ctx, db.session, owner, n.Key) })
		})
		op := fmt.Sprintf("restore the foreign key %s of %s, which run %s has suspended (%s)", n.Key.Name, owner, n.run, n.Key.Definition)
		return WithHint(db.System.WrapError(op, err), "add the key by hand; or give it up, by deleting its rows in "+db.SuspendedTable().String())
	})
}

// ValidateKeys checks the rows of the table against the keys that any run has suspended. It may be repeated.
func (db *Database) ValidateKeys(ctx context.Context) (err error) {
	notes, err := db.Suspensions(ctx)
	if err != nil || len(notes) == 0 {
		return err
	}
	if err := db.addDropped(ctx, notes); err != nil {
		return err
	}
	var keys []SuspendedKey
	for _, n := range notes {
		if !slices.Contains(keys, n.Key) {
			keys = append(keys, n.Key)
		}
	}
	err = DefaultBackoff().Do(ctx, db.System.IsLockConflict, func() error {
		if err := db.System.Suspender.Validate(ctx, db.session, db.Target, keys, SkipNone); err != nil {
			return err
		}
		return db.ForgetSuspensions(ctx, notes)
	})
	return WithHint(db.System.WrapError("validate the foreign keys of "+db.Target.String(), err),
		remedy.Hint("all rows are in the table. If some refer to missing rows, correct them or add those, then %s", remedy.Resume.Of(db.Setup.Run)))
}
