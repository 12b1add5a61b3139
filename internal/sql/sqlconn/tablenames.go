package sqlconn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// OwnPrefix begins the names of the tables that weft creates for itself.
const OwnPrefix = "_weft_"

// IsOwn reports whether a table is one of weft's own.
func IsOwn(name string) bool { return strings.HasPrefix(strings.ToLower(name), OwnPrefix) }

var plainName = lazyregexp.New(`^\w+$`)

// Exact returns the entry of the setting table that means this table and no other. fold is how the job's
// dialect rewrites names without quotes; it may be nil.
func (s System) Exact(t Table, fold func(string) string) string {
	write := func(name string) string {
		if plainName().MatchString(name) && (fold == nil || fold(name) == name) {
			return name
		}
		return s.Quotes.Quote(name)
	}
	if t.Schema == "" {
		return write(naming.EscapeRanges(t.Name))
	}
	return write(t.Schema) + "." + write(naming.EscapeRanges(t.Name))
}

// HasTables reports whether the settings name a table or querySql.
func (s *Servers) HasTables() bool {
	return len(s.Table) > 0 || slices.ContainsFunc(s.Connection, func(c Connection) bool { return len(c.Table)+len(c.QuerySQL) > 0 })
}

// SetTables returns the edits that give all servers these entries of the setting table.
func (s *Servers) SetTables(entries []string) plugins.Edits {
	if len(s.Connection) == 0 {
		return plugins.Edits{"/table": entries}
	}
	edits := plugins.Edits{}
	for i := range s.Connection {
		edits[fmt.Sprintf("/connection/%d/table", i)] = entries
	}
	return edits
}

// Naming is how a writer derives the names of its targets.
type Naming struct {
	// Schema is the writer's setting schema, if it has one.
	Schema string
	// FoldSetting is how the job's dialect rewrites names without quotes. FoldName gives the name of a source the
	// usual case of the target. Both may be nil.
	FoldSetting, FoldName func(string) string
}

// TargetOf replaces {table} and {schema} in the writer's table. It returns the edits, and the target. Its Schema is
// empty if the settings name none.
func (s *Servers) TargetOf(system System, n Naming, source plugins.Table) (edits plugins.Edits, t Table, err error) {
	var connection Connection
	if len(s.Connection) > 0 {
		connection = s.Connection[0]
	}
	entries := connection.Table
	if len(entries) == 0 {
		entries = s.Table
	}
	if len(entries) > 1 || len(s.Connection) > 1 {
		return nil, t, Fatal("", plugins.ReasonConfig, "name one server and one table, such as ods_{table}", "the writer names several targets")
	}
	template, schema := "{table}", cmp.Or(connection.Schema, n.Schema)
	if len(entries) == 1 {
		template = strings.TrimSpace(entries[0])
	}
	parts, err := system.splitName(foldTemplate(template, n.FoldSetting), false)
	if err != nil {
		return nil, t, Fatal("", plugins.ReasonConfig, "", "the writer's table: %w", err)
	}
	if len(parts) == 1 && schema != "" {
		parts = append([]string{strings.Trim(foldTemplate(schema, n.FoldSetting), `"`)}, parts...)
	}
	if source.Schema == "" && strings.Contains(strings.Join(parts, "."), "{schema}") {
		return nil, t, Fatal("", plugins.ReasonConfig, "leave {schema} out", "the source has no schemas")
	}
	fold := n.FoldName
	if fold == nil {
		fold = func(name string) string { return name }
	}
	fill := strings.NewReplacer("{table}", fold(source.Name), "{schema}", fold(source.Schema))
	for i := range parts {
		parts[i] = fill.Replace(parts[i])
	}
	if t.Name = parts[len(parts)-1]; len(parts) > 1 {
		t.Schema = parts[len(parts)-2]
	}
	entry := system.Exact(t, n.FoldSetting)
	if len(parts) == 3 {
		if t.Schema == "" { // database..table
			entry = "." + entry
		}
		entry = system.Quotes.Quote(parts[0]) + "." + entry
	}
	edits = s.SetTables([]string{entry})
	if len(s.Connection) > 0 && len(s.Table) > 0 {
		edits["/table"] = nil
	}
	if strings.Contains(n.Schema, "{") {
		edits["/schema"] = nil
	}
	if strings.Contains(connection.Schema, "{") {
		edits["/connection/0/schema"] = nil
	}
	return edits, t, nil
}

// FirstDatabase returns the database of the first server.
func (s *Servers) FirstDatabase(system System) string {
	urls := s.URL
	if len(s.Connection) > 0 {
		urls = s.Connection[0].JdbcURL
	}
	for _, text := range urls {
		if t, err := system.ParseURL(text); err == nil {
			return cmp.Or(t.Database, s.Database)
		}
	}
	return s.Database
}

var foldedPlaceholders = strings.NewReplacer("{TABLE}", "{table}", "{SCHEMA}", "{schema}")

// foldTemplate folds a name, but not its placeholders.
func foldTemplate(template string, fold func(string) string) string {
	if fold == nil {
		return template
	}
	return foldedPlaceholders.Replace(fold(template))
}
