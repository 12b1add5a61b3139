package tablefiles

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// isSequence reports whether the rows are the values of SequenceFiles. DataX calls these "seq".
func (p *Place) isSequence() bool {
	return slices.Contains([]string{"sequence", "sequencefile", "seq"}, strings.ToLower(strings.TrimSpace(p.FileType)))
}

// validateSequence refuses the settings of text files that SequenceFiles do not have.
func (c *ReaderConfig) validateSequence() []plugins.Finding {
	switch {
	case !c.isSequence():
	case !c.charset.IsUTF8():
		return []plugins.Finding{fail("encoding", "leave it out", "the text in a SequenceFile is UTF-8")}
	case c.HeaderLines > 0:
		return []plugins.Finding{fail("headerLines", "leave it out", "a SequenceFile has no header lines")}
	}
	return nil
}

// rowReader returns the rows of a text file or of a SequenceFile.
type rowReader interface {
	Next() (textfile.Row, error)
}

// openRows opens a file at its first row.
func (r *Reader) openRows(ctx context.Context, f filesource.File) (rowReader, io.Closer, error) {
	if r.config.isSequence() {
		return r.openSequence(ctx, f)
	}
	text, file, err := r.openText(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	rows, err := r.layout().Begin(text, f.Piece())
	if err == nil {
		err = rows.SkipLines(r.config.HeaderLines)
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return rows, file, nil
}

func (r *Reader) openSequence(ctx context.Context, f filesource.File) (rowReader, io.Closer, error) {
	file, err := r.OpenFile(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	rows, err := textfile.OpenSequenceRows(file, f.Piece(), r.layout())
	if err != nil {
		return nil, nil, filesource.Classed("read "+f.Path(), errors.Join(err, file.Close()))
	}
	return rows, file, nil
}
