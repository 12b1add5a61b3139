package remote

import (
	"cmp"
	"errors"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Both protocols have one answer for most failures: "550" and "Failure". The commit must know
// whether a file is missing, in the way or forbidden. These functions look at the server to
// find out. They return other errors, and nil, unchanged.

// isVague reports whether err is a refusal that may have several causes.
func isVague(err error) bool {
	var r *Refusal
	return errors.As(err, &r) && (r.Kind == nil || r.Kind == fs.ErrNotExist || r.Kind == fs.ErrExist || r.Kind == fs.ErrPermission)
}

// denied turns a vague refusal into fs.ErrPermission, after the other causes are ruled out.
func denied(err error) error {
	var r *Refusal
	if isVague(err) && errors.As(err, &r) {
		return &Refusal{Kind: fs.ErrPermission, Text: r.Text}
	}
	return err
}

// stat distinguishes a missing name from one that is forbidden or below a file.
func stat(c Conn, name string) (fsys.Info, error) {
	info, missing := c.Stat(name)
	if !errors.Is(missing, fs.ErrNotExist) || name == "/" {
		return info, missing
	}
	if err := needFolder(c, path.Dir(name)); err != nil {
		return info, err
	}
	if exists, err := c.Exists(name); err != nil || !exists {
		return info, cmp.Or(err, missing)
	}
	info, err := c.Stat(name) // it may have been made meanwhile
	return info, denied(err)
}

// fileSize falls back to stat after a refusal or a size of 0, which some servers report for folders.
func fileSize(c Conn, name string) (int64, error) {
	if size, err := c.Size(name); err == nil && size > 0 || IsBroken(err) {
		return size, err
	}
	info, err := stat(c, name)
	if err == nil && info.Dir {
		return 0, &Refusal{Kind: fsys.ErrIsDir}
	}
	return info.Size, err
}

func needFolder(c Conn, name string) error {
	info, err := stat(c, name)
	if err == nil && !info.Dir {
		return &Refusal{Kind: fsys.ErrNotDir}
	}
	return err
}

func needFree(c Conn, name string) error {
	_, err := c.Stat(name)
	switch {
	case err == nil:
		return &Refusal{Kind: fs.ErrExist}
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}

func whyNotMade(c Conn, name string, exclusive bool, refusal error) error {
	if !isVague(refusal) {
		return refusal
	}
	switch info, err := c.Stat(name); {
	case IsBroken(err):
		return err
	case err == nil && exclusive:
		return &Refusal{Kind: fs.ErrExist}
	case err == nil && info.Dir:
		return &Refusal{Kind: fsys.ErrIsDir}
	}
	if err := needFolder(c, path.Dir(name)); err != nil {
		return err
	}
	switch space, err := c.Space(path.Dir(name)); {
	case IsBroken(err):
		return err
	case err == nil && (space.FreeBytes == 0 || space.FreeNames == 0):
		return &Refusal{Kind: fsys.ErrNoSpace}
	}
	return denied(refusal)
}

func whyNotRenamed(c Conn, from, to string, replace bool, refusal error) error {
	if !isVague(refusal) {
		return refusal
	}
	source, err := stat(c, from)
	if err != nil {
		return err
	}
	switch target, err := c.Stat(to); {
	case IsBroken(err):
		return err
	case err != nil:
		return cmp.Or(needFolder(c, path.Dir(to)), denied(refusal))
	case !replace, !source.Dir && !target.Dir:
		return &Refusal{Kind: fs.ErrExist}
	case !source.Dir:
		return &Refusal{Kind: fsys.ErrIsDir}
	case !target.Dir:
		return &Refusal{Kind: fsys.ErrNotDir}
	}
	return &Refusal{Kind: fsys.ErrNotEmpty}
}

func whyNotRemoved(c Conn, name string, refusal error) error {
	if !isVague(refusal) {
		return refusal
	}
	if info, err := stat(c, name); err != nil || !info.Dir {
		return cmp.Or(err, denied(refusal))
	}
	if entries, err := c.List(name); err != nil || len(entries) == 0 {
		return denied(cmp.Or(err, refusal))
	}
	return &Refusal{Kind: fsys.ErrNotEmpty}
}
