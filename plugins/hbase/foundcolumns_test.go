//go:build long

package hbase

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func (f fixture) url() string {
	return "hbase://" + started.Quorum + "/" + strings.Replace(f.Name, ":", "/", 1)
}

func TestTableWithoutAListOfColumns(t *testing.T) {
	f, r := newFixture(t), rig.New(t, nil, nil, &program)
	u := f.syncUser(t)
	u.Exec("INSERT INTO t VALUES (1, 'Oslo'), (2, NULL); CREATE TABLE back (id INTEGER, v TEXT)")
	u.Call("copy").Want(t, 0)
	equal(t, f.cells(t, ""), []string{"1 a:id=1", "1 a:v=Oslo", "2 a:id=2"})
	r.Weft(t, "head", f.url()).Want(t, 0, "rowkey", "Oslo")
	r.Weft(t, "describe", f.url()).Want(t, 0, "rowkey")
	r.Weft(t, "diff", u.Source(), f.url()).Want(t, 0)

	back := strings.TrimSuffix(u.Source(), "t") + "back"
	r.Weft(t, "copy", f.url(), back).Want(t, 2, "--drop rowkey")
	r.Weft(t, "copy", f.url(), back, "--drop=rowkey").Want(t, 0)
	r.Weft(t, "copy", f.url(), back, "--replace", `--reader=column=[{"name": "a:id"}, {"name": "a:v"}]`).Want(t, 0)
	r.Weft(t, "diff", u.Source(), back).Want(t, 0)
	r.Weft(t, "copy", f.url(), "-", `--reader=column=[{"name": "a:idd"}]`).Want(t, 2, `but finds "a:id"`)
	r.Weft(t, "copy", f.url(), "-", `--reader=column=[{"name": "a:idd"}, {"name": "a:id"}]`, "--drop=a:id").Want(t, 0)
	r.Weft(t, "copy", f.url(), "-", `--reader=column=[{"name": "a:id2"}]`).Want(t, 0, "did you mean a:id?")

	must(t, f.Put(t.Context(), cell("1", "b:own", 1, "x")))
	r.Weft(t, "diff", u.Source(), f.url()).Want(t, 0, "not compared: own")
	u.Exec("UPDATE t SET v = 'Rome' WHERE id = 2; UPDATE t SET v = NULL WHERE id = 1")
	r.Weft(t, "diff", u.Source(), f.url()).Want(t, 4, "Rome")
	u.Call("copy", "--upsert").Want(t, 0)
	r.Weft(t, "diff", u.Source(), f.url()).Want(t, 0)
}

func TestCellAfterTheFirstRowsIsNotLost(t *testing.T) {
	f := newFixture(t)
	cells := []cluster.HBaseCell{cell("last", "b:late", 1, "x")}
	for i := range sampledRows {
		cells = append(cells, cell(fmt.Sprint(i), "a:v", 1, "x"))
	}
	must(t, f.Put(t.Context(), cells...))
	rig.New(t, nil, nil, &program).Weft(t, "copy", f.url(), t.TempDir()+"/out.csv").Want(t, 3, "b:late", "name all columns")
}

func TestRowKeysThatRunTogetherAreRefused(t *testing.T) {
	f := newFixture(t)
	u := f.syncUser(t)
	u.Exec("DROP TABLE t; CREATE TABLE t (a TEXT, b TEXT, n INTEGER, PRIMARY KEY (a, b))")
	u.Exec("INSERT INTO t VALUES ('eu_west', '1', 1), ('eu', 'west_1', 2)")
	u.Call("copy").Want(t, 2, "eu_west_1", "separator")
	equal(t, f.cells(t, ""), nil)
	u.Call("copy", "--writer=rowkeyColumn=$(a)|$(b)").Want(t, 0)
	equal(t, len(f.cells(t, "")), 6)
}

func TestWhichRowKeysHaveSeparateParts(t *testing.T) {
	columns := columnsOf(t, "n long; m long; s string; u string")
	for key, want := range map[string]bool{"$(s)": true, "md5($(s))_$(s)": true, "$(s)#$(n)": true, "$(n)_$(s)_$(m)": true, "md5($(n))$(s)": true,
		"$(n)$(m)": false, "$(n)0$(m)": false, "$(s)_$(u)": false, "md5($(n)$(m))": false} {
		config := &WriterConfig{Config: Config{Table: "t"}, Family: "a", RowKey: RowKey{{expression: key}}, WAL: true}
		equal(t, len(config.Validate()), 0)
		l, err := newLayout(config, columns, nil)
		must(t, err)
		if l.hasSeparateParts() != want {
			t.Errorf("%s: want %t", key, want)
		}
	}
}

func TestInstantKeepsItsMeaning(t *testing.T) {
	f, r := newFixture(t), rig.New(t, nil, nil, &program)
	file := rig.File(t, "t.csv", "id,at\n1,2026-10-25T00:30:00Z\n2,2026-10-25T01:30:00Z\n")
	const berlin, columns = "--setting=timezone=Europe/Berlin", `--reader=column=[{"name": "a:at", "type": "timestamp"}]`
	r.Weft(t, "copy", file, f.url(), "--key=id", "--writer=family=a", berlin).Want(t, 0)
	r.Weft(t, "copy", f.url(), "-", columns).Want(t, 0, "2026-10-25 00:30:00", "2026-10-25 01:30:00")
	must(t, f.Put(t.Context(), cell("3", "a:at", 1, "2026-07-01 12:00:00"))) // as weft 0.7.0 has written it
	r.Weft(t, "copy", f.url(), "-", columns, berlin).Want(t, 0, "2026-07-01 12:00:00")
}
