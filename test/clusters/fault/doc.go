// Package fault has the tests that kill parts of a run on a real cluster: containers, nodes and the ApplicationMaster.
//
// After each test the same is checked: source and target are equal by count and hash, the counters of the run agree, no files
// and processes are left, and YARN, exit code and result agree.
//
// The moments of the faults are random. A test logs its seed, and WEFT_SEED=n repeats it:
//
//	WEFT_SEED=42 go test -tags long ./test/clusters/fault -run KilledContainers -v
//
// # Testbeds
//
// Each test has the servers of one testbed for itself, and tests on different testbeds run at the same time. singleCluster
// has one server of each kind and two NodeManagers. haCluster has two NameNodes and two ResourceManagers, which fail over
// only when a test says so. secured adds Kerberos, and noCluster has only MariaDB. A new test takes the testbed that has
// less to do; go test -v says how long each test has had its testbed.
package fault
