package hive

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
)

const quotes = sqltext.Quotes('`')

func quoteName(name string) string { return quotes.Quote(name) }

func quoteTable(t *metastore.Table, suffix string) string {
	return quoteName(t.Database) + "." + quoteName(t.Name+suffix)
}

func (a *Address) quotedName() string { return quoteName(a.database) + "." + quoteName(a.name) }

func quoteText(s string) string {
	var b strings.Builder
	for _, c := range s {
		switch {
		case c == '\'' || c == '\\':
			b.WriteString(`\` + string(c))
		case c < ' ' || c == ';' || c == '$': // Hive replaces ${name} even in a literal
			fmt.Fprintf(&b, `\%03o`, c)
		default:
			b.WriteRune(c)
		}
	}
	return "'" + b.String() + "'"
}

// copyStatement copies a table or view into a table that weft can read.
func copyStatement(t *metastore.Table) string {
	return fmt.Sprintf("CREATE TABLE %s STORED AS ORC TBLPROPERTIES ('transactional'='false') AS SELECT * FROM %s", quoteTable(t, "_copy"), quoteTable(t, ""))
}

// readWorkaround says how to get the rows of a table that weft cannot read.
func readWorkaround(t *metastore.Table) string {
	return "read a copy that Hive makes: " + copyStatement(t)
}

// sparkWorkaround says how to use a table of Spark, of which Hive shows no rows.
func sparkWorkaround(t *metastore.Table, provider string) string {
	workaround := fmt.Sprintf("Hive cannot read it either: read a copy that Spark makes, with TIMESTAMP in place of TIMESTAMP_NTZ: CREATE TABLE %s STORED AS PARQUET AS SELECT * FROM %s",
		quoteTable(t, "_copy"), quoteTable(t, ""))
	if path := t.Storage.Parameters["path"]; path != "" && slices.Contains([]string{orc, parquet, avro}, provider) {
		return fmt.Sprintf(`%s; or use its folder with the hdfs plugin: "path": %q, "fileType": %q`, workaround, path, provider)
	}
	return workaround
}

// loadWorkaround says how to fill a table that weft cannot write. The helper table goes with its files, so that no night
// inserts the rows of an earlier one. Hive 2 cannot overwrite a transactional table.
func (w *writer) loadWorkaround(t *metastore.Table) string {
	var first, setting, clause string
	verb := "INTO"
	switch {
	case w.config.mode != filetarget.Overwrite:
	case t.Transactional():
		first = " delete the rows that it replaces,"
	default:
		verb = "OVERWRITE"
	}
	if len(t.PartitionKeys) > 0 {
		setting, clause = "SET hive.exec.dynamic.partition.mode=nonstrict; ", " PARTITION ("+nameList(t.PartitionKeys)+")"
	}
	return fmt.Sprintf("load %s_load instead with the writer's create=managed,%s and run in Hive: %sINSERT %s TABLE %s%s SELECT %s FROM %s; DROP TABLE %[8]s",
		t, first, setting, verb, quoteTable(t, ""), clause, nameList(slices.Concat(t.Storage.Columns, t.PartitionKeys)), quoteTable(t, "_load"))
}

func nameList(columns []metastore.Column) string {
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = quoteName(c.Name)
	}
	return strings.Join(names, ", ")
}

// createStatement is the DDL of a new table.
func createStatement(t *metastore.Table, fileType string) string {
	kind := "EXTERNAL TABLE"
	if t.Kind == metastore.Managed {
		kind = "TABLE"
	}
	lines := []string{fmt.Sprintf("CREATE %s %s (\n  %s)", kind, quoteTable(t, ""), columnList(t.Storage.Columns, ",\n  "))}
	if len(t.PartitionKeys) > 0 {
		lines = append(lines, "PARTITIONED BY ("+columnList(t.PartitionKeys, ", ")+")")
	}
	if fileType == text {
		fileType = "textfile"
		lines = append(lines, "ROW FORMAT SERDE "+quoteText(t.Storage.Serializer), "WITH SERDEPROPERTIES "+propertyList(t.Storage.Parameters))
	}
	lines = append(lines, "STORED AS "+strings.ToUpper(fileType))
	if t.Storage.Location != "" {
		lines = append(lines, "LOCATION "+quoteText(t.Storage.Location))
	}
	if len(t.Parameters) > 0 {
		lines = append(lines, "TBLPROPERTIES "+propertyList(t.Parameters))
	}
	return strings.Join(lines, "\n")
}

func columnList(columns []metastore.Column, separator string) string {
	list := make([]string, len(columns))
	for i, c := range columns {
		if list[i] = quoteName(c.Name) + " " + c.Type; c.Comment != "" {
			list[i] += " COMMENT " + quoteText(c.Comment)
		}
	}
	return strings.Join(list, separator)
}

func propertyList(properties map[string]string) string {
	var list []string
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		list = append(list, quoteText(key)+"="+quoteText(properties[key]))
	}
	return "(" + strings.Join(list, ", ") + ")"
}
