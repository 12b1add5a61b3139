// Suite chooses tests, runs them with `go test`, and shows their progress and times. The test targets of the Makefile call it in
// the root of the module:
//
//	suite short     the short tests of all packages
//	suite long      the wide and the long tests: those that always run first, then what the newest commits touched, then the rest
//	suite all       both
//	suite changed   the short and the long tests that the uncommitted changes and the newest commits can affect
//
// A suite is the tests of one size in one package. samples.txt divides the large packages into short and wide tests.
// All suites of a run borrow their servers from one cluster.Pool.
// times.txt has the time and CPU of each suite. It puts slow suites first, and says which ones fit into a time limit.
package main
