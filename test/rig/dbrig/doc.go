// Package dbrig runs the built program on new databases of MariaDB, MySQL, PostgreSQL and SQLite. The tests of copies,
// syncs, CDC and schema changes share it. Each of them calls Main from its TestMain.
package dbrig
