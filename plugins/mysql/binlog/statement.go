package binlog

import (
	"cmp"
	"context"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins/cdc"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// This file finds out which tables a statement in the log may have changed.

// windowStatements is what a rangeReader has learned from statements. The zero value is ready.
type windowStatements struct {
	followed      map[*loggedTable]*followedTable
	reached       map[sqlconn.Table]*reachedTable
	redefinitions redefinitions
}

// statementOrigin says where and how a statement has run.
type statementOrigin struct {
	database string
	sqlMode  uint64
	// position is the end of its event. The offset is 0 inside of a compressed transaction.
	position logPosition
	// isGhostSwap says that it has the comment of gh-ost.
	isGhostSwap bool
}

// withoutSettings splits SET STATEMENT ... FOR.
func withoutSettings(s sqltext.Tokens) (statement, settings sqltext.Tokens) {
	if rest := s; rest.Skip("SET") && rest.Skip("STATEMENT") && rest.Has("FOR") {
		statement, inner := withoutSettings(rest[rest.Index("FOR")+1:])
		return statement, append(inner, rest[:rest.Index("FOR")]...)
	}
	return s, nil
}

func (w *rangeReader) addStatement(ctx context.Context, origin statementOrigin, s sqltext.Tokens) error {
	s, settings := withoutSettings(s)
	if settings.Has("SQL_MODE") {
		origin.sqlMode = origin.sqlMode&^serverfacts.ModesStrict | serverfacts.ModePadChar
	}
	switch whole := s; {
	case len(s) == 0, s.Skip("COMMIT", "SAVEPOINT", "RELEASE", "GRANT", "REVOKE", "FLUSH", "OPTIMIZE", "INSTALL", "UNINSTALL"):
	case s.Skip("SET") && s.Skip("PASSWORD", "DEFAULT"):
	case s.Skip("ANALYZE") && s.Skip("TABLE", "TABLES"):
	case s.Skip("ROLLBACK"):
		w.gapInTransaction("the log has rows that were rolled back")
	case s.Skip("XA"):
		w.addXA(s)
	case s.Skip("TRUNCATE"):
		s.Skip("TABLE")
		return w.addTruncate(ctx, w.nameAt(&s, origin.database))
	case whole.Begins("CREATE", "ALTER", "DROP", "RENAME", "REPAIR"):
		return w.addDefinition(ctx, origin, whole)
	case s.Begins("INSERT", "REPLACE", "UPDATE", "DELETE", "SELECT"):
		return w.addRowStatement(ctx, origin, s)
	default:
		w.gapInAll(statementGap + ", which weft cannot read")
	}
	return nil
}

// nameAt reads the name of a table.
func (w *rangeReader) nameAt(s *sqltext.Tokens, database string) sqlconn.Table {
	return w.checkedName(s.ReadTable(database))
}

func (w *rangeReader) checkedName(schema, name string) sqlconn.Table {
	if !utf8.ValidString(schema + name) {
		w.gapInAll("the log has a statement that names a table in another character set")
	}
	return w.log.nameOf(schema, name)
}

// gapAt is gap for any table that a statement names.
func (w *rangeReader) gapAt(name sqlconn.Table, why string) {
	w.forgetShadow(name)
	w.gap(w.log.tables[name], why)
}

// addTruncate notes that TRUNCATE does not reach the shadow tables.
func (w *rangeReader) addTruncate(ctx context.Context, name sqlconn.Table) error {
	if err := w.noteTruncated(ctx, name); err != nil {
		return err
	}
	w.forgetShadow(name)
	t := w.log.tables[name]
	if t != nil {
		clear(w.followed(t).shadows)
	}
	w.change.Op, w.change.Before, w.change.After = cdc.Truncate, nil, nil
	return w.add(t)
}

// addXA notices the commit of a transaction whose rows an earlier log range had.
func (w *rangeReader) addXA(s sqltext.Tokens) {
	verb, id := strings.ToUpper(s.ReadName()), ""
	for _, t := range s {
		id += t.Text
	}
	if verb == "COMMIT" && !w.prepared[id] {
		w.gapInAll(xaGap)
	}
	if delete(w.prepared, id); verb == "END" {
		w.prepared[id] = true
	}
}

// objectKinds are the words that say what a statement defines.
var objectKinds = strings.Fields("TABLE TABLES DATABASE SCHEMA INDEX VIEW TRIGGER PROCEDURE FUNCTION PACKAGE EVENT USER ROLE SEQUENCE SERVER " +
	"TABLESPACE INSTANCE REFERENCE RESOURCE TEMPORARY")

func (w *rangeReader) addDefinition(ctx context.Context, origin statementOrigin, s sqltext.Tokens) error {
	clear(w.merges.engines)
	if w.mayConcern(origin.database, s) {
		w.sink.Redefined()
	}
	at := s.Index(objectKinds...)
	if at < 0 {
		w.gapInAll("the log has a statement that weft does not know")
		return nil
	}
	head, rest, database := s[:at+1], s[at+1:], origin.database
	why := "the log has " + strings.ToUpper(s[0].Text+" "+s[at].Text) + ", which may have changed its rows"
	switch {
	case head.Has("DATABASE", "SCHEMA") && head.Has("DROP", "REPLACE"):
		_, dropped := rest.ReadTable("")
		for name, t := range w.log.tables {
			if strings.EqualFold(name.Schema, dropped) || !utf8.ValidString(dropped) {
				w.gap(t, why)
			}
		}
	case head.Has("TRIGGER") && head.Has("DROP"):
		w.addDroppedTrigger(database, rest)
	case head.Has("TRIGGER"):
		w.addCreatedTrigger(database, rest)
	case head.Has("CREATE") && head.Has("TABLE", "TEMPORARY"):
		rest.Skip("TABLE")
		name := w.nameAt(&rest, database)
		if head.Has("REPLACE") && head.Has("TABLE") {
			w.gapAt(name, why)
		}
		if rest.Has("SELECT") {
			w.gapAt(name, statementGap)
			return w.addRowStatement(ctx, origin, rest[rest.Index("SELECT"):])
		}
		w.addCreatedTable(database, name, rest)
	case head.Has("UNIQUE") && rest.Has("ON"):
		rest = rest[rest.Index("ON")+1:]
		name := w.nameAt(&rest, database)
		w.forgetShadow(name)
		w.addUniqueKey(w.log.tables[name])
	case head.Has("INDEX") && head.Has("DROP") && rest.Has("`PRIMARY`", `"PRIMARY"`) && rest.Has("ON"):
		rest = rest[rest.Index("ON")+1:]
		w.gapAt(w.nameAt(&rest, database), "its primary key was dropped")
	case !head.Has("TABLE", "TABLES"):
	case head.Has("ALTER"):
		return w.addAlter(origin, rest, head.Has("IGNORE"), why)
	default:
		names := listedNames(rest, database)
		for i, name := range names {
			names[i] = w.checkedName(name.Schema, name.Name)
		}
		if head.Has("RENAME") && w.swap(origin, names) {
			names = names[1:3]
		}
		for _, name := range names {
			w.gapAt(name, why)
		}
	}
	return nil
}

// listedNames returns the tables of DROP, RENAME or REPAIR. It takes their options for names too.
func listedNames(s sqltext.Tokens, database string) (names []sqlconn.Table) {
	for len(s) > 0 {
		if !s.Skip(",", "TO") {
			schema, name := s.ReadTable(database)
			names = append(names, sqlconn.Table{Schema: schema, Name: name})
		}
	}
	return names
}

// addAlter takes ALTER TABLE from the name of the table on.
func (w *rangeReader) addAlter(origin statementOrigin, s sqltext.Tokens, ignoresErrors bool, why string) error {
	name := w.nameAt(&s, origin.database)
	if isAll, err := w.addPartitionChange(w.log.tables[name], s); isAll || err != nil {
		return err
	}
	w.alterShadow(origin, name, s)
	if ignoresErrors {
		w.gapAt(name, why)
	} else if t := w.log.tables[name]; t != nil {
		w.alter(t, origin, s, why)
	}
	if at := s.Index("TABLE"); at >= 0 { // one that is exchanged with a partition
		other := s[at+1:]
		w.gapAt(w.nameAt(&other, origin.database), why)
	}
	for _, clause := range s.Items() {
		if clause.Skip("RENAME") && !clause.Begins("COLUMN", "INDEX", "KEY") {
			clause.Skip("TO", "AS")
			w.gapAt(name, why)
			w.gapAt(w.nameAt(&clause, origin.database), why)
		}
	}
	return nil
}

func (w *rangeReader) addUniqueKey(t *loggedTable) {
	if t == nil {
		return
	}
	w.followed(t).shape.noteUniqueKey()
	for _, place := range w.places[t] {
		w.sink.Unordered(place, "a unique key was created, so two rows may have had it before")
	}
}

// mayConcern reports whether a definition may have created or altered a table or another object in a schema that is read.
func (w *rangeReader) mayConcern(database string, s sqltext.Tokens) bool {
	if s.Has("TEMPORARY") || !s.Has("TABLE", "TABLES", "INDEX", "VIEW", "DATABASE", "SCHEMA", "PROCEDURE", "FUNCTION", "PACKAGE", "SEQUENCE", "TRIGGER", "EVENT") {
		return false
	}
	isNamed := map[string]bool{strings.ToLower(database): true}
	for len(s) > 0 {
		rest := s
		isNamed[strings.ToLower(cmp.Or(rest.ReadName(), database))] = true
		s = s[1:]
	}
	for name := range w.log.tables {
		if isNamed[strings.ToLower(name.Schema)] {
			return true
		}
	}
	return false
}
