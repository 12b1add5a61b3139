package s3

import (
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
)

const (
	chunkBytes = 64 << 10
	// memoryBytes bounds the parts of all uploads of a process. The rest waits in temporary files: a store takes
	// no part below 5 MiB, and a writer may have hundreds of partitions open.
	memoryBytes = 24 << 20
)

type chunk [chunkBytes]byte

var (
	freeChunks = sync.Pool{New: func() any { return new(chunk) }}
	usedChunks atomic.Int64
)

// takeChunk returns nil if the memory is used up.
func takeChunk() *chunk {
	if usedChunks.Add(1) > memoryBytes/chunkBytes {
		usedChunks.Add(-1)
		return nil
	}
	return freeChunks.Get().(*chunk)
}

// part holds the body of one request. It begins in memory and may continue in a file.
type part struct {
	size int64

	// mu guards against net/http, which may read a body after it has returned the answer.
	mu       sync.Mutex
	chunks   []*chunk
	overflow *os.File
	released bool
}

func (p *part) write(data []byte) error {
	for len(data) > 0 && p.overflow == nil {
		used := p.size % chunkBytes
		if used == 0 {
			c := takeChunk()
			if c == nil {
				break
			}
			p.chunks = append(p.chunks, c)
		}
		n := copy(p.chunks[len(p.chunks)-1][used:], data)
		data, p.size = data[n:], p.size+int64(n)
	}
	if len(data) == 0 {
		return nil
	}
	if err := p.spill(data); err != nil {
		return fmt.Errorf("keep a part of the upload in a temporary file (TMPDIR): %w", err)
	}
	return nil
}

func (p *part) spill(data []byte) (err error) {
	if p.overflow == nil {
		if p.overflow, err = os.CreateTemp("", "weft-part-"); err != nil {
			return err
		}
		if err := os.Remove(p.overflow.Name()); err != nil { // so a killed process leaves nothing
			return err
		}
	}
	n, err := p.overflow.Write(data)
	p.size += int64(n)
	return err
}

// ReadAt is for the time after the last write.
func (p *part) ReadAt(into []byte, offset int64) (n int, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.released {
		return 0, fs.ErrClosed
	}
	inMemory := min(p.size, int64(len(p.chunks))*chunkBytes)
	for n < len(into) && offset < inMemory {
		from := p.chunks[offset/chunkBytes][offset%chunkBytes:]
		copied := copy(into[n:], from[:min(int64(len(from)), inMemory-offset)])
		n, offset = n+copied, offset+int64(copied)
	}
	if n == len(into) {
		return n, nil
	}
	if p.overflow == nil {
		return n, io.EOF
	}
	more, err := p.overflow.ReadAt(into[n:], offset-inMemory)
	return n + more, err
}

func (p *part) reader() io.Reader { return io.NewSectionReader(p, 0, p.size) }

// digest returns the value of Content-MD5. The store refuses a body that does not match it.
func (p *part) digest() (string, error) {
	hash, left := md5.New(), p.size
	for _, c := range p.chunks {
		n := min(left, chunkBytes)
		hash.Write(c[:n])
		left -= n
	}
	if left > 0 {
		if _, err := io.CopyN(hash, io.NewSectionReader(p.overflow, 0, left), left); err != nil {
			return "", errors.New("read a part from its temporary file: " + err.Error())
		}
	}
	return base64.StdEncoding.EncodeToString(hash.Sum(nil)), nil
}

// release gives the memory and the file back. It may be called twice.
func (p *part) release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.chunks {
		freeChunks.Put(c)
	}
	usedChunks.Add(-int64(len(p.chunks)))
	if p.overflow != nil {
		p.overflow.Close()
	}
	p.chunks, p.overflow, p.released = nil, nil, true
}
