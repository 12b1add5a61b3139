package parquetfile

import "io"

// store keeps the pages of a column until its row group is written. Its blocks come from a
// pool that all columns of a file share, so that the memory is the same for every row group.
type store struct {
	pool   *pool
	blocks [][]byte
	bytes  int64
}

// pool has blocks that are free.
type pool struct {
	free       [][]byte
	blockBytes int
}

// Write implements io.Writer.
func (s *store) Write(p []byte) (int, error) {
	s.bytes += int64(len(p))
	for rest := p; len(rest) > 0; {
		last := len(s.blocks) - 1
		if last < 0 || len(s.blocks[last]) == cap(s.blocks[last]) {
			s.blocks = append(s.blocks, s.pool.take())
			last++
		}
		b := s.blocks[last]
		n := min(len(rest), cap(b)-len(b))
		s.blocks[last], rest = append(b, rest[:n]...), rest[n:]
	}
	return len(p), nil
}

func (p *pool) take() []byte {
	last := len(p.free) - 1
	if last < 0 {
		return make([]byte, 0, p.blockBytes)
	}
	b := p.free[last]
	p.free = p.free[:last]
	return b
}

// moveTo writes the content to w and empties s.
func (s *store) moveTo(w io.Writer) error {
	for _, b := range s.blocks {
		if _, err := w.Write(b); err != nil {
			return err
		}
		s.pool.free = append(s.pool.free, b[:0])
	}
	clear(s.blocks)
	s.blocks, s.bytes = s.blocks[:0], 0
	return nil
}
