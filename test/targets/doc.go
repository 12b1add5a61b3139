// Package targets holds each target to the delivery that it declares. It drives the built program through the same
// histories on all targets, and reads them with clients that share no code with weft.
//
// A cell is one history, in one mode, into one target, at one site. The rule is the same in each:
//
//   - After exit code 0 the target has the right names and rows.
//   - After a failure, the same command or its hint succeeds.
//   - weft refuses only what refusals_test.go lists, with the code that stands there, and before anything changes.
//
// What a kill may leave follows from the declaration, which the suite takes from weft copy --dry-run.
//
//	targets_test.go       the list of targets, which must have each writer
//	modes_test.go         the modes
//	histories_test.go     overlaps, old days, restores and schema changes
//	kills_test.go         the histories in which a run is killed and repeated
//	memory_test.go          fresh machines, emptied state files and a lost ledger
//	stoppedcommit_test.go a job without a run id that is killed in its commit
//	day_test.go           the mode that loads one day by --partition, with its own histories
//	values_test.go        the values that targets get wrong most often
//	owner_test.go         the histories of tables that their owners have made; owner*_test.go have the tables
//	refusals_test.go      each refusal that a cell expects
//	sites_test.go         weft run, YARN with Kerberos, and Kubernetes
//	gate_test.go          the fixed cells that .ci/run plays
//	share_test.go         the rule that chooses the further cells of make test-all
//	all_test.go           the tests that play them
//	declarations_test.go  the modes that a target lacks, and the tables of the manual
//	doctor_test.go        weft doctor --target, which plays the same nights on the server of a user
//	simulated_test.go     the parsers of Oracle and Microsoft, and the commands that no cell has
//
// WEFT_SEED chooses the fault points and the modes. docs/internals/testing.md has the flags.
package targets
