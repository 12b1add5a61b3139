package sqldb

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ReadForeignKeys lists all foreign keys between tables that the session can see. It leaves out those of weft's own tables,
// because a staging table of SQLite has the keys of its target.
func (db *Database) ReadForeignKeys(ctx context.Context, s Session) (sqlcatalog.ForeignKeys, error) {
	const details = sqlcatalog.WithReferences | sqlcatalog.WithSession | sqlcatalog.WithEnforcement
	list, err := db.System.ForeignKeys(ctx, s, sqlcatalog.AllKeys(details))
	list = list.Where(func(k sqlcatalog.ForeignKey) bool { return !sqlconn.IsOwn(k.Child.Name) && !k.HasHiddenParent() })
	return list, db.System.WrapError("list the foreign keys of the target", err)
}

// IsLinked reports whether the session sees a foreign key that begins or ends at the target.
func (db *Database) IsLinked(ctx context.Context, s Session) (bool, error) {
	keys, err := db.System.ForeignKeys(ctx, s, sqlcatalog.KeysTouching(db.Target, 0))
	return len(keys) > 0, err
}

// CachedForeignKeys lists the foreign keys once for all tables of a run, because MySQL opens every table for that list.
func (db *Database) CachedForeignKeys(ctx context.Context, s Session) (list sqlcatalog.ForeignKeys, err error) {
	key := "foreign keys of " + db.ConnectionName()
	find := func() (err error) {
		var isKnown bool
		list, isKnown = db.Setup.Pool.Take(key).(sqlcatalog.ForeignKeys)
		if !isKnown {
			if list, err = db.ReadForeignKeys(ctx, s); err != nil {
				return err
			}
		}
		return db.Setup.Pool.Put(key, list)
	}
	if db.Setup.Pool == nil || s.InTransaction() { // the table that has the turn may wait for a lock of this transaction
		err = find()
	} else {
		err = inTurn(ctx, key, find)
	}
	return list, err
}

// FamilyOf returns a table as its keys name it, followed by the tables whose keys also apply to its rows.
func (db *Database) FamilyOf(ctx context.Context, s Session, t sqlconn.Table, list sqlcatalog.ForeignKeys) ([]sqlconn.Table, error) {
	if resolve := db.System.Linker.Resolve; resolve != nil {
		resolved, err := resolve(ctx, s, t)
		if err != nil {
			return nil, db.System.WrapError("look up table "+t.String(), err)
		}
		t = resolved
	}
	family := []sqlconn.Table{t}
	if !slices.ContainsFunc(list, func(l sqlcatalog.ForeignKey) bool { return l.HasPartitions }) {
		return family, nil
	}
	relatives, err := db.System.Linker.Relatives(ctx, s, t)
	return append(family, relatives...), db.System.WrapError("list the partitions of "+t.String(), err)
}

// CheckForeignKeys returns an error if a row violates a foreign key that was off while the table was refilled. hint, if not
// empty, replaces the hint of that error.
func (db *Database) CheckForeignKeys(ctx context.Context, s Session, hint string) error {
	err := db.System.Refiller.CheckKeys(ctx, s, db.Target)
	if db.System.IsLockConflict(err) && hint != "" {
		return err // the caller repeats its transaction
	}
	err = db.System.WrapError("check the foreign keys of "+db.Target.String(), err)
	if classed, ok := errors.AsType[*plugins.Error](err); ok && classed.Class != plugins.Transient {
		classed.Hint = cmp.Or(hint, classed.Hint)
	}
	return err
}
