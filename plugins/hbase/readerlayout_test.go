//go:build long

package hbase

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesAreInNoOtherColumn(t *testing.T) {
	f := newFixture(t)
	must(t, f.Put(t.Context(), cell("1", "a:mail", 1, "canary"), cell("1", "a:id", 1, "1"), cell("1", "b:mail", 1, "other")))
	columns := `--reader=column=[{"name":"rowkey"},{"name":"a:id"},{"name":"a:mail"},{"name":"a:*"},{"name":"b:*"}]`
	source := []string{"hbase://" + started.Quorum + "/" + strings.Replace(f.Name, ":", "/", 1), columns}
	rig.New(t, nil, nil, &program).WantGuarded(t, rig.SharedValue{Source: source, Hidden: "a:mail", Other: "a:*"})
}
