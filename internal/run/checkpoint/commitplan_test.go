package checkpoint

import (
	"encoding/json"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/plugins"
)

func TestCommitPlanIsPlainJSON(t *testing.T) {
	op := plugins.Op{Do: "move", Label: "<a>", Data: json.RawMessage(`{"ops": []}`)}
	for _, ops := range [][]plugins.Op{{}, {op}, {op, op}} {
		c := &Commit{Generation: 2, Unreadable: `"ops":[`, Ops: ops, Location: "7"}
		got, err := c.encode(commitMagic)
		if want := commitMagic + string(must(json.Marshal(c))) + "\n"; err != nil || string(got) != want {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	}
}

func TestUnfinishedCommitDoesNotReadThePlan(t *testing.T) {
	limit := maxFileBytes
	defer func() { maxFileBytes = limit }()
	for _, store := range []fsys.FS{mem.New(mem.Options{}), mem.NewBucket(mem.BucketOptions{})} {
		maxFileBytes = limit
		f := newFolder(t, store)
		j, _ := mustOpen(t, f)
		if found, err := f.UnfinishedCommit(t.Context()); found || err != nil {
			t.Errorf("without a plan: %v, %v", found, err)
		}
		if err := j.PutCommit(t.Context(), &Commit{Generation: 1}); err != nil {
			t.Fatal(err)
		}
		maxFileBytes = 1 // reading it would fail
		if found, err := f.UnfinishedCommit(t.Context()); !found || err != nil {
			t.Errorf("with a plan: %v, %v", found, err)
		}
	}
}
