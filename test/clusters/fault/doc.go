// Package fault has the tests that kill parts of a run on a real cluster: containers, nodes and the ApplicationMaster.
//
// After each test the same is checked: source and target are equal by count and hash, the counters of the run agree, no files
// and processes are left, and YARN, exit code and result agree.
//
// The moments of the faults are random. A test logs its seed, and WEFT_SEED=n repeats it:
//
//	WEFT_SEED=42 go test -tags long ./test/clusters/fault -run KilledContainers -v
package fault
