package binlog

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// statementReach finds the tables that a statement in place of rows can have changed: those that it names, and those
// behind their triggers and views.
type statementReach struct {
	w      *rangeReader
	origin statementOrigin
	seen   map[namedTable]bool
	// written may have changed. If doubt says why, any other table may have too.
	written []sqlconn.Table
	doubt   string
}

const statementGap = "the log has a statement in place of its rows (binlog_format)"

// addRowStatement gives a gap to the tables that a statement can reach.
func (w *rangeReader) addRowStatement(ctx context.Context, origin statementOrigin, s sqltext.Tokens) error {
	r := &statementReach{w: w, origin: origin, seen: map[namedTable]bool{}}
	if origin.sqlMode&serverfacts.ModeOracle != 0 { // a call needs no parentheses there
		r.doubt = "weft cannot read it"
	}
	if err := r.follow(ctx, origin.database, s, false); err != nil {
		return err
	}
	for _, name := range r.written {
		w.gapAt(name, statementGap)
	}
	if r.doubt != "" {
		w.gapInAll(statementGap + ", which may have changed any table: " + r.doubt)
	}
	return nil
}

// follow visits the tables of a statement. isWrittenView says that it is the query of a view that may be written.
func (r *statementReach) follow(ctx context.Context, database string, s sqltext.Tokens, isWrittenView bool) error {
	tables, ok := namedTables(s, database)
	if !ok {
		r.doubt = "it may call a stored routine"
	}
	for _, t := range tables {
		t.mayBeWritten = t.mayBeWritten || isWrittenView
		if r.doubt != "" || r.seen[t] {
			continue
		}
		r.seen[t] = true
		if err := r.visit(ctx, r.w.log.nameOf(t.schema, t.name), t.mayBeWritten); err != nil {
			return err
		}
	}
	return nil
}

func (r *statementReach) visit(ctx context.Context, name sqlconn.Table, mayBeWritten bool) error {
	t, err := r.w.reachedTable(ctx, name, r.origin.position)
	if err != nil {
		return err
	}
	if mayBeWritten {
		r.written = append(r.written, name)
	}
	switch {
	case t.doubt != "":
		r.doubt = t.doubt
	case r.w.statements.redefinitions.follow(name, r.origin.position):
		r.doubt = name.String() + " or a trigger in its database was changed since"
	case t.query != nil:
		return r.follow(ctx, name.Schema, t.query, mayBeWritten)
	case mayBeWritten && t.doubtIfWritten != "":
		r.doubt = t.doubtIfWritten
	case mayBeWritten:
		for _, body := range t.triggers {
			if err := r.follow(ctx, name.Schema, body, false); err != nil {
				return err
			}
		}
	}
	return nil
}

// reachedTable is what the catalog says about a table or a view that a statement names.
type reachedTable struct {
	// query is nil unless it is a view.
	query    sqltext.Tokens
	triggers []sqltext.Tokens
	// doubt says why it may lead to any table. doubtIfWritten does so for a statement that changes it.
	doubt, doubtIfWritten string
}

// reachedTable asks the catalog once for each table. Only the log after the statement can tell whether that answer
// held for the statement too.
func (w *rangeReader) reachedTable(ctx context.Context, name sqlconn.Table, at logPosition) (*reachedTable, error) {
	if t := w.statements.reached[name]; t != nil {
		return t, nil
	}
	t, err := w.log.describeReached(ctx, name)
	if wire.ServerErrorOf(err) != nil {
		t, err = &reachedTable{doubt: "the account cannot read the definition of " + name.String()}, nil
	}
	if err != nil {
		return nil, err
	}
	if w.statements.reached == nil {
		w.statements.reached = map[sqlconn.Table]*reachedTable{}
	}
	w.statements.reached[name] = t
	if t.doubt != "" || name.Schema == systemSchema && t.query == nil {
		return t, nil
	}
	return t, w.statements.redefinitions.readUpToNow(ctx, w.log, at)
}

// systemSchema can have no triggers. Managed servers write their heartbeats there, as statements.
const systemSchema = "mysql"

func (l *Log) describeReached(ctx context.Context, name sqlconn.Table) (*reachedTable, error) {
	rows, err := l.rowsAbout(ctx, name, "table_type, engine", "tables", "table_schema", "table_name")
	switch {
	case err != nil:
		return nil, err
	case len(rows) == 0 && name.Schema == systemSchema:
		return &reachedTable{}, nil
	case len(rows) == 0:
		return &reachedTable{doubt: "the account sees no table " + name.String()}, nil
	case sqlconn.Text(rows[0][0]) == "VIEW":
		return l.describeView(ctx, name)
	case !serverfacts.EngineNamed(sqlconn.Text(rows[0][1])).IsLocal:
		return &reachedTable{doubtIfWritten: name.String() + " has the engine " + sqlconn.Text(rows[0][1])}, nil
	case name.Schema == systemSchema:
		return &reachedTable{}, nil
	}
	return l.describeTriggers(ctx, name)
}

// rowsAbout returns some fields of the rows that a view of the catalog has for a table.
func (l *Log) rowsAbout(ctx context.Context, name sqlconn.Table, fields, view, schemaField, nameField string) (found [][]*string, _ error) {
	rows, err := l.query(ctx, "SELECT "+schemaField+", "+nameField+", "+fields+" FROM information_schema."+view+
		" WHERE "+schemaField+" = ? AND "+nameField+" = ?", name.Schema, name.Name)
	for _, row := range rows {
		if l.nameOf(sqlconn.Text(row[0]), sqlconn.Text(row[1])) == name { // the server may ignore case
			found = append(found, row[2:])
		}
	}
	return found, err
}

func (l *Log) describeView(ctx context.Context, name sqlconn.Table) (*reachedTable, error) {
	query, err := sqlconn.FirstValue(l.rowsAbout(ctx, name, "view_definition", "views", "table_schema", "table_name"))
	if query == "" {
		return &reachedTable{doubt: "the account lacks the privilege SHOW VIEW for " + name.String()}, err
	}
	return &reachedTable{query: syntax.MySQLTokens(query)}, nil
}

func (l *Log) describeTriggers(ctx context.Context, name sqlconn.Table) (*reachedTable, error) {
	grants, err := sqlconn.FirstColumn(l.query(ctx, "SHOW GRANTS"))
	if err != nil || !serverfacts.ShowsTriggers(grants, name, l.ignoresCase()) {
		return &reachedTable{doubtIfWritten: "the account lacks the privilege TRIGGER, which shows the triggers of " + name.String()}, err
	}
	triggers, err := sqlconn.FirstColumn(l.rowsAbout(ctx, name, "trigger_name", "triggers", "event_object_schema", "event_object_table"))
	if err != nil {
		return nil, err
	}
	t := &reachedTable{}
	for _, trigger := range triggers {
		row, err := sqlconn.FirstRow(l.query(ctx, "SHOW CREATE TRIGGER "+quote(name.Schema)+"."+quote(trigger)))
		if err != nil {
			return nil, err
		}
		var modes, text string
		sqlconn.Scan(row, new(string), &modes, &text)
		s := syntax.MySQLTokens(text)
		// The meaning of a backslash, of a bracket and of a bare name depends on the mode.
		if strings.Contains(text, `\`) || strings.Contains(modes, "ORACLE") || strings.Contains(modes, "MSSQL") || !s.Has("EACH") {
			t.doubtIfWritten = "weft cannot read the trigger " + trigger
			break
		}
		t.triggers = append(t.triggers, s[s.Index("EACH")+1:])
	}
	return t, nil
}
