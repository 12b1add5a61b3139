//go:build long

package elasticsearch

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/recorded"
)

// The results are those of the real tools with Elasticsearch 6.8.
func TestResultsOfTheOldTools(t *testing.T) {
	s := firstServer(t)
	recorded.Each(t, &program, func(t *testing.T, j recorded.Job) recorded.Rows {
		s := server{s.Search, t}
		index := s.name()
		if j.Mapping != nil {
			index = s.create(1, string(j.Mapping))
		}
		if j.Documents != nil {
			s.put(index, j.Documents...)
		}
		if rows := j.Run(t, rig.Params{"es": s.Addr, "index": index}); rows != nil {
			return rows
		}
		rows := recorded.Rows{}
		for _, hit := range s.hits(index) {
			for name, value := range hit.Get("_source").ForEach {
				rows.Set(hit.Get("_id").Str, name.Str, strings.TrimSpace(value.Raw))
			}
			if routing := hit.Get("_routing"); routing.Exists() {
				rows.Set(hit.Get("_id").Str, "_routing", routing.Raw)
			}
		}
		return rows
	})
}
