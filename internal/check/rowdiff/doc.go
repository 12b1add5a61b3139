// Package rowdiff compares the rows of two tables, for weft diff.
//
// Each value becomes a canonical text, which depends on the types of both columns. The rows of both sides are grouped by
// their key in a temporary file, so the sides need not agree on an order. Whole texts are compared, never hashes.
// Rows that differ are read again, so that a change on its way is no difference; see inflight.go.
package rowdiff
