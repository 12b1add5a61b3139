// Package audit has the state and the schedule of the audit, which checks a sync by log against its source. It does no I/O.
//
// A pass compares each row of a table once. It is spread over a period, and the record of the table keeps its place:
//
//	Pass.Began     Pass.Started                            the last range is due    overdue
//	|--------------|------|------|------|------|------|------|-----------------------|
//	               the first range is read                   90 % of the period       the period
//
// A pass that leaves no difference proves the table as of Pass.Started. A table that cannot be read in ranges takes its
// turn for an ordinary comparison instead.
//
// Package container/auditor does the work.
//
// # Reasons
//
// A pass takes 90 % of its period, so that a nightly run completes a pass of seven days in its seventh night.
//
// The record counts all drift, and each receiver of notices remembers the count that it knows. So a kill between a repair
// and its notice loses nothing.
package audit
