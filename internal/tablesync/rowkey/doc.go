// Package rowkey turns the key of a row into a text, and matches the rows of a source and a target by these texts.
package rowkey
