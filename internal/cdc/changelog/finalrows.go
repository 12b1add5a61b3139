package changelog

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// FinalRows are the rows that all changes of a Replayer leave: the last one of each key, unless that is deleted.
// The changes wait in a temporary file.
type FinalRows struct {
	changes *ChangeReader
	file    *os.File
}

// OpenFinalRows takes all changes that read passes on. columns describes the source, and key has indexes into it.
func OpenFinalRows(ctx context.Context, source cdc.Source, columns []plugins.Column, key []int, read func(add func(*cdc.Change) error) error) (_ *FinalRows, err error) {
	file, err := spill.CreateUnnamed()
	if err != nil {
		return nil, fmt.Errorf("create a temporary file, whose folder TMPDIR names: %w", err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, file.Close())
		}
	}()
	spool := Spool{FS: oneFile{file: sharedFile{file}}, Key: plugins.NewSecret(rand.Text())}
	writer := spool.newWriter(ctx, 1)
	writer.file = sharedFile{file}
	err = read(func(c *cdc.Change) error {
		if c.Op == cdc.Truncate {
			writer.tables[0], writer.buffered = openBlock{}, 0
			return nil
		}
		return writer.add(0, c)
	})
	if err == nil {
		err = writer.flush()
	}
	if err != nil {
		return nil, err
	}
	changes := newChangeReader(source, spool, ChangePlan{Extent: writer.tables[0].Extent, Key: key}, columns)
	return &FinalRows{changes, file}, changes.Open(ctx, plugins.Split{}, "")
}

// Read fills a batch, and returns io.EOF after the last row. It sets no position.
func (f *FinalRows) Read(ctx context.Context, b *plugins.Batch) error { return f.changes.Read(ctx, b) }

// Incomplete serves a transform that reads the rows.
func (f *FinalRows) Incomplete() transform.IncompleteReader { return f.changes }

// Close removes the files.
func (f *FinalRows) Close() error {
	f.changes.values.close()
	return f.file.Close()
}

// oneFile is the folder of a Spool that has only an open file.
type oneFile struct {
	fsys.FS
	file sharedFile
}

// Open implements fsys.FS.
func (f oneFile) Open(context.Context, string) (fsys.File, error) { return f.file, nil }

// sharedFile stays open for its next user.
type sharedFile struct{ *os.File }

// Close implements fsys.File.
func (sharedFile) Close() error { return nil }
