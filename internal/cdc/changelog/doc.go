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
//
// # Reasons
//
// A value that a topic leaves out is filled in before the writer, from an earlier change or from the target. An UPDATE of
// the other columns would not work in a target that writes whole rows, nor after a change of the key.
//
// A new type in a topic leads to an ordinary rebuild, whose reader delivers the rows of the target and the new changes. So
// no writer needs an ALTER that converts values.
//
// PostgreSQL logs no statements, and its catalog does not show which column a logged name has meant. So a sync takes only
// the keys from the changes around an ALTER.
package changelog
