package dirtytable

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// SplitName splits "database.table". The default database is "default".
func SplitName(name string) (database, table string, err error) {
	database, table, found := strings.Cut(name, ".")
	if !found {
		database, table = "default", name
	}
	for _, part := range []string{database, table} {
		if part == "" || strings.Trim(strings.ToLower(part), "abcdefghijklmnopqrstuvwxyz0123456789_") != "" {
			return "", "", fmt.Errorf("table %q: want database.table, of letters, digits and underscores", name)
		}
	}
	return strings.ToLower(database), strings.ToLower(table), nil
}

// query returns the query for the rows of one run.
func query(table, day, job, run string) string {
	return fmt.Sprintf("SELECT * FROM %s WHERE `dt` = %s AND `job` = %s AND `run_id` = %s", quoted(table), literal(day), literal(job), literal(run))
}

// quoted quotes "database.table" for HiveQL. Either part may be a reserved word or begin
// with a digit.
func quoted(table string) string { return "`" + strings.ReplaceAll(table, ".", "`.`") + "`" }

// literal is a text literal of HiveQL.
func literal(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, "'", `\'`, "\n", `\n`, "\r", `\r`).Replace(text) + "'"
}

// statements returns the DDL that creates the table and the partition.
func statements(table, location, day, job, folder string) []string {
	var columns, keys []string
	for _, c := range Columns() {
		columns = append(columns, fmt.Sprintf("`%s` %s", c.Name, c.Type))
	}
	for _, c := range PartitionKeys() {
		keys = append(keys, fmt.Sprintf("`%s` %s", c.Name, c.Type))
	}
	return []string{
		fmt.Sprintf("CREATE EXTERNAL TABLE IF NOT EXISTS %s (%s) PARTITIONED BY (%s) ROW FORMAT DELIMITED FIELDS TERMINATED BY '\\001' ESCAPED BY '\\\\' "+
			"STORED AS TEXTFILE LOCATION %s", quoted(table), strings.Join(columns, ", "), strings.Join(keys, ", "), literal(location)),
		fmt.Sprintf("ALTER TABLE %s ADD IF NOT EXISTS PARTITION (`dt` = %s, `job` = %s) LOCATION %s", quoted(table), literal(day), literal(job), literal(folder)),
	}
}

// table returns the table's definition for the metastore.
func table(database, name, owner, location string) *metastore.Table {
	return &metastore.Table{Database: database, Name: name, Owner: owner,
		Parameters: map[string]string{"comment": "rows that weft runs refused for their own content", "external.table.purge": "false"},
		Storage: metastore.Text(location, string(rune(delimiter)), Columns(),
			map[string]string{"escape.delim": string(rune(escape)), "serialization.escape.crlf": "true", "serialization.null.format": nullMarker}),
		PartitionKeys: PartitionKeys()}
}

// checkTable checks that an existing table has the expected format and partition keys, and begins
// with the expected columns in order.
func checkTable(t *metastore.Table) error {
	compare := func(what string, want, got []metastore.Column, exact bool) error {
		if len(got) < len(want) || exact && len(got) != len(want) {
			return fmt.Errorf("table %s has %d %s, the rows have %d", t, len(got), what, len(want))
		}
		for i := range want {
			if !strings.EqualFold(want[i].Name, got[i].Name) {
				return fmt.Errorf("table %s has %q among its %s where the rows have %q", t, got[i].Name, what, want[i].Name)
			}
		}
		return nil
	}
	if t.Transactional() {
		return fmt.Errorf("table %s is transactional (ACID), and dirty rows need an external table", t)
	}
	if t.Storage.Parameters["field.delim"] != string(rune(delimiter)) || t.Storage.Parameters["escape.delim"] != string(rune(escape)) ||
		!strings.HasSuffix(t.Storage.Serializer, ".LazySimpleSerDe") {
		return fmt.Errorf("table %s is not text with fields separated by \\001 and escaped by a backslash", t)
	}
	if err := compare("columns", Columns(), t.Storage.Columns, false); err != nil {
		return err
	}
	return compare("partition keys", PartitionKeys(), t.PartitionKeys, true)
}
