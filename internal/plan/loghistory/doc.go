// Package loghistory decides which changes a run adds to a history, so that none is written twice and none is left out.
//
// The run holds the job's checkpoint.LogPosition, and takes these steps:
//
//	Capture   settles the run before, stores a new token, and reads the log from the marks
//	          (the master stores the log range, which has that token)
//	Claim     notes that this run may write; a resumed run with an old token is refused
//	          (the tables run)
//	Finish    moves the marks, and confirms the log range to the source
//
// A table with a gap gets the changes before it. Its mark then moves on with those of the others, and keeps the gap. So
// the source can remove its log, and each run fails until the user says how the table goes on.
//
// If a run ends between Claim and Finish, the next one looks at each of its tables:
//
//	it has succeeded, or had no rows    its mark moves
//	none of its rows can be visible     it is fenced, and its changes are read again
//	otherwise                           the old run must be resumed, or the table has a gap
//
// The ledger of a target has the position (ledger.go). Capture also compares the position with the record of each target, to notice a restore (targetposition.go).
//
// A history has no audit, so it misses what neither the log nor the catalog shows:
//
//   - a change with sql_log_bin = 0, and a TRUNCATE or an ALTER that binlog_do_db or binlog_ignore_db keeps out of the log
//   - a table, or a partition of PostgreSQL, that exists only between two runs
//   - rows that one transaction of PostgreSQL loads between TRUNCATE, SET UNLOGGED and SET LOGGED
//
// A filter sees each change alone. So no row says that an update has moved a row out of the filter.
package loghistory
