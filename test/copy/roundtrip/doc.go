// Package roundtrip copies tables with the built program, into tables that weft creates.
//
//   - The extreme values of each declared type of MariaDB and PostgreSQL go into a created table of each system, and from
//     there into a table like the first one. The source's server must find them unchanged.
//   - Between two databases of one kind, the catalogue of the copy must equal that of the source.
//
// Package matrix has the pairs of all systems, with weft's own types.
package roundtrip
