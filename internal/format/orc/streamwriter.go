package orc

import "time"

// An arena gets its memory in pieces of slabBytes. The first one is smaller, because many files are.
const (
	firstSlabBytes = 16 << 10
	slabBytes      = 512 << 10
)

// arena stores the finished chunks of all streams of a stripe. It keeps its memory for the next one.
type arena struct {
	slabs [][]byte
	used  int // slabs in use; the last of them has room
	bytes int64
}

func (a *arena) reset() {
	for i := range a.slabs {
		a.slabs[i] = a.slabs[i][:0]
	}
	a.used, a.bytes = 0, 0
}

// add copies p and appends where it lies to parts.
func (a *arena) add(parts [][]byte, p []byte) [][]byte {
	a.bytes += int64(len(p))
	for len(p) > 0 {
		if a.used == 0 || len(a.slabs[a.used-1]) == cap(a.slabs[a.used-1]) {
			if a.used == len(a.slabs) {
				size := slabBytes
				if a.used == 0 {
					size = firstSlabBytes
				}
				a.slabs = append(a.slabs, make([]byte, 0, size))
			}
			a.used++
		}
		slab := &a.slabs[a.used-1]
		start := len(*slab)
		n := min(len(p), cap(*slab)-start)
		*slab = append(*slab, p[:n]...)
		parts = append(parts, (*slab)[start:start+n:start+n])
		p = p[n:]
	}
	return parts
}

// output is what the streams of a writer share.
type output struct {
	*compressor
	arena
	chunkSize int
	zone      *time.Location
	err       error // streams go on after it, and the writer looks at it once for each batch

	// Room for the values of one column at a time.
	ints, more []int64
	floats     []float64
	text       []byte
	padded     Vector
}

// streamWriter collects the bytes of one stream of a stripe. Encoders append to raw and then call spill.
type streamWriter struct {
	out    *output
	raw    []byte   // what is not in a chunk yet
	parts  [][]byte // finished chunks, in the arena
	done   int64    // bytes of parts
	choice deflateChoice
}

// spill makes chunks of raw while it has enough for one.
func (s *streamWriter) spill() {
	if len(s.raw) < s.out.chunkSize {
		return
	}
	rest := s.raw
	for len(rest) >= s.out.chunkSize {
		s.chunk(rest[:s.out.chunkSize])
		rest = rest[s.out.chunkSize:]
	}
	s.raw = s.raw[:copy(s.raw, rest)]
}

func (s *streamWriter) chunk(p []byte) {
	if s.out.kind != None {
		var err error
		if p, err = s.out.compressor.chunk(p, &s.choice); err != nil {
			s.out.err = err
			return
		}
	}
	s.parts = s.out.add(s.parts, p)
	s.done += int64(len(p))
}

// append adds any number of bytes. It copies at most one chunk at a time to raw.
func (s *streamWriter) append(p []byte) {
	for len(s.raw)+len(p) >= s.out.chunkSize {
		n := s.out.chunkSize - len(s.raw)
		if len(s.raw) == 0 {
			s.chunk(p[:n])
		} else {
			s.raw = append(s.raw, p[:n]...)
			s.chunk(s.raw)
			s.raw = s.raw[:0]
		}
		p = p[n:]
	}
	s.raw = append(s.raw, p...)
}

// position appends where the next byte will be, as row indexes have it.
func (s *streamWriter) position(to []uint64) []uint64 {
	if s.out.kind == None {
		return append(to, uint64(s.done)+uint64(len(s.raw)))
	}
	return append(to, uint64(s.done), uint64(len(s.raw)))
}

// finish makes a chunk of the rest, and returns the length of the stream.
func (s *streamWriter) finish() int64 {
	if len(s.raw) > 0 {
		s.chunk(s.raw)
		s.raw = s.raw[:0]
	}
	return s.done
}

// reset empties the stream for the next stripe.
func (s *streamWriter) reset() {
	clear(s.parts)
	s.raw, s.parts, s.done = s.raw[:0], s.parts[:0], 0
}
