package fsys

import (
	"context"
	"errors"
	"io"
	"io/fs"
)

// Locker is implemented by back ends that have locks instead of leases (local). Use [Lock], which
// also handles wrapped back ends.
type Locker interface {
	// Lock takes the only lock of a directory and holds it until the returned
	// value is closed or the process dies, or fails at once with ErrLocked. A
	// wrapper around a back end without locks answers ErrUnsupported.
	Lock(ctx context.Context, dir string) (io.Closer, error)
}

// Lock locks a directory, or returns ErrLocked if another process holds the lock. If the back end
// has no locks, ok is false and nothing is held. On HDFS, use RecoverLease to fence the old
// process.
func Lock(ctx context.Context, f FS, dir string) (held io.Closer, ok bool, err error) {
	l, isLocker := f.(Locker)
	if !isLocker {
		return nil, false, nil
	}
	held, err = l.Lock(ctx, dir)
	if errors.Is(err, ErrUnsupported) {
		return nil, false, nil
	}
	return held, err == nil, err
}

// Accessor is implemented by back ends that can check permissions. Use [Access].
type Accessor interface {
	// Access returns nil if the caller has all permissions in bits (4 read or list, 2 write, 1 enter).
	// Otherwise it returns fs.ErrPermission or fs.ErrNotExist.
	Access(ctx context.Context, name string, bits fs.FileMode) error
}

// WriteAndEnter are the permissions that creating a file in a directory needs.
const WriteAndEnter fs.FileMode = 3

// Access checks permissions. It returns ErrUnsupported if the back end cannot do that.
func Access(ctx context.Context, f FS, name string, bits fs.FileMode) error {
	a, ok := f.(Accessor)
	if !ok {
		return ErrUnsupported
	}
	return a.Access(ctx, name, bits)
}

// NonExclusive is implemented by back ends without an exclusive create or rename, such as FTP. Their
// CreateExclusive and RenameNoReplace first check that the name is free, so two concurrent callers
// may both succeed. Use [IsExclusive].
type NonExclusive interface {
	// NonExclusive is false for a wrapper around a back end that has both.
	NonExclusive() bool
}

// IsExclusive reports whether exactly one of several concurrent calls of CreateExclusive or
// RenameNoReplace for one name succeeds. A run folder must be on such a file system, because claims
// depend on it.
func IsExclusive(f FS) bool {
	l, ok := f.(NonExclusive)
	return !ok || !l.NonExclusive()
}

// DirEnsurer is implemented by back ends whose Mkdir needs a second call to notice an existing folder. Use [EnsureDir].
type DirEnsurer interface {
	// EnsureDir is Mkdir, but may return nil for a folder that exists.
	EnsureDir(ctx context.Context, name string, perm fs.FileMode) error
}

// EnsureDir creates a folder, unless its name is taken. The parent must exist.
func EnsureDir(ctx context.Context, f Creator, name string, perm fs.FileMode) error {
	if e, ok := f.(DirEnsurer); ok {
		return ignoreExisting(e.EnsureDir(ctx, name, perm))
	}
	return ignoreExisting(f.Mkdir(ctx, name, perm))
}

// Chmoder is implemented by back ends that can change permissions. Use [Chmod].
type Chmoder interface {
	// Chmod sets the permission bits. The umask does not apply.
	Chmod(ctx context.Context, name string, perm fs.FileMode) error
}

// Chmod sets the permission bits. It returns ErrUnsupported if the back end cannot do that.
func Chmod(ctx context.Context, f FS, name string, perm fs.FileMode) error {
	c, ok := f.(Chmoder)
	if !ok {
		return ErrUnsupported
	}
	return c.Chmod(ctx, name, perm)
}

// DefaultModer is implemented by back ends with default ACLs. Use [SetDefaultMode].
type DefaultModer interface {
	// SetDefaultMode sets the permission bits of all that anybody creates below a directory, in place of their umask.
	SetDefaultMode(ctx context.Context, dir string, perm fs.FileMode) error
}

// SetDefaultMode sets the permission bits of what is created below a directory. It returns ErrUnsupported if the back end
// cannot do that.
func SetDefaultMode(ctx context.Context, f FS, dir string, perm fs.FileMode) error {
	d, ok := f.(DefaultModer)
	if !ok {
		return ErrUnsupported
	}
	return d.SetDefaultMode(ctx, dir, perm)
}

// View is implemented by file systems that are made of mount points, such as Hadoop's ViewFS. Use
// [Stored] and [CheckOneMount].
type View interface {
	// Stored returns the location behind a name.
	Stored(name string) (Path, error)
	// CheckOneMount returns an error unless the names, and all names below them, belong to one mount
	// point.
	CheckOneMount(names ...string) error
}

// Stored returns the location of at, which is on f, in a form that needs no mount table.
func Stored(f FS, at Path) (Path, error) {
	if v, ok := f.(View); ok {
		return v.Stored(at.Name)
	}
	return at, nil
}

// CheckOneMount returns an error unless files can be renamed within these folders and between them.
func CheckOneMount(f FS, dirs ...string) error {
	if v, ok := f.(View); ok {
		return v.CheckOneMount(dirs...)
	}
	return nil
}

// Labeler is implemented by back ends that can attach a short text to a file. Use [SetLabel] and [LabelOf].
type Labeler interface {
	// SetLabel attaches the text, and changes neither the bytes nor the time of the file.
	SetLabel(ctx context.Context, name, text string) error
	// Label returns the text; "" if the file is missing, has none, or has changed since it has got that.
	Label(ctx context.Context, name string) string
}

// SetLabel returns ErrUnsupported if the back end has no labels.
func SetLabel(ctx context.Context, f FS, name, text string) error {
	l, ok := f.(Labeler)
	if !ok {
		return ErrUnsupported
	}
	return l.SetLabel(ctx, name, text)
}

// LabelOf returns "" if the back end has no labels.
func LabelOf(ctx context.Context, f FS, name string) string {
	l, ok := f.(Labeler)
	if !ok {
		return ""
	}
	return l.Label(ctx, name)
}
