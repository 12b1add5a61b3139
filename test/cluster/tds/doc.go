// Package tds is a test server that speaks TDS 7.4 and 8.0, the protocol of SQL Server. It
// translates T-SQL (rules.py) and runs it on PostgreSQL, in which sys.sql builds the catalogue.
// Its tests prove that Microsoft's JDBC driver and FreeTDS accept it.
//
// It has logins by password and Kerberos, TLS, batches, sp_executesql, bulk copy, transactions,
// savepoints, SNAPSHOT isolation, IDENTITY_INSERT, application locks and permissions.
//
// It differs from SQL Server in these points:
//
//   - Names are case-sensitive, as on a server with a binary collation.
//   - Readers never wait for writers, and hints other than UPDLOCK have no effect.
//   - Tables keep six digits of a second and no offset. Only a literal in a select list has seven, unless
//     Behaviour adds one.
//   - uniqueidentifier is sorted like its text. A sql_variant is a text, unless it has the form
//     of a time (10:20:30) or of bytes (\x31).
//   - An identity is an integer, and its counter does not follow the values that are inserted.
//   - A batch ends at its first error, and a cancelled statement runs to its end.
//
// # Example
//
//	server, err := tds.Start(ctx)
//	defer server.Close()
//	err = server.Exec(ctx, "CREATE TABLE t (id int PRIMARY KEY)")
//	url := server.URL() // log in as tds.User with tds.Password
//
// # What no test shows
//
// The server only imitates the catalog, the error numbers and the permissions. It shows no locks, query plans or speed. It
// has no masks, permissions on columns, INCLUDE, json, vector or triggers, and no temporal, partitioned or columnstore
// tables. It cannot show what refreshing a view does. It lacks NTLM, Active Directory, availability groups, Azure SQL and
// TLS below 1.2.
package tds
