// Package mysql reads tables and queries of MySQL and MariaDB, and of servers
// and proxies that speak their protocol, and writes their tables.
//
// # Two ways to the server
//
// Rows use a connection of their own (bulkConn, packetReader). The library go-mysql does
// handshake, authentication and TLS; this package does the rest. A query is prepared,
// so that the server sends the binary protocol. The rows are decoded directly from the
// socket's buffer into the vectors of the batch. Each column has one decoding function,
// which is chosen once for each query:
//
//	socket -> sqlconn.Buffer -> decoder.decodeRow -> plugins.Vector
//
// No row is copied or allocated in between. Queries of the catalog, of the ends of
// keys, and of checks use database/sql (catalogConn).
//
// # Splits and positions
//
// A table is cut by its primary key or by splitPk (readertable.go, and package
// sqlread) into half-open ranges between existing keys. Index look-ups and the
// estimates of the optimizer find these keys. InnoDB stores a table in the order of its
// key, so a split is read in that order. Its position is the key of the last row, as a
// JSON list of texts:
//
//	SELECT ... WHERE <key after position> AND <key below the end> ORDER BY <key>
//
// The select list begins with the key, so the position of a row is known even if the
// row is too large to be read completely. Splits of other tables have no positions:
// each is one unit.
//
// # Guarantees
//
//   - The splits of a table are disjoint and complete whatever its key and
//     collation; no value of a text column is ever compared outside the server.
//   - Each split is read in one view, until it loses its connection. With consistency:
//     snapshot all splits are read in one view, also after a lost connection; otherwise
//     the read fails (snapshot).
//   - If the engine reads no row for a third of the server's net_write_timeout, the
//     query is ended, and the next query begins after the last row (suspend). For splits
//     without positions the timeout of the session is raised instead.
//   - Rows that arrived before a connection was lost are delivered, so each attempt
//     makes progress.
//   - DATETIME is wall-clock time and never shifted; TIMESTAMP is an instant;
//     decimals keep every digit; unsigned 64-bit survives.
//   - A row larger than Setup.MaxRowBytes is refused without being held in
//     memory.
//   - Every wait has a deadline that its error names.
//
// # Writing
//
// The rows of a unit and its row in the checkpoint table are one transaction
// (Writer, package sqlwrite). A batch is sent by LOAD DATA LOCAL from memory, after a
// savepoint. If the server reports a warning or another number of rows, the batch is
// rolled back and sent by strict INSERTs. An INSERT that fails is halved until the bad
// rows are found:
//
//	batch -> convert -> check -> LOAD DATA ----- all taken, no warning ----> next batch
//	                                  +-- else: back to the savepoint, INSERT, bisect -> dirty rows
//
// Values are checked against the declared types before they are sent, because the
// server rounds and cuts some of them without a warning.
//
// # The binary log
//
// Package binlog reads it, over the connections that logsource.go and logconn.go lend to it.
//
// # Tests
//
// Every type, key and failure is tested against a real MariaDB and, where one
// can be had, a current MySQL; the decoders of foreign bytes are fuzzed.
//
// # Example
//
//	c := mysql.Plugin().NewReaderConfig()
//	err := json.Unmarshal([]byte(`{"url": "jdbc:mysql://db/shop", "username": "u", "password": "p", "table": "orders"}`), c)
//	c.Validate()
//	r, err := mysql.NewReader(c, setup)
//	columns, err := r.(plugins.Describer).Describe(ctx)
package mysql
