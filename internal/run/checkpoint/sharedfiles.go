package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// unsharedName is an empty file in the folder of a table. It says that the files of the table in the shared journal no longer
// count, because its state was moved aside.
const unsharedName = "unshared"

// sharedFiles are the files of one table in the shared journal.
type sharedFiles struct {
	index   *sharedIndex
	table   string
	numbers map[string]int64 // by name
}

// findShared returns the shared files of the folder for which isWanted is true. It finds none unless the folder is that of a table.
func (f Folder) findShared(ctx context.Context, isWanted func(name string) bool) (sharedFiles, error) {
	index, err := f.findSharedIndex(ctx)
	if index == nil {
		return sharedFiles{}, err
	}
	if f.shared == nil || f.shared.mayHaveUnknownFile() { // else the index has all that the only writer has confirmed
		err = index.refresh(ctx)
	}
	found := sharedFiles{index: index, table: path.Base(f.Dir)}
	found.numbers = index.filesOf(found.table)
	for name := range found.numbers {
		if !isWanted(name) {
			delete(found.numbers, name)
		}
	}
	if err == nil && len(found.numbers) == 0 {
		return sharedFiles{}, nil
	}
	if isAside, lookErr := fsys.Exists(ctx, f.FS, path.Join(f.Dir, unsharedName)); isAside || lookErr != nil {
		return sharedFiles{}, lookErr
	}
	return found, err
}

// read returns the content of one of the files.
func (s sharedFiles) read(ctx context.Context, name string) ([]byte, error) {
	frames, err := s.index.readFile(ctx, s.numbers[name])
	if err != nil {
		return nil, err
	}
	for _, f := range frames {
		if found, data := cutShared(f); found == path.Join(s.table, name) {
			return data, nil
		}
	}
	return nil, fmt.Errorf("read %s: %w: it has lost %s", s.index.nameOf(s.numbers[name]), errSharedCorrupt, name)
}

// readShared follows the failed read of a file in the folder. If that is missing, it returns the shared file of the name. If there
// is none either, it returns failure.
func (f Folder) readShared(ctx context.Context, name string, failure error) ([]byte, error) {
	if !errors.Is(failure, fs.ErrNotExist) || name != planName && name != commitName && name != resultName {
		return nil, failure
	}
	found, err := f.findShared(ctx, func(other string) bool { return other == name })
	if err != nil {
		return nil, err
	}
	if len(found.numbers) == 0 {
		return nil, failure
	}
	return found.read(ctx, name)
}

// setSharedAside makes the shared files of a table count no longer.
func (f Folder) setSharedAside(ctx context.Context) error {
	index, err := f.findSharedIndex(ctx)
	if index == nil {
		return err
	}
	if err := fsys.WriteFileExclusive(ctx, f.FS, path.Join(f.Dir, unsharedName), nil, filePerm); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}
