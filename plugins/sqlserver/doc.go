// Package sqlserver reads and writes Microsoft SQL Server 2012 and later, through
// go-mssqldb and package sqldriver. docs/systems/sqlserver.md has the privileges and the types.
//
// # Reading
//
// A split is a range of a key. It is read in one SNAPSHOT transaction if the database
// allows that. Bounds are cast to the type and collation of their column, because a
// literal of another type would be compared in another order (dialect.go).
//
// # Writing
//
// All rows travel by bulk copy, in the transaction of their unit:
//
//	insert                             bulk copy ─► table
//	insert of identities, xml, ...     bulk copy ─► #weft_rows ─► INSERT ... SELECT
//	update, replace                    bulk copy ─► #weft_rows ─► MERGE
//
// A savepoint stands before each statement. If the server refuses a row, the writer returns
// to the savepoint and sends each half again.
//
// # Example
//
//	p := sqlserver.Plugin()
//	reader, err := p.NewReader(config, setup)
package sqlserver
