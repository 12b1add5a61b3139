// Package simulation has only tests. They run syncs by log with the real master and real containers, between the fake
// source and the fake stores of package enginetest. The clock comes from testing/synctest, so an hour takes milliseconds.
//
//	cluster_test.go   the processes of a run, which can be killed or frozen at each request
//	world_test.go     a source, a store and a job; its syncs, its followers, and the checks of their results
//	random_test.go    seeded histories of writes, gaps, schema changes and kills
//	sync_test.go      the rules of a single sync, one test for each
//	follower_test.go  the rules of a follower
package simulation
