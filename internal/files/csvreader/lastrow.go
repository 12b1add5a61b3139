package csvreader

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// The sample of a large file ends before its last row. One small read shows whether that row is unlike the others. Only then
// are all rows added up.

const tailBytes = 64 << 10

// mayEndWithTotal looks at the end of an open file, whose rows cannot be read afterwards.
func mayEndWithTotal(c *Config, f *file, size int64) (bool, error) {
	lines, err := f.text.ReadLastLines(size, tailBytes)
	if len(lines) == 0 || err != nil {
		return false, err
	}
	format := c.format()
	format.Delimiter = f.delimiter
	var tail infer.Tail
	for rows := textfile.NewDecoder(bytes.NewReader(lines), format, 0, len(lines)+1); ; {
		row, err := rows.Next()
		switch _, isBroken := errors.AsType[*textfile.LineError](err); {
		case err == io.EOF:
			return tail.MayEndWithTotal(float64(len(lines)) / float64(size)), nil
		case isBroken: // the lines may begin within quotes
		case err != nil:
			return false, err
		case !row.IsComment && !isEmpty(row.Fields):
			tail.Add(row.Fields)
		}
	}
}

// checkLargeFile judges the last row of a file for which mayEndWithTotal is true.
func (t *typeSample) checkLargeFile(ctx context.Context, source filesource.File) error {
	t.largeFile = source.Path()
	footers, err := t.footersOf(ctx, t.config, source, math.MaxInt64)
	if err != nil {
		return err
	}
	return t.checkFooter(source.Path(), footers[0], noRemark)
}
