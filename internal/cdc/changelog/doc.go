// Package changelog reads the changes of tables from the log of their database.
//
// A window is the part of the log between two ends of transactions. Capture writes its changes into a Spool, as the
// server has sent them. Each table then reads its own changes from there, alone and as often as it needs.
//
// A stream needs no spool. Package container/follow cuts it into batches, and an Applier writes those.
//
//	log.go      what a source implements; stream.go adds what a stream needs
//	applier.go  what the target of a stream implements
//	capture.go  from the log into the spool
//	spool.go    the format of the spool, and its writer
//	cursor.go   its reader
//	newest.go   the last change of each key
//	mirror.go   the reader of a sync by log; batch.go gives it the changes of a stream
//	history.go  the reader of a history; changerows.go makes its rows
//	facts.go    which changes of a table are gaps in a history
//	verdict.go  how a plugin proves such a change harmless
//	old*.go     a history with the rows of FlinkX's binlogreader
//	link.go     the chain of the runs of a mergeable history
//	merge.go    its current rows
//	current.go  their reader
package changelog
