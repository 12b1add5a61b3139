package rowsync

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Folder holds one file for each unit, with the keys of its rows. A record is a varint and a key. The varint is twice the
// length of the key, plus 1 if the row differs from the target. The unit's Manifest.Store has the name of the file and
// its CRC-32, as "NAME 0a1b2c3d".
type Folder struct {
	FS  fsys.FS
	Dir string
}

// OfferFolder tells a writer that may sync where the run keeps its keys.
func OfferFolder(writer plugins.Writer, f Folder) {
	if user, ok := plugins.As[FolderUser](writer); ok {
		user.UseKeyFolder(f)
	}
}

// KeyWriter writes the keys of one unit after the other.
type KeyWriter struct {
	Folder

	name   string
	file   fsys.File
	sum    uint32
	buffer []byte
}

// Add notes the key of a row that the target has, or will get.
func (w *KeyWriter) Add(key []byte, differs bool) {
	head := uint64(len(key)) << 1
	if differs {
		head |= 1
	}
	w.buffer = append(binary.AppendUvarint(w.buffer, head), key...)
}

// Flush writes the keys that were added.
func (w *KeyWriter) Flush(ctx context.Context) (err error) {
	if w.file == nil {
		w.name, w.sum = rand.Text(), 0 // a repeated unit never meets the file of an earlier try
		if err = fsys.MkdirAll(ctx, w.FS, w.Dir, 0o700); err == nil {
			w.file, err = w.FS.Create(ctx, path.Join(w.Dir, w.name), 0o600)
		}
	}
	if err == nil {
		_, err = w.file.Write(w.buffer)
	}
	if err != nil {
		return fmt.Errorf("write keys into the run folder: %w", err)
	}
	w.sum, w.buffer = crc32.Update(w.sum, crc32.IEEETable, w.buffer), w.buffer[:0]
	return nil
}

// Seal makes the flushed keys durable, and returns the Manifest.Store of their unit.
func (w *KeyWriter) Seal() (store string, _ error) {
	file := w.file
	if w.file, w.buffer = nil, w.buffer[:0]; file == nil {
		return "", nil
	}
	if err := file.Close(); err != nil {
		return "", fmt.Errorf("write keys into the run folder: %w", err)
	}
	return fmt.Sprintf("%s %08x", w.name, w.sum), nil
}

// maxKeyBytes is far above what a server can index. A longer record is damaged.
const maxKeyBytes = 64 << 20

var errDamaged = errors.New("the file is damaged")

// readKeys calls visit for each row that a unit has written. A missing key would delete its row, so it checks the file.
func (f Folder) readKeys(ctx context.Context, unit plugins.Manifest, visit func(key []byte, differs bool) error) (err error) {
	if unit.Counters.RowsWritten == 0 {
		return nil
	}
	defer func() {
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errDamaged) || errors.Is(err, io.ErrUnexpectedEOF) || err == io.EOF {
			err = &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonGone, Err: err, Hint: "sync again",
				Op: fmt.Sprintf("read the keys of unit %d of split %d", unit.Sequence, unit.Split)}
		}
	}()
	var name string
	var want uint32
	if _, err := fmt.Sscanf(unit.Store, "%s %x", &name, &want); err != nil {
		return errDamaged
	}
	file, err := f.FS.Open(ctx, path.Join(f.Dir, path.Base(name)))
	if err != nil {
		return err
	}
	defer file.Close()
	sum := crc32.NewIEEE()
	in := bufio.NewReaderSize(io.TeeReader(file, sum), 64<<10)
	var key []byte
	for range unit.Counters.RowsWritten {
		head, err := binary.ReadUvarint(in)
		if err != nil {
			return err
		} else if head>>1 > maxKeyBytes {
			return errDamaged
		}
		key = slices.Grow(key[:0], int(head>>1))[:head>>1]
		if _, err := io.ReadFull(in, key); err != nil {
			return err
		}
		if err := visit(key, head&1 == 1); err != nil {
			return err
		}
	}
	if sum.Sum32() != want || in.Buffered() > 0 {
		return errDamaged
	}
	return nil
}

// FolderUser is a writer that may sync.
type FolderUser interface{ UseKeyFolder(Folder) }
