package hdfs

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// Stat implements fsys.Reader.
func (f *FS) Stat(ctx context.Context, name string) (fsys.Info, error) {
	if err := fsys.CheckCall(ctx, "stat", name); err != nil {
		return fsys.Info{}, err
	}
	s, err := f.nn.Stat(ctx, name)
	if err != nil {
		return fsys.Info{}, wrap(ctx, "stat", name, err, readOnly)
	}
	return info(s, strings.TrimPrefix(path.Base(name), "/")), nil
}

// Access implements fsys.Accessor (ClientProtocol.checkAccess).
func (f *FS) Access(ctx context.Context, name string, bits fs.FileMode) error {
	if err := fsys.CheckCall(ctx, "check access to", name); err != nil {
		return err
	}
	err := f.nn.CheckAccess(ctx, name, int32(bits&7))
	if err == nil {
		err = f.checkZone(ctx, name)
	}
	return wrap(ctx, "check access to", name, err, readOnly)
}

// List implements fsys.Reader.
func (f *FS) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	if err := fsys.CheckCall(ctx, "list", dir); err != nil {
		return nil, err
	}
	entries, err := f.nn.List(ctx, dir)
	if err == nil && len(entries) == 1 && entries[0].Name == "" {
		err = fsys.ErrNotDir // a file lists itself
	}
	if err != nil {
		return nil, wrap(ctx, "list", dir, err, readOnly)
	}
	infos := make([]fsys.Info, 0, len(entries))
	for _, s := range entries {
		infos = append(infos, info(s, s.Name))
	}
	slices.SortFunc(infos, func(a, b fsys.Info) int { return strings.Compare(a.Name, b.Name) })
	return infos, nil
}

func info(s nn.Status, name string) fsys.Info {
	return fsys.Info{
		Name: name, Size: s.Length, Dir: s.Kind == nn.Dir, Perm: fs.FileMode(s.Perm).Perm(),
		ModTime: s.ModTime, Owner: s.Owner, Group: s.Group, HasACL: s.HasACL,
	}
}

// Mkdir implements fsys.Creator.
func (f *FS) Mkdir(ctx context.Context, name string, perm fs.FileMode) error {
	if err := fsys.CheckCall(ctx, "mkdir", name); err != nil {
		return err
	}
	_, err := f.nn.Stat(ctx, name)
	if err == nil {
		return wrap(ctx, "mkdir", name, fs.ErrExist, readOnly)
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = f.nn.Mkdir(ctx, name, uint32(perm.Perm()), false)
	}
	return wrap(ctx, "mkdir", name, err, mutating)
}

// EnsureDir implements fsys.DirEnsurer. In safe mode the NameNode also refuses a folder that exists.
func (f *FS) EnsureDir(ctx context.Context, name string, perm fs.FileMode) error {
	if err := fsys.CheckCall(ctx, "mkdir", name); err != nil {
		return err
	}
	err := f.nn.Mkdir(ctx, name, uint32(perm.Perm()), false)
	if _, isRefused := errors.AsType[*yarnrpc.RemoteError](err); isRefused {
		if _, missing := f.nn.Stat(ctx, name); missing == nil {
			return nil
		}
	}
	return wrap(ctx, "mkdir", name, err, mutating)
}

// Rename implements fsys.Mover.
func (f *FS) Rename(ctx context.Context, from, to string) error {
	return f.rename(ctx, from, to, true)
}

// RenameNoReplace implements fsys.Mover.
func (f *FS) RenameNoReplace(ctx context.Context, from, to string) error {
	return f.rename(ctx, from, to, false)
}

func (f *FS) rename(ctx context.Context, from, to string, replace bool) error {
	if err := fsys.CheckCall(ctx, "rename", from); err != nil {
		return err
	}
	if err := fsys.CheckRename("rename", from, to); err != nil {
		return err
	}
	err := f.nn.Rename(ctx, from, to, replace)
	if hasText(err, "must both be directories") { // FSDirRenameOp.validateOverwrite
		err = fs.ErrExist
		if replace {
			err = f.kindMismatch(ctx, from, to)
		}
	}
	return wrapRename(ctx, from, to, err)
}

// kindMismatch returns the error of a rename between a file and a directory.
func (f *FS) kindMismatch(ctx context.Context, from, to string) error {
	s, err := f.nn.Stat(ctx, from)
	switch {
	case err != nil:
		return err
	case s.Kind == nn.Dir:
		return fsys.ErrNotDir
	}
	return fsys.ErrIsDir
}

// Remove implements fsys.Remover.
func (f *FS) Remove(ctx context.Context, name string) error {
	if err := fsys.CheckCall(ctx, "remove", name); err != nil {
		return err
	}
	return wrap(ctx, "remove", name, f.nn.Delete(ctx, name, false), mutating)
}

// RemoveAll implements fsys.Remover.
func (f *FS) RemoveAll(ctx context.Context, name string) error {
	if err := fsys.CheckCall(ctx, "remove", name); err != nil {
		return err
	}
	if name == "/" {
		return wrap(ctx, "remove", name, fs.ErrInvalid, readOnly)
	}
	err := f.nn.Delete(ctx, name, true)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return wrap(ctx, "remove", name, err, mutating)
}

// RecoverLease implements fsys.Recoverer.
func (f *FS) RecoverLease(ctx context.Context, name string) (bool, error) {
	if err := fsys.CheckCall(ctx, "recover lease", name); err != nil {
		return false, err
	}
	closed, err := f.nn.RecoverLease(ctx, name, f.holder)
	return closed, wrap(ctx, "recover lease", name, err, mutating)
}

// IsClosed implements fsys.Recoverer.
func (f *FS) IsClosed(ctx context.Context, name string) (bool, error) {
	if err := fsys.CheckCall(ctx, "is closed", name); err != nil {
		return false, err
	}
	closed, err := f.nn.IsClosed(ctx, name)
	return closed, wrap(ctx, "is closed", name, err, readOnly)
}

// SyncDurable implements fsys.Describer. Sync flushes the current block to the disks of all its
// DataNodes (hsync), and lease recovery keeps that data. Later blocks are flushed when they end.
// Blocks that ended before the first Sync are only as durable as a closed file: a power cut of all
// their DataNodes can lose them.
func (f *FS) SyncDurable() bool { return true }

// Chmod implements fsys.Chmoder.
func (f *FS) Chmod(ctx context.Context, name string, perm fs.FileMode) error {
	if err := fsys.CheckCall(ctx, "chmod", name); err != nil {
		return err
	}
	return wrap(ctx, "chmod", name, f.nn.SetPermission(ctx, name, uint32(perm.Perm())), mutating)
}

// SetDefaultMode implements fsys.DefaultModer. It fails on a NameNode without dfs.namenode.acls.enabled.
func (f *FS) SetDefaultMode(ctx context.Context, dir string, perm fs.FileMode) error {
	if err := fsys.CheckCall(ctx, "set default ACL", dir); err != nil {
		return err
	}
	return wrap(ctx, "set default ACL", dir, f.nn.SetDefaultACL(ctx, dir, uint32(perm.Perm())), mutating)
}
