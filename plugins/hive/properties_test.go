//go:build long

package hive

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/test/cluster"
)

// Each property of the list gives the rows of SELECT *, or is refused by its name.
func TestProperties(t *testing.T) {
	list, err := os.ReadFile("testdata/properties.txt")
	must(t, err)
	inBothHives(t, func(t *testing.T, w *world) {
		for _, kind := range []string{text, csvRows, jsonRows, orc, parquet, avro} {
			r := &randomTable{name: "t_" + kind, kind: kind, columns: []randomColumn{{"id", mustType("string")}}}
			row := "'café|a'"
			if kind != csvRows {
				r.columns = append(r.columns, randomColumn{"t", mustType("timestamp")}, randomColumn{"b", mustType("binary")})
				row += ", TIMESTAMP '2024-01-02 03:04:05', CAST('abc' AS binary)"
			}
			w.query(r.create(), "INSERT INTO "+r.name+" SELECT "+row)
			harmless := map[string]string{}
			for line := range strings.Lines(string(list)) {
				f := strings.Fields(strings.NewReplacer("refused"+string(w.hive.Version[0]), isRefused).Replace(line))
				if f[0] == "#" || f[1] == "-" || f[2] != kind {
					continue
				}
				key, value, read, write := f[0], strings.ReplaceAll(f[1], `\s`, " "), f[3], f[4]
				if read == "none" && write != isRefused {
					harmless[key] = value
				} else {
					w.tryProperties(r.name, map[string]string{key: value}, key, read == isRefused, write == isRefused)
				}
			}
			w.tryProperties(r.name, harmless, "", false, false)
		}
	})
}

// tryProperties sets properties for a while. A refusal must name the key or its value.
func (w *world) tryProperties(table string, more map[string]string, key string, refusesReading, refusesWriting bool) {
	t := w.table(table)
	before := maps.Clone(t.Parameters)
	maps.Copy(t.Parameters, more)
	must(w.t, w.client.AlterTable(w.t.Context(), t))
	names := func(text string) bool {
		return strings.Contains(text, key) || strings.Contains(text, "stored by "+strings.ToLower(more[key]))
	}
	if refusesReading {
		if _, err := w.readAll(table, ReaderConfig{}); err == nil || !names(err.Error()) {
			w.t.Errorf("reading %s with %v: %v", table, more, err)
		}
	} else if outcome, details := w.judge(table, ReaderConfig{InvalidAsNull: true}); outcome != equal {
		w.t.Errorf("%s with %v: %s: %s", table, more, outcome, details)
	}
	writing := writer{warehouse: warehouse{Address: &Address{}}, config: &WriterConfig{}}
	if _, err := writing.writableFormat(t); table != "t_avro" && ((err != nil) != refusesWriting || err != nil && !names(err.Error())) {
		w.t.Errorf("writing %s with %v: %v", table, more, err)
	}
	t.Parameters = before
	must(w.t, w.client.AlterTable(w.t.Context(), t))
}

// Tables with a history or with loose values are read as Hive shows them.
func TestTablesAsHiveShowsThem(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		dir := t.TempDir()
		file := func(name, content string) string {
			must(t, os.MkdirAll(dir+"/"+name[:strings.LastIndexByte(name, '/')], 0o755))
			must(t, os.WriteFile(dir+"/"+name, []byte(content), 0o644))
			return "'file://" + dir + "/" + name + "'"
		}
		lines := func(table, columns, clause, content string) string {
			file(table+"/rows", content)
			return fmt.Sprintf("CREATE EXTERNAL TABLE %s (%s) %s LOCATION 'file://%s/%[1]s'", table, columns, clause, dir)
		}
		const commas, lazy = "ROW FORMAT DELIMITED FIELDS TERMINATED BY ','", "ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe' "
		record := func(fields string) string { return `{"type": "record", "name": "r", "fields": [` + fields + `]}` }
		withoutScheme := func(url string) string { return strings.Replace(url, "file://", "", 1) } // Hive 4.2 takes no schema from file://
		w.query(
			"CREATE TABLE grown STORED AS AVRO TBLPROPERTIES ('avro.schema.literal'='"+record(`{"name": "id", "type": "int"}`)+"')", "INSERT INTO grown VALUES (1)",
			"ALTER TABLE grown SET TBLPROPERTIES ('avro.schema.literal'='none', 'avro.schema.url'="+withoutScheme(file("schema/grown", record(
				`{"name": "number", "aliases": ["id"], "type": "long"}, {"name": "tax", "type": ["null", "int"], "default": null}, {"name": "Unit", "type": "string", "default": "kg"}`)))+")",
			"CREATE TABLE replaced (d date, phone string, s struct<a:int,b:int>) STORED AS ORC",
			"INSERT INTO replaced SELECT DATE '0001-01-01', '555', named_struct('a', 1, 'b', 2)",
			"SET metaconf:hive.metastore.disallow.incompatible.col.type.changes=false",
			"ALTER TABLE replaced REPLACE COLUMNS (d date, email string, s struct<b:int,c:int>)",
			"CREATE TABLE later (name string, city string) PARTITIONED BY (dt string)",
			"LOAD DATA LOCAL INPATH "+file("load/rows", "ann,rome\n")+" INTO TABLE later PARTITION (dt='1')",
			"ALTER TABLE later SET SERDEPROPERTIES ('field.delim'=',')", "ALTER TABLE later CHANGE city city string FIRST",
			lines("loose", "m decimal(10,2), n int, d date, v varchar(2)", commas, "0.30000000000000004,1.0,2024-01-02 03:04:05,abc\nnull,null,null,a\n"),
			lines("formats", "t timestamp", lazy+"WITH SERDEPROPERTIES ('timestamp.formats'='yyyy/MM/dd HH:mm:ss,millis')", "2024/01/02 03:04:05\n1704164645123\n"),
			lines("backslash", "a string, b int", `ROW FORMAT DELIMITED FIELDS TERMINATED BY '\\'`, "a\\1\n"),
			lines("broken", "s string, b binary", lazy+"WITH SERDEPROPERTIES ('serialization.encoding'='GBK')", "a\xe9 b\x01a\xe9 b!\nc\xe9\n"),
			lines("zoned", "t "+localZoneType, "", "2024-01-02 03:04:05.0 Asia/Shanghai\n"),
			lines("latin", "a string", "ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.OpenCSVSerde' WITH SERDEPROPERTIES ('serialization.encoding'='ISO-8859-1')", "caf\xe9\n"))
		for _, table := range []string{"grown", "replaced", "later", "loose", "formats", "backslash", "broken", "zoned", "latin"} {
			if outcome, details := w.judge(table, ReaderConfig{}); outcome != equal {
				t.Errorf("%s: %s: %s", table, outcome, details)
			}
		}
		loose, err := w.readAll("loose", ReaderConfig{})
		must(t, err)
		var changes []string
		for _, a := range loose.adjusted {
			changes = append(changes, a.Column+" "+a.Change)
		}
		w.want(changes, "m rounded to 2 places", "n cut to an integer", "d cut to a date", "v cut to 2 characters", "m read as NULL", "n read as NULL", "d read as NULL")
	})
}

// Hive shows no rows of a table that only Spark understands, so the advice must not be a copy in Hive.
func TestAdviceForTablesOfSpark(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	dir := "file://" + t.TempDir()
	_, err := w.client.EnsureTable(t.Context(), &metastore.Table{Database: w.database, Name: "t", Parameters: map[string]string{"spark.sql.sources.provider": parquet},
		Storage: metastore.Text(dir+"/t-__PLACEHOLDER__", ",", []metastore.Column{{Name: "col", Type: "array<string>"}}, map[string]string{"path": dir + "/t"})})
	must(t, err)
	if _, err := w.readAll("t", ReaderConfig{}); err == nil || !strings.Contains(err.Error(), `hdfs plugin: "path": "`+dir+`/t"`) {
		t.Errorf("got %v", err)
	}
}
