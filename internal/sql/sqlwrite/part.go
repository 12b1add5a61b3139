package sqlwrite

import (
	"context"
	"errors"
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
		literal, err := m.partLiteral(c, v)
		if err != nil {
			return "", err
		}
		terms = append(terms, m.System.Quote(c.Name)+" = "+literal)
	}
	return strings.Join(terms, " AND "), nil
}

// partLiteral returns a value of the part for a statement. In a column of times, such as Oracle's DATE, a day is its midnight.
func (m *Mapper) partLiteral(c sqldb.TargetColumn, v plugins.PartValue) (string, error) {
	if c.Kind == plugins.KindDatetime && v.NextDay() != "" {
		v.Value += " 00:00:00"
	}
	text, err := v.TextIn(c.Column)
	if typed := m.System.Merger.KeyLiteral; typed != nil && err == nil {
		return typed(sqlread.KeyColumn{Name: c.Name, Kind: c.Kind, Type: c.SourceType}, "=", text), nil
	}
	return "'" + text + "'", err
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

// describePart returns the target, and the condition for the rows of the part in it. The table is nil if it has no such rows,
// because it lacks a column of the part or does not exist. A value that does not fit its column is an error.
func (m *Mapper) describePart(ctx context.Context) (_ *sqldb.Table, condition string, _ error) {
	s, err := m.DB.Connect(ctx)
	if err != nil {
		return nil, "", err
	}
	if exists, err := m.DB.HasTable(ctx, s, m.Target); !exists || err != nil {
		return nil, "", m.System.WrapError("look for table "+m.Target.String(), err)
	}
	t, err := s.DescribeTable(ctx, m.Target)
	if err != nil {
		return nil, "", err
	}
	for _, v := range m.Config.Part() {
		if _, isKnown := partColumn(t, v.Column); !isKnown {
			return nil, "", nil
		}
	}
	condition, err = m.partCondition(t)
	return t, condition, err
}

// rowsOfPart returns what follows FROM in a query of the rows that the run loads. It is empty if the table has no such rows.
// It fails if the table has rows of that day which the query would miss.
func (w *Writer) rowsOfPart(ctx context.Context) (string, error) {
	if len(w.Config.Part()) == 0 {
		return w.Quoted(w.Target), nil
	}
	t, condition, err := w.describePart(ctx)
	if t == nil || err != nil {
		return "", err
	}
	for _, v := range w.Config.Part() {
		if err := w.refuseOtherForms(ctx, t, v); err != nil {
			return "", err
		}
	}
	return w.Quoted(w.Target) + " WHERE " + condition, nil
}

// refuseOtherForms looks for a row that a person counts to the value, and the server does not. It has a later time of that
// day, or another spelling in SQLite.
func (w *Writer) refuseOtherForms(ctx context.Context, t *sqldb.Table, v plugins.PartValue) error {
	c, _ := partColumn(t, v.Column)
	name, next := w.System.Quote(c.Name), plugins.PartValue{Column: v.Column, Value: v.NextDay()}
	literal, err := w.partLiteral(c, v)
	if err != nil {
		return err
	}
	var isNear string
	switch isLoose := w.System.Merger.StoresAnyValue; {
	case isLoose && next.Value != "":
		isNear = name + " >= '" + v.Value + "' AND " + name + " < '" + next.Value + "'"
	case isLoose && c.SourceType == "":
		isNear = "CAST(" + name + " AS TEXT) = " + literal
	case c.Kind == plugins.KindDatetime && next.Value != "":
		end, err := w.partLiteral(c, next)
		if err != nil {
			return err
		}
		isNear = name + " > " + literal + " AND " + name + " < " + end
	default:
		return nil
	}
	found, err := w.DB.CountRows(ctx, isNear+" AND "+name+" <> "+literal, 1)
	if found == 0 || err != nil {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonSchema, "name a column that has only the day, or update those rows to "+literal,
		"table %s has rows of %s with another time or spelling in the column %q, and the partition would miss them", w.Target, v.Value, c.Name)
}

// refuseReplacingPart refuses a table in which deleting the part would remove too many rows, or too few.
func (w *Writer) refuseReplacingPart(ctx context.Context, s sqldb.Session) error {
	if _, err := w.rowsOfPart(ctx); err != nil {
		return err
	}
	if err := w.refuseChildren(ctx, s); err != nil || w.System.Merger.Refuse == nil {
		return err
	}
	err := w.System.Merger.Refuse(ctx, s, w.Target)
	if refusal, ok := errors.AsType[*plugins.Error](err); ok {
		refusal.Op = "replace " + w.Config.Part().Of(w.Target.String())
	}
	return err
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
	staged, err := sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+staging)
	if err != nil {
		return err
	}
	replace := func() error {
		if err := w.DB.RequireOwnRow(ctx, s); err != nil {
			return err
		}
		if err := sqldb.ExecAll(ctx, s, "DELETE FROM "+w.Quoted(w.Target)+" WHERE "+condition); err != nil {
			return err
		}
		if err := w.DB.CopyRowsOrFail(ctx, s, w.Quoted(w.Target), staging, columns); err != nil {
			return err
		}
		if err := w.requireRowsOfPart(ctx, s, condition, staged); err != nil {
			return err
		}
		return w.DB.MarkApplied(ctx, s)
	}
	err = sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error { return sqldb.WithTransaction(ctx, s, replace) })
	if row, isRefused := w.System.RefusedRow(err); isRefused && row.Code == plugins.RowDuplicate {
		return sqlconn.Fatal("", plugins.ReasonSchema,
			remedy.Hint("the table has its old rows. Add the columns of the partition to its unique keys, and then %s", remedy.Resume.Of(w.Setup.Run)),
			"a new row of %s has the key of a row in another partition", w.Config.Part().Of(w.Target.String()))
	}
	if err != nil {
		return err
	}
	return w.DB.DropIfExists(ctx, s, w.LoadTable())
}

// requireRowsOfPart fails unless the part has as many rows as were staged. A trigger may skip rows without an error.
func (w *Writer) requireRowsOfPart(ctx context.Context, s sqldb.Session, condition string, staged int64) error {
	rows, err := sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+w.Quoted(w.Target)+" WHERE "+condition)
	if err != nil || rows == staged {
		return err
	}
	return sqlconn.Fatal("", plugins.ReasonMismatch, "the table has its old rows; look for a trigger, a rule or another writer of that partition",
		"%s would have %d rows instead of %d", w.Config.Part().Of(w.Target.String()), rows, staged)
}
