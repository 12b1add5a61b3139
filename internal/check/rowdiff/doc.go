// Package rowdiff compares the rows of two tables, for weft diff.
//
// Each value becomes a canonical text, which depends on the types of both columns. The rows of both sides are grouped by
// their key in a temporary file, so the sides need not agree on an order. Whole texts are compared, never hashes.
// Rows that differ are read again, so that a change on its way is no difference; see inflight.go.
//
// Two limits follow from this design. A row that keeps changing in the target has no settled value, so it counts as in
// flight and never as a difference. A text file does not say whether 1.10 is a number or a text, so there it equals 1.1
// unless the reader has fieldTypes.
package rowdiff
