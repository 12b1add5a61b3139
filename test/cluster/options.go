package cluster

import (
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// maxNodeManagers and maxDataNodes are how many fit into one block of ports.
const (
	maxNodeManagers = 8
	maxDataNodes    = 4
)

// HadoopVersion is a release of Hadoop.
type HadoopVersion string

// The releases that tests run against.
const (
	Hadoop35 HadoopVersion = "3.5"
	// Hadoop34 runs on Java 17. It has no KMS.
	Hadoop34 HadoopVersion = "3.4"
	// Hadoop2 runs on Java 8. It has no HA, no KMS and no ACLs, and always enforces memory limits.
	Hadoop2 HadoopVersion = "2.7"
)

// HadoopOptions configures StartHadoop. The zero value is a typical cluster with one NodeManager.
type HadoopOptions struct {
	// Version is the release; empty means Hadoop35.
	Version HadoopVersion
	// HDFSOnly leaves out ResourceManager and NodeManagers, which take most of the time and memory of a start.
	HDFSOnly bool
	// NodeManagers is their number, 1 to 8; 0 means 1.
	NodeManagers int
	// DataNodes is their number, 1 to 4; 0 means 1. A DataNode without heartbeats is treated as dead after 14 s. With YARN
	// and a single DataNode, the limit is 130 s.
	DataNodes int
	// HA adds a second NameNode with a shared folder of edits, and a second ResourceManager with a shared state store. The
	// first of each is active. There is no automatic failover; use Activate.
	HA bool
	// MemoryEnforced makes the NodeManagers poll containers and kill those that exceed their physical or virtual memory
	// limit (2.1 times the physical). It sets yarn.nodemanager.resource.memory.enforced=false, because that property refers
	// to cgroups. By default Hadoop 3.3 and later kill nothing.
	MemoryEnforced bool
	// NodeMemoryMB and NodeVCores are the capacity of each NodeManager, and may exceed the hardware. 0 means 8192 and 16.
	NodeMemoryMB, NodeVCores int
	// NodeExpiry is the time without heartbeats after which a node is lost. 0 means 30 s, so containers survive a restart
	// of their NodeManager. A restart takes 4 s on an idle machine and 15 s on a busy one.
	NodeExpiry time.Duration
	// AMExpiry is the time without heartbeats after which an app attempt fails. It also limits the time from launch to
	// registration. 0 means 60 s.
	AMExpiry time.Duration
	// Preemption lets the ResourceManager take containers from a queue that exceeds its share. It is the time between the
	// notice to the ApplicationMaster and the kill. 0 turns preemption off, which is YARN's default.
	Preemption time.Duration
	// CoreSite, HDFSSite, YarnSite and Scheduler override properties of all daemons and clients.
	CoreSite, HDFSSite, YarnSite, Scheduler map[string]string
	// FastDataNodes lets the JVMs of DataNodes use their optimizing compiler, as on a real cluster. Only that one uses the
	// processor's instructions for AES. It costs processor time at the start.
	FastDataNodes bool
	// NodeSite are properties for the NodeManagers alone.
	NodeSite map[string]string
	// KDC is the KDC of a Hadoop with Kerberos, which closes it. nil starts one.
	KDC *KDC
	// KMS adds a key management server to a Hadoop with Kerberos. KMSSite are more properties for it.
	KMS     bool
	KMSSite map[string]string

	auth login.Auth // of the superuser, on a cluster with Kerberos
}

// withDefaults fills in defaults and refuses values that are out of range.
func (o HadoopOptions) withDefaults() (HadoopOptions, error) {
	setDefault(&o.NodeManagers, 1)
	setDefault(&o.DataNodes, 1)
	setDefault(&o.NodeMemoryMB, 8192)
	setDefault(&o.NodeVCores, 16)
	setDefault(&o.NodeExpiry, 30*time.Second)
	setDefault(&o.AMExpiry, 60*time.Second)
	if o.NodeManagers < 0 || o.NodeManagers > maxNodeManagers {
		return o, fmt.Errorf("start hadoop: %d NodeManagers asked for, possible are 1 to %d", o.NodeManagers, maxNodeManagers)
	}
	if o.DataNodes < 0 || o.DataNodes > maxDataNodes {
		return o, fmt.Errorf("start hadoop: %d DataNodes asked for, possible are 1 to %d", o.DataNodes, maxDataNodes)
	}
	if o.HDFSOnly {
		o.NodeManagers = 0
	}
	return o, nil
}

func setDefault[T comparable](v *T, def T) {
	var zero T
	if *v == zero {
		*v = def
	}
}
