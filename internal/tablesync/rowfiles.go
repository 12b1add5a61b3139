package tablesync

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// rowFiles is the rowsync.RowFiles of a run. The files lie beside those of the keys, so the commit removes both.
// A name ends with the CRC-32 of its file.
type rowFiles struct{ keyFolder }

const maxRowFileBytes = 64 << 20

func checksumSuffix(data []byte) string { return fmt.Sprintf("-%08x", crc32.ChecksumIEEE(data)) }

// Put implements rowsync.RowFiles.
func (f rowFiles) Put(ctx context.Context, data []byte) (string, error) {
	name := rand.Text() + checksumSuffix(data)
	err := fsys.MkdirAll(ctx, f.fs, f.dir, 0o700)
	if err == nil {
		err = fsys.WriteFileExclusive(ctx, f.fs, path.Join(f.dir, name), data, 0o600)
	}
	if err != nil {
		return "", fmt.Errorf("write rows into the run folder: %w", err)
	}
	return name, nil
}

// Get implements rowsync.RowFiles.
func (f rowFiles) Get(ctx context.Context, name string) ([]byte, error) {
	file := path.Join(f.dir, name)
	data, err := fsys.ReadFile(ctx, f.fs, file, maxRowFileBytes)
	switch {
	case errors.Is(err, fs.ErrNotExist), err == nil && !strings.HasSuffix(name, checksumSuffix(data)):
		return nil, fault.Fatal(plugins.ReasonGone, "sync again", "the file %s with changed rows is missing or damaged", file)
	case err != nil:
		return nil, fmt.Errorf("read rows from the run folder: %w", err)
	}
	return data, nil
}
