// Package orcfile is the file type ORC: it connects package orc, which knows nothing of weft, with
// the columns and batches of weft.
//
// A split has whole stripes, and reading goes on at a row group of a stripe. The writer copies only
// the values of decimals and nested columns.
package orcfile
