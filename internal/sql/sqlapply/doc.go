// Package sqlapply writes the changes of a log into the tables of an SQL database, while their foreign keys are on. The
// applier owns the session and the transaction (applier.go), and has the statements of each table (rows.go). The rules
// have no SQL (apply.go, classify.go). The audit reads a table beside its stream (audit*.go).
//
// Apply writes one batch of a stream in four steps:
//
//	look up  the changed keys. That tells inserts from updates, and finds keys that only the target takes for equal
//	delete   children first, but only rows that nothing refers to
//	write    parents first
//	delete   the other rows, whose children have new parents now
//
// A large batch leaves the look-up out, because the log tells which keys exist. The target checks that: it refuses the
// insert of a key that it has, and it counts the rows of each update and delete. After a surprise the batch is undone, and
// takes the four steps.
//
// It tries no other order. If the target refuses this one, the engine gives the table an ordinary run. That run applies a
// staging table in the same order, which it also takes from OrderByForeignKeys.
package sqlapply
