package sqldb

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
)

// DropOwnForeignKeysKeepingIdentity drops the selected foreign keys that weft has made, and stores the new identities of their
// tables. In MySQL a table gets another identity when it loses a foreign key, and a run may know its tables only by that.
func (db *Database) DropOwnForeignKeysKeepingIdentity(ctx context.Context, isWanted func(name string, isChild bool, columns []string) bool) error {
	own, _, err := db.ForeignKeysByOwner(ctx, isWanted)
	if err != nil {
		return err
	}
	for _, l := range own {
		list := db.Beside(l.Child).DDLOn(db.session).CreatedList()
		before, err := list.Locate(ctx, l.Child)
		if err != nil {
			return err
		}
		if err := db.DropForeignKeys(ctx, sqlcatalog.ForeignKeys{l}); err != nil {
			return err
		}
		after, err := list.Locate(ctx, l.Child)
		if err == nil && after.Identity != before.Identity {
			_, err = list.Conn.Exec(ctx, list.expand("UPDATE {} SET {identity} = ? WHERE {name} = ? AND {identity} = ?"), after.Identity, l.Child.Name, before.Identity)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ForeignKeysByOwner returns the foreign keys from and to the target, apart by who has made them. isWanted selects some by their name,
// by the side of the target, and by its columns. A server that has keys only in CREATE TABLE returns none.
func (db *Database) ForeignKeysByOwner(ctx context.Context, isWanted func(name string, isChild bool, columns []string) bool) (own, foreign sqlcatalog.ForeignKeys, _ error) {
	d, err := db.ConnectDDL(ctx)
	if err != nil || d.Dialect.Traits().ForeignKeysInCreate {
		return nil, nil, err
	}
	list, err := db.ReadForeignKeys(ctx, db.session)
	if err != nil || len(list) == 0 {
		return nil, nil, err
	}
	t, err := db.DescribeTarget(ctx)
	if err != nil {
		return nil, nil, err
	}
	family, err := db.FamilyOf(ctx, db.session, t.Table, nil)
	if err != nil {
		return nil, nil, err
	}
	for _, l := range list {
		if !(l.IsAmong(l.Child, family) && isWanted(l.Name, true, l.Columns) || l.IsAmong(l.Parent, family) && isWanted(l.Name, false, l.References)) {
			continue
		}
		made, _, err := db.Beside(l.Child).DDLOn(db.session).CreatedList().Load(ctx)
		if err != nil {
			return nil, nil, err
		}
		if made.HasPart(d.Dialect.Traits(), l.Child.Name, l.Name) {
			own = append(own, l)
		} else {
			foreign = append(foreign, l)
		}
	}
	return own, foreign, nil
}

// AnyForeignKey selects all foreign keys in ForeignKeysByOwner and DropOwnForeignKeys.
func AnyForeignKey(string, bool, []string) bool { return true }

// DropOwnForeignKeys drops the selected keys that weft has made.
func (db *Database) DropOwnForeignKeys(ctx context.Context, isWanted func(name string, isChild bool, columns []string) bool) error {
	own, _, err := db.ForeignKeysByOwner(ctx, isWanted)
	if err != nil {
		return err
	}
	return db.DropForeignKeys(ctx, own)
}

// DropForeignKeys drops those of some foreign keys that still exist. The table at the other end of a key may drop it too.
func (db *Database) DropForeignKeys(ctx context.Context, links sqlcatalog.ForeignKeys) error {
	if len(links) == 0 || db.System.FindTable == nil || db.session.InTransaction() { // a transaction may have locks that others need
		return db.dropEachForeignKey(ctx, links)
	}
	return inTurn(ctx, db.ConnectionName()+"foreign keys", func() error {
		left, err := db.ReadForeignKeys(ctx, db.session)
		if err != nil {
			return err
		}
		isGone := func(l sqlcatalog.ForeignKey) bool {
			return !slices.ContainsFunc(left, func(other sqlcatalog.ForeignKey) bool { return other.ID() == l.ID() })
		}
		return db.dropEachForeignKey(ctx, slices.DeleteFunc(slices.Clone(links), isGone))
	})
}

// dropEachForeignKey accepts that another run drops a key at the same time.
func (db *Database) dropEachForeignKey(ctx context.Context, links sqlcatalog.ForeignKeys) error {
	for _, l := range links {
		_, err := db.session.Exec(ctx, db.System.DDL(db.session).DropForeignKey(l.Child, l.Name))
		if err == nil {
			continue
		}
		left, readErr := db.ReadForeignKeys(ctx, db.session)
		if readErr != nil || slices.ContainsFunc(left, func(other sqlcatalog.ForeignKey) bool { return other.ID() == l.ID() }) {
			return err
		}
	}
	return nil
}
