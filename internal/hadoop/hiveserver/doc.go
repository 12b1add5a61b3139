// Package hiveserver is a client of HiveServer2. weft uses it for what the files of a table cannot do.
//
//	address, err := hiveserver.ParseURL("jdbc:hive2://hs2:10000/sales")
//	session, err := hiveserver.Open(ctx, hiveserver.Options{URL: address, User: "etl"})
//	defer session.Close()
//	rows, err := session.Query(ctx, "SELECT count(*) FROM orders")
//
// Answers are held in memory as text, so large results must go through files.
//
// The messages are those of gohive's generated TCLIService. Transports and logins are weft's own, because
// gohive needs cgo for Kerberos.
package hiveserver
