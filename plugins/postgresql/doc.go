// Package postgresql reads tables and queries of PostgreSQL, and writes tables.
//
// # Reading
//
// Rows come by COPY (SELECT ...) TO STDOUT in the binary format. They are decoded
// directly from the socket's buffer into the vectors of the batch. Each column has one
// decoding function, which is chosen once for each query:
//
//	socket -> sqlconn.Buffer -> copyOut -> decoder.decodeRow -> plugins.Vector
//
// The library pgconn does login, TLS and queries of the catalog, on the same
// connection. The server casts types without a decoder to text.
//
// # Splits and positions
//
// A table is cut by its primary key, by a unique key without NULLs, or by splitPk into
// half-open ranges between existing keys. These keys come from a sample of blocks,
// which the server sorts (sample). A split of a unique key is read in the order of
// that key, page by page. Its position is the key of the last row:
//
//	COPY (SELECT ... WHERE (a, b) > (7, 'x') AND (a, b) < (9, 'm') ORDER BY a, b LIMIT 20000)
//
// All pages of a split are read in one REPEATABLE READ transaction, as of one moment,
// unless the job says `consistency: none`. After a lost connection the reader connects
// again and continues after the last row that arrived, in a new view. In a snapshot it
// continues in the same view. The select list begins with the key, so the position of a
// row is known even if the row is too large to be read completely. Other splits are one
// statement and have no positions: each is one unit.
//
// With `consistency: snapshot` all splits use one exported snapshot (Acquire, Attach).
// Only then can a table without a key be cut, by the blocks of its file.
//
// # Guarantees
//
//   - The splits of a table are disjoint and complete whatever its key and
//     collation; no value of a text column is ever compared outside the server.
//   - timestamp is wall-clock time and never shifted; timestamptz is an
//     instant; numeric keeps every digit.
//   - A row larger than Setup.MaxRowBytes is refused without being held in
//     memory.
//   - A reader's transactions are read-only.
//   - Every wait has a deadline that its error names.
//
// # Tests
//
// Every type, key and failure is tested against a real server; the decoders of
// foreign bytes are fuzzed.
//
// # Example
//
//	c := postgresql.Plugin().NewReaderConfig()
//	err := json.Unmarshal([]byte(`{"url": "jdbc:postgresql://db/shop", "username": "u", "password": "p", "table": "orders"}`), c)
//	c.Validate()
//	r, err := postgresql.NewReader(c, setup)
//	columns, err := r.(plugins.Describer).Describe(ctx)
package postgresql
