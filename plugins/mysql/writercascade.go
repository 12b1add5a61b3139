package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// The catalog lacks the foreign keys of tables for which the account has no privilege. Their cascades still work.

const seeChildrenHint = "Grant the account SELECT on each table that refers to this one, so that weft can check its foreign key"

// The errors with which servers refuse to change the engine of a table that has a foreign key, or to which one refers.
const (
	errIsReferenced      = 1217
	errIsReferencedByKey = 1451
	errKeysNeedEngine    = 3776
)

// errNoSuchColumnToDrop shows that the server has found no foreign key.
const errNoSuchColumnToDrop = 1091

// askForKeys sends an ALTER TABLE that always fails, because it drops a column that does not exist. The server looks for
// foreign keys before it notices that. It also finds hidden ones. An account without ALTER learns nothing.
func askForKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (hasKeys, hasNone bool, _ error) {
	if s, ok := c.(*writeSession); ok && s.family.Name != "" { // a relative may not refuse it in the same way
		return false, false, nil
	}
	_, err := c.Exec(ctx, "ALTER TABLE "+t.Quoted(quotes)+" ENGINE = MEMORY, DROP COLUMN `weft only asks for foreign keys`, ALGORITHM = INPLACE")
	if wire.ServerErrorOf(err) == nil || isLockConflict(err) {
		return false, false, err
	}
	return wire.IsServerError(err, errIsReferenced, errIsReferencedByKey, errKeysNeedEngine), wire.IsServerError(err, errNoSuchColumnToDrop), nil
}

// hasAnyKey is sqldb.Linker.HasAnyKey.
func hasAnyKey(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	hasKeys, _, err := askForKeys(ctx, c, t)
	return hasKeys, err
}

// hasOnlyHiddenKeys reports whether a hidden table refers to one in which the account sees no foreign key.
func hasOnlyHiddenKeys(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (bool, error) {
	if hasKeys, err := hasAnyKey(ctx, c, t); !hasKeys {
		return false, err
	}
	visible, err := targetForeignKeys(ctx, c, sqlcatalog.KeysTouching(t, 0))
	return len(visible) == 0 && err == nil, err
}

// preventCascades precedes the first row of a copy that overwrites rows in place. Jobs of FlinkX and DataX cascade as
// they do in those tools.
func (s *sender) preventCascades(ctx context.Context) error {
	mode := s.config.statementMode(s.Config.Writes())
	if !s.Native || s.IsStreamed || s.Config.Staging() || mode == sqlconfig.Insert || !s.tableInfo.transactional {
		return nil
	}
	unique := s.otherUniqueColumns()
	if mode == sqlconfig.Upsert && unique == nil {
		return nil
	}
	op, t := "look up the foreign keys to "+s.Into.String(), s.tableInfo.table
	if areOn, err := sqlconn.FirstValue(s.session.Query(ctx, "SELECT @@foreign_key_checks")); areOn != "1" {
		return wrapWriteError(op, err)
	}
	if mode == sqlconfig.Replace {
		return wrapWriteError(op, s.prepareReplace(ctx))
	}
	isHidden, err := hasOnlyHiddenKeys(ctx, s.session, t)
	if isHidden {
		s.fixedColumns = unique
	}
	return wrapWriteError(op, err)
}

// prepareReplace fails if REPLACE, which deletes each old row, would cascade into a table that the account can see.
func (s *sender) prepareReplace(ctx context.Context) error {
	t := s.tableInfo.table
	keys, err := targetForeignKeys(ctx, s.session, sqlcatalog.KeysTo(t, sqlcatalog.WithParent|sqlcatalog.WithActions|sqlcatalog.WithSession))
	if err != nil {
		return err
	}
	for _, k := range keys.ToOtherTables() {
		if k.OnDelete.ChangesChildren() {
			return sqlconn.Fatal("replace rows of "+t.String(), plugins.ReasonConfig, "use writeMode upsert, which deletes no row",
				"REPLACE deletes each old row, and that would cascade into table %s", k.Child)
		}
	}
	_, hasNone, err := askForKeys(ctx, s.session, t)
	s.mayCascade = !hasNone
	return err
}

// otherUniqueColumns returns the written columns of unique keys, without those by which an upsert finds its rows.
func (s *sender) otherUniqueColumns() (names []string) {
	for _, c := range s.columns {
		hasIt := func(key []string) bool { return slices.Contains(key, c.Name) }
		if slices.ContainsFunc(s.tableInfo.keys, hasIt) && !slices.Contains(s.Key, c.batchIndex) {
			names = append(names, c.Name)
		}
	}
	return names
}

// cascadeSum begins an overflow like the one of keyGuard. Its other number tells their errors apart.
const cascadeSum = "18446744073709551614 + "

// cascadeGuard adds an assignment that fails an upsert which changes one of fixedColumns.
func (s *sender) cascadeGuard(updates []string) []string {
	if s.fixedColumns == nil {
		return updates
	}
	var changes []string
	for _, column := range s.fixedColumns {
		name := quote(column)
		value := pick.If(s.Config.KeepsOld(), "COALESCE(VALUES("+name+"), "+name+")", "VALUES("+name+")")
		changes = append(changes, "CAST("+name+" AS BINARY) <> CAST("+value+" AS BINARY) IS TRUE", name+" IS NOT NULL AND "+value+" IS NULL")
	}
	name := quote(s.fixedColumns[0])
	return slices.Insert(updates, 0, name+" = IF("+cascadeSum+"2 * ("+strings.Join(changes, " OR ")+") > 1, "+name+", NULL)")
}

// isCascadeGuardError reports whether cascadeGuard has failed a statement.
func isCascadeGuardError(err error) bool {
	return wire.IsServerError(err, errOutOfRange) && strings.Contains(wire.ServerErrorOf(err).Message, cascadeSum)
}

var _ sqldb.DeleteRepeater = (*writeSession)(nil)

// CanRepeatDelete implements sqldb.DeleteRepeater. The full-text index of MariaDB 10.11 does not roll back to a
// savepoint, and the second delete of a row crashes the server.
func (s *writeSession) CanRepeatDelete(ctx context.Context, t sqlconn.Table) (bool, error) {
	if !s.flavor.IsMariaDB() {
		return true, nil
	}
	rows, err := s.Query(ctx, "SELECT 1 FROM information_schema.statistics WHERE "+thisTable+" AND index_type = 'FULLTEXT'", t.Schema, t.Name)
	return len(rows) == 0 && err == nil, err
}
