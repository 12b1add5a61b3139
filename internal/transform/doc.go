// Package transform filters the rows of a reader and changes their columns. docs/guide/10-filter-and-mask.md has the
// rules for users.
//
// A job has a list of Steps. Compile checks them against the columns of the source and gives a Program. Reader runs
// it behind any plugins.Reader, so the engine and the writer see only the result.
//
// A column of the source is hidden if it does not reach the result unchanged. Reader keeps its values out of dirty
// rows (hide.go), and out of splits and positions (conceal.go).
package transform
