// Package hbase reads and writes tables of HBase. docs/systems/hbase.md is its page in the manual.
//
// HBase stores bytes without types. The job gives each column a type, and says whether its numbers are text or binary.
//
// The reader cuts the row keys into ranges, at least one for each region. A position is the last row key, so a split
// resumes after any row, also when its regions have split or moved.
//
// The writer is effectively-once. Rows are visible as soon as they are sent. The row key comes from the row, and all cells
// of a run have one timestamp, so a repeated unit writes the same cells again.
//
// Package internal/hadoop/hbaseclient talks to the servers.
package hbase
