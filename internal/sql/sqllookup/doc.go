// Package sqllookup finds rows of a target table by their keys. A sync and the stream of a log share it.
//
//	Finder      spells the values of some columns as keys for weft, and as conditions for the target
//	TargetRows  reads the rows that a condition selects, on a connection of its own
//	Comparer    finds the rows of a batch that the target lacks, or has with other values
package sqllookup
