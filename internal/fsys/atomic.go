package fsys

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
)

// WriteFileOnce creates a file atomically. It returns fs.ErrExist if there is one. On an object
// store, competing callers must write different data; see PutOnce of [ObjectStore].
func WriteFileOnce(ctx context.Context, f FS, name string, data []byte, perm fs.FileMode) error {
	if store, ok := AsObjectStore(f); ok {
		return store.PutOnce(ctx, name, data)
	}
	if _, err := f.Stat(ctx, name); err == nil {
		return &fs.PathError{Op: "put", Path: name, Err: fs.ErrExist}
	}
	return WriteAndRename(ctx, f, name, data, perm, f.RenameNoReplace)
}

// ReplaceFile creates or replaces a file atomically.
func ReplaceFile(ctx context.Context, f FS, name string, data []byte, perm fs.FileMode) error {
	if store, ok := AsObjectStore(f); ok {
		return store.Put(ctx, name, data)
	}
	return WriteAndRename(ctx, f, name, data, perm, f.Rename)
}

// WriteAndRename writes a temporary file beside name and renames it, so that nobody sees a part of it.
// An object store cannot do that; [WriteFileOnce] and [ReplaceFile] work everywhere.
func WriteAndRename(ctx context.Context, f FS, name string, data []byte, perm fs.FileMode, rename func(ctx context.Context, from, to string) error) error {
	temporary, file, err := CreateTemp(ctx, f, name, perm)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err = errors.Join(err, closeTemporary(file)); err == nil {
		err = rename(ctx, temporary, name)
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("put %s: %w", path.Base(name), err)
	if rerr := f.Remove(ctx, temporary); !errors.Is(rerr, fs.ErrNotExist) {
		err = errors.Join(err, rerr)
	}
	return err
}

// TemporaryCloser is implemented by files whose name costs a flush of its own.
type TemporaryCloser interface {
	// CloseTemporary is Close, but makes only the content durable. The rename that follows makes the name durable.
	CloseTemporary() error
}

func closeTemporary(file File) error {
	if t, ok := file.(TemporaryCloser); ok {
		return t.CloseTemporary()
	}
	return file.Close()
}

// CreateTemp creates a hidden file beside name. Concurrent processes get different files.
func CreateTemp(ctx context.Context, f Creator, name string, perm fs.FileMode) (string, File, error) {
	for n := 1; ; n++ {
		temporary := path.Join(path.Dir(name), fmt.Sprintf(".%s.%d", path.Base(name), n))
		file, err := f.CreateExclusive(ctx, temporary, perm)
		if errors.Is(err, fs.ErrExist) && n < 1000 {
			continue
		}
		if err != nil {
			return "", nil, fmt.Errorf("put %s: %w", path.Base(name), err)
		}
		return temporary, file, nil
	}
}
