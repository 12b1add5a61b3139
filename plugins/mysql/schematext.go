package mysql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// This file reads and edits the statement that creates an object. It keeps all bytes that it need not change.

// objectText is such a statement, without its comments in the tokens.
type objectText struct {
	sqltext.Tokens
	sql, sqlMode string
}

// scanObject reads a statement as the server does under a sql_mode.
func scanObject(text, sqlMode string) objectText {
	var bits uint64
	for name, bit := range map[string]uint64{"ANSI_QUOTES": serverfacts.ModeANSIQuotes, "MSSQL": serverfacts.ModeMSSQL, "NO_BACKSLASH_ESCAPES": serverfacts.ModeNoBackslashEscapes} {
		if slices.Contains(strings.Split(sqlMode, ","), name) {
			bits |= bit
		}
	}
	own := serverfacts.SyntaxUnder(bits)
	own.Letters = "$0123456789" // otherwise the scanner would cut a name at $, and take 2024db.t for a number
	return objectText{own.Tokens(text), text, sqlMode}
}

// isString reports whether token i is a string, and no name.
func (t objectText) isString(i int) bool {
	first := t.Tokens[i].Text[0]
	return first == '\'' || first == '"' && !strings.Contains(t.sqlMode, "ANSI_QUOTES")
}

// definerClause returns DEFINER=`user`@`host`, and what follows it. The server puts it near the beginning.
func (t objectText) definerClause() (definer, rest sqltext.Tokens) {
	for _, at := range []int{1, 4} { // ALGORITHM=MERGE may precede it
		if definer = t.From(at); definer.HasPrefix("DEFINER", "=") {
			rest = definer.From(pick.If(definer.From(3).HasPrefix("@"), 5, 3)) // a role of MariaDB has no host
			return definer.UpTo(rest), rest
		}
	}
	return nil, t.Tokens
}

func (t objectText) definer() (user, host string) {
	definer, _ := t.definerClause()
	return definer.From(2).Name(), definer.From(4).Name()
}

func (t objectText) withoutDefiner() objectText {
	definer, rest := t.definerClause()
	if definer.IsEmpty() || rest.IsEmpty() {
		return t
	}
	return scanObject(t.sql[:definer[0].Offset]+t.sql[rest[0].Offset:], t.sqlMode)
}

// after returns the text that follows the first of a word.
func (t objectText) after(word string) string {
	_, from := t.Cut(word)
	return from.From(1).Text()
}

// withoutStatus returns the text of an event without ENABLE or DISABLE.
func (t objectText) withoutStatus() string {
	schedule, status := t.Cut("ENABLE", "DISABLE")
	_, rest := status.Cut("COMMENT", "DO")
	return schedule.Text() + " " + rest.Text()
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
	if !t.From(i+1).HasPrefix(".") || t.isString(i) || i > 0 && t.From(i-1).HasPrefix(".") {
		return nil
	}
	name := t.From(i).Name()
	db := l.databaseNamed(name)
	if db == nil || t.From(i+3).HasPrefix(".") || db.has(t.From(i+2).Name()) {
		return db
	}
	if strings.EqualFold(name, "new") || strings.EqualFold(name, "old") {
		return nil
	}
	for other := range t.Tokens {
		if !t.isString(other) && !t.From(other+1).HasPrefix(".") && strings.EqualFold(t.From(other).Name(), name) {
			return nil
		}
	}
	return db
}

// renamed returns the text with other names for the databases of the listing. An empty name removes the dot too.
func (l *schemaLister) renamed(t objectText, nameOf func(*database) string) string {
	var text strings.Builder
	end := 0
	for i, token := range t.Tokens {
		db := l.databaseAt(t, i)
		if db == nil || nameOf(db) == db.name {
			continue
		}
		text.WriteString(t.sql[end:token.Offset])
		end = token.Offset + len(token.Text)
		switch name := nameOf(db); {
		case name == "":
			end = t.Tokens[i+1].Offset + 1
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
	isDynamic := t.Has("EXECUTE")
	for i, token := range t.Tokens {
		if !isDynamic || !t.isString(i) {
			continue
		}
		inner := scanObject(strings.ReplaceAll(token.Text[1:len(token.Text)-1], "'", " "), "ANSI_QUOTES")
		for at := range inner.Tokens {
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
	for rest := t.Tokens; !rest.IsEmpty(); rest = rest.From(1) {
		if rest[0].Kind != sqltext.Quoted {
			isRelation = rest.HasPrefix("from") || rest.HasPrefix("join") || rest.HasPrefix("straight_join") || isRelation && rest.HasPrefix("(")
			continue
		}
		db := own
		if rest.From(1).HasPrefix(".") {
			db, rest = l.databaseNamed(rest.Name()), rest.From(2)
		}
		switch name := rest.Name(); {
		case db == nil || rest.From(1).HasPrefix("."):
		case isRelation && db.relations[name] != "":
			needs = append(needs, db.id(db.relations[name], name))
		case rest.From(1).HasPrefix("(") && slices.Contains(db.routines, [2]string{name, kindFunction}):
			needs = append(needs, db.id(kindFunction, name))
		}
		isRelation = false
	}
	return needs
}
