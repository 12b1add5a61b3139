// Package schemachange plans how a table follows its source, for SQL databases, Hive, Iceberg and ClickHouse.
//
// It compares three designs: the one that weft has made, the one that a first run would create today, and the table as
// it is. What weft has not made belongs to the user. A target says which steps it can do in place. That is only a
// shortcut: where the source has all rows, any other change builds the table anew.
//
// Make is the planner. Package sqlddl calls it for SQL databases, and Driver for the other targets.
//
// # Reasons
//
// A rebuild alters an empty table, in which any column can get any type. PostgreSQL empties the table itself within a
// transaction, and MySQL alters an empty copy. A new CREATE TABLE would lose all that weft does not know of.
package schemachange
