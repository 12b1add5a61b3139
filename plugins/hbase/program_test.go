//go:build long

package hbase

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/rig"
)

// weft copies a table. It is killed between two units and in its commit, and continues each time.
func TestKilledCopyOfHBase(t *testing.T) {
	source, target := newFixture(t, "0300"), newFixture(t)
	rows, cells := fatRows(600)
	equal(t, write(t, source.openKeyAndValue(t), rows...), nil)
	must(t, target.Put(t.Context(), cell("old", "a:v", 1, "v")))
	file := rig.Job{Name: "copy",
		Reader:  rig.Side{Name: "hbase", Parameter: rig.Params{"table": source.Name, "column": []rig.Params{{"name": "rowkey"}, {"name": "a:v"}}}},
		Writer:  rig.Side{Name: "hbase", Parameter: rig.Params{"table": target.Name, "truncate": true}},
		Setting: rig.Params{"speed": rig.Params{"channel": 1}, "verify": "checksum"}}.File(t)
	r, points, home := rig.New(t, nil, nil, &program), program.PointsFor(t), t.TempDir()
	weft := func(args ...string) rig.Ran {
		return r.Run(t, rig.Call{Args: args, Dir: home, Env: []string{"HOME=" + home, "HBASE_CONF_DIR=" + started.ConfDir}})
	}
	weft("check", "--connect", file).Want(t, 0, "can be read")
	weft("plan", file).Want(t, 0, "effectively-once", "rowkey >= 0300")
	for _, kill := range []struct {
		point string
		skip  int
	}{{"run.create.journal.before", 3}, {"run.*.commit.after", 0}} {
		points.Kill(t, kill.point, kill.skip)
		if got := weft("run", file, "--run-id", "copy"); !points.Hit(kill.point) {
			t.Fatalf("not killed at %s: %s", kill.point, got.Stderr)
		}
	}
	weft("run", file, "--run-id", "copy").Want(t, 0)
	equal(t, target.cells(t, ""), cells)
	weft("verify", "copy").Want(t, 0)
	must(t, target.Put(t.Context(), cell("0007", "a:v", time.Now().UnixMilli(), "changed")))
	weft("verify", "copy").Want(t, errcode.ExitOf(errcode.Mismatch), `"rowkey":"0007"`)
}

// Reader and writer spell the cluster and the table differently.
func TestTruncateOfTheSourceIsRefused(t *testing.T) {
	table, err := server(t).CreateTable(t.Context(), "own")
	must(t, err)
	must(t, table.Put(t.Context(), cell("k", "a:v", 1, "v")))
	side := func(quorum string, more rig.Params) rig.Side {
		return rig.Side{Name: "hbase", Parameter: more.And(rig.Params{"hbaseConfig": rig.Params{"hbase.zookeeper.quorum": quorum}})}
	}
	file := rig.Job{Name: "own",
		Reader: side(started.Quorum, rig.Params{"table": "own", "column": []rig.Params{{"name": "rowkey"}, {"name": "a:v"}}}),
		Writer: side(strings.Replace(started.Quorum, "127.0.0.1", "localhost", 1), rig.Params{"table": "default:own", "truncate": true})}.File(t)
	for _, args := range [][]string{{"check", "--connect", file}, {"run", file}} {
		rig.New(t, nil, nil, &program).Weft(t, args...).Want(t, 2, "would delete its own source")
	}
	equal(t, fixture{HBaseTable: table}.cells(t, ""), []string{"k a:v=v"})
}

// The split of the second region would find the row new_k, and write new_new_k.
func TestNewRowKeysInItsOwnTable(t *testing.T) {
	f := newFixture(t, "m")
	must(t, f.Put(t.Context(), cell("k", "a:v", 1, "v")))
	table := rig.Params{"table": f.Name, "hbaseConfig": rig.Params{"hbase.zookeeper.quorum": started.Quorum},
		"column": []rig.Params{{"name": "rowkey"}, {"name": "a:v"}}}
	run := func(reader rig.Params, rowKey string) rig.Ran {
		file := rig.Job{Name: "own",
			Reader:  rig.Side{Name: "hbase", Parameter: table.And(reader)},
			Writer:  rig.Side{Name: "hbase", Parameter: table.And(rig.Params{"rowkeyColumn": rowKey})},
			Setting: rig.Params{"speed": rig.Params{"channel": 1}}}.File(t)
		return rig.New(t, nil, nil, &program).Weft(t, "run", file)
	}
	for _, rowKey := range []string{"new_$(rowkey)", "md5($(rowkey))", "$(a:v)$(rowkey)"} {
		run(nil, rowKey).Want(t, 2, "copy them once more")
		run(rig.Params{"skipEmptyRows": true}, rowKey).Want(t, 2, "copy them once more")
	}
	run(rig.Params{"range": rig.Params{"startRowkey": "a", "endRowkey": "z"}}, "new_$(rowkey)").Want(t, 2, "copy them once more")
	equal(t, f.cells(t, ""), []string{"k a:v=v"})

	run(rig.Params{"range": rig.Params{"endRowkey": "new_"}}, "new_$(rowkey)").Want(t, 0)
	equal(t, f.cells(t, ""), []string{"k a:v=v", "new_k a:v=v"})
	run(nil, "$(rowkey)").Want(t, 0)
	equal(t, f.cells(t, ""), []string{"k a:v=v", "k a:v=v", "new_k a:v=v", "new_k a:v=v"}) // each cell has two versions
}

// The names of the plugins say whose defaults hold. DataX reads the binary numbers that FlinkX has written.
func TestJobsOfFlinkXAndDataX(t *testing.T) {
	f := newFixture(t)
	table := fmt.Sprintf(`"table": %q, "hbaseConfig": {"hbase.zookeeper.quorum": %q, "hbase.cluster.distributed": "true"}`, f.Name, started.Quorum)
	for _, content := range []string{
		`"reader": {"name": "streamreader", "parameter": {"sliceRecordCount": [2], "column": [{"type": "id"}, {"type": "int", "value": "258"}]}},
		 "writer": {"name": "hbasewriter", "parameter": {` + table + `, "rowkeyColumn": "f_$(a:id)",
			"column": [{"name": "a:id", "type": "long"}, {"name": "a:n", "type": "int"}]}}`,
		`"reader": {"name": "hbase11xreader", "parameter": {` + table + `, "mode": "normal", "range": {"startRowkey": "f_2", "endRowkey": ""},
			"column": [{"name": "rowkey", "type": "string"}, {"name": "a: n", "type": "int"}]}},
		 "writer": {"name": "hbase11xwriter", "parameter": {` + table + `, "mode": "normal", "column": [{"index": 1, "name": "b:n", "type": "string"}],
			"rowkeyColumn": [{"index": -1, "type": "string", "value": "d_"}, {"index": 0, "type": "string"}]}}`,
	} {
		file := rig.File(t, "job.json", `{"job": {"content": [{`+content+`}], "setting": {"speed": {"channel": 1}}}}`)
		rig.New(t, nil, nil, &program).Weft(t, "run", file).Want(t, 0)
	}
	equal(t, f.cells(t, ""), []string{"d_f_2 b:n=258", "f_1 a:n=\x00\x00\x01\x02", "f_2 a:n=\x00\x00\x01\x02"})
}
