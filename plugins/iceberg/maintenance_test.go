//go:build long

package iceberg_test

import (
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

const byLog, noGap = "--by=log", "--on-gap=fail"

// loaded returns the answer of the catalogue.
func (tb *table) loaded() gjson.Result {
	tb.t.Helper()
	response, err := http.Get(lake.URL + "/v1/namespaces/" + strings.Replace(tb.name, ".", "/tables/", 1))
	must(tb.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(tb.t, err)
	return gjson.ParseBytes(text)
}

// total returns a count in the summary of the current snapshot.
func (tb *table) total(what string) int64 {
	m := tb.loaded().Get("metadata")
	return m.Get(`snapshots.#(snapshot-id==` + m.Get("current-snapshot-id").Raw + `).summary.total-` + what).Int()
}

// rows returns those that Java reads, as "id=v".
func (tb *table) rows() (rows []string) {
	for _, row := range tb.java("read") {
		rows = append(rows, gjson.Get(row, "0").String()+"="+gjson.Get(row, "1").String())
	}
	return rows
}

func python(t *testing.T, script string, args ...string) {
	t.Helper()
	interpreter, err := cluster.PyIceberg(t.Context())
	must(t, err)
	cmd := exec.CommandContext(t.Context(), interpreter, append([]string{"-c", script}, args...)...)
	cmd.Env = []string{"HOME=" + t.TempDir()}
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("PyIceberg: %v\n%s", err, output)
	}
}

// tidyScript reads each snapshot. The folders may have no other Parquet or Avro files than those of the snapshots, and those
// that wait for the next commit.
const tidyScript = `
import pathlib, sys
from pyiceberg.table import StaticTable

t = StaticTable.from_metadata(sys.argv[1])
assert len(t.current_snapshot().manifests(t.io)) <= 12
needed = set()
for s in t.snapshots():
    assert len(t.scan(snapshot_id=s.snapshot_id).to_arrow()) > 0
    needed.add(s.manifest_list)
    for manifest in s.manifests(t.io):
        needed.add(manifest.manifest_path)
        needed.update(e.data_file.file_path for e in manifest.fetch_manifest_entry(t.io))
folder = pathlib.Path(t.location().removeprefix("file:"))
for waiting in folder.glob("metadata/weft-expired-*"):
    needed.update(waiting.read_text().split()[1:])
stored = {f.name for f in folder.rglob("*") if f.suffix in (".parquet", ".avro")}
assert stored == {name.rsplit("/", 1)[1] for name in needed}, len(stored)
assert len(list(folder.glob("metadata/*.metadata.json"))) <= 11
`

const fastExpiry = `--writer=properties={"weft.max-snapshots": "10", "weft.expired-files-kept-ms": "0"}`

func changeSomeRows(u *syncrig.User, random *rand.Rand, night int) {
	for range 20 {
		id := random.IntN(2500)
		u.Exec([]string{
			fmt.Sprint("DELETE FROM t WHERE id = ", id),
			fmt.Sprintf("REPLACE INTO t (id, v) VALUES (%d, 'night %d')", id, night),
			fmt.Sprintf("INSERT IGNORE INTO t (id, v) VALUES (%d, 'new')", 3000+night*20+id%20),
		}[random.IntN(3)])
	}
}

func TestManySyncsLeaveATidyTable(t *testing.T) {
	tb, random := newTable(t), rand.New(rand.NewPCG(45, 3))
	u := syncrig.New(t, &program, tb.url(), byLog, fastExpiry, "--partition=bucket(2,id)").UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_2000")
	var tagged []string
	for night := range 60 {
		changeSomeRows(u, random, night)
		u.Sync(noGap).Want(t, 0)
		if night == 5 {
			tb.java(`tag "early"`)
			tagged = tb.read()
		}
	}
	u.WantEqual(tb.rows)
	sameRows(t, "the tag", tb.read("--reader=snapshot=early"), tagged)
	if files, deletes, snapshots := tb.total("data-files"), tb.total("delete-files"), len(tb.java("snapshots")); files > 14 || deletes > files || snapshots > 11 {
		t.Errorf("the table has %d data files, %d delete files and %d snapshots", files, deletes, snapshots)
	}
	python(t, tidyScript, tb.loaded().Get("metadata-location").Str)
}

func TestNightsByLogWithKillsAndMigrations(t *testing.T) {
	tb, random := newTable(t), rand.New(rand.NewPCG(45, 4))
	u := syncrig.New(t, &program, tb.url(), byLog, fastExpiry).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_2000")
	migrations := map[int]string{4: "ALTER TABLE t ADD note varchar(9) DEFAULT 'new'", 7: "ALTER TABLE t MODIFY id bigint", 10: "ALTER TABLE t DROP note"}
	for night := range 12 {
		changeSomeRows(u, random, night)
		onGap := noGap
		if migration, ok := migrations[night]; ok {
			u.Exec(migration)
			onGap = "--on-gap=compare"
		}
		if night%2 == 1 {
			points, point := program.PointsFor(t), []string{afterPlan, beforeCommit, "sync.*.commit.after"}[night/2%3]
			points.Kill(t, point, 0)
			u.Sync(onGap).Want(t, -1)
		}
		u.Sync(onGap).Want(t, 0)
		u.WantEqual(tb.rows)
	}
}

func TestSnapshotsOfAnotherTableExpireOnlyOnRequest(t *testing.T) {
	tb, source := pairs(t, `[1,"a"]`), pairs(t, `[2,"b"]`)
	tb.java(`set "history.expire.max-snapshot-age-ms", "1"`)
	for range 3 {
		tb.copyFrom(source, "--append").Want(t, 0)
	}
	if snapshots := tb.java("snapshots"); len(snapshots) != 4 {
		t.Errorf("the table has only the snapshots %s", snapshots)
	}
	tb.copyFrom(source, "--append", fastExpiry).Want(t, 0)
	tb.copyFrom(source, "--append").Want(t, 0)
	if snapshots := tb.java("snapshots"); len(snapshots) != 2 {
		t.Errorf("the table still has the snapshots %s", snapshots)
	}
	tb.has(`[1,"a"]`, `[2,"b"]`, `[2,"b"]`, `[2,"b"]`, `[2,"b"]`, `[2,"b"]`)
}

func TestCopyOnWriteLeavesNoDeleteFile(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url(), `--writer=properties={"write.update.mode": "copy-on-write"}`).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_100")
	u.Sync().Want(t, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id = 1")
	wantChanges(t, `[0,1,0,99]`, u.Sync())
	u.WantEqual(tb.rows)
	if deletes := tb.total("delete-files"); deletes != 0 {
		t.Errorf("the table has %d delete files", deletes)
	}
}

func TestIdleTableGetsNoCommit(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url(), "--table=t").UseLoggedSource().UseStream()
	u.Exec("CREATE TABLE other (id int); INSERT INTO t VALUES (1, 'a')")
	u.Sync().Want(t, 0)
	before := tb.loaded().Get("metadata-location").Str
	for range 3 {
		u.Exec("INSERT INTO other VALUES (1); FLUSH BINARY LOGS")
		u.Sync().Want(t, 0, `"idle":true`)
	}
	u.Sync("--by=compare", "--on-gap=compare").Want(t, 0)
	if after := tb.loaded().Get("metadata-location").Str; after != before {
		t.Errorf("the metadata %s has become %s", before, after)
	}
	// Without the later record, the sync continues from that of the last commit.
	must(t, os.Remove(filepath.Dir(strings.TrimPrefix(before, "file:"))+"/weft-sync.json"))
	u.Exec("UPDATE t SET v = 'b'")
	wantChanges(t, `[0,1,0,0]`, u.Sync())
}

func TestMaintenanceBySparkKeepsThePosition(t *testing.T) {
	maintained, edited := newTable(t), newTable(t)
	var statements []string
	users := map[*table]*syncrig.User{}
	for _, tb := range []*table{maintained, edited} {
		u := syncrig.New(t, &program, tb.url(), byLog).UseLoggedSource()
		for _, change := range []string{"INSERT INTO t SELECT seq, 'a' FROM seq_1_to_100", "UPDATE t SET v = 'b' WHERE id = 1", "DELETE FROM t WHERE id = 2"} {
			u.Exec(change)
			u.Sync(noGap).Want(t, 0)
		}
		if tb == edited {
			statements = append(statements, "UPDATE "+tb.name+" SET v = 'edited' WHERE id = 3")
		}
		statements = append(statements, "CALL lake.system.rewrite_manifests('"+tb.name+"')",
			"CALL lake.system.rewrite_data_files(table => '"+tb.name+"', options => map('rewrite-all', 'true'))")
		users[tb] = u
	}
	_, err := lake.Spark(t.Context(), statements...)
	must(t, err)
	for tb, u := range users {
		tb.java("expire")
		u.Exec("UPDATE t SET v = 'c' WHERE id = 4")
	}
	wantChanges(t, `[0,1,0,0]`, users[maintained].Sync(noGap))
	users[edited].Fails("another writer has changed the table", noGap)
	wantChanges(t, `[0,2,0,97]`, users[edited].Sync())
	for tb, u := range users {
		u.WantEqual(tb.rows)
	}
}

func TestSyncOpensOnlyFilesThatMayHaveItsKeys(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url(), byLog, noGap).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_100")
	u.Sync().Want(t, 0)
	folder := strings.TrimPrefix(tb.loaded().Get("metadata.location").Str, "file:")
	hide := func(from, to string) {
		must(t, filepath.WalkDir(folder, func(name string, _ fs.DirEntry, err error) error {
			if base, ok := strings.CutSuffix(name, from); ok {
				return os.Rename(name, base+to)
			}
			return err
		}))
	}
	hide(".parquet", ".hidden")
	u.Exec("INSERT INTO t VALUES (0, 'below'), (101, 'above')")
	wantChanges(t, `[2,0,0,0]`, u.Sync())
	hide(".hidden", ".parquet")
	u.Exec("UPDATE t SET v = 'b' WHERE id IN (0, 1, 100, 101)")
	wantChanges(t, `[0,4,0,0]`, u.Sync())
	u.WantEqual(tb.rows)
}

// smallUnits lets each slot compare several units.
var smallUnits = []string{"--setting=unitBytes=20000", "--slots=2"}

// bytesWritten returns the size of the files that the slots of a run have left.
func bytesWritten(ran rig.Ran) int64 { return gjson.Get(ran.Stdout, "bytes_written").Int() }

func TestSlotsLeaveOnlyTheRowsThatDiffer(t *testing.T) {
	tb, random := newTable(t), rand.New(rand.NewPCG(45, 5))
	u := syncrig.New(t, &program, append([]string{tb.url()}, smallUnits...)...).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, md5(seq) FROM seq_1_to_6000")
	first := u.Sync()
	u.Exec("UPDATE t SET v = 'b' WHERE id % 2000 = 1; DELETE FROM t WHERE id % 1000 = 2; INSERT INTO t VALUES (0, 'new')")
	second := u.Sync()
	wantChanges(t, `[1,3,6,5991]`, second)
	if bytesWritten(second) > bytesWritten(first)/10 {
		t.Errorf("four rows have taken %d bytes, and all rows %d", bytesWritten(second), bytesWritten(first))
	}
	u.Exec("UPDATE t SET v = 'c' WHERE id % 3 = 0") // that wears each file out
	wantChanges(t, `[0,1999,0,3996]`, u.Sync())
	if deletes := tb.total("delete-files"); deletes != 0 {
		t.Errorf("the table has %d delete files", deletes)
	}
	for night := range 8 {
		changeSomeRows(u, random, night)
		u.Sync().Want(t, 0)
		u.WantEqual(tb.rows)
	}
}

func TestRowsThatSlotsHaveDroppedOutlastAnotherWriter(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, append([]string{tb.url()}, smallUnits...)...).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, md5(seq) FROM seq_1_to_3000")
	u.Sync().Want(t, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id = 1")
	resume := u.KillAt(afterPlan, 0)
	tb.java("clear", `rows [2,"foreign"]`, "commit")
	resume().Want(t, 0, "2999 inserted, 1 updated, 0 deleted")
	u.WantEqual(tb.rows)
}

func TestKeyInTwoUnitsIsRefused(t *testing.T) {
	tb, rows := newTable(t), "id,v\n"
	for id := range 3000 {
		rows += fmt.Sprintf("%d,a long text with the number %[1]d\n", id)
	}
	sync := func(rows string) rig.Ran {
		return tb.weft(append([]string{"sync", rig.File(t, "t.csv", rows), tb.url(), "--key=id"}, smallUnits...)...)
	}
	sync(rows).Want(t, 0)
	for _, more := range []string{"0,a long text with the number 0\n", "0,other\n"} {
		wantFailure(t, `several rows of the source have the key ["0"]`, sync(rows+more))
	}
}

func TestFilterSkipsFiles(t *testing.T) {
	tb := newTable(t, `create 2, {"id":"long","s":"string","d":"date","at":"timestamp","instant":"timestamptz"}`, `partition "bucket[4]", "id"`)
	for i := 1; i <= 3; i++ {
		tb.java(fmt.Sprintf(`rows [%d,"a very long text with the number %[1]d","2026-03-0%[1]d","2026-03-0%[1]dT10:00:00","2026-03-0%[1]dT23:00:00Z"], `+
			`[%d,null,null,null,null]`, i, i+100), "commit")
	}
	const zone = "--setting=timezone=Asia/Shanghai"
	for condition, skips := range map[string]bool{
		"id = 2": true, "id in (1, 50)": true, "id > 102 and s is null": true, "id between 2 and 3 and d < '2026-03-02'": true,
		"d >= '2026-03-03'": true, "at <= '2026-03-02 10:00:00'": true, "instant >= '2026-03-03'": true, "s = 'b'": true,
		"s = 'a very long text with the number 2'": false, "id = 2 or id = 3": false, "not id = 2": false, "id < 2.5": false, "id = '2'": false,
	} {
		sameRows(t, condition, tb.read(zone, "--where", condition), tb.read(zone, "--where", "("+condition+") or false"))
		ran := tb.weft("copy", tb.url(), rig.File(t, "unused", "")+".jsonl", zone, "--where", condition, "-o", "json")
		if read := ran.Result(t).RowsRead; read < 6 != skips {
			t.Errorf("%s has read %d of 6 rows", condition, read)
		}
	}
}

func TestLocalFolderNeedsNoServer(t *testing.T) {
	r, folder := rig.New(t, nil, nil, &program), t.TempDir()
	for _, rows := range []string{"1,a\n2,b\n", "2,c\n3,d\n"} {
		must(t, os.WriteFile(folder+"/t.csv", []byte("id,v\n"+rows), 0o644))
		r.Run(t, rig.Call{Dir: folder, Args: []string{"sync", "t.csv", "iceberg://shop/t?warehouse=./lake", "--key=id"}}).Want(t, 0)
	}
	python(t, `
import sys
from pyiceberg.table import StaticTable
rows = StaticTable.from_metadata(sys.argv[1]).scan().to_arrow().sort_by("id").to_pylist()
assert rows == [{"id": 2, "v": "c"}, {"id": 3, "v": "d"}], rows
`, folder+"/lake/shop/t")
}

func TestCopiedOrMovedFolderIsNotWritten(t *testing.T) {
	r, folder := rig.New(t, nil, nil, &program), t.TempDir()
	sync := func(warehouse, value string) rig.Ran {
		must(t, os.WriteFile(folder+"/t.csv", []byte("id,v\n1,"+value+"\n"), 0o644))
		return r.Run(t, rig.Call{Dir: folder, Args: []string{"sync", "t.csv", "iceberg://shop/t?warehouse=./" + warehouse, "--key=id", "--take-over"}})
	}
	sync("prod", "a").Want(t, 0)
	must(t, os.Symlink("prod", folder+"/link"))
	sync("link", "b").Want(t, 0)
	must(t, os.CopyFS(folder+"/dev", os.DirFS(folder+"/prod")))
	sync("dev", "c").Want(t, 2, "copied or moved")
	must(t, os.Rename(folder+"/prod", folder+"/moved"))
	sync("moved", "d").Want(t, 2, "copied or moved")
	must(t, os.Rename(folder+"/moved", folder+"/prod"))
	sync("prod", "e").Want(t, 0)
	must(t, os.RemoveAll(folder+"/dev/shop/t"))
	sync("dev", "f").Want(t, 0)
}

func TestSyncThatWasKilledInItsCommitIsCleaned(t *testing.T) {
	tb, source := newTable(t), pairs(t, `[1,"a"]`)
	tb.syncs(`[1,0,0,0]`, source, "--key", "id")
	source.java(`rows [2,"b"]`, "commit")
	tb.killAt(beforeCommit, tb.syncFrom, source)
	tb.syncs(`[1,0,0,1]`, source)
	if ran := tb.weft("clean", "--yes", "-D", "clean.runs=1ms"); !strings.Contains(ran.Stdout, "not committed") {
		t.Errorf("the files of the run stay:\n%s%s", ran.Stdout, ran.Stderr)
	}
	tb.has(`[1,"a"]`, `[2,"b"]`)
}

func TestNamesAndTypesSuitOtherEngines(t *testing.T) {
	source, tb := newTable(t, `create 2, {"ID":"long","Opens":"time"}`, `rows [1,"09:00:00"]`, "commit"), newTable(t)
	sync := func(name string, flags ...string) rig.Ran {
		return tb.weft(append([]string{"sync", source.url(), strings.TrimSuffix(tb.url(), "t") + name, "--key=ID"}, flags...)...)
	}
	sync("Warned").Want(t, 0, "Trino cannot open", "--writer names=lower", "Spark cannot read", "--type 'column Opens=string'")
	for range 2 {
		ran := sync("T", "--writer", "names=lower", "--type", "column Opens=string")
		if ran.Want(t, 0); strings.Contains(ran.Stderr, "cannot") {
			t.Error(ran.Stderr)
		}
	}
	tb.has(`[1,"09:00:00.000000"]`)
	if names := tb.loaded().Get("metadata.schemas.0.fields.#.name").Raw; names != `["id","opens"]` {
		t.Errorf("the columns are %s", names)
	}
	sync("T", "--type", "Opens=varchar").Want(t, 2, "no type of Iceberg")
}
