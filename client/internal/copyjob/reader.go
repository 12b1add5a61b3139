package copyjob

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

func (b *Builder) setReader() error {
	if err := b.setFileFlags(); err != nil {
		return err
	}
	s := b.From
	switch {
	case b.After != "" && b.Incremental == "":
		return apierror.Usage("--after", "", "it needs --incremental")
	case b.Incremental != "" && !s.Has("increColumn"):
		return apierror.Usage("--incremental", "select the new rows with --where, and add --append", "%s cannot find new rows by a column", s.Provider.Name)
	case b.hasTables && strings.Contains(b.Incremental, "."):
		if err := b.setIncrements(); err != nil {
			return err
		}
	case b.Incremental != "":
		s.Settings["increColumn"] = strings.TrimPrefix(b.Incremental, s.Table+".")
		if b.After != "" {
			s.Settings["startLocation"] = b.After
		}
	}
	if b.Where != "" && s.Has("where") {
		s.Settings["where"] = b.Where
	} else if b.Where != "" {
		b.transformOf("").where = b.Where
	}
	if b.To.TakesDocuments && s.Has("documents") && !b.needsColumns() {
		s.SetDefault("documents", true)
	}
	if err := s.SetAll(b.Reader); err != nil {
		return err
	}
	b.filterPartitionsByWhere()
	return nil
}

// needsColumns reports whether the copy refers to single fields of its rows, or keeps other fields of the target.
func (b *Builder) needsColumns() bool {
	namesField := func(setting string) bool {
		key, _, _ := strings.Cut(setting, "=")
		return slices.Contains([]string{"column", "flatten", "fieldTypes", "dateOrder", "nullValues", "decimalSeparator", "idColumn", "replaceKey", "writeMode"}, key)
	}
	return b.Mode == plugins.LoadUpsert || b.Mode == plugins.LoadSync || b.Where != "" || b.SnakeCase || len(b.TableWhere)+len(b.Drop)+len(b.Mask)+len(b.Columns)+len(b.Keep)+len(b.Rename) > 0 ||
		len(b.Key) > 0 && !slices.Equal(b.Key, []string{"_id"}) || slices.ContainsFunc(slices.Concat(b.Reader, b.Writer), namesField)
}

// setQuery gives the source its query. It reports whether there is one, also in a setting. A query is one table.
func (b *Builder) setQuery() (isQuery bool, err error) {
	s, key := b.From, ""
	if s.Has("customSql") {
		key = "customSql"
	} else if s.Has("query") && (s.Has("partitionFilter") || s.Has("splitPk")) { // Hive and ClickHouse; the query of a search index only filters
		key = "query"
	}
	isSetting := key != "" && slices.ContainsFunc(b.Reader, func(setting string) bool {
		return strings.HasPrefix(setting, "query=") || strings.HasPrefix(setting, key+"=")
	})
	isSelected := b.SelectsTables()
	switch {
	case b.Query == "":
		return isSetting && !isSelected, nil
	case key == "":
		return false, apierror.Usage("--query", "use --where, --drop and --column", "%s cannot run SQL", s.Provider.Name)
	case isSetting:
		return false, apierror.Usage("--query", "remove one of them", "--reader has a query too")
	case isSelected:
		return false, apierror.Usage("--query", "remove --table, --exclude, --schema and --merge", "the query selects its own tables")
	case s.Table != "" || s.Schema != "":
		return false, apierror.Usage("--query", "end the URL of the source with its database", "the source names a table or a schema, which the query would ignore")
	}
	s.Settings[key] = strings.TrimRight(b.Query, "; \t\r\n")
	return true, nil
}

// filterPartitionsByWhere gives Where to the reader's partitionFilter if it names a column that the reader's list leaves
// out. A transform sees only the listed columns.
func (b *Builder) filterPartitionsByWhere() {
	s := b.From
	condition, err := expr.Parse(b.Where)
	listed := listedColumns(s.Settings["column"])
	if b.Where == "" || err != nil || !s.Has("partitionFilter") || len(listed) == 0 || listed[0] == "*" {
		return
	}
	isLeftOut := func(name string) bool { return !slices.Contains(listed, strings.ToLower(name)) }
	if !slices.ContainsFunc(condition.Columns(), isLeftOut) {
		return
	}
	filter := b.Where
	if given, _ := s.Settings["partitionFilter"].(string); given != "" {
		filter = "(" + given + ") and (" + filter + ")"
	}
	s.Settings["partitionFilter"] = filter
	b.transformOf("").where = ""
}

// listedColumns returns the names in a list of names or objects, in lower case.
func listedColumns(setting any) (names []string) {
	var entries []json.RawMessage
	if setting == nil || json.Unmarshal([]byte(jobtext.Format(setting, "")), &entries) != nil {
		return nil
	}
	for _, entry := range entries {
		var column struct{ Name string }
		if json.Unmarshal(entry, &column.Name) != nil && json.Unmarshal(entry, &column) != nil {
			return nil
		}
		names = append(names, strings.ToLower(strings.Trim(column.Name, "`")))
	}
	return names
}
