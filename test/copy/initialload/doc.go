// Package initialload tests the first copy of a large table into PostgreSQL. That copy builds the key after the rows, and reads
// a PostgreSQL source by its blocks. The package also tests the moment as of which a run reads its source.
package initialload
