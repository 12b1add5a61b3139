//go:build long

package fault

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// The job allows rows that are too large for the container, and the NodeManager kills it twice. The error shows the
// memory used, the limit, the position and a hint.
func TestF03PhysicalMemory(t *testing.T) {
	r := singleCluster.rig(t)
	target := r.Target(t)
	got := r.Run(t, rig.Call{Args: []string{"submit", rig.OversizedRowsJob(target).File(t), "-o", "json"}})
	r.WantOutOfMemory(t, got, target, "-104 (killed: memory limit)", " of 1 GB physical memory used")
}
