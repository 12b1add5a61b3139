// Package diff compares the rows of a source with those of a target. It is weft diff.
//
// It pairs the tables and their columns, and waits for a follower. Package rowdiff compares the rows.
package diff
