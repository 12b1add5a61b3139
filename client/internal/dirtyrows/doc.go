// Package dirtyrows lists and exports the rows that a run has refused, and writes the job that loads them after a repair.
package dirtyrows
