package sqldb

import (
	"context"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// DropIfExists drops a table. A missing table is no error.
func (db *Database) DropIfExists(ctx context.Context, s Session, t sqlconn.Table) error {
	_, err := s.Exec(ctx, db.System.DropTable(db.Quoted(t)))
	if err != nil && db.System.IsTableMissing(err) {
		return nil
	}
	return err
}

func textColumn(name string, length int) plugins.Column {
	return plugins.Column{Name: name, Kind: plugins.KindString, Length: length}
}

// createOwnTable creates a table for weft's own records. The first column is its key.
func (d DDL) createOwnTable(ctx context.Context, t sqlconn.Table, comment string, columns ...plugins.Column) error {
	design, found, err := sqlddl.Design(ctx, d.Conn.Query, d.Dialect, sqlddl.Request{Name: t, KeepsNames: true, Columns: columns,
		Definition: &plugins.Definition{Key: []string{columns[0].Name}, Comment: comment}})
	if err == nil && sqlddl.Failed(found) {
		err = errors.New(found[0].Text)
	}
	if err == nil {
		err = d.db.CreateInTurn(ctx, t, func() error {
			if d.wasCreatedMeanwhile(ctx, t) {
				return nil
			}
			return d.ExecTogether(ctx, d.Dialect.Create(design), nil)
		})
	}
	if err != nil {
		return fmt.Errorf("create table %s: %w", t, err)
	}
	return nil
}

// wasCreatedMeanwhile reports whether another writer has had its turn to create a table.
func (d DDL) wasCreatedMeanwhile(ctx context.Context, t sqlconn.Table) bool {
	if d.db.System.FindTable == nil || d.Conn.InTransaction() || d.db.isMissing(ctx, d.Conn, t) {
		return false
	}
	_, err := d.Conn.Query(ctx, "SELECT 1 FROM "+d.db.Quoted(t)+" WHERE 1 = 0")
	return err == nil
}

// InOwnTable expands a statement for one of weft's tables beside the target.
func (j *Job) InOwnTable(name, statement string) string {
	return Checkpoints{Dialect: j.System.Dialect, Table: j.Quoted(j.OwnTable(name))}.expand(statement)
}

// OwnTable names one of weft's tables beside the target.
func (j *Job) OwnTable(name string) sqlconn.Table {
	return sqlconn.Table{Schema: j.Target.Schema, Name: name}
}

func (j *Job) tableKey(t sqlconn.Table) string { return j.ConnectionName() + j.Quoted(t) }
