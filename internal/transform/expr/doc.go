// Package expr parses, checks and evaluates the SQL expressions of transforms.
// docs/topics/expressions.md describes the language.
//
// Parse needs no columns, so the loader of a job can report mistakes of syntax. Compile checks
// the types and builds a tree of nodes. Each node computes its values for a window of 256 rows in
// one loop, so the cost of walking the tree is shared by these rows. A node gets the list of rows
// that it must compute. CASE, AND, OR and COALESCE pass shorter lists to their branches, and so a
// branch never fails for a row that does not reach it.
//
// A refusal of a row never quotes a value, because the column may be masked or dropped.
package expr
