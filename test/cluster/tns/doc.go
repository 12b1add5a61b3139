// Package tns is a test server that speaks Oracle's network protocol: TNS packets that carry
// TTC calls. It is not Oracle. rules.py translates each statement for PostgreSQL with
// orafce, and dictionary.sql has the views of the data dictionary. Oracle's own clients,
// ojdbc11 and python-oracledb, accept the server; the tests of this package prove that.
//
// # What it does as Oracle does
//
//   - Names without quotes are upper case, an empty text is NULL, and a DATE has a time.
//   - A failed statement leaves its transaction open. DDL commits.
//   - An array of binds in batch error mode keeps its good rows.
//   - A trigger's SELECT INTO without a row gives ORA-01403, the code that also ends a fetch.
//   - A statement ends if the client sends a break, but not if it closes the connection.
//   - A TIMESTAMP WITH LOCAL TIME ZONE is sent in the zone of the database.
//   - AS OF SCN shows the database as it was when that SCN was asked for.
//   - An account cannot see or end other sessions, unless Behaviour allows it.
//   - refusal.go has further statements that Oracle refuses.
//   - LOBs are sent as locators, with prefetched data, or as LONG.
//
// # What differs
//
//   - An update changes the ROWID of a row. Lengths count characters, never bytes.
//   - Timestamps keep microseconds, and no time zone of their own.
//   - XMLTYPE and JSON have no binary form on the wire. Clients read them as text.
//   - There is no PL/SQL except for one call in a block and the block that sets an identity, and no native encryption.
//
// # Example
//
//	server, err := tns.Start(ctx)
//	defer server.Close()
//	user, err := server.NewUser(ctx)
//	err = server.Exec(ctx, user, "CREATE TABLE t (id NUMBER PRIMARY KEY)")
//	url := server.URL() // log in as user with tns.Password
//
// # What no test shows
//
// No Oracle has checked the dictionary views, the error numbers, query plans or speed. The server lacks the protocols of
// Oracle 11 and of 21 and later, the redirects of a SCAN listener, and client certificates.
//
// It has no index-organized or external tables, invisible columns, UROWID, nanoseconds or named time zones. Partitions,
// compression, and bitmap and reverse-key indexes exist only in its dictionary. It has no redaction, encryption, auditing,
// flashback archives, materialized view logs, grants on columns, or views on a rebuilt table.
package tns
