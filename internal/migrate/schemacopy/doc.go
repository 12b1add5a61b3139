// Package schemacopy gives the target of a job with many tables the other objects of its source: types, views, routines,
// triggers and so on. Both sides must be one system, whose plugin lists them (see package sqlschema).
//
// A run calls Copier.Sync before it plans its tables, and again after their rows. A cut-over calls Listings.Missing and Finish.
// Each call compares the two catalogues and does what is due, so it can be repeated after a kill.
//
//	scope.go      which schemas and tables a job copies
//	catalogue.go  the objects of one side, and which of the source's the target should have
//	record.go     what weft remembers of the objects that it has made
//	plan.go       the comparison, which does no I/O; removal.go has its drops
//	redefined.go  which tables need a run, because an index or a constraint has changed
//	translated.go the same between two systems, where no object is copied
//	session.go    reads both sides, and runs the steps
//	copier.go     the entry of a run, and cutover.go that of a cut-over
//	rehearsal.go  what a dry run of the cut-over tries
//	dump.go       what pg_dump or SHOW CREATE prints: a second comparison, and the definitions of rare objects
package schemacopy
