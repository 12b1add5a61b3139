package hive

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// foresee lets the writer see the table as if the run had altered it, until the returned function is called.
func (w *writer) foresee() (end func()) {
	w.foresees = true
	return func() { w.foresees = false }
}

// foreseen returns the columns of the table or of a partition, as they will be if the writer foresees.
func (w *writer) foreseen(columns []metastore.Column, isOfTable bool) []metastore.Column {
	if !w.foresees || !w.planned.isOnTheWay(columns, isOfTable) {
		return columns
	}
	return w.planned.altered(columns)
}

// movesColumns reports whether a column is dropped, or gets another place.
func (d *definition) movesColumns() bool {
	return len(d.Columns) < len(d.Before) || !slices.Equal(namesOf(d.Before), namesOf(d.Columns[:len(d.Before)]))
}

// isOnTheWay reports whether each column is as before the run, or as after it. A partition may lack the last ones.
func (d *definition) isOnTheWay(columns []metastore.Column, isOfTable bool) bool {
	if d.Before == nil || isOfTable && len(columns) < len(d.Before) {
		return false
	}
	if d.movesColumns() { // that is one step
		return beginsWith(d.Before, columns)
	}
	for i := range min(len(columns), len(d.Columns)) {
		if c := columns[i : i+1]; !beginsWith(d.Columns[i:], c) && (i >= len(d.Before) || !beginsWith(d.Before[i:], c)) {
			return false
		}
	}
	return true
}

// altered returns the planned columns for those that are on the way, and any others unchanged.
func (d *definition) altered(columns []metastore.Column) []metastore.Column {
	switch {
	case !d.isOnTheWay(columns, false):
		return columns
	case d.movesColumns():
		return slices.Clone(d.Columns)
	}
	return slices.Concat(d.Columns, columns[min(len(columns), len(d.Columns)):])
}

// alterStatements returns the HiveQL that makes the planned columns of these. Without CASCADE, old partitions keep their
// columns. That is right for a new column, and saves a change of each partition.
func (w *writer) alterStatements(columns []metastore.Column) (list []string) {
	alter := "ALTER TABLE " + w.quotedName()
	want, cascade := w.planned.altered(columns), ""
	if len(w.planned.Keys) > 0 {
		cascade = " CASCADE"
	}
	if comment := w.planned.NewComment; comment != nil {
		list = append(list, w.propertyStatement(map[string]string{"comment": *comment}))
	}
	if w.planned.movesColumns() {
		return append(list, fmt.Sprintf("%s REPLACE COLUMNS (%s)%s", alter, columnList(want, ", "), cascade))
	}
	for i, c := range columns {
		column := columnList(want[i:i+1], "")
		if c.Comment != "" && want[i].Comment == "" {
			column += " COMMENT ''"
		}
		if c != want[i] {
			list = append(list, fmt.Sprintf("%s CHANGE COLUMN %s %s%s", alter, quoteName(c.Name), column, cascade))
		}
	}
	if added := want[len(columns):]; len(added) > 0 {
		list = append(list, fmt.Sprintf("%s ADD COLUMNS (%s)", alter, columnList(added, ", ")))
	}
	return list
}

func (w *writer) propertyStatement(values map[string]string) string {
	return "ALTER TABLE " + w.quotedName() + " SET TBLPROPERTIES " + propertyList(values)
}

// madeProperties returns the properties that store a new design.
func (d *definition) madeProperties() map[string]string {
	if d.Made == nil {
		return nil
	}
	values := metastore.LongProperty(madeProperty, d.Made)
	values[createdProperty] = "true"
	return values
}

// prepareTable creates or alters the table, unless the commit rebuilds it. It does what is missing, so it can be repeated.
func (w *writer) prepareTable(ctx context.Context) (err error) {
	switch d := w.planned; {
	case d.IsNew:
		if err = w.shareNewFolder(ctx); err == nil {
			err = w.create(ctx)
		}
	case d.Way == byRebuild:
		return nil
	case d.rewritesFiles():
		err = w.alterWithFiles(ctx)
	default:
		err = w.alter(ctx)
		if plugins.ReasonOf(err) == plugins.ReasonPermission && (d.Before == nil || sameColumns(d.Before, d.Columns)) {
			w.setup.Log.Warn("the table keeps its comments, constraints and properties", "table", w.fullName(), "err", err)
			return nil
		}
	}
	if err == nil {
		w.declare(ctx)
	}
	return err
}

// alter is alterTable for the table as it is now.
func (w *writer) alter(ctx context.Context) error {
	if d := w.planned; d.Before == nil && d.Made == nil && !d.IsCut {
		return nil
	}
	return w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error { return w.alterTable(ctx, client, t) })
}

// alterTable stores t with the planned columns and the design, in one step. Only Hive can alter a transactional table.
// That takes several steps, of which the design is the last.
func (w *writer) alterTable(ctx context.Context, client *metastore.Client, t *metastore.Table) error {
	d, now := w.planned, t.Storage.Columns
	if !beginsWith(now, d.Columns) && !d.isOnTheWay(now, true) {
		return w.altered("its columns have become " + columnList(now, ", "))
	}
	t.Storage.Columns = d.altered(now)
	if d.Redeclares || !slices.Equal(now, t.Storage.Columns) {
		if err := client.DropConstraints(ctx, t, d.LostConstraints); err != nil {
			return err
		}
		if err := client.Undeclare(ctx, t); err != nil {
			return err
		}
	}
	faultpoint.At("alter.table.before")
	defer faultpoint.At("alter.table.after")
	if d.IsStaged {
		statements := slices.Concat(w.emptyingStatements(), w.alterStatements(now))
		if d.Made != nil {
			statements = append(statements, w.propertyStatement(d.madeProperties()))
		}
		return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error { return execAll(ctx, s, statements...) })
	}
	store := client.AlterColumns
	if beginsWith(t.Storage.Columns, now) {
		store = client.AlterTable
	}
	maps.Copy(t.Parameters, d.madeProperties())
	if d.Way == byRewrite {
		t.Parameters[rewritingProperty] = "true"
	}
	if d.Way == byRewrite && w.syncsTopic() && !sameColumns(now, t.Storage.Columns) {
		converted, err := w.convertedVersions(ctx)
		if err != nil {
			return err
		}
		t.Parameters[convertedProperty] = converted
	}
	oldComment := t.Parameters["comment"]
	setComment(t, *cmp.Or(d.NewComment, &oldComment))
	err := store(ctx, t)
	if !lacksCharacters(t, err) {
		return err
	}
	w.setup.Log.Warn("the table keeps its old comments, because the metastore refuses the new ones", "table", w.fullName(), "err", err)
	setComment(t, oldComment)
	for i, c := range t.Storage.Columns {
		c.Comment = ""
		if at := indexOf(now, c.Name); at >= 0 {
			c.Comment = now[at].Comment
		}
		t.Storage.Columns[i] = c
	}
	return explainComments(t, store(ctx, t))
}

func setComment(t *metastore.Table, comment string) {
	t.Parameters["comment"] = comment
	if comment == "" {
		delete(t.Parameters, "comment")
	}
}
