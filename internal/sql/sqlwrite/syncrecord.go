package sqlwrite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
)

// SyncedTable has the record of each table of its schema that weft has synced or created, in the column position.
// Only names count, so that the list holds in a restored backup too.
const SyncedTable = "_weft_synced"

// emptyRecord stands for a row without a text. weft 0.4.0 wrote one when it took a table over.
const emptyRecord = "{}"

var (
	_ plugins.KeyedTarget     = (*Writer)(nil)
	_ plugins.RecordLister    = (*Writer)(nil)
	_ changelog.RecordChanger = (*Writer)(nil)
)

// LoadRecord implements plugins.SyncTarget.
func (w *Writer) LoadRecord(ctx context.Context) (r plugins.SyncRecord, _ error) {
	s, err := w.Connect(ctx)
	if err != nil {
		return r, err
	}
	if r.Text, err = w.readRecord(ctx, s); err != nil && !w.System.IsTableMissing(err) {
		return r, w.System.WrapError("read "+SyncedTable, err)
	}
	if w.plan != nil {
		r.IsCreated = w.plan.Made != nil
		r.MarkColumns = w.plan.oldMarkColumns
	}
	if r.Text != "" || r.IsCreated {
		return r, nil
	}
	rows, err := w.ifExists(s, w.ownTable(CreatedTable)).Query(ctx, w.inOwnTable(CreatedTable, "SELECT 1 FROM {} WHERE {name} = ?"), w.Target.Name)
	if w.System.IsTableMissing(err) {
		return r, nil
	}
	r.IsCreated = len(rows) > 0
	return r, w.System.WrapError("read "+CreatedTable, err)
}

// readRecord returns "" if the table has no row. In a transaction it locks that row.
func (w *Writer) readRecord(ctx context.Context, s Session) (string, error) {
	query := "SELECT {position} FROM {} WHERE {name} = ?"
	if s.InTransaction() {
		query = "SELECT {position} FROM {}" + w.System.LockHint + " WHERE {name} = ?" + w.System.LockClause
	}
	row, err := sqlconn.FirstRow(w.ifExists(s, w.ownTable(SyncedTable)).Query(ctx, w.inOwnTable(SyncedTable, query), w.Target.Name))
	if err != nil || row == nil {
		return "", err
	}
	return cmp.Or(sqlconn.Text(row[0]), emptyRecord), nil
}

// SwapRecord implements plugins.SyncTarget. weft compares the texts, because not each server can compare long ones.
func (w *Writer) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	err = w.creatorOn(s).repeatAfterConflict(ctx, func() error {
		if change.Old == "" {
			return w.insertRecord(ctx, s, change.New)
		}
		return WithTransaction(ctx, s, func() error {
			if found, err := w.readRecord(ctx, s); err != nil || found != change.Old {
				return cmp.Or(err, plugins.ErrRecordChanged)
			}
			_, err := s.Exec(ctx, w.inOwnTable(SyncedTable, "UPDATE {} SET {position} = ? WHERE {name} = ?"), change.New, w.Target.Name)
			return err
		})
	})
	if errors.Is(err, plugins.ErrRecordChanged) { // WrapError would return a copy, which the caller could not recognize
		return err
	}
	return w.System.WrapError("store the record in "+SyncedTable, err)
}

// insertRecord creates the list if that is missing.
func (w *Writer) insertRecord(ctx context.Context, s Session, text string) error {
	insert := w.inOwnTable(SyncedTable, "INSERT INTO {} ({name}, {position}) VALUES (?, ?)")
	list, err := w.ownTable(SyncedTable), errTableMissing
	if !w.isMissing(ctx, s, list) {
		_, err = s.Exec(ctx, insert, w.Target.Name, text)
	}
	if w.System.IsTableMissing(err) {
		if err = w.creatorOn(s).createSyncedTable(ctx, list); err == nil {
			_, err = s.Exec(ctx, insert, w.Target.Name, text)
		}
	}
	if err != nil {
		if found, _ := w.readRecord(ctx, s); found != "" { // err says more than a second error
			return plugins.ErrRecordChanged
		}
	}
	return err
}

func (cr creator) createSyncedTable(ctx context.Context, list sqlconn.Table) error {
	return cr.createOwnTable(ctx, list, "weft: where the rows of its tables come from", textColumn("name", 128),
		plugins.Column{Name: "position", Kind: plugins.KindString, Nullable: true})
}

// RecordPlace implements plugins.RecordLister.
func (w *Writer) RecordPlace() (list, entry string) {
	r := w.endpoint.Resources(w.Config.Session)[0]
	return fmt.Sprint(r.Servers, r.Database, r.Schemas), w.Target.Name
}

// ReplaceInRecords implements plugins.RecordLister.
func (w *Writer) ReplaceInRecords(ctx context.Context, entries []string, from, to string) error {
	return w.ChangeRecords(ctx, changelog.RecordEdit{Entries: entries, Change: func(text string) string { return strings.ReplaceAll(text, from, to) }})
}

// ChangeRecords implements changelog.RecordChanger.
func (w *Writer) ChangeRecords(ctx context.Context, edit changelog.RecordEdit) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	err = DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		return WithTransaction(ctx, s, func() error { return recordList{w, s}.change(ctx, edit) })
	})
	return w.System.WrapError("store the positions in "+SyncedTable, err)
}

// tableIdentity changes when the table is created again. Its record stays then.
func (w *Writer) tableIdentity(ctx context.Context) (string, error) {
	cr, err := w.connectCreator(ctx)
	if err != nil {
		return "", err
	}
	place, err := cr.locate(ctx, w.Target)
	return place.Identity, err
}
