//go:build long

package oldcluster

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/rig"
)

// orders returns a table with these rows.
func orders(t *testing.T, r *rig.Rig, values string) *rig.Table {
	t.Helper()
	schema, pool := r.Schema(t)
	table := r.Named(schema, "orders", 0, pool)
	table.Exec(t, "CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(20), price DECIMAL(9,2), placed DATETIME(3), dt VARCHAR(10))",
		"INSERT INTO orders VALUES "+values)
	return table
}

// load runs a job with a Hive writer. Only hive-site.xml has the address of the metastore.
func load(t *testing.T, r *rig.Rig, verb string, from rig.Side, writer, setting rig.Params) rig.Result {
	t.Helper()
	job := rig.Job{Name: "orders", Reader: from, Writer: rig.Side{Name: "hivewriter", Parameter: writer}, Setting: setting}
	got := r.Run(t, rig.Call{Args: []string{verb, job.File(t), "-o", "json"}, Env: []string{"HIVE_CONF_DIR=" + hive(t).ConfDir}})
	got.Want(t, 0)
	return got.Result(t)
}

// expect checks the sorted rows that Hive answers to the last of the statements.
func expect(t *testing.T, want [][]string, statements ...string) {
	t.Helper()
	got, err := hive(t).Query(t.Context(), statements...)
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(got, slices.Compare)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%q (-want +got):\n%s", statements, diff)
	}
}

func TestPartitionedLoad(t *testing.T) {
	r := newRig(t)
	first := orders(t, r, "(1, 'a', 1.25, '2026-03-01 10:00:00.125', 'd1'), (2, NULL, -7.5, NULL, 'd2')")
	second := orders(t, r, "(3, '中', NULL, '1988-07-01 12:00:00', 'd2'), (4, 'd', 9, '2026-03-03 23:59:59', 'd3')")
	all := [][]string{{"1", "a", "1.25", "2026-03-01 10:00:00.125", "d1"}, {"2", "NULL", "-7.5", "NULL", "d2"},
		{"3", "中", "NULL", "1988-07-01 12:00:00", "d2"}, {"4", "d", "9", "2026-03-03 23:59:59", "d3"}}
	for format, verb := range map[string]string{"orc": "submit", "parquet": "run", "text": "run"} {
		t.Run(format, func(t *testing.T) {
			name := "orders_" + format
			writer := rig.Params{"table": "default." + name, "create": "external", "fileType": format, "partition": []string{"dt"}, "writeMode": "append"}
			query := "SELECT id, note, CAST(price AS STRING), CAST(placed AS STRING), dt FROM " + name
			load(t, r, verb, first.Reader(nil), writer, nil)
			load(t, r, verb, second.Reader(nil), writer, nil) // one partition exists, and one is new
			expect(t, all, query)
			// With this setting Hive 1.2 looks for a partition column in Parquet files, so the condition has none.
			expect(t, all[:1], "SET hive.optimize.index.filter=true", query+" WHERE placed = TIMESTAMP '2026-03-01 10:00:00.125'")
			load(t, r, "run", second.Reader(nil), writer.And(rig.Params{"writeMode": "overwrite"}), nil)
			expect(t, all[2:3], query+" WHERE dt = 'd2'")
			expect(t, [][]string{{"1"}}, "SET hive.compute.query.using.stats=true", "SELECT count(*) FROM "+name+" WHERE dt = 'd2'")

			source := rig.Side{Name: "hivereader", Parameter: rig.Params{"table": "default." + name}}
			if copied := load(t, r, verb, source, rig.Params{"table": "default." + name + "_copy", "create": "external", "writeMode": "append"}, nil); copied.RowsWritten != 3 {
				t.Errorf("%d rows are copied, want 3", copied.RowsWritten)
			}
			expect(t, [][]string{all[0], all[2], all[3]}, query+"_copy")
		})
	}
}

// Hive 1 ignores serialization.escape.crlf, and would show "anb" for the second row.
func TestLineEndsInTextTables(t *testing.T) {
	r := newRig(t)
	source := orders(t, r, `(1, 'a\\nb', 0, NULL, ''), (2, 'a\nb', 0, NULL, '')`).Reader(rig.Params{"column": []string{"id", "note"}})
	expect(t, nil, `CREATE TABLE old_notes (id INT, note STRING) ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe'
		WITH SERDEPROPERTIES ('escape.delim' = '\\', 'serialization.escape.crlf' = 'true')`)
	for _, name := range []string{"old_notes", "new_notes"} {
		writer := rig.Params{"table": "default." + name, "create": "external", "fileType": "text", "writeMode": "append"}
		if got := load(t, r, "run", source, writer, rig.Params{"errorLimit": rig.Params{"record": 1}}); got.RowsDirty != 1 {
			t.Errorf("%s: %d dirty rows, want 1", name, got.RowsDirty)
		}
		expect(t, [][]string{{`a\nb`}}, "SELECT note FROM "+name)
	}
}
