package tablesync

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
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// keyFolder holds one file for each unit, with the keys of its rows. An entry is a varint and a key. The varint is twice
// the length of the key, plus 1 if the row differs from the target. Unit.KeyFile has the name of the file and its
// CRC-32, as "NAME 0a1b2c3d".
type keyFolder struct {
	fs  fsys.FS
	dir string
	// hasStates says that each key ends with the plugins.RowState of its row. The commit of a target that writes at once
	// cannot see any more whether a row was missing.
	hasStates bool
}

// keyWriter writes the keys of one unit after the other.
type keyWriter struct {
	keyFolder

	name   string
	file   fsys.File
	sum    uint32
	buffer []byte
}

// add notes the key of a row that the target has, or will get.
func (w *keyWriter) add(key []byte, before plugins.RowState) {
	var state []byte
	if w.hasStates {
		state = []byte{byte(before)}
	}
	head := uint64(len(key)+len(state)) << 1
	if before != plugins.RowEqual {
		head |= 1
	}
	w.buffer = binary.AppendUvarint(w.buffer, head)
	w.buffer = append(w.buffer, key...)
	w.buffer = append(w.buffer, state...)
}

// flush writes the keys that were added.
func (w *keyWriter) flush(ctx context.Context) (err error) {
	if len(w.buffer) == 0 {
		return nil
	}
	if w.file == nil {
		w.name, w.sum = rand.Text(), 0 // a repeated unit never meets the file of an earlier try
		if err = fsys.MkdirAll(ctx, w.fs, w.dir, 0o700); err == nil {
			w.file, err = w.fs.Create(ctx, path.Join(w.dir, w.name), 0o600)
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

// seal makes the flushed keys durable, and returns their Unit.KeyFile.
func (w *keyWriter) seal() (string, error) {
	file := w.file
	w.file = nil
	w.buffer = w.buffer[:0]
	if file == nil {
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
func (f keyFolder) readKeys(ctx context.Context, unit plugins.Manifest, visit func(key []byte, before plugins.RowState) error) (err error) {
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
	if _, err := fmt.Sscanf(upgrade.SyncKeyFile(unit), "%s %x", &name, &want); err != nil {
		return errDamaged
	}
	file, err := f.fs.Open(ctx, path.Join(f.dir, path.Base(name)))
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
		} else if head>>1 > maxKeyBytes || f.hasStates && head>>1 == 0 {
			return errDamaged
		}
		key = slices.Grow(key[:0], int(head>>1))[:head>>1]
		if _, err := io.ReadFull(in, key); err != nil {
			return err
		}
		before := plugins.RowEqual
		if f.hasStates {
			before = plugins.RowState(key[len(key)-1])
			key = key[:len(key)-1]
		} else if head&1 == 1 {
			before = plugins.RowMissing // or different, as the keys of the target will show
		}
		if before > plugins.RowPostponed {
			return errDamaged
		}
		if err := visit(key, before); err != nil {
			return err
		}
	}
	if sum.Sum32() != want || in.Buffered() > 0 {
		return errDamaged
	}
	return nil
}
