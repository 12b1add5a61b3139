// Package sqldriver reads and writes databases through their driver for database/sql. A
// plugin describes its database in a System, whose method Plugin returns the plugin.
// MySQL and PostgreSQL have decoders of their own instead, which are faster.
//
// # Types
//
// A plugin says what each column is delivered as. A driver may return a value as any Go
// type, and SQLite may return another one for each row:
//
//	Go type          counts as
//	int64            int64
//	float64          float64
//	bool             bool
//	string, []byte   bytes in a column of bytes, else string
//	time.Time        timestamp or time in a column of these, else datetime
//	anything else    the string that fmt.Sprint makes of it
//
// A value that counts as another kind than its column is converted as a writer converts
// it (plugins.Converter): exactly, or its row is refused. A wall-clock time with an
// offset is refused, too, because nobody knows which of the two is meant.
//
// # Example
//
//	var system = &sqldriver.System{URLs: urls, SQL: dialect, Writes: writes, Open: open, DescribeTable: describeTable, ...}
//
//	func Plugin() plugins.Plugin { return system.Plugin("reads and writes tables of ...", sample) }
package sqldriver
