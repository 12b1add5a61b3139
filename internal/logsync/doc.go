// Package logsync is the part of a sync by log that all tables of a run share. It gathers the facts, asks package decide what
// becomes of each table, and carries that out:
//
//	inspection.go    reads the stored and the current positions, and tells them to package decide
//	stream.go        lets a slot stream tables up to the end of the log; release.go takes them back from that stream
//	audit.go         lets the stream check its tables against the source
//	capture.go       gives the other tables their own runs, and finds the idle tables; spool.go stores their changes
//	follow.go        lets the stream of a follower go on beside those runs
//	laterchanges.go  reads the changes that were made while linked tables were compared
//	finish.go        moves the positions of the idle tables, and lets the source remove its log
//	counters.go      sets the sequences and auto-increments of the tables that have had no run
//	rounds.go        what a follower remembers from one round to the next
package logsync
