// Package paimon reads and writes tables of Apache Paimon, in a warehouse folder or a Hive metastore.
//
// A table with a key has sorted files in each bucket of each partition. The version of a key with the largest sequence number
// counts, so the reader merges the files that overlap.
//
// Slots of the writer sort their rows, and write Parquet files that no snapshot names yet. The master merges those that
// overlap, and joins them with the old rows if the mode needs that. One new snapshot then makes them visible. Its commitUser
// follows from the run, so a commit can be repeated, and is exactly-once.
package paimon
