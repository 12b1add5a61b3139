package filesource

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.Divider = (*Reader)(nil)

// Rest is what a split of files has after a position.
type Rest struct {
	// Bytes is about its size, and Before the size of what lies before the position.
	Bytes, Before int64

	reader *Reader
	pieces []File
	from   int64           // the offset of the next row in the first piece; 0 for its start
	first  fileformat.Cuts // of the first piece, after that row
}

// RestOf returns the rest of a split. It opens the file at the position, but reads no rows.
func (r *Reader) RestOf(ctx context.Context, split plugins.Split, at plugins.Position) (*Rest, error) {
	from, err := r.locate(ctx, split, at)
	if err != nil {
		return nil, err
	}
	pieces := r.pieces
	rest := &Rest{reader: r, pieces: pieces[r.at:], from: from}
	for _, f := range rest.pieces {
		rest.Bytes += f.bytes()
	}
	for _, f := range pieces[:r.at] {
		rest.Before += f.bytes()
	}
	if len(rest.pieces) > 0 {
		f := rest.pieces[0]
		if rest.first, err = r.cutsOf(ctx, f, from); err != nil {
			return nil, err
		}
		rest.Bytes, rest.Before = rest.Bytes-f.bytesBefore(rest.first.Place), rest.Before+f.bytesBefore(rest.first.Place)
	}
	if r.from > 0 { // the split is a part, and begins inside its first piece
		start, err := r.cutsOf(ctx, pieces[0], r.from)
		if err != nil {
			return nil, err
		}
		rest.Before -= pieces[0].bytesBefore(start.Place)
	}
	return rest, nil
}

// cutsOf returns where a piece can be cut after the row at an offset.
func (r *Reader) cutsOf(ctx context.Context, f File, offset int64) (fileformat.Cuts, error) {
	cutter, ok := r.decoder.(fileformat.Cutter)
	switch isPlain := f.Codec == "" && r.traits.Resumable; {
	case offset > 0 && !isPlain: // the offset does not count the bytes of the file
		return fileformat.Cuts{Place: f.Start + f.bytes()/2}, nil
	case !ok || !isPlain || !r.traits.Splittable:
		return fileformat.Cuts{Place: offset}, nil
	}
	if err := r.Unchanged(ctx, f); err != nil {
		return fileformat.Cuts{}, err
	}
	file, err := r.OpenFile(ctx, f)
	if err != nil {
		return fileformat.Cuts{}, err
	}
	cuts, err := cutter.Cuts(file, f.Piece(), offset, f.Size)
	return cuts, Classed("read "+f.Path(), errors.Join(err, file.Close()))
}

// nextCut returns the place near a byte at which a piece can be cut; 0 if there is none.
func nextCut(c fileformat.Cuts, f File, near int64) int64 {
	if c.IsAnywhere {
		near = max(near, c.Place+1, f.Start+1)
	} else {
		first, _ := slices.BinarySearch(c.At, f.Start+1)
		at := c.At[first:]
		if len(at) == 0 {
			return 0
		}
		i, _ := slices.BinarySearch(at, near)
		if i == len(at) || i > 0 && near-at[i-1] < at[i]-near {
			i--
		}
		near = at[i]
	}
	if near >= f.End {
		return 0
	}
	return near
}

// IsDivisible reports whether the rest has several files, or one that can be cut.
func (s *Rest) IsDivisible() bool {
	return len(s.pieces) > 1 || len(s.pieces) == 1 && nextCut(s.first, s.pieces[0], 0) > 0
}

// Part is a split of files with its size.
type Part struct {
	plugins.Split
	Bytes int64
}

// Cut returns the rest as parts of about target bytes.
func (s *Rest) Cut(ctx context.Context, target int64) (parts []Part, err error) {
	list, size := FileList{from: s.from}, int64(0)
	end := func() error {
		split, err := splitOf(&list)
		parts, list, size = append(parts, Part{split, size}), FileList{}, 0
		return err
	}
	for i, f := range s.pieces {
		cuts := s.first
		if i > 0 {
			cuts = fileformat.Cuts{}
		}
		isTooLarge := func() bool { return size+f.bytes()-f.bytesBefore(cuts.Place) > target+target/10 }
		if i > 0 && isTooLarge() {
			if cuts, err = s.reader.cutsOf(ctx, f, 0); err != nil {
				return nil, err
			}
		}
		for isTooLarge() {
			head := f
			if head.End = nextCut(cuts, f, max(f.Start, cuts.Place)+target-size); head.End > 0 {
				list.Add(head)
				size, f.Start = size+head.bytes()-head.bytesBefore(cuts.Place), head.End
			} else if list.Count == 0 {
				break
			}
			if err := end(); err != nil {
				return nil, err
			}
		}
		list.Add(f)
		if size += f.bytes() - f.bytesBefore(cuts.Place); size >= target || i == len(s.pieces)-1 {
			if err := end(); err != nil {
				return nil, err
			}
		}
	}
	return parts, nil
}

// RowsIn estimates the rows in some bytes, from the rows that were read in others; -1 if it cannot.
func RowsIn(bytes, readRows, readBytes int64) int64 {
	if readRows <= 0 || readBytes <= 0 {
		return -1
	}
	return int64(math.Ceil(float64(bytes) * float64(readRows) / float64(readBytes)))
}

// RowsAfter implements plugins.Divider.
func (r *Reader) RowsAfter(ctx context.Context, split plugins.Split, at plugins.Position, read int64) (int64, error) {
	rest, err := r.RestOf(ctx, split, at)
	if err != nil || !rest.IsDivisible() {
		return 0, err
	}
	return RowsIn(rest.Bytes, read, rest.Before), nil
}

// Divide implements plugins.Divider. The first part stores the offset at which it begins.
func (r *Reader) Divide(ctx context.Context, split plugins.Split, at plugins.Position, want int) (list []plugins.Split, _ error) {
	rest, err := r.RestOf(ctx, split, at)
	if err != nil {
		return nil, err
	}
	parts, err := rest.Cut(ctx, rest.Bytes/int64(max(want, 1))+1)
	for _, part := range parts {
		list = append(list, part.Split)
	}
	return list, err
}

// bytes is the size of the piece.
func (f File) bytes() int64 {
	if f.Codec != "" || f.IsWhole() {
		return f.Size
	}
	return f.End - f.Start
}

// bytesBefore is how much of the piece lies before a byte of its file.
func (f File) bytesBefore(place int64) int64 { return min(max(place-f.Start, 0), f.bytes()) }
