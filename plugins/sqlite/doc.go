// Package sqlite reads tables and queries of SQLite files, and writes tables.
//
// The driver modernc.org/sqlite is SQLite translated to Go. Package sqldriver builds the reader and
// writer on it. This package adds file URLs, the catalog, types, errors, and a sender that holds
// the write lock only briefly.
//
// # Guarantees
//
//   - A value that is not of its column's declared type is converted without loss, or its
//     row is refused. So is one that SQLite would change when it stores it.
//   - A file is never created, and a reader never changes one.
//   - A statement waits for the lock of the file, and fails after a minute with a
//     transient error.
//
// # Example
//
//	c := sqlite.Plugin().NewReaderConfig()
//	err := json.Unmarshal([]byte(`{"url": "jdbc:sqlite:/data/shop.db", "table": "orders"}`), c)
//	c.Validate()
//	r, err := sqlite.Plugin().NewReader(c, setup)
//	columns, err := r.(plugins.Describer).Describe(ctx)
package sqlite
