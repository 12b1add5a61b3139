// Package orc reads and writes ORC files, the columnar format of Apache Hive. Package orcfile
// converts between its vectors and weft's batches.
//
// Rows move as columns: a [Vector] holds the values of one column, and nothing is allocated
// for a single value.
//
//	typ, err := orc.ParseType("struct<id:bigint,name:string,price:decimal(10,2)>")
//	w, err := orc.NewWriter(file, typ, orc.WriterOptions{Compression: orc.Zstd})
//	err = w.Write(columns, 0, 1000) // rows 0 to 999 of the vectors
//	err = w.Close()                 // writes the footer, and leaves file open
//
//	f, err := orc.Open(file, size, orc.ReaderOptions{})
//	rows, err := f.Rows(0, 2)       // reads these columns only
//	n, err := rows.Next(columns, 1000)
//
// A file consists of stripes. Each stripe has whole rows, and can be read without the others.
// A stripe consists of streams: one holds the values of a column, others their lengths, or
// which of them are NULL.
//
//	"ORC" | stripe | stripe | ... | statistics of the stripes | footer | postscript | its length
//	        └ row indexes | streams | footer of the stripe
//
// The package reads files of all writers since Hive 0.11, and writes version 0.12, which
// they all read. It refuses encrypted columns and unions.
//
// The format has no checksums, so the writer adds some of its own, which other readers skip. The
// reader compares them and everything else that a file says twice, such as lengths and counts, and
// reports a [DamagedError] if they differ.
package orc

import "fmt"

// Compression is how the streams of a file are compressed.
type Compression uint8

// The compressions, with their numbers in the file.
const (
	None Compression = iota
	Zlib
	Snappy
	LZO // reading only
	LZ4
	Zstd
	Brotli // reading only
)

var compressionNames = []string{"none", "zlib", "snappy", "lzo", "lz4", "zstd", "brotli"}

// String returns the name in lower case.
func (c Compression) String() string {
	if int(c) < len(compressionNames) {
		return compressionNames[c]
	}
	return fmt.Sprintf("compression %d", uint8(c))
}

// Version numbers of the format, as the postscript has them.
const (
	magic = "ORC"
	// writerCode identifies an unregistered writer, so readers do not apply workarounds for other programs.
	writerCode = 0x77656674
	// writerVersion says that the writer has none of the known bugs (FUTURE). Hive 2.1 fails on all other numbers above 4,
	// and readers distrust the statistics of files with lower ones.
	writerVersion = 1<<31 - 1
)
