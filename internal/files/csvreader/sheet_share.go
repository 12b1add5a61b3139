package csvreader

import "github.com/weft-hadoop/weft/internal/format/fileformat"

var _ fileformat.Gauge = (*sheetDecoder)(nil)

// Share implements fileformat.Gauge.
func (d *sheetDecoder) Share(fileformat.Piece, int64) float64 {
	if d.sheet.rows == nil {
		return 0
	}
	return d.sheet.rows.Share()
}
