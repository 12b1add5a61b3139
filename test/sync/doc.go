// Package sync tests syncs that compare rows or read them by a column, and weft diff. It runs the built program on
// MariaDB, PostgreSQL and SQLite. The long tests add MySQL and YARN.
package sync
