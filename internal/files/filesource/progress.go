package filesource

import "github.com/weft-hadoop/weft/internal/format/fileformat"

// MeasuredReader is a reader that knows how far it is in the open split.
type MeasuredReader interface {
	// Progress returns about how much of the split has been read, and how much it has. It does no I/O.
	Progress() (done, total int64)
}

var _ MeasuredReader = (*Reader)(nil)

// Progress implements MeasuredReader. It counts bytes.
func (r *Reader) Progress() (done, total int64) {
	if r.starts == nil {
		r.starts = make([]int64, len(r.pieces)+1)
		for i, f := range r.pieces {
			r.starts[i+1] = r.starts[i] + f.bytes()
		}
	}
	return max(r.starts[r.at]+r.bytesReadOfPiece()-r.skipped, 0), r.starts[len(r.pieces)] - r.skipped
}

// bytesReadOfPiece returns about how many bytes of the open piece lie before the next row.
func (r *Reader) bytesReadOfPiece() int64 {
	gauge, ok := r.decoder.(fileformat.Gauge)
	if !ok || r.file == nil {
		return 0
	}
	f := r.pieces[r.at]
	return int64(min(max(gauge.Share(f.Piece(), f.Size), 0), 1) * float64(f.bytes()))
}
