package sqlwrite

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// With KEY=VALUE in the setting partition, a run loads only the rows that have this value. The table needs no partitions for that.

// partCondition returns the condition for the rows of the part in a table. It is empty if the run loads the whole table.
func (m *Mapper) partCondition(t *sqldb.Table) (string, error) {
	var terms []string
	for _, v := range m.Config.Part() {
		c, isKnown := partColumn(t, v.Column)
		if !isKnown {
			return "", sqlconn.Fatal("", plugins.ReasonSchema, "add that column, or name another one", "table %s has no column %q for the partition", m.Target, v.Column)
		}
		text, err := v.TextIn(c.Column)
		if err != nil {
			return "", err
		}
		literal := "'" + text + "'"
		if typed := m.System.Merger.KeyLiteral; typed != nil {
			literal = typed(sqlread.KeyColumn{Name: c.Name, Kind: c.Kind, Type: c.SourceType}, "=", text)
		}
		terms = append(terms, m.System.Quote(c.Name)+" = "+literal)
	}
	return strings.Join(terms, " AND "), nil
}

// partColumn finds a column as a native job does: by its exact name, or else in any case.
func partColumn(t *sqldb.Table, name string) (c sqldb.TargetColumn, isKnown bool) {
	at := slices.IndexFunc(t.Columns, func(c sqldb.TargetColumn) bool { return c.Name == name })
	if at < 0 {
		at = slices.IndexFunc(t.Columns, func(c sqldb.TargetColumn) bool { return strings.EqualFold(c.Name, name) })
	}
	if at < 0 {
		return c, false
	}
	return t.Columns[at], true
}

// checkPart refuses a load whose rows could miss the part, or could overwrite those of another one.
func (m *Mapper) checkPart(t *sqldb.Table, source, target []plugins.Column) error {
	part := m.Config.Part()
	if len(part) == 0 {
		return nil
	}
	if _, err := m.partCondition(t); err != nil {
		return err
	}
	for _, v := range part {
		c, _ := partColumn(t, v.Column)
		at := slices.IndexFunc(target, func(written plugins.Column) bool { return written.Name == c.Name })
		if at < 0 || c.Generated || !strings.EqualFold(source[at].Name, v.Column) {
			return sqlconn.Fatal("", plugins.ReasonSchema, "name a column that the job writes under its own name", "column %q of %s does not get the value of the partition", c.Name, m.Target)
		}
		if m.Config.FindsRowsByKey() && !slices.Contains(m.findUpsertKey(t, target), at) {
			return sqlconn.Fatal("", plugins.ReasonConfig, remedy.Hint("add %s to the key, or use %s", c.Name, remedy.Replace),
				"the key of %s lacks the column %q, so the run would change rows outside of the partition %s", m.Target, c.Name, part)
		}
	}
	return nil
}

// rowsOfPart returns what follows FROM in a query of the rows that the run loads. It is empty if the table has no such rows,
// because it lacks a column of the part or does not exist.
func (w *Writer) rowsOfPart(ctx context.Context) (string, error) {
	if len(w.Config.Part()) == 0 {
		return w.Quoted(w.Target), nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	if exists, err := w.DB.HasTable(ctx, s, w.Target); !exists || err != nil {
		return "", w.System.WrapError("look for table "+w.Target.String(), err)
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return "", err
	}
	for _, v := range w.Config.Part() {
		if _, isKnown := partColumn(t, v.Column); !isKnown {
			return "", nil
		}
	}
	condition, err := w.partCondition(t)
	return w.Quoted(w.Target) + " WHERE " + condition, err
}

// refuseChildren refuses to replace a part of a table to which foreign keys refer. Its DELETE would fail, or change their rows.
func (w *Writer) refuseChildren(ctx context.Context, s sqldb.Session) error {
	if w.System.ForeignKeys == nil {
		return nil
	}
	keys, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysTo(w.Target, 0))
	if keys = keys.Enabled(); err != nil || len(keys) == 0 {
		return w.System.WrapError("look up the foreign keys to "+w.Target.String(), err)
	}
	return sqlconn.Fatal("", plugins.ReasonConfig, remedy.Hint("drop that key, or load the partition with %s", remedy.Upsert),
		"the foreign key %s of table %s refers to %s, so deleting the partition %s could change other rows", keys[0].Name, keys[0].Child.Name, w.Target, w.Config.Part())
}

// replacePart deletes the old rows of the part and inserts the staged ones, in one transaction. It may be repeated until the
// staging table is gone. The target computes the columns that the job does not write, such as its own ids.
func (w *Writer) replacePart(ctx context.Context, s sqldb.Session) error {
	if err := w.refuseChildren(ctx, s); err != nil {
		return err
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return err
	}
	condition, err := w.partCondition(t)
	if err != nil {
		return err
	}
	var columns []string
	for _, written := range w.Setup.Target {
		if c, _ := t.Column(written.Name); written.SourceType != sqldb.NotWritten && !c.Generated {
			columns = append(columns, w.System.Quote(written.Name))
		}
	}
	staging := w.Quoted(w.LoadTable())
	strays, err := sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+staging+" WHERE CASE WHEN "+condition+" THEN 0 ELSE 1 END = 1")
	if err != nil {
		return err
	}
	if strays > 0 { // the next load of this part would not remove them
		return sqlconn.Fatal("", plugins.ReasonMismatch, "the table has its old rows; write the value of the partition as the table shows it",
			"the server stores %d of the new rows outside of the partition %s", strays, w.Config.Part())
	}
	replace := func() error {
		if err := w.DB.RequireOwnRow(ctx, s); err != nil {
			return err
		}
		if err := sqldb.ExecAll(ctx, s, "DELETE FROM "+w.Quoted(w.Target)+" WHERE "+condition); err != nil {
			return err
		}
		if err := w.DB.CopyRows(ctx, s, w.Quoted(w.Target), staging, columns); err != nil {
			return err
		}
		return w.DB.MarkApplied(ctx, s)
	}
	err = sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return sqldb.WithTransaction(ctx, s, replace) })
	if err != nil {
		return err
	}
	return w.DB.DropIfExists(ctx, s, w.LoadTable())
}
