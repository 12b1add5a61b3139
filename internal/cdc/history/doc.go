// Package history turns the captured changes of a table into rows, and merges these rows into the current ones.
//
//	reader.go      the reader of a history; changerows.go makes its rows
//	old*.go        a history with the rows of FlinkX's binlogreader
//	link.go        the chain of the runs of a mergeable history
//	merge.go       the current rows of such a history; current.go reads them
package history
