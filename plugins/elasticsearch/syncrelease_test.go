//go:build long

package elasticsearch

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease040(t *testing.T) {
	syncrig.ContinueRelease(t, &program, "index", storedIndex,
		syncrig.Created, syncrig.ByColumn, syncrig.Marked, syncrig.Refused)
}

func storedIndex(t *testing.T, _ string) syncrig.StoredTarget {
	s := firstServer(t)
	index := s.name()
	return syncrig.StoredTarget{
		Args: []string{"elasticsearch://" + s.Addr + "/" + index},
		Fill: func() { s.call("PUT", "/"+index+"/_doc/9", `{"id":9,"v":"foreign"}`) },
		Save: func() (mapping, rows string) {
			for _, hit := range s.hits(index) {
				rows += fmt.Sprintf("{\"index\":{\"_id\":%s}}\n%s\n", hit.Get("_id").Raw, hit.Get("_source").Raw)
			}
			return s.call("GET", "/"+index+"/_mapping", "").Get(index + ".mappings|@pretty").Raw, rows
		},
		Restore: func(mapping, rows string) {
			if s.Version == cluster.Elasticsearch6 {
				mapping = `{"_doc":` + mapping + `}`
			}
			s.call("PUT", "/"+index, `{"mappings":`+mapping+`}`)
			s.call("POST", s.bulkPath(index)+"?refresh=true", rows)
		},
		Read: func() (rows []string) {
			for _, hit := range s.hits(index) {
				if hit.Get("_source.deleted_at").Value() == nil {
					rows = append(rows, hit.Get("_id").Str+"="+hit.Get("_source.v").Str)
				}
			}
			return rows
		},
	}
}
