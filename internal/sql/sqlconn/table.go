package sqlconn

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/naming"
)

// Table names a table. An empty schema means the session's own.
type Table struct {
	Schema, Name string
	// Pattern is true if Name is a regular expression for whole table names in the schema.
	Pattern bool
}

// String returns the name for people, without quotes.
func (t Table) String() string {
	if t.Schema == "" {
		return t.Name
	}
	return t.Schema + "." + t.Name
}

// Quoted returns the name for SQL.
func (t Table) Quoted(q sqltext.Quotes) string {
	if t.Schema == "" {
		return q.Quote(t.Name)
	}
	return q.Quote(t.Schema) + "." + q.Quote(t.Name)
}

// ParseTables reads one entry of the setting table: name, schema.name, either
// part in quotes or not, with groups such as [0-31] in the name expanded, or a
// pattern such as user_[0-9]+. schema is that of names without one.
func (s System) ParseTables(text, schema string) ([]Table, error) {
	isPattern := s.isPattern(text)
	parts, err := s.splitName(text, isPattern)
	if err != nil {
		return nil, err
	}
	if len(parts) > 1 {
		schema = parts[len(parts)-2]
	}
	if isPattern {
		name := parts[len(parts)-1]
		if _, err := regexp.Compile(name); err != nil {
			return nil, fmt.Errorf("table %s is no pattern: %w", text, err)
		}
		return []Table{{Schema: schema, Name: name, Pattern: true}}, nil
	}
	names, err := naming.ExpandRanges(parts[len(parts)-1])
	if err != nil {
		return nil, fmt.Errorf("table %s: %w", text, err)
	}
	list := make([]Table, len(names))
	for i := range names {
		list[i] = Table{Schema: schema, Name: names[i]}
	}
	return list, nil
}

// Matches reports whether the name of a table is one of a pattern's.
func (t Table) Matches(name string) bool {
	found, err := regexp.MatchString("^(?:"+t.Name+")$", name)
	return err == nil && found
}

// splitName splits a name at unquoted dots. In a pattern, a dot before a quantifier is not a
// separator.
func (s System) splitName(text string, isPattern bool) ([]string, error) {
	var parts []string
	var part strings.Builder
	unclosed := false
	for i := 0; i < len(text) && !unclosed; i++ {
		switch c := text[i]; {
		case s.opensName(text, i):
			name, length := s.Quotes.CutName(text[i:])
			part.WriteString(name)
			i, unclosed = i+length-1, length == 0
		case c == '.' && !(isPattern && i+1 < len(text) && strings.IndexByte("+*?{", text[i+1]) >= 0):
			parts = append(parts, part.String())
			part.Reset()
		default:
			part.WriteByte(c)
		}
	}
	parts = append(parts, part.String())
	if s.ThreePartNames && len(parts) == 3 && parts[0] != "" && parts[2] != "" && !unclosed { // database..table has the default schema
		return parts, nil
	}
	if len(parts) > 2 && strings.Contains(text, " ") {
		return nil, fmt.Errorf("%q is no table name: a reader takes a join or subquery as a whole SELECT in querySql, in place of table", text)
	}
	if !unclosed && len(parts) == 2 && parts[0] != "" && parts[1] == "" {
		return nil, fmt.Errorf("%q is no table name: to name a schema in a URL, end it with a slash, as in %s/", text, parts[0])
	}
	if unclosed || len(parts) > 2 || slices.Contains(parts, "") {
		return nil, fmt.Errorf("%q is no table name: write %s if there is a point in a name", text, s.TableForm)
	}
	return parts, nil
}

// splitList splits a text at the commas outside of quoted names.
func (s System) splitList(text string) []string {
	var list []string
	for i := 0; i < len(text); i++ {
		if s.opensName(text, i) {
			_, length := s.Quotes.CutName(text[i:])
			i += max(length-1, 0)
		} else if text[i] == ',' {
			list, text, i = append(list, text[:i]), text[i+1:], -1
		}
	}
	return append(list, text)
}

// opensName reports whether a quoted name begins at byte i. A bracket within a name begins a
// group: t_[0-31].
func (s System) opensName(text string, i int) bool {
	return s.Quotes.Opens(text[i]) && (text[i] != '[' || i == 0 || text[i-1] == '.')
}

// isPattern reports whether an entry of the setting table is a regular expression.
func (s System) isPattern(text string) bool {
	for i := range len(text) {
		if s.opensName(text, i) {
			return false
		}
	}
	return naming.IsRegexp(text)
}

// useDatabase takes the database from a name of three parts, for the targets that have none.
func (s System) useDatabase(text string, targets []Target) error {
	parts, err := s.splitName(text, s.isPattern(text))
	if err != nil || len(parts) < 3 {
		return err
	}
	for i := range targets {
		t := &targets[i]
		if t.Database = cmp.Or(t.Database, parts[0]); !strings.EqualFold(t.Database, parts[0]) {
			return fmt.Errorf("table %s is in database %s, but the connection is to %s: give each database a connection of its own", text, parts[0], t.Database)
		}
	}
	return nil
}

// ShortList joins the first names for a hint, and counts the others.
func ShortList(names []string) string {
	const shown = 12
	if len(names) > shown {
		return strings.Join(names[:shown], ", ") + fmt.Sprintf(" and %d more", len(names)-shown)
	}
	return strings.Join(names, ", ")
}
