// Package group has the work on tables that foreign keys link. Commits applies the changes of linked tables in one
// transaction of the target. ForeignKeys adds and validates the keys between the tables of a run, after their rows
// have arrived.
package group
