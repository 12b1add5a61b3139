package client

import (
	"slices"
	"strings"
)

// setQuery gives the source its query. It reports whether there is one, also in a setting. A query is one table.
func (b *copyBuilder) setQuery() (isQuery bool, err error) {
	s, key := b.source, ""
	if s.has("customSql") {
		key = "customSql"
	} else if s.has("query") && (s.has("partitionFilter") || s.has("splitPk")) { // Hive and ClickHouse; the query of a search index only filters
		key = "query"
	}
	isSetting := key != "" && slices.ContainsFunc(b.Reader, func(setting string) bool {
		return strings.HasPrefix(setting, "query=") || strings.HasPrefix(setting, key+"=")
	})
	isSelected := b.selectsTables()
	switch {
	case b.Query == "":
		return isSetting && !isSelected, nil
	case key == "":
		return false, usageError("--query", "use --where, --drop and --column", "%s cannot run SQL", s.plugin.Name)
	case isSetting:
		return false, usageError("--query", "remove one of them", "--reader has a query too")
	case isSelected:
		return false, usageError("--query", "remove --table, --exclude, --schema and --merge", "the query selects its own tables")
	case s.Table != "" || s.Schema != "":
		return false, usageError("--query", "end the URL of the source with its database", "the source names a table or a schema, which the query would ignore")
	}
	s.Settings[key] = strings.TrimRight(b.Query, "; \t\r\n")
	return true, nil
}
