//go:build long

package paimon_test

import (
	"fmt"
	"os"
	"testing"
)

const allColumns = `{"id":"INT","b":"BOOLEAN","i8":"TINYINT","i16":"SMALLINT","f":"FLOAT","d":"DOUBLE","d5":"DECIMAL(5,2)",` +
	`"d15":"DECIMAL(15,2)","d30":"DECIMAL(30,10)","s":"VARCHAR(20)","y":"BYTES","day":"DATE","t":"TIME(3)","t3":"TIMESTAMP(3)",` +
	`"t6":"TIMESTAMP(6)","z":"TIMESTAMP(3) WITH LOCAL TIME ZONE","l":{"type":"ARRAY","element":"TIMESTAMP(3)"},` +
	`"m":{"type":"MAP","key":"INT","value":"STRING"},"r":{"type":"ROW","fields":[{"id":50,"name":"a","type":"DECIMAL(4,1)"}]}}`

const allValues = `write [1,true,-128,-300,1.5,-2.25,"-1.05","1234567890123.45","-12345678901234567890.0123456789","größer","00ff",` +
	`"1969-12-31","23:59:59.999","1969-12-31T23:59:59.999","2026-03-01T01:02:03.456789","2026-03-01T01:02:03.004",` +
	`["2026-03-01T01:02:03.004",null],{"7":"x"},{"a":"-0.5"}], [-2], ` +
	`[3,false,1,2,0.5,3,"0.00","-0.01","0.0000000001","","","2026-03-01","00:00","2026-03-01T00:00","1970-01-01T00:00","1970-01-01T00:00",[],{},{"a":null}]`

func TestEachTypeInEachFormat(t *testing.T) {
	for _, format := range []string{"parquet", "orc", "avro"} {
		t.Run(format, func(t *testing.T) {
			create := fmt.Sprintf(`create %s, {"primary-key":"id","bucket":"1","file.format":%q,"orc.timestamp-ltz.legacy.type":"false"}`, allColumns, format)
			source := newTable(t, create, allValues, `write [-2,true]`)
			source.isReadByWeft().java("filters", "compact")
			owners := newTable(t, create)
			owners.weft("copy", source).Want(t, 0)
			owners.equals(source)
			owners.java("filters", `write [-2,true]`, "compact")
			owners.equals(source)
		})
	}
}

func TestReadsEachLayout(t *testing.T) {
	const vectors = `"deletion-vectors.enabled":"true"`
	for name, options := range map[string]string{"dynamic": dynamic, "vectors": fixed + "," + vectors,
		"long vectors": dynamic + `,"deletion-vectors.bitmap64":"true",` + vectors, "no key": `"partition":"v"`} {
		t.Run(name, func(t *testing.T) {
			tb := pairs(t, options, numbered(1, 30, "a"), numbered(5, 6, "b/ ü"), `write [40,null], [41," "]`)
			if name != "no key" {
				tb.java(`delete [7,"a"]`)
			}
			tb.isReadByWeft()
		})
	}
}

func TestReadsEvolvedSchemasAndTags(t *testing.T) {
	tb := newTable(t, `create {"id":"BIGINT","a":"INT","b":"STRING","c":"INT"}, {`+fixed+`}`, `write [1,2,"x",3], [2,3,"y",4]`, `tag "old"`,
		`drop "b"`, `add "b", "DATE"`, `rename "a", "z"`, `retype "z", "BIGINT"`, `retype "c", "STRING"`, `write [2,9000000000,"w","2026-03-01"]`)
	tb.isReadByWeft()
	old := newTable(t)
	old.weft("copy", tb, "--reader=snapshot=old").Want(t, 0)
	sameRows(t, "weft", old.java("read"), tb.java(`read "scan.tag-name", "old"`))
	tb.java(`retype "b", "STRING"`)
	newTable(t).weft("copy", tb).Want(t, 2, `the column "b"`, "cannot cast")
}

func TestOtherMergeEnginesAreReadOnlyAfterACompaction(t *testing.T) {
	tb := pairs(t, fixed+`,"merge-engine":"partial-update"`, `write [1,"a"]`, `write [1,null]`)
	newTable(t).weft("copy", tb).Want(t, 2, "merge-engine=partial-update")
	tb.java("compact")
	tb.isReadByWeft()
}

func TestFilterSkipsPartitions(t *testing.T) {
	tb, copied := pairs(t, `"partition":"v"`, `write [1,"a"], [2,"b"], [3,"c"], [4,null]`), newTable(t)
	must(t, os.RemoveAll(tb.folder()+"/v=a"))
	copied.weft("copy", tb, "--where=v >= 'b'").Want(t, 0)
	sameRows(t, "Java", copied.java("read"), []string{`{"id":2,"v":"b"}`, `{"id":3,"v":"c"}`})
}

// Java itself reads an old timestamp from ORC as another day than it has written. So its table of Avro has the expected rows.
func TestOldDaysInEachFormat(t *testing.T) {
	tableOf := func(format string) *table {
		create := fmt.Sprintf(`create {"day":"DATE","at":"TIMESTAMP(3)"}, {"primary-key":"day","bucket":"1","file.format":%q}`, format)
		return newTable(t, create, `write ["0001-01-01","0001-01-01T00:00"], ["1500-01-01","1500-01-01T12:00"], ["2026-03-01",null]`)
	}
	for _, format := range []string{"parquet", "orc", "avro"} {
		copied := newTable(t)
		copied.weft("copy", tableOf(format)).Want(t, 0)
		copied.equals(tableOf("avro"))
	}
}
