package mysql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

// This file reads and edits the statement that creates an object. It keeps all bytes that it need not change.

// objectText is such a statement, without its comments in the tokens.
type objectText struct {
	clause
	sqlMode string
}

// scanObject reads a statement as the server does under a sql_mode.
func scanObject(text, sqlMode string) objectText {
	var session loggedSession
	for name, bit := range map[string]uint64{"ANSI_QUOTES": modeANSIQuotes, "MSSQL": modeMSSQL, "NO_BACKSLASH_ESCAPES": modeNoBackslashEscapes} {
		if slices.Contains(strings.Split(sqlMode, ","), name) {
			session.sqlMode |= bit
		}
	}
	letters := []byte(text) // the scanner would cut a name at $, and take 2024db.t for a number
	for i, b := range letters {
		if b == '$' || b >= '0' && b <= '9' {
			letters[i] = 'x'
		}
	}
	var tokens []sqltext.Token
	for t := range session.syntax().Scan(string(letters)) {
		if t.Text = text[t.Offset : t.Offset+len(t.Text)]; t.Kind != sqltext.Comment {
			tokens = append(tokens, t)
		}
	}
	return objectText{clause{text, tokens}, sqlMode}
}

// isString reports whether token i is a string, and no name.
func (t objectText) isString(i int) bool {
	first := t.tokens[i].Text[0]
	return first == '\'' || first == '"' && !strings.Contains(t.sqlMode, "ANSI_QUOTES")
}

// definerClause returns DEFINER=`user`@`host`, and what follows it. The server puts it near the beginning.
func (t objectText) definerClause() (definer, rest clause) {
	for _, at := range []int{1, 4} { // ALGORITHM=MERGE may precede it
		if definer = t.skip(at); definer.is("DEFINER", "=") {
			rest = definer.skip(pick(definer.skip(3).is("@"), 5, 3)) // a role of MariaDB has no host
			return definer.upTo(rest), rest
		}
	}
	return clause{}, t.clause
}

func (t objectText) definer() (user, host string) {
	definer, _ := t.definerClause()
	return definer.skip(2).name(), definer.skip(4).name()
}

func (t objectText) withoutDefiner() objectText {
	definer, rest := t.definerClause()
	if definer.isEmpty() || rest.isEmpty() {
		return t
	}
	return scanObject(t.sql[:definer.tokens[0].Offset]+t.sql[rest.tokens[0].Offset:], t.sqlMode)
}

// after returns the text that follows the first of a word.
func (t objectText) after(word string) string {
	_, from := t.cut(word)
	return from.skip(1).text()
}

// withoutStatus returns the text of an event without ENABLE or DISABLE.
func (t objectText) withoutStatus() string {
	schedule, status := t.cut("ENABLE", "DISABLE")
	_, rest := status.cut("COMMENT", "DO")
	return schedule.text() + " " + rest.text()
}

// databaseNamed returns nil if the listing has no database of that name.
func (l *schemaLister) databaseNamed(name string) *database {
	i := slices.IndexFunc(l.databases, func(db *database) bool { return db.name == name || l.ignoresCase && strings.EqualFold(db.name, name) })
	if i < 0 {
		return nil
	}
	return l.databases[i]
}

// databaseAt returns the database that token i names before a dot; nil if it names none. In shop.id the first name may
// also be a table or an alias. If the statement has such a one, the second name decides.
func (l *schemaLister) databaseAt(t objectText, i int) *database {
	if !t.skip(i+1).is(".") || t.isString(i) || i > 0 && t.skip(i-1).is(".") {
		return nil
	}
	name := t.skip(i).name()
	db := l.databaseNamed(name)
	if db == nil || t.skip(i+3).is(".") || db.has(t.skip(i+2).name()) {
		return db
	}
	if strings.EqualFold(name, "new") || strings.EqualFold(name, "old") {
		return nil
	}
	for other := range t.tokens {
		if !t.isString(other) && !t.skip(other+1).is(".") && strings.EqualFold(t.skip(other).name(), name) {
			return nil
		}
	}
	return db
}

// renamed returns the text with other names for the databases of the listing. An empty name removes the dot too.
func (l *schemaLister) renamed(t objectText, nameOf func(*database) string) string {
	var text strings.Builder
	end := 0
	for i, token := range t.tokens {
		db := l.databaseAt(t, i)
		if db == nil || nameOf(db) == db.name {
			continue
		}
		text.WriteString(t.sql[end:token.Offset])
		end = token.Offset + len(token.Text)
		switch name := nameOf(db); {
		case name == "":
			end = t.tokens[i+1].Offset + 1
		case token.Kind == sqltext.Word && !quotes.IsExpression(name) && strings.ContainsAny(name, "_0123456789"): // few keywords have these
			text.WriteString(name)
		case token.Text[0] == '"':
			text.WriteString(sqltext.Quotes('"').Quote(name))
		default:
			text.WriteString(quote(name))
		}
	}
	return text.String() + t.sql[end:]
}

// databaseInStrings returns a renamed database whose objects a routine may use by PREPARE or EXECUTE; "" if there is none.
func (l *schemaLister) databaseInStrings(t objectText) string {
	isDynamic := slices.ContainsFunc(t.tokens, func(token sqltext.Token) bool { return strings.EqualFold(token.Text, "EXECUTE") })
	for i, token := range t.tokens {
		if !isDynamic || !t.isString(i) {
			continue
		}
		inner := scanObject(strings.ReplaceAll(token.Text[1:len(token.Text)-1], "'", " "), "ANSI_QUOTES")
		for at := range inner.tokens {
			if db := l.databaseAt(inner, at); db != nil && db.target != db.name {
				return db.name
			}
		}
	}
	return ""
}

// needsOfView returns the relations and the functions that a view uses, as far as they are in the listing.
func (l *schemaLister) needsOfView(own *database, t objectText) (needs []sqlschema.ID) {
	isRelation := false
	for rest := t.clause; !rest.isEmpty(); rest = rest.skip(1) {
		if rest.tokens[0].Kind != sqltext.Quoted {
			isRelation = rest.is("from") || rest.is("join") || rest.is("straight_join") || isRelation && rest.is("(")
			continue
		}
		db := own
		if rest.skip(1).is(".") {
			db, rest = l.databaseNamed(rest.name()), rest.skip(2)
		}
		switch name := rest.name(); {
		case db == nil || rest.skip(1).is("."):
		case isRelation && db.relations[name] != "":
			needs = append(needs, db.id(db.relations[name], name))
		case rest.skip(1).is("(") && slices.Contains(db.routines, [2]string{name, kindFunction}):
			needs = append(needs, db.id(kindFunction, name))
		}
		isRelation = false
	}
	return needs
}
