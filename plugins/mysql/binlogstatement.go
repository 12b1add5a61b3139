package mysql

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/changelog"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// loggedStatement is the unread part of a statement in the log. weft only finds out which tables it may have changed.
type loggedStatement []sqltext.Token

// scanStatement drops comments, except those that the server executes.
func scanStatement(syntax sqltext.Syntax, text string) (s loggedStatement) {
	for t := range syntax.Scan(strings.ReplaceAll(text, "$", dollar)) {
		switch {
		case t.Kind != sqltext.Comment:
			s = append(s, t)
		case strings.HasPrefix(t.Text, "/*!") || strings.HasPrefix(t.Text, "/*M!"):
			_, inner, _ := strings.Cut(strings.TrimSuffix(t.Text, "*/"), "!")
			s = append(s, scanStatement(syntax, strings.TrimLeft(inner, "0123456789"))...)
		}
	}
	return s
}

// dollar stands for $ while a statement is scanned, because MySQL takes it for a letter.
const dollar = "\uffff"

// index returns the place of the first of some words, or -1.
func (s loggedStatement) index(words ...string) int {
	return slices.IndexFunc(s, func(t sqltext.Token) bool { return slices.Contains(words, strings.ToUpper(t.Text)) })
}

func (s loggedStatement) has(words ...string) bool { return s.index(words...) >= 0 }

// skip reports whether the statement has begun with one of the words.
func (s *loggedStatement) skip(words ...string) bool {
	if len(*s) == 0 || !(*s)[:1].has(words...) {
		return false
	}
	*s = (*s)[1:]
	return true
}

func (s *loggedStatement) identifier() string {
	if len(*s) == 0 {
		return ""
	}
	t := (*s)[0]
	if *s = (*s)[1:]; t.Kind == sqltext.Quoted {
		closing := t.Text[len(t.Text)-1:]
		t.Text = strings.ReplaceAll(t.Text[1:len(t.Text)-1], closing+closing, closing)
	} else if first, rest, ok := strings.Cut(t.Text, "."); ok && t.Kind == sqltext.Word { // the scanner takes 2024db.t for a number
		t.Text, *s = first, slices.Concat(loggedStatement{{Kind: sqltext.Symbol, Text: "."}}, scanStatement(syntax, rest), *s)
	}
	return strings.ReplaceAll(t.Text, dollar, "$")
}

// name reads the name of a table, whose default schema is given.
func (s *loggedStatement) name(database string) (schema, name string) {
	for s.skip("IF", "NOT", "EXISTS", ".") {
	}
	if name = s.identifier(); s.skip(".") {
		return name, s.identifier()
	}
	return database, name
}

const statementGap = "the log has a statement in place of its rows (binlog_format), and a trigger may have changed any table"

func (w *windowReader) addStatement(database string, s loggedStatement) error {
	switch whole := s; {
	case len(s) == 0, s.skip("COMMIT", "SAVEPOINT", "RELEASE", "GRANT", "REVOKE", "FLUSH", "OPTIMIZE", "INSTALL", "UNINSTALL"):
	case s.skip("SET"):
		if s.skip("STATEMENT") && s.has("FOR") {
			return w.addStatement(database, s[s.index("FOR")+1:])
		} else if !s.skip("PASSWORD", "DEFAULT") {
			w.gapInAll(statementGap)
		}
	case s.skip("ANALYZE") && s.skip("TABLE", "TABLES"):
	case s.skip("ROLLBACK"):
		w.gapInTransaction("the log has rows that were rolled back")
	case s.skip("XA"):
		w.addXA(s)
	case s.skip("TRUNCATE"):
		s.skip("TABLE")
		w.change.Op, w.change.Before, w.change.After = changelog.Truncate, nil, nil
		return w.add(w.tableAt(&s, database))
	case s.skip("CREATE", "ALTER", "DROP", "RENAME", "REPAIR"):
		w.addDefinition(database, whole)
	default:
		// Managed servers write their heartbeats as statements. The tables of mysql have no triggers.
		if !s.skip("INSERT") || !s.skip("INTO") || s.identifier() != "mysql" || !s.skip(".") {
			w.gapInAll(statementGap)
		}
	}
	return nil
}

// tableAt reads a name, and returns its table; nil if that does not matter.
func (w *windowReader) tableAt(s *loggedStatement, database string) *loggedTable {
	schema, name := s.name(database)
	if !utf8.ValidString(schema + name) {
		w.gapInAll("the log has a statement that names a table in another character set")
	}
	return w.log.tables[w.log.nameOf(schema, name)]
}

// addXA notices the commit of a transaction whose rows an earlier window had.
func (w *windowReader) addXA(s loggedStatement) {
	verb, id := strings.ToUpper(s.identifier()), ""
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

func (w *windowReader) addDefinition(database string, s loggedStatement) {
	at := s.index(objectKinds...)
	if at < 0 {
		w.gapInAll("the log has a statement that weft does not know")
		return
	}
	head, rest := s[:at+1], s[at+1:]
	why := "the log has " + strings.ToUpper(s[0].Text+" "+s[at].Text) + ", which may have changed its rows"
	switch {
	case head.has("DATABASE", "SCHEMA") && head.has("DROP", "REPLACE"):
		_, dropped := rest.name("")
		for name, t := range w.log.tables {
			if strings.EqualFold(name.Schema, dropped) || !utf8.ValidString(dropped) {
				w.gap(t, why)
			}
		}
	case head.has("CREATE") && head.has("TABLE", "TEMPORARY") && rest.has("SELECT"):
		w.gapInAll(statementGap)
	case head.has("UNIQUE") && rest.has("ON"):
		rest = rest[rest.index("ON")+1:]
		w.addUniqueKey(w.tableAt(&rest, database))
	case !head.has("TABLE", "TABLES"):
	case head.has("CREATE"):
		if head.has("REPLACE") {
			w.gap(w.tableAt(&rest, database), why)
		}
	case head.has("ALTER"):
		if t := w.tableAt(&rest, database); head.has("IGNORE") || !rest.keepsRows() {
			w.gap(t, why)
		} else if rest.has("UNIQUE") {
			w.addUniqueKey(t)
		}
		if at := rest.index("TABLE"); at >= 0 { // one that is exchanged with a partition
			rest = rest[at+1:]
			w.gap(w.tableAt(&rest, database), why)
		}
	default:
		for len(rest) > 0 {
			w.gap(w.tableAt(&rest, database), why)
		}
	}
}

func (w *windowReader) addUniqueKey(t *loggedTable) {
	for _, place := range w.places[t] {
		w.sink.Unordered(place, "a unique key was created, so two rows may have had it before")
	}
}

// keepsRows reports whether the clauses of ALTER TABLE leave all values and the places of all columns as they are.
func (s loggedStatement) keepsRows() bool {
	depth, start := 0, 0
	for i, t := range s {
		switch {
		case t.Kind == sqltext.Unterminated:
			return false
		case t.Text == "(":
			depth++
		case t.Text == ")":
			depth--
		case t.Text == "," && depth == 0:
			if !s[start:i].isHarmlessClause() {
				return false
			}
			start = i + 1
		}
	}
	return s[start:].isHarmlessClause()
}

func (s loggedStatement) isHarmlessClause() bool {
	switch {
	case s.skip("ALGORITHM", "LOCK", "COMMENT", "AUTO_INCREMENT", "FORCE", "ENABLE", "DISABLE"):
		return len(s) <= 2
	case s.skip("DROP", "RENAME"):
		return s.skip("INDEX", "KEY")
	case !s.skip("ADD"):
		return false
	case s.skip("INDEX", "KEY", "FULLTEXT", "SPATIAL", "UNIQUE", "PARTITION"):
		return true
	}
	for rest := s; rest.has("DEFAULT"); {
		if rest = rest[rest.index("DEFAULT")+1:]; !rest.skip("NULL") {
			return false
		}
	}
	return !s.has("NOT", "FIRST", "AFTER", "AS", "AUTO_INCREMENT", "SERIAL", "PRIMARY", "KEY", "SYSTEM", "PERIOD", "REFERENCES") && (!s.has("TIMESTAMP") || s.has("NULL"))
}
