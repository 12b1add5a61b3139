// Package sqlwrite loads rows into a table of an SQL database, and commits the load. It has no driver.
//
//	Mapper     matches the reader's columns and keys with those of the table
//	Converter  converts a batch, and refuses the rows that the server would change
//	Sender     is the plugin's fastest way to send rows
//	Writer     commits each unit with its checkpoint, and swaps in a staging table
//
// The session and the checkpoint table belong to package sqldb, and the design of the table to package sqlmigrate.
// Package sqlsync adds its SyncSteps to a load. Package sqltarget puts all of them together for a plugin.
//
// # Guarantees
//
//   - The rows of a unit and its checkpoint are committed together or not at all, on
//     any engine with transactions. If the answer to COMMIT is lost,
//     sqldb.Checkpoints.Committed waits for the end of the old transaction and tells whether
//     it was committed.
//   - After Fence no attempt of an earlier generation can commit, except adopted ones.
//     After Claim no earlier attempt of the split can commit. If an earlier attempt
//     committed just before, the next attempt finds its unit.
//   - A statement of the job (preSql, postSql) runs once if its effect is part of a
//     transaction. A statement that commits by itself (DDL in MySQL) may be repeated
//     after a crash at that moment.
//   - Bisection finds a bad row among n with at most 3 + ceil(log2 n) statements.
//   - Every wait has a limit.
package sqlwrite
