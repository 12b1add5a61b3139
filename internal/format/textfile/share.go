package textfile

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

var _ fileformat.Gauge = (*BatchDecoder)(nil)

// Share implements fileformat.Gauge.
func (d *BatchDecoder) Share(p fileformat.Piece, size int64) float64 {
	switch t := d.text; {
	case t.archive != nil:
		return t.archive.shareAt(t.entry, t.file.n)
	case t.Codec == Plain && !t.UnwrapsList && (t.Lines || t.Charset.IsUTF8()):
		return shareAt(d.offset, p, size)
	default: // offsets are not those of the file, so the bytes in the buffers count as read
		return shareAt(t.file.n, p, size)
	}
}

// Share implements fileformat.Gauge.
func (d *sequenceDecoder) Share(p fileformat.Piece, size int64) float64 {
	return shareAt(d.records.values.start, p, size)
}

// shareAt returns the share of a piece that lies before a byte of its file.
func shareAt(place int64, p fileformat.Piece, size int64) float64 {
	return float64(place-p.Start) / float64(max(cmp.Or(p.End, size)-p.Start, 1))
}

// shareAt returns the share of the unpacked archive that lies before a byte of an entry.
func (a *archive) shareAt(entry int, place int64) float64 {
	if len(a.entries) == 0 {
		return 1
	}
	return float64(a.starts[entry]+place) / float64(a.unpackedBytes)
}
