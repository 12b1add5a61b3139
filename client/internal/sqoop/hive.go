package sqoop

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// hiveName returns the database and the name of the table in Hive. table is the name in the source.
func (t *translation) hiveName(table string) (database, name string) {
	database, name = t.Options["hive-database"], cmp.Or(t.Options["hive-table"], table)
	if t.has("hcatalog-table") {
		database, name = t.Options["hcatalog-database"], t.Options["hcatalog-table"]
	}
	if before, after, ok := strings.Cut(name, "."); ok && database == "" {
		database, name = before, after
	}
	return strings.ToLower(cmp.Or(database, "default")), strings.ToLower(name)
}

// partition returns the static partition keys and their values.
func (t *translation) partition() (keys, values []string, err error) {
	keys, values = t.list("hcatalog-partition-keys"), t.list("hcatalog-partition-values")
	if t.has("hive-partition-key") {
		keys, values = []string{t.Options["hive-partition-key"]}, []string{t.Options["hive-partition-value"]}
	}
	if len(keys) != len(values) {
		return nil, nil, refuse("--hcatalog-partition-values", "give one value for each key", "it has %d values for %d keys", len(values), len(keys))
	}
	return keys, values, nil
}

// writeHive sets the writer of --hive-import and --hcatalog-table.
func (t *translation) writeHive(ctx context.Context, load *Load, columns []column) error {
	database, name := t.hiveName(load.Table)
	table, err := t.site.HiveTable(ctx, database, name)
	if err != nil {
		return err
	}
	if t.Tool == toolImportAll {
		name = tableName
	}
	load.Writer = Side{"hive", Settings{"table": database + "." + name}}
	if err := t.setHiveTable(ctx, load); err != nil {
		return err
	}
	targets, err := t.matchColumns(load, columns, table)
	if err != nil {
		return err
	}
	chosen, err := t.chosenTypes(columns)
	if err != nil {
		return err
	}
	for i, c := range columns {
		if c.isBoolean && c.Kind == plugins.KindString && isText(targets[i].Type) && chosen[c.Name] == "" && isCreatedByWeft(table) {
			c = c.inDigits() // a STRING that weft has created for a BIT(1) of PostgreSQL holds digits
		}
		typ := cmp.Or(chosen[c.Name], t.hiveType(c))
		if load.Writer.Settings["create"] != "never" {
			load.setType(c, typ)
		}
		typ = cmp.Or(targets[i].Type, typ)
		if losesDigits(c, typ) && t.writesText(table) {
			listed, _ := load.Writer.Settings["allDigits"].([]string)
			load.Writer.Settings["allDigits"] = append(listed, strings.ToLower(cmp.Or(targets[i].Name, c.Name)))
		}
		expression, err := t.hiveValue(c, typ, table)
		if err != nil {
			return err
		}
		load.replace(c, expression)
	}
	return nil
}

// createHiveTable translates the tool of that name into an import without rows.
func (t *translation) createHiveTable(ctx context.Context) error {
	database, name := t.hiveName(t.Options["table"])
	switch table, err := t.site.HiveTable(ctx, database, name); {
	case err != nil:
		return err
	case table != nil && t.has("create-hive-table"):
		return refuse("--create-hive-table", "remove it, or drop the table", "table %s exists", table)
	}
	if err := t.importOne(ctx); err != nil {
		return err
	}
	load := &t.job.Load
	load.Writer.Settings["onDelimiter"] = "dirty" // the table gets no escape character, because LOAD DATA will bring files without escapes
	if key := t.Options["hive-partition-key"]; key != "" {
		load.Writer.Settings["partition"] = []string{key}
		load.replace(column{Column: plugins.Column{Name: key}}, "cast('' as string)")
	}
	return nil
}

// setHiveTable says how the table is created and loaded. It does not ask whether the table exists, because a failed run
// may have created it.
func (t *translation) setHiveTable(ctx context.Context, load *Load) (err error) {
	settings := load.Writer.Settings
	keys, values, err := t.partition()
	if err != nil {
		return err
	}
	for i := range keys {
		keys[i] += "=" + values[i]
	}
	if len(keys) > 0 {
		settings["partition"] = keys
	}
	if err := t.compress(load); err != nil {
		return err
	}
	if t.has("hcatalog-table") && !t.has("create-hcatalog-table") {
		settings["create"] = "never"
		return nil
	}
	settings["create"] = "managed"
	settings["createWith"] = []string{"comments"}
	settings["schemaChange"] = "ignore"
	switch mustBeNew := t.RefusesRows(); {
	case mustBeNew && t.has("incremental"):
		t.job.Setting["requireEmptyTarget"] = true
	case mustBeNew:
		settings["writeMode"] = "nonConflict"
	case t.has("hive-overwrite"):
		settings["writeMode"] = "overwrite"
	}
	if t.has("external-table-dir") {
		settings["create"] = "external"
		if settings["location"], err = t.site.Path(ctx, t.Options["external-table-dir"]); err != nil {
			return err
		}
	}
	switch {
	case t.has("hcatalog-table"):
		return t.setStorage(settings)
	case t.has("as-parquetfile"):
		settings["fileType"] = "parquet"
		return nil
	}
	delimiter := "\x01"
	if t.has("lines-terminated-by") || t.has("escaped-by") { // with any delimiter of its own, a command loses all of Hive's
		delimiter = ","
	}
	settings["fileType"] = "text"
	settings["fieldDelimiter"], err = t.character("fields-terminated-by", delimiter)
	return err
}

var storageStanza = lazyregexp.New(`(?i)^\s*stored\s+as\s+(orc|parquet|text)(?:file)?(?:\s+tblproperties\s*\(\s*["']([\w.]+)["']\s*=\s*["'](\w+)["']\s*\))?\s*$`)

// setStorage translates --hcatalog-storage-stanza. Sqoop's default is RCFile, which weft does not write.
func (t *translation) setStorage(settings Settings) error {
	m := storageStanza().FindStringSubmatch(cmp.Or(t.Options["hcatalog-storage-stanza"], "stored as orc"))
	if m == nil {
		return refuse("--hcatalog-storage-stanza", "create the table in Hive, and remove --create-hcatalog-table",
			"weft understands only stored as orc, parquet or textfile, with at most one of tblproperties")
	}
	settings["fileType"] = strings.ToLower(m[1])
	if m[2] != "" {
		settings["properties"] = Settings{m[2]: m[3]}
	}
	return nil
}

// matchColumns returns the column of an existing table for each of the source. Sqoop's text goes into the columns by
// position. HCatalog and Parquet match names.
func (t *translation) matchColumns(load *Load, columns []column, table *metastore.Table) ([]metastore.Column, error) {
	targets := make([]metastore.Column, len(columns))
	if table == nil {
		return targets, nil
	}
	stored, byName := table.Storage.Columns, t.has("hcatalog-table") || t.has("as-parquetfile")
	if byName {
		stored = slices.Concat(stored, table.PartitionKeys)
	}
	var names []string
	isRenamed := false
	for i, c := range columns {
		place := slices.IndexFunc(stored, func(s metastore.Column) bool { return strings.EqualFold(s.Name, c.Name) })
		switch {
		case byName && place >= 0:
			targets[i] = stored[place]
		case !byName && place >= 0 && place != i:
			return nil, refuse("table "+table.String(), "select the columns in the order of that table, with --columns or --query",
				"column %s is number %d in the source and number %d in Hive, so Sqoop would load it into another column", c.Name, i+1, place+1)
		case !byName && i < len(stored):
			targets[i], isRenamed = stored[i], isRenamed || place < 0
			if place < 0 && strings.EqualFold(columns[0].Name, stored[0].Name) { // a table with names of its own needs no warning
				t.warn("if it is another column, list the columns with --columns or --query", "column %s goes into %s of table %s, by its position as in Sqoop", c.Name, stored[i].Name, table)
			}
		case load.Writer.Settings["schemaChange"] != nil:
			t.warn("add it to that table in Hive", "table %s has no column for %s, so its values are left out", table, c.Name)
		}
		names = append(names, cmp.Or(targets[i].Name, c.Name))
	}
	if isRenamed {
		load.Writer.Settings["column"] = names
	}
	return targets, nil
}

var hiveMapping = lazyregexp.New(`(?:[^,(]|\([^)]*\))+`)

// chosenTypes returns the types of --map-column-hive by the names of the columns. A comma in a type may be written as %2C.
func (t *translation) chosenTypes(columns []column) (map[string]string, error) {
	chosen := map[string]string{}
	for _, pair := range hiveMapping().FindAllString(t.Options["map-column-hive"], -1) {
		name, typ, _ := strings.Cut(strings.TrimSpace(pair), "=")
		typ, err := url.PathUnescape(typ)
		i := slices.IndexFunc(columns, func(c column) bool { return strings.EqualFold(c.Name, name) })
		if i < 0 || typ == "" || err != nil {
			return nil, refuse("--map-column-hive", "write COLUMN=TYPE for columns of the source", "%q is not that", pair)
		}
		chosen[columns[i].Name] = strings.ToLower(typ)
	}
	return chosen, nil
}

// The numbers of decimal digits that a double and a float always keep.
const doubleDigits, floatDigits = 15, 6

// losesDigits reports whether a type of Hive may round the decimals of a column.
func losesDigits(c column, typ string) bool {
	kept := map[string]int{"double": doubleDigits, "float": floatDigits}[typ]
	return kept > 0 && c.Kind == plugins.KindDecimal && (c.Precision == 0 || c.Precision > kept)
}

// writesText reports whether --hive-import puts delimited text into the folder of the table, which may not exist yet.
// Sqoop writes all digits there, whatever the type of a column is, and an export of the folder returns them.
func (t *translation) writesText(table *metastore.Table) bool {
	if t.has("hcatalog-table") || t.has("as-parquetfile") {
		return false
	}
	return table == nil || isDelimitedText(table) && !table.Transactional()
}

// hiveType returns the type that Sqoop gives a new column. It is "" for weft's type, where that of Sqoop loses values.
func (t *translation) hiveType(c column) string {
	isCatalog := t.has("hcatalog-table")
	switch {
	case t.has("as-parquetfile"):
		return t.parquetType(c)
	case c.isTime():
		return "string"
	case c.isBoolean:
		return "boolean"
	case c.Kind == plugins.KindInt64 && c.Length == 1 && !isCatalog:
		return "tinyint"
	case c.isInteger():
		return c.hiveInteger()
	case !isCatalog && (c.isFloat() || c.Kind == plugins.KindDecimal && c.Precision > 0 && c.Precision <= doubleDigits):
		return "double"
	case c.Kind == plugins.KindString || c.Kind == plugins.KindJSON:
		return "string"
	}
	return ""
}

// hiveValue returns the expression that gives a column of this type the value which Hive shows after Sqoop.
func (t *translation) hiveValue(c column, typ string, table *metastore.Table) (string, error) {
	if typ == "double" && losesDigits(c, typ) {
		t.warn("give it the type DECIMAL in Hive", "column %s is a DOUBLE in Hive, which keeps only %d of its digits", c.Name, doubleDigits)
	}
	if t.has("as-parquetfile") {
		return t.typed(c, typ), nil
	}
	expression := t.typed(c, typ)
	if losesDigits(c, typ) && t.writesText(table) {
		expression = c.name()
	}
	expression, err := t.withoutDelimiters(c, expression)
	if err != nil || t.has("hcatalog-table") {
		return expression, err
	}
	ofString, marker, err := t.nullTexts(hiveNull)
	if c.isString {
		marker = ofString
	}
	if marker == hiveNull || table != nil && isNullMarker(table, marker) || !c.Nullable {
		return expression, err
	}
	_, notNumber := strconv.ParseFloat(marker, 64)
	switch isNumber := c.isInteger() || c.isFloat() || c.Kind == plugins.KindDecimal; {
	case isText(typ):
		return orText(c, expression, marker), err
	case typ != "boolean" && isNumber && notNumber == nil:
		return fmt.Sprintf("coalesce(%s, %s)", expression, textLiteral(marker)), err
	}
	return expression, err // Hive shows NULL for a text that is not of the column's type
}

// isNullMarker reports whether a table declares a text as its own for NULL.
func isNullMarker(table *metastore.Table, text string) bool {
	marker, ok := property(table, nullProperty)
	return ok && marker == text
}
