// Package cdc tests change data capture: syncs by log, followers and histories. It runs the built program on MariaDB,
// MySQL, PostgreSQL and SQLite. Rules that need no server are tested in am/internal/feed/simulation.
package cdc
