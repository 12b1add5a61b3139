package sqoop

import (
	"cmp"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// tableName stands for each table in the target of import-all-tables.
const tableName = "{table}"

// successMarker is the empty file with which an import ends, unless it appends.
const successMarker = "_SUCCESS"

// writeFiles sets the writer of an import into a folder.
func (t *translation) writeFiles(ctx context.Context, load *Load, columns []column) error {
	folder := load.Table
	if t.Tool == toolImportAll {
		folder = tableName
	}
	if t.has("warehouse-dir") {
		folder = strings.TrimSuffix(t.Options["warehouse-dir"], "/") + "/" + folder
	}
	path, err := t.site.Path(ctx, cmp.Or(t.Options["target-dir"], folder))
	if err != nil {
		return err
	}
	load.Writer = Side{"hdfs", Settings{"path": path, "writeMode": "nonConflict", "markerFile": successMarker}}
	switch {
	case t.appends():
		load.Writer.Settings["writeMode"] = "append"
		delete(load.Writer.Settings, "markerFile")
	case t.has("delete-target-dir"):
		load.Writer.Settings["writeMode"] = "overwrite"
	}
	if err := t.compress(load); err != nil {
		return err
	}
	if t.appends() {
		if err := t.keepDigitsOfFolder(ctx, path, columns); err != nil {
			return err
		}
	}
	if !t.has("as-parquetfile") {
		if err := t.writeText(load, columns); err != nil || !t.appends() {
			return err
		}
		return t.keepLayout(ctx, load.Writer.Settings, columns)
	}
	load.Writer.Settings["fileType"] = "parquet"
	for _, c := range columns {
		typ := t.parquetType(c)
		load.replace(c, t.typed(c, typ))
		if c.isInteger() || c.integerType != "" {
			load.setType(c, typ)
		}
	}
	return nil
}

func (c *Command) appends() bool {
	return c.has("append") || c.Options["incremental"] == "append"
}

func (c *Command) merges() bool {
	return c.has("merge-key") && c.Options["incremental"] == "lastmodified" && !c.appends()
}

// compress translates --compress and --compression-codec, which takes the class or the short name of a codec.
func (t *translation) compress(load *Load) error {
	class := t.Options["compression-codec"]
	codec := strings.ToLower(strings.TrimSuffix(strings.TrimPrefix(class, "org.apache.hadoop.io.compress."), "Codec"))
	switch codec {
	case "":
		if t.has("compress") && !t.has("as-parquetfile") && !t.has("hcatalog-table") {
			load.Writer.Settings["compress"] = "gzip"
		}
	case "default":
		load.Writer.Settings["compress"] = "deflate"
	case "none", "gzip", "bzip2", "deflate", "snappy", "lz4":
		load.Writer.Settings["compress"] = codec
	default:
		return refuse("--compression-codec", "use gzip, bzip2, deflate, snappy or lz4", "weft does not write %s", class)
	}
	return nil
}

// nullTexts returns what an import writes for NULL in a String, and in other columns.
func (t *translation) nullTexts(usual string) (ofString, ofOther string, err error) {
	if t.usesDump() { // mysqldump knows neither option
		usual = strings.Replace(usual, sqoopNull, "NULL", 1)
		return usual, usual, nil
	}
	if ofString, err = t.javaText("null-string", usual); err == nil {
		ofOther, err = t.javaText("null-non-string", usual)
	}
	return ofString, ofOther, err
}

// writeText sets the form of text files. The writer has one text for NULL, so expressions give the other.
func (t *translation) writeText(load *Load, columns []column) error {
	settings := load.Writer.Settings
	ofString, ofOther, err := t.nullTexts(sqoopNull)
	if err != nil {
		return err
	}
	settings["nullFormat"] = ofString
	if settings["fieldDelimiter"], err = t.character("fields-terminated-by", ","); err != nil {
		return err
	}
	if t.has("escaped-by") {
		settings["onDelimiter"] = "escape"
		if settings["escapeChar"], err = t.character("escaped-by", ""); err != nil {
			return err
		}
	}
	for _, c := range columns {
		expression, err := t.withoutDelimiters(c, t.text(c))
		if err != nil {
			return err
		}
		if !c.isString && ofOther != ofString {
			expression = orText(c, expression, ofOther)
		}
		load.replace(c, expression)
	}
	return nil
}

// parquetType returns the type that Sqoop gives a column in Parquet; "" for that of weft.
func (t *translation) parquetType(c column) string {
	switch {
	case c.integerType != "":
		return c.integerType
	case c.isString, c.Kind == plugins.KindDecimal:
		return "string"
	case c.isBoolean:
		return "boolean"
	case c.isInteger():
		return c.hiveInteger()
	case c.hasTimeOfDay() && (c.Scale > 3 || c.Scale == plugins.AnyScale):
		t.warn("--map-column-java "+c.Name+"=Long writes Sqoop's milliseconds", "column %s is a timestamp in Parquet, because Sqoop's bigint would lose its microseconds", c.Name)
	case c.isTime():
		return "bigint"
	}
	return ""
}

// typed returns the expression of a column whose target has this type of Hive.
func (t *translation) typed(c column, typ string) string {
	isDouble := typ == "double" || typ == "float"
	switch {
	case isText(typ) && t.text(c) != c.name():
		return t.text(c)
	case isText(typ) && c.Kind != plugins.KindString && c.Kind != plugins.KindJSON:
		return "cast(" + c.name() + " as string)"
	case typ == "boolean" && c.isBoolean && c.Kind == plugins.KindString:
		return "cast(" + c.name() + " as boolean)"
	case typ == "bigint" && c.isTime():
		return t.milliseconds(c)
	case isDouble && c.Kind == plugins.KindDecimal:
		return "cast(" + c.name() + " as " + typ + ")"
	case typ == "double" && c.Kind == plugins.KindFloat32: // 19.99 stays 19.99
		return "cast(cast(" + c.name() + " as string) as double)"
	}
	return c.name()
}

func isText(hiveType string) bool {
	return hiveType == "string" || strings.HasPrefix(hiveType, "varchar") || strings.HasPrefix(hiveType, "char")
}
