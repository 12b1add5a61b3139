// Package team has the folder in which weft ui keeps the state of a team. The packages below it have one part each:
//
//	JOBS/.weft-team/
//	   accounts.json       local accounts and API tokens      package accounts
//	   audit/2026-03.jsonl who did what                       package audit
//	   versions/           earlier texts of the jobs          package versions
//	   identities/         which job a file is                package identity
//	   schedules.json      when the jobs run                  this package, because weft schedule writes it too
//	   renaming.json       a rename that has not ended        package dispatch
//	   datax-web.json      what an import has written         package dataxweb, as are the files in secrets/
//	   runs/               the planned and the watched runs   package dispatch, by the rules of package scheduler
//	   digest.json         the key of the digests of jobs     package web
//	   probe.json          the last test of the disk          package dispatch
package team

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
)

const folderName = ".weft-team"

// Folder is the state of the team whose jobs are in one folder.
type Folder struct {
	// Jobs is the absolute path of the job folder.
	Jobs string
}

// FolderOf finds the team of a job file, which has an absolute path. name is the file within its job folder.
func FolderOf(file string) (f Folder, name string, found bool) {
	for dir := filepath.Dir(file); ; dir = filepath.Dir(dir) {
		f = Folder{Jobs: dir}
		if info, err := os.Stat(f.Path()); err == nil && isOwn(info) {
			name, err = filepath.Rel(dir, file)
			return f, name, err == nil
		}
		if dir == filepath.Dir(dir) {
			return Folder{}, "", false
		}
	}
}

func isOwn(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}

// Path returns the path of a file in the folder.
func (f Folder) Path(names ...string) string {
	return filepath.Join(f.Jobs, folderName, filepath.Join(names...))
}

// Create creates the folder, unless it exists. It refuses one that another user owns or may use.
func (f Folder) Create() error {
	if err := os.Mkdir(f.Path(), 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	info, err := os.Stat(f.Path())
	switch {
	case err != nil:
		return err
	case !isOwn(info):
		return fmt.Errorf("%s belongs to another user: call weft as the user of the server", f.Path())
	case info.Mode().Perm()&0o077 != 0:
		return fmt.Errorf("other users have access to %[1]s: call chmod 700 %[1]s", f.Path())
	}
	return os.WriteFile(f.Path(".gitignore"), []byte("*\n"), 0o600)
}

// NameFor returns the name under which something about a job file is stored.
func NameFor(file string) string {
	sum := sha256.Sum256([]byte(file))
	return hex.EncodeToString(sum[:12])
}

// format is the version of the JSON files. Raise it for a change that an older weft would misread.
const format = 1

type storedFile[T any] struct {
	Format  int `json:"format"`
	Content T   `json:"content"`
}

// Read returns what Write has stored; the zero value if there is no such file.
func Read[T any](path string) (content T, _ error) {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return content, nil
	}
	if err != nil {
		return content, err
	}
	var file storedFile[T]
	if err := json.Unmarshal(data, &file); err != nil {
		return content, fmt.Errorf("%s is damaged, so restore it from a backup: %w", path, err)
	}
	if file.Format != format {
		return content, fmt.Errorf("%s has format %d, and this weft knows %d", path, file.Format, format)
	}
	return file.Content, nil
}

// Write replaces a file atomically and durably.
func Write[T any](path string, content T) error {
	data, err := json.MarshalIndent(storedFile[T]{format, content}, "", " ")
	if err != nil {
		return err
	}
	ctx := context.Background() // the local disk needs no deadline
	if err := fsys.MkdirAll(ctx, local.FS{}, filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return fsys.ReplaceFile(ctx, local.FS{}, path, append(data, '\n'), 0o600)
}

// Update changes a file that several processes write. It stores nothing if change fails.
func Update[T any](path string, change func(*T) error) error {
	lock, err := os.OpenFile(path+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("lock %s: %w", path, err)
	}
	content, err := Read[T](path)
	if err != nil {
		return err
	}
	if err := change(&content); err != nil {
		return err
	}
	return Write(path, content)
}
