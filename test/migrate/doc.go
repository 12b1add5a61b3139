// Package migrate tests the move of a whole database: after a sync with --with schema and its cut-over, the dump of the
// target's schema equals that of the source. All its tests are long.
package migrate
