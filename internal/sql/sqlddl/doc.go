// Package sqlddl designs the table that a writer creates, and finds the changes that an existing table needs.
// It has no driver and executes nothing. Package sqlwrite runs its statements.
//
//	Design    columns and Definition of a source, Settings -> Table, and every possible loss
//	Migrate   that Table, an existing one, what is Made    -> Migration
//	Dialect   Table, Changes                               -> statements
//
// A Table is part of the plan. Each step of a run compares it with the catalog, and does what is missing. So a
// step can be repeated after a kill, and beside another run.
//
// rules.go has what createWith all adds to a table, and exact.go what createWith schema adds.
package sqlddl
