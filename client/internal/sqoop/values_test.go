package sqoop

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// The names of a file of each writer.
const ofWeft, ofSqoop, ofHive = "part-00000-0000-00-0123456789ab", "part-m-00000", "000000_0"

// expect checks that the outcome of a command has each text, and none of those that begin with !.
func expect(t *testing.T, site fakeSite, line string, texts ...string) {
	t.Helper()
	got, _ := outcome(site, line)
	for _, text := range texts {
		if text, isAbsent := strings.CutPrefix(text, "!"); strings.Contains(got, text) == isAbsent {
			t.Errorf("%s with %v\nwant (absent: %t) %s\nin %s", line, site.files, isAbsent, text, got)
		}
	}
}

// textTable returns a table in /in with a comma as its delimiter. properties has keys and values in turn.
func textTable(types string, properties ...string) *metastore.Table {
	var columns []metastore.Column
	for i, typ := range strings.Fields(types) {
		columns = append(columns, metastore.Column{Name: []string{"id", "name", "total", "changed"}[i], Type: typ})
	}
	table := &metastore.Table{Database: "ods", Name: "t", Storage: metastore.Text("hdfs://nn:8020/in", ",", columns, nil), Parameters: map[string]string{}}
	for i := 0; i < len(properties); i += 2 {
		table.Parameters[properties[i]] = properties[i+1]
	}
	return table
}

func TestAutoIncrement(t *testing.T) {
	const insert = "export --table t --export-dir /in "
	const upsert = insert + "--update-mode allowinsert --update-key "
	const numbers, updates = `"autoIncrement":"number"`, `"insertUpdates":true`
	const keeps, succeeds = "!autoIncrement", `"table":"`
	with := func(name, lines string) fakeSite {
		return fakeSite{counter: "id", files: map[string]string{name: lines}}
	}

	for _, lines := range []string{"0,a", ",a", "0.0,a", "0,a 0,b 9,c"} {
		expect(t, with(ofHive, lines), insert, numbers, "!"+updates)
		expect(t, with(ofHive, lines), upsert+"id", numbers, updates, "!writeMode")
		expect(t, with(ofHive, lines), upsert+"name", numbers, `"writeMode":"update"`)
		expect(t, with(ofHive, lines), insert+"--update-key id", succeeds, keeps)
	}
	expect(t, with(ofHive, "1,a -1,b"), upsert+"id", succeeds, keeps)
	expect(t, with(ofHive, "0,a 10,b"), upsert+"id", "AUTO_INCREMENT = 11")
	expect(t, with(ofHive, "0,a 3,b 3,c"), upsert+"id", "several rows have the id 3")

	// An import has one 0 among other ids only if its table has that id.
	for _, name := range []string{ofWeft, ofSqoop} {
		expect(t, with(name, "0,a 1,b"), upsert+"id", succeeds, keeps)
		expect(t, with(name, "0,a 0,b 1,c"), upsert+"id", numbers)
		expect(t, with(name, "0,a"), upsert+"id", numbers)
	}

	site := with(ofHive, "0,a")
	expect(t, site, insert+"--connect jdbc:mysql://localhost/shop?sessionVariables=sql_mode=no_auto_value_on_zero", succeeds, keeps)
	site.request = Request{AutoIncrement: keepZero}
	expect(t, site, insert, succeeds, keeps)
	site.request = Request{IsKept: true}
	expect(t, site, upsert+"id", "a row is dirty if it has 0", "as double) = 0, null", "!"+numbers)
	site.request.AutoIncrement = numberZero
	expect(t, site, upsert+"id", numbers, updates)
	site.request, site.sqlModes = Request{}, keepingMode
	expect(t, site, insert, succeeds, keeps)
	expect(t, site, insert+"--connect jdbc:mysql://localhost/shop?sessionVariables=sql_mode=ANSI", numbers)
}

func TestFlags(t *testing.T) {
	const files, url = "import --table t ", "--connect jdbc:mysql://localhost/shop?"
	const words, digits = "then 'true'", "!then 'true'"
	with := func(c plugins.Column) fakeSite {
		c.Name = "id"
		return fakeSite{columns: []plugins.Column{c}}
	}
	for _, typ := range []string{"tinyint(1)", "tinyint(1) unsigned", "tinyint(1) unsigned zerofill"} {
		site := with(plugins.Column{Kind: plugins.KindInt64, Length: 1, SourceType: typ})
		for _, parameters := range []string{"", "tinyInt1isBit=YES", "tinyint1isbit=false", "tinyInt1isBit=false&tinyInt1isBit=true"} {
			expect(t, site, files+url+parameters, words)
		}
		for _, parameters := range []string{"tinyInt1isBit=false", "tinyInt1isBit=FALSE", "a=b&tinyInt1isBit=No", "tinyInt1isBit=%66alse"} {
			expect(t, site, files+url+parameters, `"Expressions":null`)
		}
		expect(t, site, files+url+"tinyInt1isBit=0", "write true or false")
	}
	expect(t, with(plugins.Column{Kind: plugins.KindInt64, Length: 1, SourceType: "tinyint(10)"}), files, `"Expressions":null`)

	const postgres = files + "--connect jdbc:postgresql://localhost/shop "
	bit := with(plugins.Column{Kind: plugins.KindString, Bits: 1, Length: 1, SourceType: "bit(1)"})
	expect(t, bit, postgres, words)
	expect(t, bit, postgres+"--hive-import --hive-drop-import-delims", `"column id":"boolean"`, "\"id\":\"cast(`id` as boolean)\"")
	bit.table = textTable("string")
	expect(t, bit, postgres+"--hive-import", words)
	bit.table = textTable("string", "weft.created", "true")
	expect(t, bit, postgres+"--hive-import", `"Expressions":null`)

	bit.files = map[string]string{ofWeft: "null 1 true"}
	expect(t, bit, postgres+"--append", digits, "stays 1 and 0")
	expect(t, bit, postgres+"--delete-target-dir", words)
	expect(t, bit, postgres+"--append --null-non-string 1", words)
	bit.files = map[string]string{ofSqoop: "false 1"}
	expect(t, bit, postgres+"--append", words)
}

func TestExportTakesTheFormOfItsFiles(t *testing.T) {
	const export, stated = "export --table t --export-dir /in ", `--input-null-string \\N `
	const escapes, plain, succeeds = `"escapeChar":"\\"`, "!escapeChar", `"table":"t"`
	created := textTable("int string", "weft.created", "true", "escape.delim", `\`)
	existing := textTable("int string")
	with := func(table *metastore.Table, lines string, names ...string) fakeSite {
		site := fakeSite{table: table, files: map[string]string{}}
		for _, name := range names {
			if site.files[name] = lines; name == successMarker {
				site.files[name] = ""
			}
		}
		return site
	}
	const path = `1,C:\\data`

	expect(t, with(created, path, ofWeft), export, escapes, `"nullFormat":"\\N"`)
	expect(t, with(created, path, ofHive), export, escapes)
	expect(t, with(created, path, ofSqoop), export, succeeds, plain)
	expect(t, with(textTable("int string", "escape.delim", `\`), path, ofHive), export, succeeds, plain)
	expect(t, with(existing, path, ofWeft), export+`--input-escaped-by \\`, succeeds, plain, "nullif(nullif(`name`, 'null'), '\\\\N')")
	expect(t, with(existing, path, ofWeft, ofSqoop), export, succeeds, plain)
	expect(t, with(created, path, ofWeft, ofSqoop), export, "only some files of table ods.t are escaped")
	expect(t, with(created, `1,\N`, ofWeft, ofSqoop), export, succeeds)
	expect(t, with(created, path, ofWeft), export+"--input-fields-terminated-by |", `--input-fields-terminated-by '\054'`)

	expect(t, with(created, "1,null", ofWeft), export, "column name has the text null")
	expect(t, with(created, "1,null", ofWeft), export+stated, succeeds, "!nullif(`name`")
	expect(t, with(existing, "1,null", ofWeft, ofSqoop), export, succeeds)

	quoted := textTable("int string")
	quoted.Storage.Serializer = "org.apache.hadoop.hive.serde2.OpenCSVSerde"
	expect(t, with(quoted, path, ofWeft), export, "--hcatalog-database ods --hcatalog-table t")
	expect(t, with(textTable("int string", "skip.header.line.count", "1", "serialization.encoding", "GBK"), path, ofWeft), export, `"headerLines":1`, `"encoding":"GBK"`)

	// The files are a copy, or the metastore is not known.
	for _, line := range []string{path, `1,a\nb`, `1,a\,b`} {
		expect(t, with(nil, line, ofWeft), export, "may be escaped")
		expect(t, with(created, line, ofWeft, successMarker), export, "may be escaped")
		expect(t, with(nil, line, ofWeft), export+`--input-escaped-by \\`, escapes)
		expect(t, with(nil, line, ofWeft), export+`--input-escaped-by \000`, succeeds, plain)
		expect(t, with(nil, line, ofWeft, successMarker), export, succeeds, plain)
		expect(t, with(nil, line, ofHive), export, succeeds, plain)
	}
	expect(t, with(nil, `1,C:\new\data`, ofWeft), export, succeeds, plain)
	expect(t, with(nil, `1,\N`, ofWeft), export, "which is NULL in Hive")
	expect(t, with(nil, `1,\N`, ofWeft), export+stated, succeeds)
}

func TestDecimalKeepsItsDigitsInTextTable(t *testing.T) {
	site := fakeSite{table: textTable("int string double timestamp")}
	expect(t, site, "import --table t --hive-import", `"allDigits":["total"]`, "!as double")
	expect(t, site, "import --table t --hcatalog-table t", "!allDigits", "as double")
}

func TestIsWithin(t *testing.T) {
	for folder, want := range map[string]bool{"hdfs://nn:8020/w/t": true, "/w/t/": true, "file:/w/t/dt=1": true, "/w/t/dt": false, "/w/t2": false, "hdfs://nn/": false, "": false} {
		if got := IsWithin("hdfs://ns1/w/t/dt=1", folder); got != want {
			t.Errorf("%q: %t", folder, got)
		}
	}
}
