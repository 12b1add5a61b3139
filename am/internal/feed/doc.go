// Package feed connects a run to the log of its source, for change data capture (CDC). It serves syncs by log (package
// logsync) and histories (package loghistory). In any other run a Feed does nothing.
//
//	logrange.go   the log range of the run: captured or loaded before the tables, confirmed after them
//	stream.go     the slot that streams changes into the target
//	status.go     the status of a follower, and the share of the stream in the result
//	compared.go   the tables that are compared again and again
//
// The master calls the methods that take a context in its goroutines, and all others in its loop or after it. The feed
// reaches the master only through Host.
package feed
