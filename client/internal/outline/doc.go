// Package outline asks the source of a job that is still being written for its tables, keys, columns and first rows.
package outline
