// Package sqoop runs commands with Sqoop 1.4.7 and with weft sqoop, and compares files, Hive's rows and the database's rows.
//
// Maven fetches Sqoop (testdata/pom.xml). One Java process runs all commands with Hadoop's local job runner. Sqoop gives its
// statements for Hive to a script that keeps them, and the test sends them to HiveServer2. The rules that need no server
// are tested in client/internal/sqoop.
package sqoop
