// Package sqlread reads SQL databases. A Reader does what all of them have in common:
// it describes and checks what a job reads, cuts tables into ranges of a key, reads them
// page by page, keeps positions, and reads on after a lost connection.
//
// # Two parts
//
// A Job describes what to read: its Config, the servers with their tables, and the SQL
// dialect for names and values. A Database is what a plugin adds: queries to a server,
// its catalog, and rows decoded into column vectors. docs/internals/plugin-guide.md describes the
// steps.
//
//	          planning                                | reading
//	Reader    Describe Check Explain Splits Until     | Open        Read Read ...             Close
//	Database  QueryRow QueryColumns DescribeTable ... | BeginSplit  StartQuery FetchRows ...  EndSplit Disconnect
//
// # Keys, tuples, ranges
//
// A key is a list of columns. A Tuple is a place in the order of the key: the text of a
// value for each column, or for the first few. A Range is half-open, [Low, High), and
// an empty tuple means that it has no limit on that side. The ranges made by ChunkByProbing are
// therefore disjoint and complete, whatever rows are added later.
//
// This package never compares two values of a text column, because only the server
// knows its collation. Boundaries are always values that the server returned. The
// package only computes where to look for them (Midpoint).
//
// # Example
//
//	sql := sqlread.SQL{Quotes: '`', Literal: literal}
//	key := []sqlread.KeyColumn{{Name: "tenant", Kind: plugins.KindInt64}, {Name: "code", Kind: plugins.KindString}}
//	sql.After(key, sqlread.Tuple{"7", "x"})
//	// (`tenant` > 7 OR (`tenant` = 7 AND `code` > 'x'))
//
// MySQL and MariaDB use a range of the index for this expanded form, but not for the
// row comparison (tenant, code) > (7, 'x'). PostgreSQL uses it for the row comparison
// (SQL.RowComparison).
package sqlread
