// Package textfile reads and writes the lines of text files: delimited text as in Hive's
// LazySimpleSerDe, and CSV as in RFC 4180.
//
//	enc, err := textfile.NewEncoder(textfile.EncoderOptions{Format: textfile.Hive(), Columns: columns})
//	refused.Reset(batch.Rows)
//	enc.Begin(batch, &refused)
//	buf, next := enc.Append(buf[:0], 0, 1<<20) // rows 0 to next-1, about 1 MiB
//
// Start with [Format], which describes the file. An [Encoder] appends the rows of a batch to a
// buffer. A [Decoder] splits a stream into rows and fields. [Open] prepares a file for the Decoder:
// it detects compression and character set, and converts the content to UTF-8.
//
// # Guarantees
//
//   - A Decoder reads back the same values that an Encoder of the same Format wrote. NULL, the
//     empty text and the text "null" stay different. If this is not possible for a value, the
//     [Policy] decides whether it is refused, escaped, quoted or replaced.
//   - A Decoder accepts any bytes. For a line that is broken or too long it returns a [LineError]
//     and continues with the next line. Its memory is limited by the largest allowed line.
//   - No memory is allocated for each row.
//
// Fuzz tests check the first two guarantees. A benchmark with 8 columns checks that the encoder
// needs at most 150 ns for a row.
package textfile
