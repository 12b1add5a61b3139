package sqlwrite

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.TableKeeper = (*Writer)(nil)

// KeptPlace implements plugins.TableKeeper.
func (w *Writer) KeptPlace() (schema, table string) { return w.RecordPlace() }

func (w *Writer) sibling(table string) *Writer {
	return w.beside(sqlconn.Table{Schema: w.Target.Schema, Name: table})
}

// KeptTables implements plugins.TableKeeper.
func (w *Writer) KeptTables(ctx context.Context, skip func(table string) bool) (kept []plugins.KeptTable, _ error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return nil, err
	}
	names, err := sqlconn.FirstColumn(w.ifExists(s, w.ownTable(CreatedTable)).Query(ctx, w.inOwnTable(CreatedTable, "SELECT {name} FROM {} ORDER BY {name}")))
	if err != nil && !w.System.IsTableMissing(err) {
		return nil, w.System.WrapError("read "+CreatedTable, err)
	}
	for _, name := range slices.DeleteFunc(names, skip) {
		other := w.sibling(name)
		cr := other.creatorOn(s)
		place, err := cr.locate(ctx, other.Target)
		if err != nil {
			return nil, err
		}
		made, err := cr.createdList().madeOf(ctx, place.Identity)
		if err != nil {
			return nil, err
		}
		if made == nil {
			continue
		}
		record, err := other.LoadRecord(ctx)
		if err != nil {
			return nil, err
		}
		kept = append(kept, plugins.KeptTable{Name: name, Record: record.Text})
	}
	return kept, nil
}

// RetireTable implements plugins.TableKeeper.
func (w *Writer) RetireTable(ctx context.Context, table string) error {
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	other := w.sibling(table)
	if have, err := cr.inspect(ctx, other.Target); err != nil || len(have.ForeignKeys) == 0 { // that is much faster than a list of all keys
		return err
	}
	err = w.patiently(ctx, func() error {
		return other.dropOwnLinks(ctx, func(_ string, isChild bool, _ []string) bool { return isChild })
	})
	return w.ddlError("drop the foreign keys of "+other.Target.String(), err)
}

// DropTable implements plugins.TableKeeper. The server refuses it while a foreign key of the user needs the table.
func (w *Writer) DropTable(ctx context.Context, table string) error {
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return err
	}
	other := w.sibling(table)
	place, err := cr.locate(ctx, other.Target)
	if err == nil && place.Identity != "" {
		err = w.patiently(ctx, func() error {
			if err := other.dropOwnLinks(ctx, anyLink); err != nil {
				return err
			}
			return w.drop(ctx, w.session, other.Target)
		})
	}
	if err != nil {
		return w.ddlError("drop table "+other.Target.String(), err)
	}
	for _, list := range []string{SyncedTable, CreatedTable} {
		if w.isMissing(ctx, w.session, w.ownTable(list)) {
			continue
		}
		if _, err := w.session.Exec(ctx, w.inOwnTable(list, "DELETE FROM {} WHERE {name} = ?"), table); err != nil && !w.System.IsTableMissing(err) {
			return w.System.WrapError("change "+list, err)
		}
	}
	return nil
}
