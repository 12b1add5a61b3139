package viewfs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// FS is the file system of one mount table. Close it when done. It is safe for concurrent use.
type FS struct {
	*Table
	targets *fsys.Opener
}

var (
	_ fsys.FS       = (*FS)(nil)
	_ fsys.View     = (*FS)(nil)
	_ fsys.Accessor = (*FS)(nil)
	_ fsys.Locker   = (*FS)(nil)
)

// Connector returns the fsys.Connect of a scheme that may have mount tables. targets has the schemes
// that links may lead to. An authority without a table is opened with them, too.
func Connector(conf *hadoopconf.Conf, scheme string, targets map[string]fsys.Connect) fsys.Connect {
	return func(ctx context.Context, authority string, login fsys.Login) (fsys.FS, error) {
		table, err := Load(conf, scheme, authority)
		if err != nil {
			return nil, err
		}
		if table == nil {
			return targets[scheme](ctx, authority, login)
		}
		if err := fsys.RefuseLogin(scheme, login); err != nil {
			return nil, err
		}
		return &FS{Table: table, targets: fsys.NewOpener(conf.DefaultFS(), targets)}, nil
	}
}

// Close closes the file systems behind the mount points.
func (v *FS) Close() error { return v.targets.Close() }

// place is a name of the view, and where it is stored.
type place struct {
	mount  *mount // nil if the name belongs to none; fs and stored are then empty
	fs     fsys.FS
	stored string
}

func (v *FS) find(ctx context.Context, op, name string) (p place, err error) {
	if err := fsys.CheckName(op, name); err != nil {
		return p, err
	}
	if p.mount, err = v.mountOf(name); err == nil && p.mount != nil {
		p.fs, p.stored, err = v.targets.Open(ctx, p.mount.stored(name).String())
	}
	if err != nil {
		return p, &fs.PathError{Op: op, Path: name, Err: err}
	}
	return p, nil
}

// pass makes a call where a name is stored. Its error gets the name in the view.
func pass[T any](ctx context.Context, v *FS, op, name string, call func(fsys.FS, string) (T, error)) (result T, err error) {
	p, err := v.find(ctx, op, name)
	if err != nil {
		return result, err
	}
	if p.mount == nil {
		return result, v.unmounted(op, name, fs.ErrNotExist)
	}
	result, err = call(p.fs, p.stored)
	if name == p.mount.point && errors.Is(err, fs.ErrNotExist) {
		return result, &fs.PathError{Op: op, Path: name, Err: fmt.Errorf("the folder of this mount point is missing; create it: hdfs dfs -mkdir -p %s", p.mount.target)}
	}
	return result, withName(err, name)
}

// withName replaces the path in an error.
func withName(err error, name string) error {
	if e, ok := err.(*fs.PathError); ok {
		return &fs.PathError{Op: e.Op, Path: name, Err: e.Err}
	}
	return err
}

// change is pass for a call that creates or removes a name.
func change[T any](ctx context.Context, v *FS, op, name string, call func(fsys.FS, string) (T, error)) (result T, err error) {
	p, err := v.changeable(ctx, op, name)
	if err != nil {
		return result, err
	}
	result, err = call(p.fs, p.stored)
	return result, withName(err, name)
}

// changeable finds a name that is about to be created or removed.
func (v *FS) changeable(ctx context.Context, op, name string) (place, error) {
	p, err := v.find(ctx, op, name)
	switch {
	case err != nil:
		return p, err
	case v.isAbove(name) || v.mounts[name] != nil:
		cause := fs.ErrInvalid
		if op == "mkdir" {
			cause = fs.ErrExist
		}
		return p, &fs.PathError{Op: op, Path: name, Err: fmt.Errorf("%w: it is a mount point, or contains one", cause)}
	case p.mount == nil && op == "remove":
		return p, v.unmounted(op, name, fs.ErrNotExist)
	case p.mount == nil:
		return p, v.unmounted(op, name, fs.ErrPermission)
	case op != "remove" && v.isAbove(path.Dir(name)): // the parent exists in the view, but perhaps not in the fallback
		return p, withName(fsys.MkdirAll(ctx, p.fs, path.Dir(p.stored), 0o777), name)
	}
	return p, nil
}

func (v *FS) unmounted(op, name string, cause error) error {
	return &fs.PathError{Op: op, Path: name, Err: fmt.Errorf("%w: it belongs to no mount point of the mount table %q", cause, v.name)}
}

// Open implements fsys.Reader.
func (v *FS) Open(ctx context.Context, name string) (fsys.File, error) {
	if v.isAbove(name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fsys.ErrIsDir}
	}
	return pass(ctx, v, "open", name, func(f fsys.FS, stored string) (fsys.File, error) { return f.Open(ctx, stored) })
}

// Stat implements fsys.Reader.
func (v *FS) Stat(ctx context.Context, name string) (fsys.Info, error) {
	info, err := pass(ctx, v, "stat", name, func(f fsys.FS, stored string) (fsys.Info, error) { return f.Stat(ctx, stored) })
	if v.isAbove(name) && (err == nil && !info.Dir || errors.Is(err, fs.ErrNotExist)) {
		info, err = fsys.Info{Dir: true, Perm: 0o555}, nil
	}
	if err == nil {
		_, info.Name = path.Split(name)
	}
	return info, err
}

// List implements fsys.Reader. A mount point hides an entry of the same name.
func (v *FS) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	entries, err := pass(ctx, v, "list", dir, func(f fsys.FS, stored string) ([]fsys.Info, error) { return f.List(ctx, stored) })
	if !v.isAbove(dir) || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return entries, err
	}
	entries = slices.DeleteFunc(entries, func(e fsys.Info) bool { return slices.Contains(v.children[dir], e.Name) })
	for _, child := range v.children[dir] {
		info, err := v.Stat(ctx, path.Join(dir, child))
		if err != nil { // whoever enters it gets the error
			info = fsys.Info{Name: child, Dir: true}
		}
		entries = append(entries, info)
	}
	slices.SortFunc(entries, func(a, b fsys.Info) int { return strings.Compare(a.Name, b.Name) })
	return entries, nil
}

// Create implements fsys.Creator.
func (v *FS) Create(ctx context.Context, name string, perm fs.FileMode) (fsys.File, error) {
	return change(ctx, v, "create", name, func(f fsys.FS, stored string) (fsys.File, error) { return f.Create(ctx, stored, perm) })
}

// CreateExclusive implements fsys.Creator.
func (v *FS) CreateExclusive(ctx context.Context, name string, perm fs.FileMode) (fsys.File, error) {
	return change(ctx, v, "create", name, func(f fsys.FS, stored string) (fsys.File, error) { return f.CreateExclusive(ctx, stored, perm) })
}

// EnsureDir implements fsys.DirEnsurer.
func (v *FS) EnsureDir(ctx context.Context, name string, perm fs.FileMode) error {
	_, err := change(ctx, v, "mkdir", name, func(f fsys.FS, stored string) (any, error) {
		return nil, fsys.EnsureDir(ctx, f, stored, perm)
	})
	return err
}

// Mkdir implements fsys.Creator.
func (v *FS) Mkdir(ctx context.Context, name string, perm fs.FileMode) error {
	_, err := change(ctx, v, "mkdir", name, func(f fsys.FS, stored string) (any, error) { return nil, f.Mkdir(ctx, stored, perm) })
	return err
}

// Remove implements fsys.Remover.
func (v *FS) Remove(ctx context.Context, name string) error {
	_, err := change(ctx, v, "remove", name, func(f fsys.FS, stored string) (any, error) { return nil, f.Remove(ctx, stored) })
	return err
}

// RemoveAll implements fsys.Remover.
func (v *FS) RemoveAll(ctx context.Context, name string) error {
	_, err := change(ctx, v, "remove", name, func(f fsys.FS, stored string) (any, error) { return nil, f.RemoveAll(ctx, stored) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// Rename implements fsys.Mover.
func (v *FS) Rename(ctx context.Context, from, to string) error {
	return v.move(ctx, from, to, fsys.FS.Rename)
}

// RenameNoReplace implements fsys.Mover.
func (v *FS) RenameNoReplace(ctx context.Context, from, to string) error {
	return v.move(ctx, from, to, fsys.FS.RenameNoReplace)
}

func (v *FS) move(ctx context.Context, from, to string, rename func(fsys.FS, context.Context, string, string) error) error {
	if err := fsys.CheckRename("rename", from, to); err != nil {
		return err
	}
	if err := v.CheckOneMount(from, to); err != nil {
		return &fs.PathError{Op: "rename", Path: from, Err: fmt.Errorf("to %s: %w: %w", to, fsys.ErrUnsupported, err)}
	}
	target, err := v.changeable(ctx, "rename", to)
	if err != nil {
		return err
	}
	_, err = change(ctx, v, "rename", from, func(f fsys.FS, stored string) (any, error) { return nil, rename(f, ctx, stored, target.stored) })
	return err
}

// RecoverLease implements fsys.Recoverer.
func (v *FS) RecoverLease(ctx context.Context, name string) (bool, error) {
	return pass(ctx, v, "recover lease", name, func(f fsys.FS, stored string) (bool, error) { return f.RecoverLease(ctx, stored) })
}

// IsClosed implements fsys.Recoverer.
func (v *FS) IsClosed(ctx context.Context, name string) (bool, error) {
	return pass(ctx, v, "is closed", name, func(f fsys.FS, stored string) (bool, error) { return f.IsClosed(ctx, stored) })
}

// SyncDurable implements fsys.Describer. Links lead to HDFS or a local disk.
func (v *FS) SyncDurable() bool { return true }

// Space implements fsys.Describer.
func (v *FS) Space(ctx context.Context, dir string) (fsys.Space, error) {
	space, err := pass(ctx, v, "space", dir, func(f fsys.FS, stored string) (fsys.Space, error) { return f.Space(ctx, stored) })
	if dir != "/" && v.isAbove(dir) && errors.Is(err, fs.ErrNotExist) {
		return v.Space(ctx, path.Dir(dir))
	}
	return space, err
}

// Access implements fsys.Accessor.
func (v *FS) Access(ctx context.Context, name string, bits fs.FileMode) error {
	_, err := pass(ctx, v, "access", name, func(f fsys.FS, stored string) (any, error) { return nil, fsys.Access(ctx, f, stored, bits) })
	const write = 2
	switch {
	case !v.isAbove(name) || !errors.Is(err, fs.ErrNotExist):
		return err
	case bits&write == 0:
		return nil
	case name == "/":
		return v.unmounted("access", name, fs.ErrPermission)
	}
	return withName(v.Access(ctx, path.Dir(name), bits), name) // the folder would be created there
}

// Lock implements fsys.Locker.
func (v *FS) Lock(ctx context.Context, dir string) (io.Closer, error) {
	return pass(ctx, v, "lock", dir, func(f fsys.FS, stored string) (io.Closer, error) {
		if l, ok := f.(fsys.Locker); ok {
			return l.Lock(ctx, stored)
		}
		return nil, fsys.ErrUnsupported
	})
}

// Chmod implements fsys.Chmoder.
func (v *FS) Chmod(ctx context.Context, name string, perm fs.FileMode) error {
	_, err := pass(ctx, v, "chmod", name, func(f fsys.FS, stored string) (any, error) { return nil, fsys.Chmod(ctx, f, stored, perm) })
	return err
}

// SetDefaultMode implements fsys.DefaultModer.
func (v *FS) SetDefaultMode(ctx context.Context, dir string, perm fs.FileMode) error {
	_, err := pass(ctx, v, "set default ACL", dir, func(f fsys.FS, stored string) (any, error) {
		return nil, fsys.SetDefaultMode(ctx, f, stored, perm)
	})
	return err
}

// Rights implements fsys.RightsKeeper.
func (v *FS) Rights(ctx context.Context, name string) (fsys.Rights, error) {
	return pass(ctx, v, "stat", name, func(f fsys.FS, stored string) (fsys.Rights, error) { return fsys.RightsOf(ctx, f, stored) })
}

// SetOwner implements fsys.RightsKeeper.
func (v *FS) SetOwner(ctx context.Context, name, owner, group string) error {
	_, err := pass(ctx, v, "chown", name, func(f fsys.FS, stored string) (any, error) { return nil, fsys.SetOwner(ctx, f, stored, owner, group) })
	return err
}

// SetRights implements fsys.RightsKeeper.
func (v *FS) SetRights(ctx context.Context, name string, r fsys.Rights) error {
	_, err := pass(ctx, v, "chmod", name, func(f fsys.FS, stored string) (any, error) { return nil, fsys.SetRights(ctx, f, stored, r) })
	return err
}
