// Package csvreader reads text files: CSV as in RFC 4180, or with any other delimiter, on the
// local disk or any other file system. DataX calls it txtfilereader. Package tablefiles
// writes text files.
//
// It also reads JSON Lines and JSON lists (jsonlines.go) and workbooks (sheet.go), whose rows become fields like those
// of a text file. With infer, a sampler finds the settings that the job lacks (sample.go). They are part
// of the plan (inferred.go), so only the planner looks at the sample.
//
// The job lists the columns, by number or by name in the header line. Without a list
// they are all columns of the first file, as text. Each file is read by its own header,
// so the order of the columns may differ between files. With missingColumns they are the columns of all files (join.go).
//
//	split = some of the files      position = "<file in the split>:<offset of the next row>"
//
// A large delimited file may be read in pieces, although a quoted field may contain line ends. Package
// textfile finds the first row of a piece (piecestart.go). A file that has changed since the plan
// was made stops the run. A row is refused if it cannot be parsed, has too few or too
// many fields, or has a value that does not fit its column. The reader continues with
// the next row. Empty lines are not rows. Package textfile detects character set, byte
// order mark, compression and line ends.
package csvreader
