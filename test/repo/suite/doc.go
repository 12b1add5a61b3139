// Suite chooses tests, runs them with `go test`, and shows their progress and times. The test targets of the Makefile call it in
// the root of the module:
//
//	suite short     the short tests of all packages
//	suite long      all other tests
//	suite all       both, without the suites that have passed on the present files, also in the gate
//	suite status    lists what "all" has found to fail, and what it has not run
//	suite changed   the tests that the uncommitted changes and the newest commits can affect
//
// parts.txt cuts the tests of a package into named parts. A suite is one part of one package.
// The part race repeats tests with the race detector. Each fuzz target is a further suite, which tries new inputs.
// times.txt has the time and CPU of each suite. It puts slow suites first, says how many can run at once,
// and tells when a suite hangs.
// All suites of a run borrow their servers from one cluster.Pool.
//
// The commands short and long choose their tests by the files alone. Only changed asks git, and only all leaves out what has passed.
package main
