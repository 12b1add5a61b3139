package fsys

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
)

// A new folder belongs to its creator, and the umask usually closes it to the other users who may write its parent. They
// could then neither continue nor remove that user's work. The functions of this file create folders that they can use.

// Grant gives a folder of the caller the wanted rights, but keeps its owner. Without ACLs it leaves out the Named entries.
func Grant(ctx context.Context, f FS, dir string, want Rights) error {
	has, err := RightsOf(ctx, f, dir)
	if err != nil {
		return err
	}
	if has.Group != want.Group && SetOwner(ctx, f, dir, "", want.Group) == nil { // only a member of the group may do that
		has.Group = want.Group
	}
	want = want.For(has.Owner, has.Group)
	err = SetRights(ctx, f, dir, want)
	if err != nil && len(want.Named) > 0 && !MayPass(ctx, err) {
		want.Named = nil
		err = SetRights(ctx, f, dir, want)
	}
	return err
}

// MayPass reports whether the same call may succeed later.
func MayPass(ctx context.Context, err error) bool {
	if err == nil || errors.Is(err, ErrUnsupported) {
		return false
	}
	return ctx.Err() != nil || errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOutcomeUnknown)
}

// MkdirWith creates a folder, unless it exists. choose gets its rights, and returns those that it shall have. They are not
// set if the folder belongs to another user, or if the file system cannot store them.
func MkdirWith(ctx context.Context, f FS, dir string, perm fs.FileMode, choose func(has Rights) Rights) error {
	_, err := f.Stat(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		err = mkdirAndRename(ctx, f, dir, perm, choose)
	}
	if err != nil {
		return err
	}
	return adjustRights(ctx, f, dir, choose)
}

func adjustRights(ctx context.Context, f FS, dir string, choose func(has Rights) Rights) error {
	has, err := RightsOf(ctx, f, dir)
	if err == nil {
		if want := choose(has); !want.Equal(has) {
			err = Grant(ctx, f, dir, want)
		}
	}
	if MayPass(ctx, err) {
		return err
	}
	return nil
}

// maxTemporaryFolders bounds the search for a free name.
const maxTemporaryFolders = 100

// mkdirAndRename gives a folder its rights under a hidden name, so that no kill leaves it closed to the other users. It then
// removes the hidden folders of the creators who have died, or who are too late.
func mkdirAndRename(ctx context.Context, f FS, dir string, perm fs.FileMode, choose func(has Rights) Rights) error {
	var tried []string
	err := fs.ErrExist
	for errors.Is(err, fs.ErrExist) && len(tried) < maxTemporaryFolders {
		tried = append(tried, path.Join(path.Dir(dir), fmt.Sprintf(".%s.new%d", path.Base(dir), len(tried)+1)))
		err = f.Mkdir(ctx, tried[len(tried)-1], perm)
	}
	if MayPass(ctx, err) {
		return err
	}
	if err != nil { // the name may be too long for a suffix. Any other error comes again, with the name that the user knows
		return EnsureDir(ctx, f, dir, perm)
	}
	temporary := tried[len(tried)-1]
	if err = adjustRights(ctx, f, temporary, choose); err == nil {
		err = f.RenameNoReplace(ctx, temporary, dir)
	}
	if err == nil {
		tried = tried[:len(tried)-1]
	} else if _, missing := f.Stat(ctx, dir); missing != nil {
		_ = f.Remove(ctx, temporary) // the next creator removes it otherwise
		return err
	}
	for _, name := range tried {
		_ = f.Remove(ctx, name) // it is hidden and empty, and its creator may have removed it
	}
	return nil
}

func ignoreExisting(err error) error {
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// mkdirBelow calls choose only if the parent is shared. isPrivate says that it is not.
func mkdirBelow(ctx context.Context, f FS, dir string, perm fs.FileMode, choose func(parent, has Rights) Rights) (isPrivate bool, _ error) {
	parent, err := RightsOf(ctx, f, path.Dir(dir))
	if MayPass(ctx, err) {
		return false, err
	}
	if err != nil || !parent.IsShared() { // Mkdir reports a missing parent
		return err == nil, EnsureDir(ctx, f, dir, perm)
	}
	return false, MkdirWith(ctx, f, dir, perm, func(has Rights) Rights { return choose(parent, has) })
}

// MkdirForWriters creates a folder, unless it exists. Only the caller and those who share the parent may use it.
func MkdirForWriters(ctx context.Context, f FS, dir string) error {
	_, err := MkdirPrivateOrForWriters(ctx, f, dir)
	return err
}

// MkdirPrivateOrForWriters is MkdirForWriters. isPrivate says that nobody shares the parent.
func MkdirPrivateOrForWriters(ctx context.Context, f FS, dir string) (isPrivate bool, _ error) {
	return mkdirBelow(ctx, f, dir, 0o700, func(parent, _ Rights) Rights { return parent.OnlyWriters() })
}

// MkdirShared creates a folder, unless it exists. Those who share the parent may write it too, unless perm or the umask
// closes it to their reading. They could replace it anyway.
func MkdirShared(ctx context.Context, f FS, dir string, perm fs.FileMode) error {
	_, err := mkdirBelow(ctx, f, dir, perm, func(parent, has Rights) Rights {
		const groupReads, othersRead = 0o050, 0o005
		if has.Mode&groupReads != groupReads {
			return has
		}
		if MayWrite(parent.Mode >> 3) {
			has.Group = parent.Group
			has.Mode |= 0o020
		}
		if MayWrite(parent.Mode) && has.Mode&othersRead == othersRead {
			has.Mode |= 0o002
		}
		for _, n := range parent.Named {
			if MayWrite(n.Bits) {
				has = has.With(n)
			}
		}
		return has
	})
	return err
}

// MkdirAllShared is MkdirAll with the rights of MkdirShared.
func MkdirAllShared(ctx context.Context, f FS, dir string, perm fs.FileMode) error {
	return MkdirAll(ctx, sharing{f}, dir, perm)
}

// sharing is an FS whose Mkdir is MkdirShared.
type sharing struct{ FS }

// Mkdir implements Creator.
func (s sharing) Mkdir(ctx context.Context, dir string, perm fs.FileMode) error {
	return MkdirShared(ctx, s.FS, dir, perm)
}

// Recreate is Create for a name at which another user may have left a file.
func Recreate(ctx context.Context, f FS, name string, perm fs.FileMode) (File, error) {
	file, err := f.Create(ctx, name, perm)
	if errors.Is(err, fs.ErrPermission) && f.Remove(ctx, name) == nil {
		return f.Create(ctx, name, perm)
	}
	return file, err
}
