package tablefiles

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Rereader = (*Writer)(nil)

// Reread implements plugins.Rereader. A sealed file is in the folder of its
// attempt until the commit, and under its final name from then on.
func (w *Writer) Reread(ctx context.Context, unit plugins.Manifest, columns []plugins.Column) (plugins.Reader, plugins.Split, error) {
	if w.config.typed != nil && !w.config.writesWorkbook() {
		return w.reread(ctx, unit, columns, "")
	}
	if err := w.CheckRereadable(); err != nil {
		return nil, plugins.Split{}, err
	}
	if why := textfile.Misread(unit.Notes); why != "" {
		return nil, plugins.Split{}, fmt.Errorf("%s: %w", why, plugins.ErrNotReadable)
	}
	return w.reread(ctx, unit, columns, string(w.config.codec))
}

// CheckRereadable refuses the settings that make the values of a text file ambiguous.
func (w *Writer) CheckRereadable() error {
	switch {
	case w.config.writesWorkbook():
		return errWorkbookNotReadable
	case w.config.typed != nil:
	case w.config.format().Null == "" && w.config.form.quote == 0:
		return fmt.Errorf("nullFormat is empty: %w", plugins.ErrNotReadable)
	case w.config.form.dates != nil:
		return fmt.Errorf("files with dateFormat: %w", plugins.ErrNotReadable)
	}
	return nil
}

func (w *Writer) reread(ctx context.Context, unit plugins.Manifest, columns []plugins.Column, codec string) (plugins.Reader, plugins.Split, error) {
	list, err := filetarget.New(w.Settings).Sealed(ctx, unit, codec) // a separate Target, because w may be in use
	if err != nil {
		return nil, plugins.Split{}, err
	}
	raw, err := json.Marshal(list)
	if err != nil {
		return nil, plugins.Split{}, err
	}
	return w.rereaderOf(columns, unit.Files), plugins.Split{ID: unit.Split, Label: fmt.Sprintf("unit %d of split %d, read back", unit.Sequence, unit.Split), Data: raw}, nil
}

// Rereader returns a reader of what w writes into columns.
func (w *Writer) Rereader(columns []plugins.Column) plugins.Reader { return w.rereaderOf(columns, nil) }

// rereaderOf is Rereader for files that may still wait for their commit.
func (w *Writer) rereaderOf(columns []plugins.Column, sealed []plugins.File) plugins.Reader {
	inFiles := w.config.inFiles(columns)
	files := w.fileRereader(inFiles)
	if len(inFiles) == len(columns) {
		return files
	}
	files.KeepFilesApart()
	r := &partitionRereader{Reader: files, files: files, columns: columns, inFiles: inFiles,
		vectors: make([]plugins.Vector, len(inFiles)), sealed: map[string]string{}}
	for _, f := range sealed {
		r.sealed[f.Path] = path.Join(w.config.partFolder(), f.Partition)
	}
	return r
}

// fileRereader reads columns that are all in the files.
func (w *Writer) fileRereader(columns []plugins.Column) *filesource.Reader {
	if w.config.typed != nil {
		return w.typedRereader(columns)
	}
	order, all := w.config.order(columns)
	fields := make([]field, len(columns))
	for i, c := range columns {
		fields[i] = field{Column: c, index: i}
	}
	for at, i := range order {
		if i >= 0 {
			fields[i].index = at
		}
	}
	return filesource.NewReader(sourceOf(&w.config.Place, w.setup, w.find), func(context.Context) (fileformat.Decoder, error) {
		head, err := w.config.head(all)
		if err != nil {
			return nil, err
		}
		l := &layout{place: &w.config.Place, dialect: w.setup.Dialect, ownFiles: true, maxRowBytes: textfile.MaxRowBytes(w.setup),
			shortIsNull: w.setup.Dialect == plugins.DialectFlinkX, quote: w.config.form.quote, isArray: w.config.form.isArray, headerLines: bytes.Count(head, []byte("\n"))}
		return l.decoder(fields, w.setup.Zone)
	})
}
