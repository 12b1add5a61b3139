package sqlwrite

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// CreatedTable lists the tables of its schema that weft has created:
//
//	name    identity  mark
//	orders  16421     {"types":{"id":"integer","note":"text"},"declared":true}
//
// The column mark has an sqlddl.Made. It is not in the table itself, so that a copy has the catalogue of its source.
const CreatedTable = "_weft_created"

// createdList reads and writes the row of a writer's table.
type createdList struct {
	creator
	table sqlconn.Table
}

func (cr creator) createdList() createdList {
	return createdList{creator: cr, table: sqlconn.Table{Schema: cr.Target.Schema, Name: CreatedTable}}
}

func (m createdList) expand(statement string) string {
	return m.inOwnTable(CreatedTable, statement)
}

// read returns the identity and the design; nil if there is no row.
func (m createdList) read(ctx context.Context) ([]*string, error) {
	return sqlconn.FirstRow(m.ifExists(m.conn, m.table).Query(ctx, m.expand("SELECT {identity}, {mark} FROM {} WHERE {name} = ?"), m.Target.Name))
}

// load returns the row of the table; nil if it has none, or if the account may not see it.
func (m createdList) load(ctx context.Context) (made *sqlddl.Made, identity string, _ error) {
	row, err := m.read(ctx)
	if m.System.IsTableMissing(err) {
		return nil, "", nil
	}
	err = m.System.WrapError("read "+m.table.String(), err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, "", nil
	}
	if err != nil || row == nil {
		return nil, "", err
	}
	if err := json.Unmarshal([]byte(sqlconn.Text(row[1])), &made); err != nil {
		return nil, "", sqlconn.Fatal("read "+m.table.String(), plugins.ReasonChanged, "delete the row", "the row of %s is damaged: %w", m.Target.Name, err)
	}
	return made, sqlconn.Text(row[0]), nil
}

// madeOf returns what weft has made of the table with an identity; nil if it is the user's. A run that replaces all rows
// also knows its table by the design, because maintenance and a restore change the identity.
func (m createdList) madeOf(ctx context.Context, identity string) (*sqlddl.Made, error) {
	if identity == "" {
		return nil, nil
	}
	made, stored, err := m.load(ctx)
	if made == nil || stored == identity {
		return made, err
	}
	if !m.Config.Staging() {
		return nil, nil
	}
	have, err := m.inspect(ctx, m.Target)
	if err != nil || !made.Describes(m.dialect, have) {
		return nil, err
	}
	return made, nil
}

// setAfter runs statements, and then stores what weft has made. Both are one transaction if the server can do that.
// It keeps the concessions that the slots of the run have stored.
func (m createdList) setAfter(ctx context.Context, statements []string, made *sqlddl.Made) error {
	return m.store(ctx, statements, func(row []*string) *sqlddl.Made { return m.withConcessionsOfRun(made, row) })
}

// replaceAfter is setAfter without regard to the stored design.
func (m createdList) replaceAfter(ctx context.Context, statements []string, made *sqlddl.Made) error {
	return m.store(ctx, statements, func([]*string) *sqlddl.Made { return made })
}

func (m createdList) store(ctx context.Context, statements []string, next func(row []*string) *sqlddl.Made) error {
	row, err := m.read(ctx)
	if m.System.IsTableMissing(err) {
		err = m.create(ctx)
	}
	if err != nil {
		return err
	}
	text, err := json.Marshal(next(row))
	if err != nil {
		return err
	}
	return m.execTogether(ctx, statements, func() error {
		place, err := m.dialect.Locate(ctx, m.conn.Query, m.Target)
		switch {
		case err != nil || place.Identity == "":
			return err
		case row == nil:
			return m.insert(ctx, place.Identity, string(text))
		case sqlconn.Text(row[0]) != place.Identity || sqlconn.Text(row[1]) != string(text):
			_, err = m.conn.Exec(ctx, m.expand("UPDATE {} SET {identity} = ?, {mark} = ? WHERE {name} = ?"), place.Identity, string(text), m.Target.Name)
		}
		return err
	})
}

// insert accepts the row of another run, which has found the table that this one has just created.
func (m createdList) insert(ctx context.Context, identity, made string) error {
	_, err := m.conn.Exec(ctx, m.expand("INSERT INTO {} ({name}, {identity}, {mark}) VALUES (?, ?, ?)"), m.Target.Name, identity, made)
	if err != nil && !m.conn.InTransaction() {
		if row, _ := m.read(ctx); row != nil { // err says more than a second error
			return nil
		}
	}
	return err
}

func (m createdList) create(ctx context.Context) error {
	return m.createOwnTable(ctx, m.table, "weft: the tables that it has created, and may change",
		textColumn("name", 128), textColumn("identity", 128), textColumn("mark", 0))
}

func textColumn(name string, length int) plugins.Column {
	return plugins.Column{Name: name, Kind: plugins.KindString, Length: length}
}

// createOwnTable creates a table for weft's own records. The first column is its key.
func (cr creator) createOwnTable(ctx context.Context, t sqlconn.Table, comment string, columns ...plugins.Column) error {
	design, found, err := sqlddl.Design(ctx, cr.conn.Query, cr.dialect, sqlddl.Request{Name: t, KeepsNames: true, Columns: columns,
		Definition: &plugins.Definition{Key: []string{columns[0].Name}, Comment: comment}})
	if err == nil && sqlddl.Failed(found) {
		err = errors.New(found[0].Text)
	}
	if err == nil {
		err = cr.createInTurn(ctx, t, func() error {
			if cr.wasCreatedMeanwhile(ctx, t) {
				return nil
			}
			return cr.execTogether(ctx, cr.dialect.Create(design), nil)
		})
	}
	if err != nil {
		return fmt.Errorf("create table %s: %w", t, err)
	}
	return nil
}

// wasCreatedMeanwhile reports whether another writer has had its turn to create a table.
func (cr creator) wasCreatedMeanwhile(ctx context.Context, t sqlconn.Table) bool {
	if cr.System.FindTable == nil || cr.conn.InTransaction() || cr.isMissing(ctx, cr.conn, t) {
		return false
	}
	_, err := cr.conn.Query(ctx, "SELECT 1 FROM "+cr.quoted(t)+" WHERE 1 = 0")
	return err == nil
}

// inOwnTable expands a statement for one of weft's tables beside the target.
func (m *Mapper) inOwnTable(name, statement string) string {
	return Checkpoints{Dialect: m.System.Dialect, Table: m.quoted(m.ownTable(name))}.expand(statement)
}
