// Package created tests the tables that SQL writers create and change. It runs the built program on MariaDB, PostgreSQL
// and SQLite, and asks their catalogs. The long tests add MySQL.
package created
