//go:build long

package oldcluster

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/cluster"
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
func load(t *testing.T, r *rig.Rig, h *cluster.Hive, verb string, from rig.Side, writer, setting rig.Params) rig.Result {
	t.Helper()
	job := rig.Job{Name: "orders", Reader: from, Writer: rig.Side{Name: "hivewriter", Parameter: writer}, Setting: setting}
	got := r.Run(t, rig.Call{Args: []string{verb, job.File(t), "-o", "json"}, Env: []string{"HIVE_CONF_DIR=" + h.ConfDir}})
	got.Want(t, 0)
	if strings.Contains(got.Stderr, "weft tries again") {
		t.Errorf("a good run has warned:\n%s", got.Stderr)
	}
	return got.Result(t)
}

// expect checks the sorted rows that Hive answers to the last of the statements.
func expect(t *testing.T, h *cluster.Hive, want [][]string, statements ...string) {
	t.Helper()
	got, err := h.Query(t.Context(), statements...)
	if err != nil {
		t.Fatal(err)
	}
	slices.SortFunc(got, slices.Compare)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%q (-want +got):\n%s", statements, diff)
	}
}

func TestPartitionedLoad(t *testing.T)        { loadPartitions(t, cluster.Hive1) }
func TestPartitionedLoadOfHive2(t *testing.T) { loadPartitions(t, cluster.Hive2) }

func loadPartitions(t *testing.T, version cluster.HiveVersion) {
	r, h := newRig(t), hive(t, version)
	first := orders(t, r, "(1, 'a', 1.25, '2026-03-01 10:00:00.125', 'd1'), (2, NULL, -7.5, NULL, 'd2')")
	second := orders(t, r, "(3, '中', NULL, '1988-07-01 12:00:00', 'd2'), (4, 'd', 9, '2026-03-03 23:59:59', 'd3')")
	all := [][]string{{"1", "a", "1.25", "2026-03-01 10:00:00.125", "d1"}, {"2", "NULL", "-7.5", "NULL", "d2"},
		{"3", "中", "NULL", "1988-07-01 12:00:00", "d2"}, {"4", "d", "9", "2026-03-03 23:59:59", "d3"}}
	for format, verb := range map[string]string{"orc": "submit", "parquet": "run", "text": "run"} {
		t.Run(format, func(t *testing.T) {
			name := "orders_" + format + string(version[:1])
			writer := rig.Params{"table": "default." + name, "create": "external", "fileType": format, "partition": []string{"dt"}, "writeMode": "append"}
			query := "SELECT id, note, CAST(price AS STRING), CAST(placed AS STRING), dt FROM " + name
			load(t, r, h, verb, first.Reader(nil), writer, nil)
			load(t, r, h, verb, second.Reader(nil), writer, nil) // one partition exists, and one is new
			expect(t, h, all, query)
			// With this setting Hive 1.2 looks for a partition column in Parquet files, so the condition has none.
			expect(t, h, all[:1], "SET hive.optimize.index.filter=true", query+" WHERE placed = TIMESTAMP '2026-03-01 10:00:00.125'")
			load(t, r, h, "run", second.Reader(nil), writer.And(rig.Params{"writeMode": "overwrite"}), nil)
			expect(t, h, all[2:3], query+" WHERE dt = 'd2'")
			expect(t, h, [][]string{{"1"}}, "SET hive.compute.query.using.stats=true", "SELECT count(*) FROM "+name+" WHERE dt = 'd2'")

			source := rig.Side{Name: "hivereader", Parameter: rig.Params{"table": "default." + name}}
			if copied := load(t, r, h, verb, source, rig.Params{"table": "default." + name + "_copy", "create": "external", "writeMode": "append"}, nil); copied.RowsWritten != 3 {
				t.Errorf("%d rows are copied, want 3", copied.RowsWritten)
			}
			expect(t, h, [][]string{all[0], all[2], all[3]}, query+"_copy")
		})
	}
}

// Hive 1 ignores serialization.escape.crlf, and would show "anb" for the second row.
func TestLineEndsInTextTables(t *testing.T) {
	r, h := newRig(t), hive(t, cluster.Hive1)
	source := orders(t, r, `(1, 'a\\nb', 0, NULL, ''), (2, 'a\nb', 0, NULL, '')`).Reader(rig.Params{"column": []string{"id", "note"}})
	expect(t, h, nil, `CREATE TABLE old_notes (id INT, note STRING) ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe'
		WITH SERDEPROPERTIES ('escape.delim' = '\\', 'serialization.escape.crlf' = 'true')`)
	for _, name := range []string{"old_notes", "new_notes"} {
		writer := rig.Params{"table": "default." + name, "create": "external", "fileType": "text", "writeMode": "append"}
		if got := load(t, r, h, "run", source, writer, rig.Params{"errorLimit": rig.Params{"record": 1}}); got.RowsDirty != 1 {
			t.Errorf("%s: %d dirty rows, want 1", name, got.RowsDirty)
		}
		expect(t, h, [][]string{{`a\nb`}}, "SELECT note FROM "+name)
	}
}

// The doctor also changes the columns of a synced table. Hive 2 fails if it is asked for the foreign keys that refer to one.
func TestDoctorOnHive2(t *testing.T) {
	env := []string{"HIVE_CONF_DIR=" + hive(t, cluster.Hive2).ConfDir}
	newRig(t).Run(t, rig.Call{Args: []string{"doctor", "--target", "hive://default"}, Env: env}).Want(t, 0, "OK    schema change")
}

// With a keytab the ApplicationMaster fetches new tokens, which Hive 2 does not let it renew.
func TestTokensOfHive2(t *testing.T) {
	r, h := newRig(t), hive(t, cluster.Hive2)
	job := rig.Job{Name: "tokens", Reader: orders(t, r, "(1, 'a', 0, NULL, '')").Reader(nil),
		Writer: rig.Side{Name: "hivewriter", Parameter: rig.Params{"table": "default.tokens", "create": "external", "writeMode": "append"}}}
	args := []string{"submit", job.File(t)}
	if hiveOpts.Secure != nil {
		args = append(args, "--principal", hadoop.Superuser(), "--keytab", hiveOpts.Secure.Keytab)
	}
	got := r.Run(t, rig.Call{Args: args, Env: []string{"HIVE_CONF_DIR=" + h.ConfDir}})
	got.Want(t, 0)
	if strings.Contains(got.Stderr, "WARN") {
		t.Errorf("a good run has warned:\n%s", got.Stderr)
	}
}

// Hive 1 lacks the call that lists the tables of a database with their kinds.
func TestDatabaseOfHive1IsCopied(t *testing.T) {
	h, folder := hive(t, cluster.Hive1), t.TempDir()
	expect(t, h, nil, "CREATE DATABASE shop", "CREATE TABLE shop.items (id INT)", "CREATE TABLE shop.sales (id INT)")
	copying := rig.Call{Args: []string{"copy", "hive://shop", folder + "/", "--format", "csv"}, Env: []string{"HIVE_CONF_DIR=" + h.ConfDir}}
	newRig(t).Run(t, copying).Want(t, 0, "2: 2 succeeded")
}
