package mysql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// shownSyntax is that of SHOW CREATE TABLE. Strings have escapes under every sql_mode. Names stand in double quotes
// under ANSI_QUOTES.
var shownSyntax = sqltext.Syntax{
	Quotes:      "'\"`",
	Escapes:     func(sql string, start int) bool { return sql[start] == '\'' },
	LineComment: func(string) bool { return false },
}

// clause is a part of a statement.
type clause struct {
	sql    string
	tokens []sqltext.Token
}

// text returns the clause as it is written.
func (c clause) text() string {
	if len(c.tokens) == 0 {
		return ""
	}
	last := c.tokens[len(c.tokens)-1]
	return c.sql[c.tokens[0].Offset : last.Offset+len(last.Text)]
}

// is reports whether the clause begins with these words.
func (c clause) is(words ...string) bool {
	return len(c.tokens) >= len(words) &&
		slices.EqualFunc(c.tokens[:len(words)], words, func(t sqltext.Token, word string) bool { return strings.EqualFold(t.Text, word) })
}

func (c clause) skip(n int) clause { return clause{c.sql, c.tokens[min(n, len(c.tokens)):]} }

// cut splits the clause before the first of the words that stands outside parentheses.
func (c clause) cut(words ...string) (before, from clause) {
	depth := 0
	for i, t := range c.tokens {
		if t.Text == ")" {
			depth--
		}
		if depth <= 0 && slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(t.Text, word) }) {
			return clause{c.sql, c.tokens[:i]}, c.skip(i)
		}
		if t.Text == "(" {
			depth++
		}
	}
	return c, clause{}
}

// group returns the content of the first parentheses, and what follows them.
func (c clause) group() (inner, rest clause) {
	_, from := c.cut("(")
	inner, rest = from.cut(")")
	return inner.skip(1), rest.skip(1)
}

// list splits the clause at commas.
func (c clause) list() []clause {
	var list []clause
	for len(c.tokens) > 0 {
		item, rest := c.cut(",")
		list, c = append(list, item), rest.skip(1)
	}
	return list
}

// name returns the name with which the clause begins.
func (c clause) name() string {
	if len(c.tokens) == 0 {
		return ""
	}
	text := c.tokens[0].Text
	if c.tokens[0].Kind == sqltext.Quoted {
		text, _ = sqltext.Quotes(text[0]).Unquote(text)
	}
	return text
}

func (c clause) names() []string {
	var names []string
	for _, item := range c.list() {
		names = append(names, item.name())
	}
	return names
}

var unescaper = strings.NewReplacer(`''`, `'`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "\r", `\0`, "\x00", `\Z`, "\x1a")

// unescape returns the value of a string that SHOW CREATE TABLE has written.
func unescape(quoted string) string { return unescaper.Replace(quoted[1 : len(quoted)-1]) }

// readCreateTable adds the defaults, keys and indexes of a statement to d, which has the columns.
func readCreateTable(d *sqlread.TableDefinition, statement string) {
	body, options := clause{statement, slices.Collect(shownSyntax.Scan(statement))}.group()
	for _, item := range body.list() {
		name := ""
		if item.is("CONSTRAINT") {
			name, item = item.skip(1).name(), item.skip(2)
		}
		switch {
		case item.is("PRIMARY", "KEY"):
			// A key that is unique in a prefix is also unique in the whole value.
			parts, _ := item.group()
			if d.Key = parts.names(); strings.HasSuffix(parts.text(), "WITHOUT OVERLAPS") {
				d.Key = nil
				d.Omit("primary key: it has a period")
			}
		case item.is("KEY"):
			readIndex(d, "", item.skip(1))
		case item.skip(1).is("KEY") && !item.is("FOREIGN"):
			readIndex(d, strings.ToLower(item.name()), item.skip(2))
		case item.is("FOREIGN", "KEY"):
			d.ForeignKeys = append(d.ForeignKeys, readForeignKey(name, d.Schema, item))
		case item.is("CHECK"):
			d.Omit("check constraint %s: weft copies no checks", name)
		case item.is("PERIOD", "FOR"):
		default:
			if c := d.Column(item.name()); c != nil {
				readColumn(c, item.skip(1))
			}
		}
	}
	_, counter := options.cut("AUTO_INCREMENT")
	for _, c := range d.Declared {
		if c.Identity != nil {
			c.Identity.Next = counter.skip(2).name()
		}
	}
}

// readColumn reads what follows the name of a column.
func readColumn(c *sqlread.DeclaredColumn, item clause) {
	if _, from := item.cut("DEFAULT"); len(from.tokens) > 1 {
		value, _ := from.skip(1).cut("ON", "COMMENT", "CHECK", "INVISIBLE", "AUTO_INCREMENT", "WITHOUT", "WITH")
		value.tokens = slices.DeleteFunc(slices.Clone(value.tokens), func(t sqltext.Token) bool { return t.Kind == sqltext.Comment })
		if len(value.tokens) > 0 {
			setDefault(c, value)
		}
	}
	if _, check := item.cut("CHECK"); len(check.tokens) > 0 {
		condition, _ := check.group()
		if condition.is("json_valid", "(") && len(condition.tokens) == 4 && c.Type == "longtext" && c.Collation == "utf8mb4_bin" {
			c.Type, c.Collation = "json", "" // MariaDB stores the type in this form
		} else {
			c.Omit("check constraint", "weft copies no checks")
		}
	}
}

// readIndex reads what follows KEY. kind is the word before it: "unique", "fulltext" or "spatial".
func readIndex(d *sqlread.TableDefinition, kind string, item clause) {
	index := plugins.Index{Name: item.name(), Unique: kind == "unique", Method: pick(kind == "unique", "", kind)}
	parts, options := item.group()
	if strings.Contains(options.text(), "WITH PARSER") {
		d.Omit("index %s: it has a parser", index.Name)
		return
	}
	for _, part := range parts.list() {
		c := plugins.IndexColumn{Name: part.name(), Descending: strings.HasSuffix(part.text(), " DESC")}
		if part.is("(") || d.Column(c.Name) == nil {
			d.Omit("index %s: it has an expression", index.Name)
			return
		}
		if length, _ := part.group(); index.Method == "" {
			c.Prefix, _ = strconv.Atoi(length.text()) // 0 without one
		}
		index.Columns = append(index.Columns, c)
	}
	d.Indexes = append(d.Indexes, index)
}

// readForeignKey reads FOREIGN KEY (a) REFERENCES schema.table (b) ON DELETE CASCADE.
func readForeignKey(name, schema string, item clause) plugins.ForeignKey {
	columns, rest := item.group()
	table := rest.skip(1)
	if table.skip(1).is(".") {
		schema, table = table.name(), table.skip(2)
	}
	references, rest := table.group()
	key := plugins.ForeignKey{Name: name, Columns: columns.names(), Schema: schema, Table: table.name(), References: references.names()}
	for rest.is("ON") {
		action, next := rest.skip(2).cut("ON")
		*pick(rest.is("ON", "DELETE"), &key.OnDelete, &key.OnUpdate) = sqlread.ReferentialAction(action.text())
		rest = next
	}
	return key
}
