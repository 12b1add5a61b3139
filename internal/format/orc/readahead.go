package orc

import "sync"

// While a stream is decoded, another goroutine decompresses its next chunk.
const (
	// minAheadBytes is the compressed size from which on a chunk is worth a goroutine.
	minAheadBytes = 16 << 10
	// maxAheadBytes limits the memory of these chunks, for all streams of a stripe together.
	maxAheadBytes = 8 << 20
)

// background is what the goroutines of one Rows share.
type background struct {
	running sync.WaitGroup
	// bytes is the memory that the streams of the open stripe have reserved.
	bytes int

	mu           sync.Mutex
	decompressor decompressor
}

// aheadChunk is the next chunk of a stream. data and err are valid once done has finished.
type aheadChunk struct {
	isReserved, isStarted bool
	done                  sync.WaitGroup
	data                  []byte
	err                   error
}

// decompress sets s.chunk to the content of the chunk src.
func (s *streamReader) decompress(src []byte) (err error) {
	if !s.ahead.wait() {
		s.chunk, err = s.rows.decompressor.chunk(s.chunk[:0], src)
		return err
	}
	s.chunk, s.ahead.data = s.ahead.data, s.chunk
	return s.ahead.err
}

// wait waits for the goroutine. It returns false if there was none.
func (a *aheadChunk) wait() (wasStarted bool) {
	a.done.Wait()
	wasStarted, a.isStarted = a.isStarted, false
	return wasStarted
}

// startAhead begins to decompress the first chunk of the window, if the window has all of it.
func (s *streamReader) startAhead() {
	if len(s.window) < chunkHeader {
		return
	}
	size, isCompressed := parseChunkHeader(s.window)
	if !isCompressed || size < minAheadBytes || chunkHeader+size > len(s.window) {
		return
	}
	a, b, src := &s.ahead, &s.rows.background, s.window[chunkHeader:chunkHeader+size]
	if !a.isReserved {
		if b.bytes+int(s.rows.file.chunk) > maxAheadBytes {
			return
		}
		b.bytes += int(s.rows.file.chunk)
	}
	a.isReserved, a.isStarted = true, true
	a.done.Add(1)
	b.running.Go(func() {
		defer a.done.Done()
		b.mu.Lock()
		defer b.mu.Unlock()
		a.data, a.err = b.decompressor.chunk(a.data[:0], src)
	})
}
