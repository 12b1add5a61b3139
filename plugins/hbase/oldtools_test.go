//go:build long

package hbase

import (
	"fmt"
	"strconv"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/recorded"
)

// The results are those of the real tools with HBase 2.6. Bytes are written as the HBase shell does.
func TestResultsOfTheOldTools(t *testing.T) {
	server(t)
	recorded.Each(t, &program, func(t *testing.T, j recorded.Job) recorded.Rows {
		f := newFixture(t)
		for _, c := range j.Cells {
			timestamp, err := strconv.ParseInt(c[2], 10, 64)
			must(t, err)
			must(t, f.Put(t.Context(), cell(parseQualifier(c[0]), c[1], timestamp, parseQualifier(c[3]))))
		}
		if rows := j.Run(t, rig.Params{"zk": started.Quorum, "table": f.Name}); rows != nil {
			return rows
		}
		cells, err := f.Cells(t.Context(), "")
		must(t, err)
		rows := recorded.Rows{}
		for _, c := range cells {
			rows.Set(escape([]byte(c.Row)), c.Column, escape([]byte(c.Value)))
		}
		return rows
	})
}

func TestDataXLeavesOutRowsWithoutCells(t *testing.T) {
	f := newFixture(t)
	job := fmt.Sprintf(`{"job": {"setting": {"speed": {"channel": 1}, "errorLimit": {"record": 0}}, "content": [{
		"reader": {"name": "txtfilereader", "parameter": {"path": [%q], "nullFormat": "-", "column": [{"index": 0, "type": "string"}, {"index": 1, "type": "string"}]}},
		"writer": {"name": "hbase11xwriter", "parameter": {"hbaseConfig": {"hbase.zookeeper.quorum": %q}, "table": %q, "mode": "normal",
			"rowkeyColumn": [{"index": 0, "type": "string"}], "column": [{"index": 1, "name": "a:v", "type": "string"}]}}}]}}`,
		rig.File(t, "rows.csv", "1,-\n2,x\n"), started.Quorum, f.Name)
	rig.New(t, nil, nil, &program).Weft(t, "run", rig.File(t, "job.json", job)).Want(t, 0, "1 written, 0 dirty, 1 filtered")
	equal(t, f.cells(t, ""), []string{"2 a:v=x"})
}
