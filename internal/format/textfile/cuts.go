package textfile

import (
	"io"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

var _ fileformat.Cutter = (*BatchDecoder)(nil)

// Cuts implements fileformat.Cutter. Lines can be cut anywhere if offsets are bytes of the file.
func (d *BatchDecoder) Cuts(file io.Reader, p fileformat.Piece, offset, _ int64) (fileformat.Cuts, error) {
	o, err := d.Options(p)
	if err != nil {
		return fileformat.Cuts{}, err
	}
	text, err := Open(file, o)
	if err != nil {
		return fileformat.Cuts{}, err
	}
	return fileformat.Cuts{Place: offset, IsAnywhere: text.Lines && text.canSeek()}, nil
}
