// Package tablefiles reads and writes files as Hive tables have them, on any file system:
// lines of delimited text, or a format of package typedfile. It has the settings, the
// mapping of columns, and the encoder and decoder of text for all plugins with such files.
// Package csvreader reads text with quoted line ends and a header.
//
// # Writing
//
// Package filetarget stores the files and makes them visible.
//
// Without columns in the job, names come from the reader, and each type is the Hive
// type that holds every value of the reader's column. A value that could not be read
// back from the text is refused, escaped or replaced (onDelimiter). FlinkX and DataX
// jobs without that setting write it unchanged, as these tools do, and count it.
//
// # Reading
//
// The reader takes files, folders with everything below them, and patterns. It cuts
// plain files into splits at any byte, as Hadoop's TextInputFormat does. A position is
// an offset, so an attempt continues where the last sealed unit ended. A file that has
// changed since the plan was made is a Fatal error.
package tablefiles
