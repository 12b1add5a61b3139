package sqlmigrate

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
)

// This file gives indexes the names of their source, where such a name is unique in the schema of the target.

// findFreeName returns the name under which the table can get an index whose name is taken.
func (cr creator) findFreeName(ctx context.Context, taken string) (string, error) {
	isFreed, err := cr.freeName(ctx, taken)
	if isFreed || err != nil {
		return taken, err
	}
	name := cr.Dialect.Traits().OtherName(cr.Target.Name, taken)
	cr.Setup.Log.Warn("the name of an index is taken", "table", cr.Target.String(), "index", taken, "name", name)
	return name, nil
}

// freeName takes a name away from an index or a sequence that weft has given another table. Within one system that name is
// unique in the source too, so the other table has been renamed there, or has lost the index. In another source two tables
// may share a name, so only a stale table gives it up.
func (cr creator) freeName(ctx context.Context, name string) (isFreed bool, _ error) {
	if name == "" {
		return false, nil
	}
	source := cr.Setup.Definition
	isUnique := source != nil && source.System == cr.Dialect.Traits().System && source.Name == cr.Target.Name
	return cr.renameHolder(ctx, name, !isUnique)
}

// renameHolder renames the index or the sequence that has a name, if weft has given it to a table. It gets the name by
// which weft still knows it.
func (cr creator) renameHolder(ctx context.Context, name string, onlyIfStale bool) (isFreed bool, _ error) {
	renamer, canRename := cr.Dialect.(sqlddl.Renamer)
	if !canRename {
		return false, nil
	}
	traits := cr.Dialect.Traits()
	taken := sqlconn.Table{Schema: cr.Target.Schema, Name: name}
	holder, isImplied, err := renamer.FindHolder(ctx, cr.Conn.Query, taken)
	if err != nil || holder == "" {
		return false, err
	}
	made, err := cr.madeOfOther(ctx, sqlconn.Table{Schema: cr.Target.Schema, Name: holder})
	if err != nil || made == nil || onlyIfStale && !made.IsStale || !isImplied && !made.HasPart(traits, holder, name) {
		return false, err
	}
	_, err = cr.Conn.Exec(ctx, renamer.Rename(taken, traits.OtherName(holder, name)))
	if err != nil && cr.System.IsPermanent(err) { // the caller meets the name again
		return false, nil
	}
	return err == nil, err
}

// nameKey renames the primary key, if that has the name which the server gives it.
func (cr creator) nameKey(ctx context.Context, name string) error {
	usual := sqlconn.Table{Schema: cr.Target.Schema, Name: cr.Target.Name + "_pkey"}
	renamer, canRename := cr.Dialect.(sqlddl.Renamer)
	if !canRename || name == "" || name == usual.Name {
		return nil
	}
	holder, isKey, err := renamer.FindHolder(ctx, cr.Conn.Query, usual)
	if err != nil || holder != cr.Target.Name || !isKey {
		return err
	}
	if _, err := cr.freeName(ctx, name); err != nil {
		return err
	}
	_, err = cr.Conn.Exec(ctx, renamer.Rename(usual, name))
	if err != nil && cr.Dialect.IsNameTaken(err) {
		cr.Setup.Log.Warn("the name of a primary key is taken", "table", cr.Target.String(), "key", name, "name", usual.Name)
		return nil
	}
	return err
}

// restoreNames renames each index of a table that has a hash in its name, if the designed name is available now.
func (cr creator) restoreNames(ctx context.Context, design, have *sqlddl.Table) error {
	renamer, canRename := cr.Dialect.(sqlddl.Renamer)
	if !canRename {
		return nil
	}
	for _, name := range design.IndexNames() {
		hashed := sqlconn.Table{Schema: cr.Target.Schema, Name: cr.Dialect.Traits().OtherName(cr.Target.Name, name)}
		if name != design.KeyName && !slices.Contains(have.IndexNames(), hashed.Name) {
			continue
		}
		if err := cr.restoreName(ctx, renamer, hashed, name); err != nil {
			return err
		}
	}
	return nil
}

func (cr creator) restoreName(ctx context.Context, renamer sqlddl.Renamer, hashed sqlconn.Table, name string) error {
	owner, _, err := renamer.FindHolder(ctx, cr.Conn.Query, hashed)
	if err != nil || owner != cr.Target.Name {
		return err
	}
	holder, _, err := renamer.FindHolder(ctx, cr.Conn.Query, sqlconn.Table{Schema: hashed.Schema, Name: name})
	isFree := holder == ""
	if err == nil && !isFree {
		isFree, err = cr.renameHolder(ctx, name, true)
	}
	if err != nil || !isFree {
		return err
	}
	err = cr.db.Patiently(ctx, func() error {
		_, err := cr.Conn.Exec(ctx, renamer.Rename(hashed, name))
		return err
	})
	if err != nil && (cr.Dialect.IsNameTaken(err) || cr.System.IsPermanent(err)) { // a table or a view may have the name
		return nil
	}
	return err
}

// RestoreNames gives the indexes of some tables in one schema the names that have become available since their last run.
// A sync by log has no run for an idle table.
func RestoreNames(ctx context.Context, db *sqldb.Database, tables []sqlconn.Table) error {
	d, err := db.ConnectDDL(ctx)
	if err != nil {
		return err
	}
	renamer, canRename := d.Dialect.(sqlddl.Renamer)
	if !canRename {
		return nil
	}
	hashed, err := renamer.ListHashed(ctx, d.Conn.Query, db.Target.Schema)
	for _, t := range tables {
		if err == nil && slices.Contains(hashed, t.Name) {
			err = NewMigrator(db.Beside(t)).creatorOn(d.Conn).restoreStoredNames(ctx)
		}
	}
	return db.System.WrapError("rename the indexes of the target", err)
}

// restoreStoredNames is restoreNames outside of a run.
func (cr creator) restoreStoredNames(ctx context.Context) error {
	made, err := cr.madeOfOther(ctx, cr.Target)
	if err != nil || made == nil || made.Design == nil {
		return err
	}
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	return cr.restoreNames(ctx, made.Design, have)
}
