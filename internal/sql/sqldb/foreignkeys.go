package sqldb

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// ForeignKey is a foreign key.
type ForeignKey struct {
	Name                string
	Child, Parent       sqlconn.Table
	Columns, References []string

	IsEnforced    bool // all rows must satisfy it
	MayBeViolated bool // the server has not checked it against the old rows
	IgnoresCase   bool // in the names of tables
	hasPartitions bool // one of its tables is partitioned, or is a partition
	// IsOpaque says that only the server can check it, as when a policy hides rows from the session.
	IsOpaque bool
	// IsDisabled says that it neither checks nor cascades. It still keeps its tables in one group, because a sync may restore it.
	IsDisabled bool
	// RestrictsParents says that no parent may leave its children, also if the key is not enforced for them.
	RestrictsParents bool

	// IsPlanned says that the target lacks it, and that the run adds it at its end.
	IsPlanned bool
}

// ID is unique among the foreign keys of a database.
func (l ForeignKey) ID() string { return l.Child.String() + "\x00" + l.Name }

// IsEnd reports whether one end of the foreign key is a certain table.
func (l ForeignKey) IsEnd(end, t sqlconn.Table) bool {
	if l.IgnoresCase {
		return strings.EqualFold(end.Name, t.Name) && (end.Schema == "" || strings.EqualFold(end.Schema, t.Schema))
	}
	return end.Name == t.Name && end.Schema == t.Schema
}

// IsAmong reports whether one end of the foreign key is one of the tables.
func (l ForeignKey) IsAmong(end sqlconn.Table, tables []sqlconn.Table) bool {
	return slices.ContainsFunc(tables, func(t sqlconn.Table) bool { return l.IsEnd(end, t) })
}

// ForeignKeys has all foreign keys of a database.
type ForeignKeys []ForeignKey

// Touching returns the keys that begin or end at one of the tables.
func (list ForeignKeys) Touching(tables []sqlconn.Table) (found ForeignKeys) {
	for _, l := range list {
		if l.IsAmong(l.Child, tables) || l.IsAmong(l.Parent, tables) {
			found = append(found, l)
		}
	}
	return found
}

// Close lets a plugins.Pool keep the list.
func (ForeignKeys) Close() error { return nil }

// ReadForeignKeys lists all foreign keys that the session can see, without those of weft's own tables.
func (db *Database) ReadForeignKeys(ctx context.Context, s Session) (list ForeignKeys, _ error) {
	rows, err := db.System.Linker.Keys(ctx, s)
	for _, row := range rows {
		var l ForeignKey
		var column, reference string
		sqlconn.Scan(row, &l.Child.Schema, &l.Child.Name, &l.Name, &l.Parent.Schema, &l.Parent.Name, &column, &reference,
			&l.IsEnforced, &l.MayBeViolated, &l.IgnoresCase, &l.hasPartitions, &l.IsOpaque, &l.IsDisabled, &l.RestrictsParents)
		if sqlconn.IsOwn(l.Child.Name) { // a staging table of SQLite has the keys of its target
			continue
		}
		if len(list) == 0 || list[len(list)-1].ID() != l.ID() {
			list = append(list, l)
		}
		last := &list[len(list)-1]
		last.Columns = append(last.Columns, column)
		last.References = append(last.References, reference)
	}
	return list, db.System.WrapError("list the foreign keys of the target", err)
}

// CachedForeignKeys lists the foreign keys once for all tables of a run, because MySQL opens every table for that list.
func (db *Database) CachedForeignKeys(ctx context.Context, s Session) (_ ForeignKeys, err error) {
	key := "foreign keys of " + db.ConnectionName()
	list, ok := db.Setup.Pool.Take(key).(ForeignKeys)
	if !ok {
		if list, err = db.ReadForeignKeys(ctx, s); err != nil {
			return nil, err
		}
	}
	return list, db.Setup.Pool.Put(key, list)
}

// FamilyOf returns a table as its keys name it, followed by the tables whose keys also apply to its rows.
func (db *Database) FamilyOf(ctx context.Context, s Session, t sqlconn.Table, list ForeignKeys) ([]sqlconn.Table, error) {
	if resolve := db.System.Linker.Resolve; resolve != nil {
		resolved, err := resolve(ctx, s, t)
		if err != nil {
			return nil, db.System.WrapError("look up table "+t.String(), err)
		}
		t = resolved
	}
	family := []sqlconn.Table{t}
	if !slices.ContainsFunc(list, func(l ForeignKey) bool { return l.hasPartitions }) {
		return family, nil
	}
	rows, err := db.System.Linker.Relatives(ctx, s, t)
	for _, row := range rows {
		family = append(family, sqlconn.Table{Schema: sqlconn.Text(row[0]), Name: sqlconn.Text(row[1])})
	}
	return family, db.System.WrapError("list the partitions of "+t.String(), err)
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
