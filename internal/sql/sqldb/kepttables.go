package sqldb

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// KeptPlace implements plugins.TableKeeper.
func (db *Database) KeptPlace() (schema, table string) { return db.RecordPlace() }

func (db *Database) sibling(table string) *Database {
	return db.Beside(sqlconn.Table{Schema: db.Target.Schema, Name: table})
}

// KeptTables implements plugins.TableKeeper.
func (db *Database) KeptTables(ctx context.Context, skip func(table string) bool) (kept []plugins.KeptTable, _ error) {
	s, err := db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	names, err := sqlconn.FirstColumn(db.IfExists(s, db.OwnTable(CreatedTable)).Query(ctx, db.InOwnTable(CreatedTable, "SELECT {name} FROM {} ORDER BY {name}")))
	if err != nil && !db.System.IsTableMissing(err) {
		return nil, db.System.WrapError("read "+CreatedTable, err)
	}
	for _, name := range slices.DeleteFunc(names, skip) {
		other := db.sibling(name)
		d := other.DDLOn(s)
		place, err := d.Locate(ctx, other.Target)
		if err != nil {
			return nil, err
		}
		made, err := d.CreatedList().MadeOf(ctx, place.Identity)
		if err != nil {
			return nil, err
		}
		if made == nil {
			continue
		}
		record, err := other.LoadRecord(ctx, false)
		if err != nil {
			return nil, err
		}
		kept = append(kept, plugins.KeptTable{Name: name, Record: record.Text})
	}
	return kept, nil
}

// RetireTable implements plugins.TableKeeper.
func (db *Database) RetireTable(ctx context.Context, table string) error {
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	other := db.sibling(table)
	have, err := d.Inspect(ctx, other.Target)
	if err == nil {
		err = other.DDLOn(d.Conn).releaseNames(ctx, have)
	}
	if err != nil || len(have.ForeignKeys) == 0 { // that is much faster than a list of all keys
		return err
	}
	err = db.Patiently(ctx, func() error {
		return other.DropOwnForeignKeys(ctx, func(_ string, isChild bool, _ []string) bool { return isChild })
	})
	return db.DDLError("drop the foreign keys of "+other.Target.String(), err)
}

// DropTable implements plugins.TableKeeper. The server refuses it while a foreign key of the user needs the table.
func (db *Database) DropTable(ctx context.Context, table string) error {
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	other := db.sibling(table)
	place, err := d.Locate(ctx, other.Target)
	if err == nil && place.Identity != "" {
		err = db.Patiently(ctx, func() error {
			if err := other.DropOwnForeignKeys(ctx, AnyForeignKey); err != nil {
				return err
			}
			return db.DropIfExists(ctx, db.session, other.Target)
		})
	}
	if err != nil {
		return db.DDLError("drop table "+other.Target.String(), err)
	}
	for _, list := range []string{SyncedTable, CreatedTable} {
		if db.isMissing(ctx, db.session, db.OwnTable(list)) {
			continue
		}
		if _, err := db.session.Exec(ctx, db.InOwnTable(list, "DELETE FROM {} WHERE {name} = ?"), table); err != nil && !db.System.IsTableMissing(err) {
			return db.System.WrapError("change "+list, err)
		}
	}
	return nil
}
