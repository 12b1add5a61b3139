// Package matrix moves one generated table with all types from each reader into each
// writer, with the built program.
//
//	generated rows -> source system -> target system -> printed rows
//
// After each step the rows must be equal to those before it. A row may be dirty, or a value
// may become NULL, only if `weft plan` has said so about that column.
// TestCreatedTables does the same with tables that the writers create.
//
// `make test-all` runs a sample of the pairs, which WEFT_SEED chooses. `make matrix` runs all.
// A server starts when the first pair needs it. To add a system, extend the list systems.
package matrix
