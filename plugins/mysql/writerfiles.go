package mysql

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// fileStager renames no table, because RENAME cannot share a transaction with the look for rows of other sessions.
var fileStager = &sqldb.FileStager{Create: createFileStaging}

// createFileStaging copies the table. A trigger may complete or correct a row, so the copy of such a table has only the
// written columns and their keys.
func createFileStaging(ctx context.Context, c sqldb.Conn, r sqldb.FileStaging) error {
	if err := c.(*writeSession).refuseFileStaging(ctx, r.Target); err != nil {
		return err
	}
	if !r.HasTrigger || r.Target.HasPrefixKey {
		return writerSQL{}.CreateStaging(ctx, c, r.Target.Table, r.Staging)
	}
	var keys []string
	for _, key := range r.Target.Keys {
		if !slices.ContainsFunc(key, func(name string) bool { return !slices.Contains(r.Written, name) }) {
			keys = append(keys, "UNIQUE ("+quotes.QuoteAll(key)+")")
		}
	}
	statement := "CREATE TABLE IF NOT EXISTS " + r.Staging.Quoted(quotes)
	if keys != nil {
		statement += " (" + strings.Join(keys, ", ") + ")"
	}
	_, err := c.Exec(ctx, statement+" ENGINE = InnoDB SELECT "+quotes.QuoteAll(r.Written)+" FROM "+r.Target.Quoted(quotes)+" WHERE 1 = 0")
	return err
}

// refuseFileStaging refuses a table whose rows a staging table would share or change.
func (s *writeSession) refuseFileStaging(ctx context.Context, t *sqldb.Table) error {
	if engine := t.Native.(*tableInfo).engine; !s.family.IsRelative() && !serverfacts.EngineNamed(engine).AllowsStaging {
		return fmt.Errorf("the engine %s may keep the rows elsewhere", engine)
	}
	if s.flavor.CopiesInstants || s.flavor.TakesOffsets && s.config.Writes() == sqlconfig.Insert {
		return nil
	}
	zoned, err := s.tableInZone(ctx, sqltext.Change{Verb: "UPDATE", Table: t.Quoted(quotes)})
	if zoned != nil && len(zoned.timestamps()) > 0 {
		return errors.New("MySQL would move the times from the end of summer time by an hour")
	}
	return err
}
