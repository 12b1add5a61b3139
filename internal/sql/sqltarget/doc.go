// Package sqltarget puts the writer of an SQL plugin together. Each package below imports only those after it:
//
//	sqlsync     compares, and merges the differences
//	sqlapply    applies the changes of a log
//	sqllookup   finds rows by their keys
//	sqlwrite    loads rows, and swaps in a staging table
//	sqlmigrate  creates the table, and changes its schema
//	sqldb       has the session and weft's own tables
//	sqlconfig   has the settings
//
// # Example
//
//	db := sqldb.New(system, connector, &c.Config, endpoint, setup)
//	writer := sqltarget.New(db)
package sqltarget
