// Package schema tests how the target of a sync follows the schema changes of its source. It runs the built program on
// MariaDB, PostgreSQL and SQLite.
package schema
