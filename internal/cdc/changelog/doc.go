// Package changelog reads the changes of tables from the log of their database. Package plugins/cdc is what a source implements.
//
// One collector takes each read of a log. It cuts the log at commits, ends a table at its first gap, and passes the changes on:
//
//   - to the batches of a stream, which package container/follow applies while the log is read, or
//   - into a Spool, from which each table then reads its own changes, alone and as often as it needs. So a slow target
//     cannot stall the log. A LogRange is the range of the log that one run has spooled.
//
// The files are:
//
//	collector.go     the sink of each read
//	batcher.go       from the collector into batches
//	capture.go       from the collector into the spool
//	inmemory.go      from the collector into a short list
//	optional.go      what only weft's own sources implement; also snapshot.go and replay.go
//	applier.go       what the target of a stream implements
//	audited.go       what the audit needs of a source and of a target
//	spool.go         the format of the spool, and its writer
//	cursor.go        its reader
//	newest.go        the last change of each key
//	changereader.go  the reader of a sync by log; batch.go gives it the changes of a stream
//	unchanged.go     the values that a change of a topic leaves out
//	facts.go         which changes of a table are gaps in a history
//	ddl.go           how a plugin proves such a change harmless
package changelog
