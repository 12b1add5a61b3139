package changelog

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Spool is a folder with captured changes. A file is a series of blocks, each with changes of one table. They have the
// values that a transform hides, so each block is encrypted with AES-256-GCM.
//
// A record in a block begins with its kind. Numbers are varints, and texts follow their length:
//
//	'L' layout                     holds for the following changes
//	'T' id, microseconds           so does this transaction
//	Op  number, before, after
type Spool struct {
	FS  fsys.FS
	Dir string
	// Key is the key of the run.
	Key plugins.Secret
}

const (
	layoutRecord      = 'L'
	transactionRecord = 'T'
)

// A block is written when it is full, or when all unwritten blocks together are too large.
const (
	blockBytes    = 1 << 20
	bufferedBytes = 8 << 20
)

// Extent says where a Spool has the changes of one table.
type Extent struct {
	File string `json:"file,omitempty"`
	// Blocks has the offset and the length of each.
	Blocks [][2]int64 `json:"blocks,omitempty"`
	// Changes is the number of those that count. The blocks may have further ones, which a gap has taken back.
	Changes int64 `json:"changes,omitempty"`
	// AreNew says that the target certainly has none of them yet. It is false if that is unknown.
	AreNew bool `json:"new,omitempty"`
}

// Remove removes all files.
func (s Spool) Remove(ctx context.Context) error { return s.FS.RemoveAll(ctx, s.Dir) }

// cipherOf returns the cipher of a file. Each file has its own key, so the offset of a block can be its nonce.
func (s Spool) cipherOf(file string) cipher.AEAD {
	key := sha256.Sum256([]byte("spool " + file + s.Key.Reveal()))
	block, _ := aes.NewCipher(key[:]) // it takes every key of 32 bytes
	box, _ := cipher.NewGCM(block)    // it takes every AES cipher
	return box
}

func nonceOf(offset int64) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 4), uint64(offset))
}

// spoolWriter writes one file, which it creates for its first block.
type spoolWriter struct {
	name   string
	box    cipher.AEAD
	create func() (fsys.File, error)
	file   fsys.File
	size   int64

	tables   []openBlock
	buffered int // the capacity of all open blocks
	changes  int64
}

// openBlock is the unwritten end of an Extent.
type openBlock struct {
	Extent
	records             []byte
	layout, transaction string
	committed           int64
}

func (s Spool) newWriter(ctx context.Context, tables int) *spoolWriter {
	name := rand.Text() // a successor never meets the file of an earlier try
	return &spoolWriter{name: name, box: s.cipherOf(name), tables: make([]openBlock, tables), create: func() (fsys.File, error) {
		if err := fsys.MkdirAll(ctx, s.FS, s.Dir, 0o700); err != nil {
			return nil, err
		}
		return s.FS.Create(ctx, path.Join(s.Dir, name), 0o600)
	}}
}

func appendText[T string | []byte](dst []byte, text T) []byte {
	return append(binary.AppendUvarint(dst, uint64(len(text))), text...)
}

func (w *spoolWriter) add(table int, c *cdc.Change) error {
	b := &w.tables[table]
	records, isFirst := b.records, len(b.records) == 0
	if isFirst || c.Layout != b.layout {
		records, b.layout = appendText(append(records, layoutRecord), c.Layout), c.Layout
	}
	if committed := c.Committed.UnixMicro(); isFirst || c.Transaction != b.transaction || committed != b.committed {
		records = binary.AppendUvarint(appendText(append(records, transactionRecord), c.Transaction), uint64(committed))
		b.transaction, b.committed = c.Transaction, committed
	}
	w.changes++
	b.Changes++
	records = binary.AppendUvarint(append(records, byte(c.Op)), uint64(w.changes))
	records = slices.Grow(appendText(appendText(records, c.Before), c.After), w.box.Overhead())
	w.buffered += cap(records) - cap(b.records)
	switch b.records = records; {
	case w.buffered > bufferedBytes:
		return w.flush()
	case len(records) >= blockBytes:
		return w.writeBlock(b)
	}
	return nil
}

func (w *spoolWriter) writeBlock(b *openBlock) (err error) {
	if len(b.records) == 0 {
		return nil
	}
	if w.file == nil {
		if w.file, err = w.create(); err != nil {
			w.file = nil
			return fmt.Errorf("create the spool in the run folder: %w", err)
		}
	}
	block := w.box.Seal(b.records[:0], nonceOf(w.size), b.records, nil)
	if _, err := w.file.Write(block); err != nil {
		return fmt.Errorf("write the spool into the run folder: %w", err)
	}
	b.File, b.Blocks, b.records = w.name, append(b.Blocks, [2]int64{w.size, int64(len(block))}), b.records[:0]
	w.size += int64(len(block))
	return nil
}

// flush writes all open blocks, and frees their memory.
func (w *spoolWriter) flush() error {
	for i := range w.tables {
		if err := w.writeBlock(&w.tables[i]); err != nil {
			return err
		}
		w.tables[i].records = nil
	}
	w.buffered = 0
	return nil
}

// close makes the written blocks durable.
func (w *spoolWriter) close() error {
	if w.file == nil {
		return nil
	}
	return w.file.Close()
}
