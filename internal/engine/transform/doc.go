// Package transform filters the rows of a reader and changes their columns.
package transform
