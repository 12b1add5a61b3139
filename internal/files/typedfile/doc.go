// Package typedfile reads and writes files of typed formats, such as Parquet. It has the list of these
// formats and does what they have in common:
//
//   - [Format] converts rows to the types of the target and refuses those that do not fit. It is a
//     fileformat.Format for filetarget.NewWriter.
//   - [Source] finds the columns of a job in files, and returns the fileformat.Decoder for
//     filesource.NewReader.
//
// What a format has of its own is in its package, as a fileformat.TypedFormat.
package typedfile
