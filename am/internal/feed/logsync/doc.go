// Package logsync is the part of a sync by log that all tables of a run share:
//
//	survey.go    reads their positions from the target, and chooses those that a stream can take
//	stream.go    lets a slot stream these up to the end of the log
//	window.go    captures the changes of the others, for their own runs
//	beside.go    lets the stream of a repeated run go on beside those runs
//	finish.go    moves the positions of the idle tables, and confirms the window to the source
//	counters.go  sets the sequences and auto-increments of the tables that have had no run
//
// am/plan decides for each table whether its changes are enough.
package logsync
