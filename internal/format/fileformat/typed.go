package fileformat

import (
	"context"
	"io"
	"iter"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// TypedFormat is a format whose files name their columns and store values of their types,
// such as Parquet. Package typedfile has the list of them, and does what they have in common:
// it finds the columns of a job, converts values and refuses rows. The columns of a file have
// the kinds that package hivetype documents.
type TypedFormat struct {
	// Name is the value of the setting fileType, in lower case.
	Name string
	// Extension is that of file names, ".parquet".
	Extension string
	// Magic are the first bytes of a file.
	Magic string
	// FlinkXDecimal are the precision and scale that DECIMAL without arguments has in jobs of FlinkX; nil for
	// those that it has in Hive.
	FlinkXDecimal []int
	// ReaderSwitches are the settings that Open looks at. They are true or false.
	ReaderSwitches []string
	// Check returns what is wrong with the options of a writer. It does no I/O.
	Check func(TypedOptions) error
	// Refuse refuses the rows with values that fit their column, but not the format. It also counts the values that
	// the format changes. It may be nil.
	Refuse func(o TypedOptions, c plugins.Column, v *plugins.Vector, refused *plugins.Refusals)
	// Create begins a file with the columns, all of which may be NULL. Its bytes go to w.
	Create func(w io.Writer, columns []plugins.Column, o TypedOptions) (TypedWriter, error)
	// Join writes one file with the rows of some that Create has written with the same columns. It may be nil.
	Join func(w io.Writer, parts iter.Seq2[*io.SectionReader, error]) error
	// Open reads the metadata of a file of size bytes, but no rows.
	Open func(file io.ReaderAt, size int64, o TypedOptions) (TypedFile, error)
}

// TypedOptions are what a job says about files of a typed format.
type TypedOptions struct {
	// Compress is the codec, in lower case; "" for the default of the format.
	Compress string
	// CompressesFast prefers the lowest level of the codec.
	CompressesFast bool
	// Shares is the number of files that share the memory of one; 0 means 1. Parquet then writes smaller pages and row groups,
	// and reads less ahead.
	Shares int
	// Settings are the job's own settings of the format.
	Settings map[string]any
	// Zone is the job's time zone.
	Zone *time.Location
	// IsJulian says that the files belong to Hive 1 or 2, which count the days before 1582-10-15 in the Julian calendar.
	IsJulian bool
}

// TypedWriter writes one file.
type TypedWriter interface {
	// Write adds the rows from from to to-1. columns are of the kinds of the file's columns,
	// and not in text form.
	Write(columns []plugins.Vector, from, to int) error
	// HeldBytes estimates how many bytes the buffered rows will add to the file.
	HeldBytes() int64
	// Close writes all that is held and the end of the file.
	Close() error
}

// TypedFile is a file that is read.
type TypedFile interface {
	// Columns are the columns of the file in their order. SourceType is the type in the
	// words of the format.
	Columns() []plugins.Column
	// Groups are the groups of rows that can be read independently, in their order.
	Groups() []RowGroup
	// Seek sets the group and row at which the next Read begins. columns selects what it returns, by
	// index in Columns.
	Seek(columns []int, group int, row int64) error
	// Read appends up to mostRows rows to dst, and fewer if they have mostBytes or more. It
	// may return fewer rows for its own reasons, but at least one. io.EOF says that the group
	// has no more rows.
	//
	// Read changes no value, and the caller checks them. A string may be invalid UTF-8. A vector is
	// in text form if it has a value that its column cannot hold: a time with nanoseconds or out
	// of range, or a decimal with too many digits.
	Read(dst []plugins.Vector, mostRows, mostBytes int) (rows, bytes int, err error)
	// Close frees memory. It leaves the file open.
	Close() error
}

// RowCounter is a TypedFile whose groups are uncounted.
type RowCounter interface {
	// CountRows counts the rows between the offsets of two groups.
	CountRows(ctx context.Context, from, to int64) (int64, error)
}

// RowGroup is a part of a file whose rows can be read without those before them.
type RowGroup struct {
	// Offset is where it begins in the file, in bytes.
	Offset int64
	Rows   int64
	// IsUncounted says that the file does not store the number of rows. Rows is only an upper limit.
	IsUncounted bool
}

// ColumnBytes returns the share of mostBytes that one column may have in a Read. Columns of a fixed
// width need none.
func ColumnBytes(dst []plugins.Vector, mostBytes int) int {
	sharing := 0
	for i := range dst {
		if dst[i].InData() && dst[i].Kind != plugins.KindDecimal {
			sharing++
		}
	}
	return max(1, mostBytes/max(1, sharing))
}
