//go:build long

package paimon_test

import (
	"context"
	"database/sql"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"uuid"

	_ "modernc.org/sqlite" // the driver of the source

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// keyValues has values of each type whose order or hash is easy to get wrong.
var keyValues = map[string]string{
	"BOOLEAN":                           `true false`,
	"TINYINT":                           `-128 -1 0 127`,
	"SMALLINT":                          `-32768 -1 0 256`,
	"INT":                               `-2147483648 -1 0 65536`,
	"BIGINT":                            `-9223372036854775808 -1 0 9223372036854775807`,
	"DECIMAL(9,2)":                      `"-10.00" "-9.99" "0.00" "0.50" "10.00"`,
	"DECIMAL(38,2)":                     `"-123456789012345678901234567890.12" "-1.28" "0.00" "1.28" "184467440737095516.16"`,
	"STRING":                            `"" "a" "a\u0000" "a\u0000b" "B" "1234567" "12345678" "123456789" "ü" "\uffee" "😀"`,
	"VARBINARY(20)":                     `"" "00" "0000" "7f" "80" "ff" "0102030405060708" "01020304050607ff09"`,
	"DATE":                              `"0001-01-01" "1969-12-31" "1970-01-01" "9999-12-31"`,
	"TIME(3)":                           `"00:00" "12:00:00.001" "23:59:59.999"`,
	"TIMESTAMP(3)":                      `"1969-12-31T23:59:59.999" "1970-01-01T00:00" "2026-03-01T01:02:03.400"`,
	"TIMESTAMP(6)":                      `"1969-12-31T23:59:59.999999" "1970-01-01T00:00" "2026-03-01T01:02:03" "2026-03-01T01:02:03.000001"`,
	"TIMESTAMP(6) WITH LOCAL TIME ZONE": `"1969-12-31T23:59:59.999999" "2026-03-01T01:02:03.000001"`,
}

// Each column of the key has each value, so the type is tested at the end of a key and before another column.
func TestBucketsAndOrderOfEachTypeOfKey(t *testing.T) {
	for name, text := range keyValues {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var rows []string
			for a := range strings.FieldsSeq(text) {
				for b := range strings.FieldsSeq(text) {
					rows = append(rows, fmt.Sprintf("[%s,%s,1]", a, b))
				}
			}
			create := fmt.Sprintf(`create {"a":%q,"b":%[1]q,"n":"INT"}, {"primary-key":"a,b","bucket":"3"}`, name)
			update := "write " + strings.ReplaceAll(strings.Join(rows[1:], ","), ",1]", ",2]")
			source, target := newTable(t, create, "write "+strings.Join(rows, ","), update), newTable(t, create, update)
			target.weft("copy", source, "--upsert").Want(t, 0)
			target.equals(source)
		})
	}
}

func TestFoldersOfEachTypeOfPartition(t *testing.T) {
	for _, name := range []string{"BOOLEAN", "INT", "DECIMAL(9,2)", "DECIMAL(38,2)", "STRING", "DATE", "TIMESTAMP(3)", "TIMESTAMP(6)"} {
		for _, isLegacy := range []bool{true, false} {
			t.Run(fmt.Sprint(name, isLegacy), func(t *testing.T) {
				t.Parallel()
				create := fmt.Sprintf(`create {"id":"INT","p":%q}, {"partition":"p","partition.legacy-name":"%t"}`, name, isLegacy)
				source := newTable(t, create, "write [1,null], [1,"+strings.ReplaceAll(keyValues[name], " ", "], [1,")+"]")
				target := newTable(t, create)
				target.weft("copy", source).Want(t, 0)
				target.equals(source)
				target.java("filters")
			})
		}
	}
}

// pyPaimonScript prints the rows of the table shop.t.
const pyPaimonScript = `
import json, sys
from pypaimon import CatalogFactory

builder = CatalogFactory.create({"warehouse": sys.argv[1]}).get_table("shop.t").new_read_builder()
for row in builder.new_read().to_arrow(builder.new_scan().plan().splits()).to_pylist():
    print(json.dumps(row, separators=(",", ":"), default=str))
`

func (tb *table) isReadByPython() {
	tb.t.Helper()
	python, err := cluster.PyPaimon(tb.t.Context())
	must(tb.t, err)
	var complaints strings.Builder
	cmd := exec.CommandContext(tb.t.Context(), python, "-c", pyPaimonScript, tb.warehouse)
	cmd.Env, cmd.Stderr = []string{"HOME=" + tb.t.TempDir()}, &complaints
	output, err := cmd.Output()
	if err != nil {
		tb.t.Fatalf("pypaimon: %v\n%s", err, &complaints)
	}
	sameRows(tb.t, "pypaimon", strings.Fields(string(output)), tb.java("read"))
}

func TestPythonReadsWhatWeftHasWritten(t *testing.T) {
	source := newTable(t, `create {"id":"BIGINT","day":"DATE","d":"DECIMAL(5,2)"}, {`+fixed+`}`,
		`write [1,"2026-03-01","1.50"], [2,"2026-03-02",null], [3,"2026-03-01","-0.25"]`)
	synced, appended := newTable(t), newTable(t)
	synced.weft("sync", source, "--partition=day").Want(t, 0)
	source.java(`write [1,"2026-03-02","2.50"], [2,"2026-03-02","0.01"]`, `delete [3,"2026-03-01",null]`)
	synced.weft("sync", source, "--partition=day").Want(t, 0)
	synced.equals(source)
	synced.isReadByPython()
	appended.weft("copy", source, "--append").Want(t, 0)
	appended.isReadByPython()
}

func TestJavaAndWeftTakeTurns(t *testing.T) {
	for name, options := range map[string]string{"fixed": fixed, "dynamic": dynamic} {
		t.Run(name, func(t *testing.T) {
			tb, want := pairs(t, options), pairs(t, fixed)
			inBoth := func(script ...string) {
				tb.java(script...)
				want.java(script...)
				tb.equals(want)
			}
			upsert := func(rows string) {
				tb.weft("copy", pairs(t, fixed, rows), "--upsert").Want(t, 0)
				want.java(rows)
				tb.equals(want)
			}
			upsert(numbered(1, 20, "weft"))
			inBoth(numbered(15, 30, "java"), `delete [2,null]`)
			upsert(numbered(25, 40, "again"))
			inBoth("compact", "expire", numbered(39, 42, "java"))
			want.java(`delete [3,null], [26,null]`, `write [4,null], [50,"new"]`)
			tb.weft("sync", want, "--take-over").Want(t, 0)
			tb.equals(want)
			inBoth(`write [3,"back"]`, "compact")
			tb.isReadByWeft()
		})
	}
}

// loadBeside lets Java commit before weft plans its commit, and again before weft applies it.
func (tb *table) loadBeside(mode string, beforePlan, beforeApply []string) error {
	ctx, t := tb.t.Context(), tb.t
	w, err := tb.newWriter(uuid.NewV4().String(), mode)
	must(t, err)
	defer w.Close()
	target, _, err := w.(plugins.Mapper).Map(ctx, pairColumns)
	must(t, err)
	w.(plugins.NotebookUser).UseNotebook(notebook{})
	committer := w.(plugins.Committer)
	must(t, committer.Prepare(ctx))
	_, err = w.Open(ctx, plugins.Attempt{Generation: 1, Number: 1, Columns: pairColumns, Target: target})
	must(t, err)
	var units []plugins.Manifest
	for unit := range 10 { // each has all keys, so the master must merge more files than it opens at once
		b := plugins.NewBatch(pairColumns)
		for id := range int64(12) {
			b.Columns[0].AppendInt(12 - id)
			b.Columns[1].AppendString(fmt.Sprint("unit", unit))
			b.EndRow(1)
		}
		must(t, w.Write(ctx, b))
		sealed, err := w.Seal(ctx, plugins.Unit{Sequence: unit})
		must(t, err)
		if units = append(units, sealed); mode != "upsert" {
			break
		}
	}
	tb.java(beforePlan...)
	ops, err := committer.Plan(ctx, units)
	if err != nil {
		return err
	}
	tb.java(beforeApply...)
	return committer.Apply(ctx, ops[0])
}

type notebook map[string]bool

func (n notebook) Add(_ context.Context, name string) error         { n[name] = true; return nil }
func (n notebook) Has(_ context.Context, name string) (bool, error) { return n[name], nil }
func (n notebook) Remove(_ context.Context, name string) error      { delete(n, name); return nil }
func (n notebook) Path(name string) string                          { return name }

func TestAnotherWriterLosesNoRow(t *testing.T) {
	for name, options := range map[string]string{"fixed": fixed, "dynamic": dynamic} {
		t.Run(name, func(t *testing.T) {
			early, late := []string{numbered(5, 20, "early")}, []string{numbered(8, 15, "late"), numbered(30, 31, "late"), "compact"}
			tb := pairs(t, options, numbered(1, 3, "old"))
			must(t, tb.loadBeside("upsert", early, late))
			tb.equals(pairs(t, fixed, slices.Concat(early, late, []string{numbered(1, 12, "unit9")})...))
			for _, mode := range []string{"overwrite", "sync"} {
				tb = pairs(t, options, numbered(1, 20, "old"), numbered(1, 3, "newer"))
				must(t, tb.loadBeside(mode, nil, []string{"compact"}))
				tb.equals(pairs(t, fixed, numbered(1, 12, "unit0")))
				tb = pairs(t, options, numbered(1, 3, "old"))
				if err := tb.loadBeside(mode, nil, late); plugins.ReasonOf(err) != plugins.ReasonChanged {
					t.Fatalf("%s after another commit: %v", mode, err)
				}
			}
			if err := pairs(t, options).loadBeside("append", nil, late); plugins.ReasonOf(err) != plugins.ReasonRepeatedKey {
				t.Fatalf("an append of keys that another commit has added: %v", err)
			}
		})
	}
}

func TestFiltersOfJavaFindBytesWithAHighBit(t *testing.T) {
	source := newTable(t, `create {"k":"BYTES","v":"BYTES"}, {"primary-key":"k","bucket":"1"}`, `write ["0197","7f"], ["022b","80"], ["ff01","01"]`)
	source.isReadByWeft().java("filters")
}

func TestDryRunSeesAnotherNumberOfBuckets(t *testing.T) {
	source, tb := pairs(t, fixed, `write [1,"a"]`), pairs(t, fixed, numbered(1, 9, "b"), `set "bucket", "5"`)
	tb.weft("copy", source, "--upsert", "--dry-run").Want(t, 2, "written for 3 buckets")
	tb.weft("copy", source, "--replace").Want(t, 0)
	tb.equals(source)
}

func TestOptionsAreRefusedByName(t *testing.T) {
	source := pairs(t, fixed, `write [1,"a"]`)
	for _, option := range []string{"merge-engine=partial-update", "sequence.field=v", "changelog-producer=input", "bucket=-2", "rowkind.field=v"} {
		name, value, _ := strings.Cut(option, "=")
		tb := pairs(t, fmt.Sprintf(`"primary-key":"id",%q:%q`, name, value))
		tb.weft("copy", source, "--upsert").Want(t, 2, option)
	}
	pairs(t, `"primary-key":"id","partition":"v"`).weft("copy", source, "--upsert").Want(t, 2, `lacks its partition key "v"`)
	newTable(t).weft("copy", source, "--upsert", "--partition=v").Want(t, 2, "--key id,v", "would get")
}

func TestMaintenanceKeepsTagsBranchesAndConsumers(t *testing.T) {
	source, tb := pairs(t, fixed, numbered(1, 20, "first")), newTable(t)
	night := func(script ...string) {
		source.java(script...)
		tb.weft("sync", source, `--writer=properties={"bucket":"1","snapshot.num-retained.min":"1","snapshot.time-retained":"0 s",`+
			`"num-sorted-run.compaction-trigger":"3"}`).Want(t, 0)
		tb.equals(source)
	}
	night()
	tb.java(`tag "kept"`)
	tagged := tb.java("read")
	night(numbered(3, 5, "second"))
	tb.java(`tag "root"`, `branch "audit", "root"`, `untag "root"`, `consume "reader", 2`)
	branched := tb.java("read")
	night(`delete [4,null]`)
	night(numbered(19, 25, "fourth"))
	sameRows(t, "Java", tb.java("snapshots"), []string{"2 APPEND", "3 APPEND", "4 COMPACT", "5 APPEND"})
	sameRows(t, "Java", tb.java(`read "scan.snapshot-id", "2"`, `consume "reader", 100`), branched)
	night(`write [4,"back"]`)
	sameRows(t, "Java", tb.java("snapshots"), []string{"7 COMPACT"})
	sameRows(t, "Java", tb.java(`read "scan.tag-name", "kept"`), tagged)
	sameRows(t, "Java", tb.java(`read "branch", "audit"`), branched)
	files, err := filepath.Glob(tb.folder() + "/bucket-0/*")
	must(t, err)
	if live := tb.java("files"); len(live) > 2 || len(files) != len(live)+2 {
		t.Errorf("the snapshot has the files %q, and the tag and the branch two more, but the folder has %d", live, len(files))
	}
}

func TestRollbackLetsARunLoadAgain(t *testing.T) {
	tb, second := newTable(t), pairs(t, fixed, `write [2,"b"]`)
	tb.weft("copy", pairs(t, fixed, `write [1,"a"]`), "--append", "--run-id=first").Want(t, 0)
	tb.weft("copy", second, "--append", "--run-id=second").Want(t, 0)
	tb.java("rollback 1")
	tb.weft("copy", second, "--append", "--run-id=second").Want(t, 0)
	sameRows(t, "Java", tb.java("read"), []string{`{"id":1,"v":"a"}`, `{"id":2,"v":"b"}`})
}

func TestManyCommitsMergeManifestsAndSmallFiles(t *testing.T) {
	tb := pairs(t, `"weft.maintenance":"true"`)
	for range 32 {
		must(t, tb.loadBeside("append", nil, nil))
	}
	if rows, files := tb.java("read"), tb.java("files"); len(rows) != 32*12 || len(files) > 6 {
		t.Errorf("Java reads %d rows in %d files", len(rows), len(files))
	}
}

func TestIncrementalUpsertFindsLateRows(t *testing.T) {
	tb, file := newTable(t), filepath.Join(t.TempDir(), "shop.db")
	db, err := sql.Open("sqlite", file)
	must(t, err)
	defer db.Close()
	for _, night := range []string{
		"CREATE TABLE t (id INTEGER PRIMARY KEY, version INTEGER NOT NULL); INSERT INTO t VALUES (1, 10), (2, 30)",
		"INSERT INTO t VALUES (3, 20); UPDATE t SET version = 40 WHERE id = 1",
	} {
		_, err := db.ExecContext(t.Context(), night)
		must(t, err)
		rig.New(t, nil, nil, &program).Weft(t, "copy", "sqlite:"+file+"/t", tb.url(), "--upsert", "--incremental=version", "--state-dir", tb.state).Want(t, 0)
	}
	sameRows(t, "Java", tb.java("check", "read"), []string{`{"id":1,"version":40}`, `{"id":2,"version":30}`, `{"id":3,"version":20}`})
}
