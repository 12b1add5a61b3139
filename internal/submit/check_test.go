package submit

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

// A container needs a node that can hold it beside the ApplicationMaster.
func TestWhyRunDoesNotFit(t *testing.T) {
	gib := func(n int64) record.Resource { return record.Resource{MemoryMB: n << 10, VCores: 1} }
	lost := node(3, 64)
	lost.State = record.NodeLost
	for _, tt := range []struct {
		nodes             []record.NodeReport
		master, container int64
		label             string
		want              string // in the problem; empty for none
	}{
		{[]record.NodeReport{node(1, 8)}, 1, 7, "", ""},
		{[]record.NodeReport{node(1, 8)}, 1, 8, "", "n1:1, has 7168 MiB beside the 1024 MiB of the ApplicationMaster"},
		{[]record.NodeReport{node(1, 8), node(2, 1)}, 1, 8, "", ""},
		{[]record.NodeReport{node(1, 8), node(2, 1)}, 2, 8, "", "the largest, n1:1, has 6144 MiB beside the 2048 MiB of the ApplicationMaster"},
		{[]record.NodeReport{node(1, 8), lost}, 1, 9, "", "the largest, n1:1, has 8192 MiB"},
		{[]record.NodeReport{node(1, 8), node(2, 4, "gpu"), node(3, 4, "gpu")}, 1, 5, "gpu", `no node with the label "gpu" that is up can hold a container of 5120 MiB`},
		{[]record.NodeReport{node(1, 8)}, 1, 1, "gpu", `no node with the label "gpu" is up`},
		{nil, 1, 1, "", "no node is up"},
	} {
		got := whyRunDoesNotFit(tt.nodes, Requirements{Master: gib(tt.master), Container: gib(tt.container), Label: tt.label})
		if (got == "") != (tt.want == "") || !strings.Contains(got, tt.want) {
			t.Errorf("master %d, container %d, label %q on %v:\ngot  %q\nwant %q", tt.master, tt.container, tt.label, tt.nodes, got, tt.want)
		}
	}
}

func TestShareOfAQueue(t *testing.T) {
	etl := rm.Queue{Name: "etl", MaxCapacity: 0.5, Children: []rm.Queue{{Name: "small", MaxCapacity: 0.25}, {Name: "gpu", MaxCapacity: 0.25, DefaultLabel: "gpu"}}}
	root := rm.Queue{Name: "root", MaxCapacity: 1, Children: []rm.Queue{etl, {Name: "open", MaxCapacity: -1}}}
	for leaf, want := range map[string]float64{"small": 0.125, "root.etl.small": 0.125, "open": 1, "gpu": 0, "absent": 0} {
		if got := maxShare(root, "root", leaf); got != want {
			t.Errorf("queue %s may use %v of the cluster, want %v", leaf, got, want)
		}
	}
}
