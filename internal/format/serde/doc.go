// Package serde reads and writes the rows of Hive tables whose lines are more than delimited values:
//
//	[NewOpenCSV]   OpenCSVSerde
//	[NewJSON]      JsonSerDe
//	[NewNested]    LazySimpleSerDe with arrays, maps or structs
//
// Each of them is a [RowFormat], which handles one line. Package textfile finds the lines in files,
// and handles compression and character sets. An [Encoder] writes the rows of batches.
package serde
