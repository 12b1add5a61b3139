package sqlwrite

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// This file has what a cut-over reads and stores in a target. The methods need no plan, and take tables of any schema in the
// writer's database.

// CutoverTable marks the tables of its schema whose mirror a cut-over has closed. It is the only table of weft that stays.
const CutoverTable = "_weft_cutover"

// textColumns names the column with the text in each list that has one row for each table.
var textColumns = map[string]string{SyncedTable: "position", CreatedTable: "mark", CutoverTable: "mark"}

// CutoverDatabase is equal for the writers whose tables one cut-over can take. It is "" unless the job syncs into MySQL,
// MariaDB or PostgreSQL. It does no I/O.
func (w *Writer) CutoverDatabase() string {
	if !w.Config.Syncs() || w.System.FindTable == nil {
		return ""
	}
	return w.connectionName()
}

// cutoverTag identifies the session of the cut-over of this job. A lock of MySQL holds for the whole server.
func (w *Writer) cutoverTag() uint64 {
	h := fnv.New64a()
	fmt.Fprintf(h, "weft cut-over\x00%s\x00%s", w.endpoint.Targets[0].Database, w.Setup.Job)
	return h.Sum64()
}

// AnnounceCutover makes IsCutoverActive true for other writers, until this one is closed or its process dies.
func (w *Writer) AnnounceCutover(ctx context.Context) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	w.isSessionAltered = true // no other writer may get this session
	w.System.Tag(ctx, s, w.cutoverTag())
	return nil
}

// IsCutoverActive reports whether another writer has announced a cut-over of this job.
func (w *Writer) IsCutoverActive(ctx context.Context) (bool, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return false, err
	}
	return w.System.IsTagged(ctx, s, w.cutoverTag()), nil
}

// keepsTypes reports whether the record of the table has rowsync.KeptTypes.
func (cr creator) keepsTypes(ctx context.Context) (bool, error) {
	query := cr.inOwnTable(SyncedTable, "SELECT {position} FROM {} WHERE {name} = ?")
	text, err := sqlconn.FirstValue(cr.ifExists(cr.conn, cr.ownTable(SyncedTable)).Query(ctx, query, cr.Target.Name))
	if err != nil && !cr.System.IsTableMissing(err) {
		return false, cr.System.WrapError("read "+SyncedTable, err)
	}
	var record rowsync.KeptTypes
	_ = json.Unmarshal([]byte(text), &record) // a missing or damaged record keeps none
	return record.KeepsTypes, nil
}

// CheckSyncInto returns the error with which each sync would refuse the writer's table, such as one for a parent of inheritance.
func (w *Writer) CheckSyncInto(ctx context.Context) error {
	refuse := w.System.Merger.Refuse
	if refuse == nil {
		return nil
	}
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	return refuse(ctx, s, w.Target)
}

// AdoptTable makes the writer's table one of weft's own, so that it follows each migration. made is the text in CreatedTable
// of its copy in the same system.
func (w *Writer) AdoptTable(ctx context.Context, made string) error {
	var design *sqlddl.Made
	if err := json.Unmarshal([]byte(made), &design); err != nil {
		return fmt.Errorf("read the design of table %s: %w", w.Target, err)
	}
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	return w.System.WrapError("write "+CreatedTable, cr.createdList().setAfter(ctx, nil, design))
}

// namesBySchema groups the names of some tables.
func namesBySchema(tables []sqlconn.Table) map[string][]string {
	names := map[string][]string{}
	for _, t := range tables {
		names[t.Schema] = append(names[t.Schema], t.Name)
	}
	return names
}

// inList expands a statement for a list in a schema. {text} stands for the column with the text of a row.
func (w *Writer) inList(list, schema, statement string) string {
	statement = strings.ReplaceAll(statement, "{text}", "{"+textColumns[list]+"}")
	return w.beside(sqlconn.Table{Schema: schema}).inOwnTable(list, statement)
}

// ReadList returns all texts of SyncedTable, CreatedTable or CutoverTable in the schemas of some tables. It takes no lock.
func (w *Writer) ReadList(ctx context.Context, list string, tables []sqlconn.Table) (map[sqlconn.Table]string, error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	texts := map[sqlconn.Table]string{}
	for schema := range namesBySchema(tables) {
		rows, err := w.ifExists(s, sqlconn.Table{Schema: schema, Name: list}).Query(ctx, w.inList(list, schema, "SELECT {name}, {text} FROM {}"))
		if err != nil && !w.System.IsTableMissing(err) {
			return nil, w.System.WrapError("read "+list, err)
		}
		for _, row := range rows {
			texts[sqlconn.Table{Schema: schema, Name: sqlconn.Text(row[0])}] = sqlconn.Text(row[1])
		}
	}
	return texts, nil
}

// WriteList stores the texts of some tables in SyncedTable or CutoverTable, in one transaction. It creates missing lists.
func (w *Writer) WriteList(ctx context.Context, list string, texts map[sqlconn.Table]string) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	bySchema := namesBySchema(slices.Collect(maps.Keys(texts)))
	for schema := range bySchema {
		if err := w.createList(ctx, s, sqlconn.Table{Schema: schema, Name: list}); err != nil {
			return w.System.WrapError("create "+list, err)
		}
	}
	err = WithTransaction(ctx, s, func() error {
		for schema, names := range bySchema {
			if err := w.deleteFromList(ctx, s, list, schema, names); err != nil {
				return err
			}
			for some := range slices.Chunk(names, recordsPerStatement) {
				var args []any
				for _, name := range some {
					args = append(args, name, texts[sqlconn.Table{Schema: schema, Name: name}])
				}
				insert := "INSERT INTO {} ({name}, {text}) VALUES (?, ?)" + strings.Repeat(", (?, ?)", len(some)-1)
				if _, err := s.Exec(ctx, w.inList(list, schema, insert), args...); err != nil {
					return err
				}
			}
		}
		return nil
	})
	return w.System.WrapError("write "+list, err)
}

// createList does nothing if the list exists.
func (w *Writer) createList(ctx context.Context, s Session, list sqlconn.Table) error {
	_, err := w.ifExists(s, list).Query(ctx, "SELECT 1 FROM "+w.quoted(list)+" WHERE 1 = 0")
	switch {
	case !w.System.IsTableMissing(err):
		return err
	case list.Name == SyncedTable:
		return w.creatorOn(s).createSyncedTable(ctx, list)
	}
	return w.creatorOn(s).createOwnTable(ctx, list, "weft: a cut-over has closed the mirror of these tables, so no sync may overwrite them",
		textColumn("name", 128), plugins.Column{Name: textColumns[CutoverTable], Kind: plugins.KindString})
}

func (w *Writer) deleteFromList(ctx context.Context, s Session, list, schema string, names []string) error {
	return eachCondition(names, func(condition string, args []any) error {
		_, err := s.Exec(ctx, w.inList(list, schema, "DELETE FROM {} WHERE "+condition), args...)
		return err
	})
}

// RemoveFromList deletes the rows of some tables from a list of weft. It drops the list where it has no other rows.
func (w *Writer) RemoveFromList(ctx context.Context, list string, tables []sqlconn.Table) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	for schema, names := range namesBySchema(tables) {
		own := sqlconn.Table{Schema: schema, Name: list}
		if w.isMissing(ctx, s, own) {
			continue
		}
		err := w.deleteFromList(ctx, s, list, schema, names)
		if err == nil {
			err = w.dropIfEmpty(ctx, s, own)
		}
		if err != nil && !w.System.IsTableMissing(err) {
			return w.System.WrapError("remove the rows of the mirror from "+list, err)
		}
	}
	return nil
}

func (w *Writer) dropIfEmpty(ctx context.Context, s Session, t sqlconn.Table) error {
	rows, err := w.ifExists(s, t).Query(ctx, "SELECT 1 FROM "+w.quoted(t)+" LIMIT 1")
	if err != nil || len(rows) > 0 {
		return err
	}
	foundTables.Delete(w.tableKey(t))
	return w.drop(ctx, s, t)
}

// ForgetTables removes all that weft has stored about some tables, except for CutoverTable. Each table of weft that no other
// job uses is dropped.
func (w *Writer) ForgetTables(ctx context.Context, tables []sqlconn.Table) error {
	for _, list := range []string{CreatedTable, SyncedTable} {
		if err := w.RemoveFromList(ctx, list, tables); err != nil {
			return err
		}
	}
	for schema := range namesBySchema(tables) {
		list := sqlconn.Table{Schema: schema, Name: SyncedTable}
		_, err := w.ifExists(w.session, list).Query(ctx, "SELECT 1 FROM "+w.quoted(list)+" WHERE 1 = 0")
		if !w.System.IsTableMissing(err) { // another job may begin a run at any time
			continue
		}
		for _, name := range []string{w.Config.CheckpointTable, SuspendedTable} {
			if err := w.dropIfEmpty(ctx, w.session, sqlconn.Table{Schema: schema, Name: name}); err != nil && !w.System.IsTableMissing(err) {
				return w.System.WrapError("drop "+name, err)
			}
		}
	}
	return nil
}
