package plan

import (
	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Memory of a container in MiB. A Go process reserves more than 1 GiB of virtual memory when
// it starts, and YARN limits virtual memory to 2.1 times the size of the container
// (yarn.nodemanager.vmem-pmem-ratio). Therefore a container has at least 1 GiB.
const (
	baseMiB    = 256
	perSlotMiB = 128
	leastMiB   = 1024
)

// Size is what a run requests from YARN.
type Size struct {
	// Slots is the number of splits that are moved at the same time.
	Slots int
	// Containers is the number of containers, each with SlotsPerContainer slots.
	Containers, SlotsPerContainer int
	// ContainerMiB and VCores are the size of a container, MasterMiB that of the
	// ApplicationMaster.
	ContainerMiB, MasterMiB, VCores int
}

// SizeOf returns the size of a run. Each slot can hold several copies of its longest row.
func SizeOf(s job.Setting, splits int) Size {
	size := Size{Slots: max(min(s.Channel, splits), 1), SlotsPerContainer: max(s.YARN.Slots, 1),
		ContainerMiB: s.YARN.ContainerMemoryMiB, MasterMiB: s.YARN.MasterMemoryMiB, VCores: max(s.YARN.VCores, 1)}
	size.SlotsPerContainer = min(size.SlotsPerContainer, size.Slots)
	size.Containers = (size.Slots + size.SlotsPerContainer - 1) / size.SlotsPerContainer
	if size.ContainerMiB == 0 {
		slot := max(perSlotMiB, 6*s.MaxRowBytes>>20)
		size.ContainerMiB = max(leastMiB, baseMiB+size.SlotsPerContainer*slot)
	}
	// The master holds the plan of a commit in memory. By calculation, 1 GiB is enough for 25 TB on an object store, whatever
	// the size of the units. On HDFS it is enough for 700,000 files of a Hive table, or 1,000,000 files of a folder.
	if size.MasterMiB == 0 {
		size.MasterMiB = leastMiB
	}
	return size
}

// GuaranteeOf returns the delivery guarantee of a writer, and the reason. A writer that does
// not declare one gives exactly-once if it has a commit for the whole run.
func GuaranteeOf(w plugins.Writer) (plugins.Guarantee, string) {
	if guarantee := plugins.TargetInfoOf(w).Guarantee; guarantee != nil {
		return guarantee()
	}
	if abilities.OfWriter(w).Committer != nil {
		return plugins.ExactlyOnce, "the output becomes visible in one commit of the units that were accepted"
	}
	return plugins.AtLeastOnce, "the target has no commit step"
}
