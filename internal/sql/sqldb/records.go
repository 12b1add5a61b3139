package sqldb

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// ReadRecord implements changelog.RecordReader.
func (db *Database) ReadRecord(ctx context.Context, entry string) (string, error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return "", err
	}
	text, err := sqlconn.FirstValue(s.Query(ctx, db.InOwnTable(SyncedTable, "SELECT {position} FROM {} WHERE {name} = ?"), entry))
	return text, db.System.WrapError("read "+SyncedTable, err)
}

// SyncedTable has the record of each table of its schema that weft has synced or created, in the column position.
// Only names count, so that the list holds in a restored backup too.
const SyncedTable = "_weft_synced"

// emptyRecord stands for a row without a text, because "" says that there is no row.
const emptyRecord = "{}"

// LoadRecord returns the record of the table. isOwn says that a plan has already found that weft has created the table.
func (db *Database) LoadRecord(ctx context.Context, isOwn bool) (r plugins.SyncRecord, _ error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return r, err
	}
	if r.Text, err = db.readRecord(ctx, s); err != nil && !db.System.IsTableMissing(err) {
		return r, db.System.WrapError("read "+SyncedTable, err)
	}
	r.IsCreated = isOwn
	if r.Text != "" || r.IsCreated {
		return r, nil
	}
	rows, err := db.IfExists(s, db.OwnTable(CreatedTable)).Query(ctx, db.InOwnTable(CreatedTable, "SELECT 1 FROM {} WHERE {name} = ?"), db.Target.Name)
	if db.System.IsTableMissing(err) {
		return r, nil
	}
	r.IsCreated = len(rows) > 0
	return r, db.System.WrapError("read "+CreatedTable, err)
}

// readRecord returns "" if the table has no row. In a transaction it locks that row.
func (db *Database) readRecord(ctx context.Context, s Session) (string, error) {
	query := "SELECT {position} FROM {} WHERE {name} = ?"
	if s.InTransaction() {
		query = "SELECT {position} FROM {}" + db.System.LockHint + " WHERE {name} = ?" + db.System.LockClause
	}
	row, err := sqlconn.FirstRow(db.IfExists(s, db.OwnTable(SyncedTable)).Query(ctx, db.InOwnTable(SyncedTable, query), db.Target.Name))
	if err != nil || row == nil {
		return "", err
	}
	return cmp.Or(sqlconn.Text(row[0]), emptyRecord), nil
}

// SwapRecord implements plugins.SyncTarget. weft compares the texts, because not each server can compare long ones.
func (db *Database) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	err = db.DDLOn(s).RepeatAfterConflict(ctx, func() error {
		if change.Old == "" {
			return db.insertRecord(ctx, s, change.New)
		}
		return WithTransaction(ctx, s, func() error {
			if found, err := db.readRecord(ctx, s); err != nil || found != change.Old {
				return cmp.Or(err, plugins.ErrRecordChanged)
			}
			_, err := s.Exec(ctx, db.InOwnTable(SyncedTable, "UPDATE {} SET {position} = ? WHERE {name} = ?"), change.New, db.Target.Name)
			return err
		})
	})
	return db.System.WrapError("store the record in "+SyncedTable, err)
}

// insertRecord creates the list if that is missing.
func (db *Database) insertRecord(ctx context.Context, s Session, text string) error {
	insert := db.InOwnTable(SyncedTable, "INSERT INTO {} ({name}, {position}) VALUES (?, ?)")
	list, err := db.OwnTable(SyncedTable), errTableMissing
	if !db.isMissing(ctx, s, list) {
		_, err = s.Exec(ctx, insert, db.Target.Name, text)
	}
	if db.System.IsTableMissing(err) {
		if err = db.DDLOn(s).createSyncedTable(ctx, list); err == nil {
			_, err = s.Exec(ctx, insert, db.Target.Name, text)
		}
	}
	if err != nil {
		if found, _ := db.readRecord(ctx, s); found != "" { // err says more than a second error
			return plugins.ErrRecordChanged
		}
	}
	return err
}

// RecordPlace implements plugins.RecordLister.
func (db *Database) RecordPlace() (list, entry string) {
	r := db.Endpoint.Resources(db.Config.Session)[0]
	return fmt.Sprint(r.Servers, r.Database, r.Schemas), db.Target.Name
}

// ReplaceInRecords implements plugins.RecordLister.
func (db *Database) ReplaceInRecords(ctx context.Context, entries []string, from, to string) error {
	return db.ChangeRecords(ctx, changelog.RecordEdit{Entries: entries, Change: func(text string) string { return strings.ReplaceAll(text, from, to) }})
}

// ChangeRecords implements changelog.RecordChanger.
func (db *Database) ChangeRecords(ctx context.Context, edit changelog.RecordEdit) error {
	s, err := db.Connect(ctx)
	if err != nil {
		return err
	}
	err = DefaultBackoff().Do(ctx, db.System.IsLockConflict, func() error {
		return WithTransaction(ctx, s, func() error { return recordList{db, s}.change(ctx, edit) })
	})
	return db.System.WrapError("store the positions in "+SyncedTable, err)
}

// TableIdentity changes when the table is created again. Its record stays then.
func (db *Database) TableIdentity(ctx context.Context) (string, error) {
	if identity, err := db.listedIdentity(ctx); identity != "" || err != nil {
		return identity, err
	}
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return "", err
	}
	place, err := d.Locate(ctx, db.Target)
	return place.Identity, err
}

// KeepsTypes reports whether the record of the table has rowsync.KeptTypes.
func (d DDL) KeepsTypes(ctx context.Context) (bool, error) {
	query := d.db.InOwnTable(SyncedTable, "SELECT {position} FROM {} WHERE {name} = ?")
	text, err := sqlconn.FirstValue(d.db.IfExists(d.Conn, d.db.OwnTable(SyncedTable)).Query(ctx, query, d.db.Target.Name))
	if err != nil && !d.db.System.IsTableMissing(err) {
		return false, d.db.System.WrapError("read "+SyncedTable, err)
	}
	var record rowsync.KeptTypes
	_ = json.Unmarshal([]byte(text), &record) // a missing or damaged record keeps none
	return record.KeepsTypes, nil
}

func (d DDL) createSyncedTable(ctx context.Context, list sqlconn.Table) error {
	return d.createOwnTable(ctx, list, "weft: where the rows of its tables come from", textColumn("name", 128),
		plugins.Column{Name: "position", Kind: plugins.KindString, Nullable: true})
}

// RecordsOn returns the records of the table's schema, for the transactions of a session.
func (db *Database) RecordsOn(s Session) changelog.Records { return recordList{db, s} }
