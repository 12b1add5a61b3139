// Package sqltext understands SQL as text, without a server. It is not a parser.
//
// Syntax.Scan is the only scanner of SQL in weft. The rest of the package is built on it:
//
//	Quotes, Paging   quote names, and limit a query to its first rows
//	Syntax           finds unbalanced conditions, and splits select lists
//	Tokens           reads a statement word by word, such as one from the log of MySQL
//	Relate, Widen    compare the rows that two conditions select
//	RemovalBy        finds the rows that preSql deletes
//	Mask             hides the strings of a condition before it is stored
//
// A function that does not understand a text says so. It never guesses.
package sqltext
