// Package oracle reads tables and queries of Oracle 11.2 and later, and writes tables.
//
// The driver is github.com/sijms/go-ora. Package sqldriver makes a reader and a writer of it.
// conn.go and fetch.go wrap the driver, because it cannot cancel a fetch and holds a whole fetch
// in memory.
//
// # Guarantees
//
//   - A NUMBER never passes through a float.
//   - One query reads a split, so a split sees one moment. With a snapshot all queries read
//     AS OF one SCN.
//   - A value that Oracle would round or replace makes its row dirty. There are two
//     exceptions: empty texts and bytes become NULL, and -0 becomes 0.
//
// # Example
//
//	c := oracle.Plugin().NewReaderConfig()
//	err := json.Unmarshal([]byte(`{"url": "jdbc:oracle:thin:@//db:1521/shop", "username": "etl", "table": "orders"}`), c)
//	c.Validate()
//	r, err := oracle.Plugin().NewReader(c, setup)
package oracle
