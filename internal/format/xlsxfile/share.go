package xlsxfile

import "strings"

// Share returns how much of the sheet has been read, from 0 to 1.
func (r *Rows) Share() float64 {
	size := r.book.parts[strings.ToLower(r.sheet.part)].UncompressedSize64
	return float64(r.tokens.decoder.InputOffset()) / float64(max(size, 1))
}
