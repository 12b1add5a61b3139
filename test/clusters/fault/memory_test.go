//go:build long

package fault

import "testing"

// The job allows rows that are too large for the container, and the NodeManager kills it twice. The error shows the
// memory used, the limit, the position and a hint.
func TestF03PhysicalMemory(t *testing.T) {
	r := singleCluster.rigWithHold(t)
	r.WantOutOfMemory(t, 256, "-104 (killed: memory limit)", " of 256 MB physical memory used")
}
