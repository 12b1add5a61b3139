// Package hbaseclient is a client of HBase 1.1 to 2.6. It scans tables, writes rows and gets tokens.
//
//	ZooKeeper -> server of hbase:meta -> region of a row key -> its region server
//
//	client := hbaseclient.New(options)
//	defer client.Close()
//	scanner := client.Scan(hbaseclient.Scan{Table: table})
//	row, err := scanner.Next(ctx)
//
// # Guarantees
//
//   - A scan returns each row once and completely. It never repeats a call of a server's scanner, because
//     the server may have moved on. After any failure it opens a new scanner behind the last row.
//   - Put returns when a server has stored or refused each row. A row counts as refused only if the
//     server has refused it alone, for its content.
//   - Calls are repeated while regions move and servers restart, for at most Options.RetryFor.
//   - Errors are *plugins.Error, with a class and a reason.
//
// The messages are those of github.com/tsuna/gohbase/pb. docs/internals/decisions.md says why the client
// of that library is not used.
package hbaseclient
