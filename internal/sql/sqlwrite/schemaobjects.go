package sqlwrite

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	_ sqlschema.Target = (*Writer)(nil)
	_ SchemaKeeper     = (*Writer)(nil)
)

// SchemaKeeper is a writer that knows the other schemas of its database.
type SchemaKeeper interface {
	inventory.Lister
	// KeptSchemas returns those in which weft has created tables, as far as the account may see them.
	KeptSchemas(ctx context.Context) ([]string, error)
}

// SchemaCopier is a Database that can get the objects of its source beside the tables.
type SchemaCopier interface {
	SchemaSystem() *sqlschema.System
}

// SchemaSystem implements sqlschema.Database.
func (w *Writer) SchemaSystem() *sqlschema.System {
	if copier, ok := w.Database.(SchemaCopier); ok {
		return copier.SchemaSystem()
	}
	return nil
}

// QuerySchema implements sqlschema.Database.
func (w *Writer) QuerySchema(ctx context.Context, query string, args ...any) ([][]*string, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := s.Query(ctx, query, args...)
	return rows, w.System.WrapError("list the objects of the target", err)
}

// CopiesSchema implements sqlschema.Target.
func (w *Writer) CopiesSchema() (objects, grants bool) {
	return w.Config.With(sqlddl.WithSchema), w.Config.With(sqlddl.WithGrants)
}

// NameWithinSystem lets the tables and columns of a copied schema keep the case of their names, on which views and
// functions rely. It returns that change of the settings.
func (c *Config) NameWithinSystem() plugins.Edits {
	if c.Names != "" || !c.With(sqlddl.WithSchema) {
		return nil
	}
	c.Names = sqlddl.NamesKeep
	return plugins.Edits{"/names": c.Names}
}

// objectLockTries limits the wait for the readers of an object, because the rows wait meanwhile.
const objectLockTries = 6

// ChangeSchema implements sqlschema.Target. Each try waits only briefly for a lock, so that other sessions can pass.
func (w *Writer) ChangeSchema(ctx context.Context, statements []string) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	run := func() error { return w.SchemaSystem().Run(ctx, s, statements) }
	if w.System.WithShortWaits == nil {
		return w.System.WrapError("", run())
	}
	for try := 1; ; try++ {
		err := w.System.WithShortWaits(ctx, s, run)
		if !w.System.IsLockConflict(err) || try == objectLockTries {
			return w.System.WrapError("", err)
		}
		if err := retry.Sleep(ctx, lockPauses.Pause(try)); err != nil {
			return err
		}
	}
}

// objectRecords returns the creator of the record table in a schema.
func (w *Writer) objectRecords(ctx context.Context, schema string) (creator, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return creator{}, err
	}
	return w.beside(sqlconn.Table{Schema: schema, Name: sqlschema.RecordTable}).creatorOn(s), nil
}

// LoadObjectRecords implements sqlschema.Target.
func (w *Writer) LoadObjectRecords(ctx context.Context, schema string) (map[string]string, error) {
	cr, err := w.objectRecords(ctx, schema)
	if err != nil {
		return nil, err
	}
	rows, err := cr.ifExists(cr.conn, cr.Target).Query(ctx, cr.inOwnTable(sqlschema.RecordTable, "SELECT {id}, {record} FROM {}"))
	if err != nil && !w.System.IsTableMissing(err) {
		return nil, w.System.WrapError("read "+cr.Target.String(), err)
	}
	records := make(map[string]string, len(rows))
	for _, row := range rows {
		records[sqlconn.Text(row[0])] = sqlconn.Text(row[1])
	}
	return records, nil
}

// StoreObjectRecords implements sqlschema.Target.
func (w *Writer) StoreObjectRecords(ctx context.Context, schema string, records map[string]string) error {
	cr, err := w.objectRecords(ctx, schema)
	if err != nil {
		return err
	}
	err = cr.repeatAfterConflict(ctx, func() error {
		if err := cr.createObjectRecords(ctx); err != nil {
			return err
		}
		return WithTransaction(ctx, cr.conn, func() error {
			for keys := range slices.Chunk(slices.Sorted(maps.Keys(records)), recordsPerStatement) {
				if err := cr.replaceObjectRecords(ctx, keys, records); err != nil {
					return err
				}
			}
			return nil
		})
	})
	return w.System.WrapError("change "+cr.Target.String(), err)
}

// DropObjectRecords implements sqlschema.Target.
func (w *Writer) DropObjectRecords(ctx context.Context, schema string) error {
	cr, err := w.objectRecords(ctx, schema)
	if err != nil || cr.isMissing(ctx, cr.conn, cr.Target) {
		return err
	}
	_, err = cr.conn.Exec(ctx, w.System.DropTable(cr.quoted(cr.Target)))
	return w.System.WrapError("drop "+cr.Target.String(), err)
}

// KeptSchemas implements SchemaKeeper. Only the systems that copy a schema can tell.
func (w *Writer) KeptSchemas(ctx context.Context) ([]string, error) {
	if w.SchemaSystem() == nil {
		return nil, nil
	}
	return sqlconn.FirstColumn(w.QuerySchema(ctx, "SELECT table_schema FROM information_schema.tables WHERE table_name = '"+CreatedTable+"' ORDER BY 1"))
}

// createObjectRecords creates the record table and its schema, if they are missing.
func (cr creator) createObjectRecords(ctx context.Context) error {
	place, err := cr.dialect.Locate(ctx, cr.conn.Query, cr.Target)
	if err != nil || place.Identity != "" {
		return err
	}
	if place.CreateSchema != "" {
		if _, err := cr.conn.Exec(ctx, place.CreateSchema); err != nil {
			return err
		}
	}
	return cr.createOwnTable(ctx, cr.Target, "weft: the views, routines and other objects that it has created, and may change",
		textColumn("id", 64), textColumn("record", 0))
}

func (cr creator) replaceObjectRecords(ctx context.Context, keys []string, records map[string]string) error {
	var all, kept []any
	for _, key := range keys {
		all = append(all, key)
		if records[key] != "" {
			kept = append(kept, key, records[key])
		}
	}
	remove := "DELETE FROM {} WHERE {id} IN (?" + strings.Repeat(", ?", len(all)-1) + ")"
	if _, err := cr.conn.Exec(ctx, cr.inOwnTable(sqlschema.RecordTable, remove), all...); err != nil || len(kept) == 0 {
		return err
	}
	insert := "INSERT INTO {} ({id}, {record}) VALUES (?, ?)" + strings.Repeat(", (?, ?)", len(kept)/2-1)
	_, err := cr.conn.Exec(ctx, cr.inOwnTable(sqlschema.RecordTable, insert), kept...)
	return err
}
