package csvreader

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.WorkbookReader = (*Reader)(nil)

// Sheets lists the sheets of the first file, which must be a workbook.
func (r *Reader) Sheets(ctx context.Context) ([]string, error) {
	files, err := r.files(ctx)
	if err != nil {
		return nil, err
	}
	for first := range files.All() {
		return r.sheetsOf(ctx, first)
	}
	return nil, nil
}

func (r *Reader) sheetsOf(ctx context.Context, f filesource.File) (names []string, err error) {
	raw, err := r.OpenFile(ctx, f)
	if err != nil {
		return nil, err
	}
	s, err := openWorkbook(r.config, raw, f.Path())
	if err == nil {
		for _, one := range s.book.Sheets {
			names = append(names, one.Name)
		}
	}
	return names, errors.Join(err, raw.Close())
}
