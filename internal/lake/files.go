package lake

import (
	"context"
	"errors"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
)

// MaxMetadataBytes limits a file that is read whole.
const MaxMetadataBytes = 256 << 20

// FilePerm is the mode of new files.
const FilePerm = 0o644

const folderPerm = 0o755

// Files reaches the files of a table by their full locations. Each error has its class.
type Files struct {
	Find fsys.Find
	// Settings returns the settings of Hadoop for a location.
	Settings func(ctx context.Context, location string) (map[string]string, error)
}

// Resolve returns the file system of a location, and the name in it.
func (f Files) Resolve(ctx context.Context, location string) (fsys.FS, string, error) {
	settings, err := f.Settings(ctx, location)
	if err != nil {
		return nil, "", err
	}
	opener, err := f.Find(fsys.Settings{Hadoop: settings})
	if err != nil {
		return nil, "", err
	}
	files, name, err := opener.Open(ctx, location)
	return files, name, filesource.Classed(location, err)
}

// OpenFile opens a file for reading.
func (f Files) OpenFile(ctx context.Context, location string) (fsys.File, error) {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return nil, err
	}
	file, err := files.Open(ctx, name)
	return file, filesource.Classed(location, err)
}

// ReadFile returns the content of a file with metadata.
func (f Files) ReadFile(ctx context.Context, location string) ([]byte, error) {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return nil, err
	}
	data, err := fsys.ReadFile(ctx, files, name, MaxMetadataBytes)
	return data, filesource.Classed(location, err)
}

// CreateFile needs the folder.
func (f Files) CreateFile(ctx context.Context, location string) (fsys.File, error) {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return nil, err
	}
	file, err := files.Create(ctx, name, FilePerm)
	return file, filesource.Classed(location, err)
}

// WriteFile creates a file that no reader knows yet.
func (f Files) WriteFile(ctx context.Context, location string, data []byte) error {
	file, err := f.CreateFile(ctx, location)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return filesource.Classed(location, errors.Join(err, file.Close()))
}

// ReplaceFile creates or replaces a file atomically.
func (f Files) ReplaceFile(ctx context.Context, location string, data []byte) error {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return err
	}
	return filesource.Classed(location, fsys.ReplaceFile(ctx, files, name, data, FilePerm))
}

// MakeFolder creates a folder with its parents.
func (f Files) MakeFolder(ctx context.Context, location string) error {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return err
	}
	return filesource.Classed(location, fsys.MkdirAllShared(ctx, files, name, folderPerm))
}

// ListFolder takes a missing folder for empty.
func (f Files) ListFolder(ctx context.Context, location string) ([]fsys.Info, error) {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return nil, err
	}
	entries, err := files.List(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, filesource.Classed(location, err)
}

// RemoveAll removes a file, or a folder with its content. Either may be missing.
func (f Files) RemoveAll(ctx context.Context, location string) error {
	files, name, err := f.Resolve(ctx, location)
	if err != nil {
		return err
	}
	return filesource.Classed(location, files.RemoveAll(ctx, name))
}
