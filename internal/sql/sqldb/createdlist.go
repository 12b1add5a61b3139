package sqldb

import (
	"context"
	"encoding/json"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// CreatedTable lists the tables of its schema that weft has created:
//
//	name    identity  mark
//	orders  16421     {"types":{"id":"integer","note":"text"},"declared":true}
//
// The column mark has an sqlddl.Made. It is not in the table itself, so that a copy has the catalog of its source.
const CreatedTable = "_weft_created"

// CreatedList reads and writes the row of a writer's table.
type CreatedList struct {
	DDL
	table sqlconn.Table
}

// CreatedList returns the row of the target in CreatedTable.
func (d DDL) CreatedList() CreatedList {
	return CreatedList{DDL: d, table: sqlconn.Table{Schema: d.db.Target.Schema, Name: CreatedTable}}
}

func (l CreatedList) expand(statement string) string {
	return l.db.InOwnTable(CreatedTable, statement)
}

// Read returns the identity and the design; nil if there is no row.
func (l CreatedList) Read(ctx context.Context) ([]*string, error) {
	return sqlconn.FirstRow(l.db.IfExists(l.Conn, l.table).Query(ctx, l.expand("SELECT {identity}, {mark} FROM {} WHERE {name} = ?"), l.db.Target.Name))
}

// Load returns the row of the table; nil if it has none, or if the account may not see it.
func (l CreatedList) Load(ctx context.Context) (made *sqlddl.Made, identity string, _ error) {
	row, err := l.Read(ctx)
	if l.db.System.IsTableMissing(err) {
		return nil, "", nil
	}
	err = l.db.System.WrapError("read "+l.table.String(), err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, "", nil
	}
	if err != nil || row == nil {
		return nil, "", err
	}
	if err := json.Unmarshal([]byte(sqlconn.Text(row[1])), &made); err != nil {
		return nil, "", sqlconn.Fatal("read "+l.table.String(), plugins.ReasonChanged, "delete the row", "the row of %s is damaged: %w", l.db.Target.Name, err)
	}
	return made, sqlconn.Text(row[0]), nil
}

// MadeOf returns what weft has made of the table with an identity; nil if it is the user's. A run that replaces all rows
// also knows its table by the design, because maintenance and a restore change the identity. So does any run in a system
// where ALTER TABLE changes it, if the table has rows. An empty one has more likely been created again by its owner.
func (l CreatedList) MadeOf(ctx context.Context, identity string) (*sqlddl.Made, error) {
	if identity == "" {
		return nil, nil
	}
	made, stored, err := l.Load(ctx)
	if made == nil || stored == identity {
		return made, err
	}
	if !l.db.Config.Staging() && !l.Dialect.Traits().AlterChangesIdentity {
		return nil, nil
	}
	have, err := l.Inspect(ctx, l.db.Target)
	if err != nil || !made.Describes(l.Dialect, have) {
		return nil, err
	}
	if l.db.Config.Staging() {
		return made, nil
	}
	rows, err := l.Conn.Query(ctx, l.db.System.Limit("SELECT 1 AS one FROM "+l.db.Quoted(l.db.Target), 1))
	if err = l.db.System.WrapError("look for rows in "+l.db.Target.String(), err); len(rows) > 0 || err != nil && plugins.ReasonOf(err) != plugins.ReasonPermission {
		return made, err
	}
	return nil, nil
}

// ForgetReplaced removes the row of a table that its owner has created again. Otherwise MadeOf would take that table for an
// altered one as soon as it has rows. An account that may not change the list leaves the row.
func (l CreatedList) ForgetReplaced(ctx context.Context) error {
	if !l.Dialect.Traits().AlterChangesIdentity || l.db.Config.Staging() {
		return nil
	}
	stored, _, err := l.Load(ctx)
	if stored == nil {
		return err
	}
	place, err := l.Locate(ctx, l.db.Target)
	if err != nil {
		return err
	}
	if made, err := l.MadeOf(ctx, place.Identity); made != nil || err != nil || place.Identity == "" {
		return err
	}
	_, err = l.Conn.Exec(ctx, l.expand("DELETE FROM {} WHERE {name} = ?"), l.db.Target.Name)
	if err = l.db.System.WrapError("write "+l.table.String(), err); plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil
	}
	return err
}

// SetAfter runs statements, and then stores what weft has made. Both are one transaction if the server can do that.
// It keeps the relaxations that the slots of the run have stored.
func (l CreatedList) SetAfter(ctx context.Context, statements []string, made *sqlddl.Made) error {
	return l.store(ctx, statements, func(row []*string) *sqlddl.Made { return l.db.WithRelaxationsOfRun(made, row) })
}

// ReplaceAfter runs statements, and then stores made in the place of the stored design. Both are one transaction if the server
// can do that.
func (l CreatedList) ReplaceAfter(ctx context.Context, statements []string, made *sqlddl.Made) error {
	return l.store(ctx, statements, func([]*string) *sqlddl.Made { return made })
}

func (l CreatedList) store(ctx context.Context, statements []string, next func(row []*string) *sqlddl.Made) error {
	row, err := l.Read(ctx)
	if l.db.System.IsTableMissing(err) {
		err = l.create(ctx)
	}
	if err != nil {
		return err
	}
	text, err := json.Marshal(next(row))
	if err != nil {
		return err
	}
	return l.ExecTogether(ctx, statements, func() error {
		place, err := l.Dialect.Locate(ctx, l.Conn.Query, l.db.Target)
		switch {
		case err != nil || place.Identity == "":
			return err
		case row == nil:
			return l.insert(ctx, place.Identity, string(text))
		case sqlconn.Text(row[0]) != place.Identity || sqlconn.Text(row[1]) != string(text):
			_, err = l.Conn.Exec(ctx, l.expand("UPDATE {} SET {identity} = ?, {mark} = ? WHERE {name} = ?"), place.Identity, string(text), l.db.Target.Name)
		}
		return err
	})
}

// insert accepts the row of another run, which has found the table that this one has just created.
func (l CreatedList) insert(ctx context.Context, identity, made string) error {
	_, err := l.Conn.Exec(ctx, l.expand("INSERT INTO {} ({name}, {identity}, {mark}) VALUES (?, ?, ?)"), l.db.Target.Name, identity, made)
	if err != nil && !l.Conn.InTransaction() {
		if row, _ := l.Read(ctx); row != nil { // err says more than a second error
			return nil
		}
	}
	return err
}

func (l CreatedList) create(ctx context.Context) error {
	return l.createOwnTable(ctx, l.table, "weft: the tables that it has created, and may change",
		textColumn("name", 128), textColumn("identity", 128), textColumn("mark", 0))
}

// PlanID tells this plan from all others, also of runs with the same id.
func (j *Job) PlanID() string {
	return j.Setup.Run + " " + j.Setup.Planned.UTC().Format(time.RFC3339Nano)
}

// WithRelaxationsOfRun returns a design with those relaxations in a row of CreatedTable that the run has made since its plan.
func (j *Job) WithRelaxationsOfRun(made *sqlddl.Made, row []*string) *sqlddl.Made {
	var known *sqlddl.Made
	if made == nil || made.Design == nil || row == nil || json.Unmarshal([]byte(sqlconn.Text(row[1])), &known) != nil {
		return made
	}
	for _, c := range known.Relaxations() {
		if c.Plan == j.PlanID() {
			made = made.Relax(c)
		}
	}
	return made
}
