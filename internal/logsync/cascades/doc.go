// Package cascades follows the deletes that MySQL passes on through foreign keys, for the tables of a sync that have a
// run of their own.
//
// The log has the deleted parents, but not their children. The source has no trace of these either. So the master
// searches the target and the changes of the log range for the rows that have referred to such a parent, level by level.
// It adds their keys to the spool, before any table commits. The run of a table then looks these keys up in the source:
// it writes the rows that it finds there, and deletes the others.
//
// So the search may find too many rows, but never too few. A child that has moved, a parent that has come back and a
// column that has become NULL need no rule of their own. A table in which the search could miss a row gets a gap.
//
// A stream needs no look-up, because its target is at the very place of the delete; see container/follow.
package cascades
