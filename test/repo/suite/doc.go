// Suite chooses tests, runs them with `go test`, and shows their progress and times. The test targets of the Makefile call it in
// the root of the module:
//
//	suite short     the short tests of all packages
//	suite long      all other tests: the core of each package first, then what the newest commits have changed, then the rest
//	suite all       both
//	suite changed   the tests that the uncommitted changes and the newest commits can affect
//
// parts.txt cuts the tests of a package into named parts. A suite is one part of one package.
// The part race repeats tests with the race detector. Each fuzz target is a further suite, which tries new inputs.
// times.txt has the time and CPU of each suite. It puts slow suites first, says which ones fit into a time limit,
// and tells when a suite hangs.
// All suites of a run borrow their servers from one cluster.Pool.
package main
