package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// damagedSuffix ends the name of a file that weft has moved aside. Nothing reads such a file.
const damagedSuffix = ".damaged"

// IgnoreDamage returns nil for ErrCorrupt, and any other error as it is.
func IgnoreDamage(err error) error {
	if errors.Is(err, ErrCorrupt) {
		return nil
	}
	return err
}

// moveAside keeps a damaged file for a person. It copies the file, because an object store cannot rename.
func (f Folder) moveAside(ctx context.Context, name string) error {
	name = path.Join(f.Dir, name)
	data, err := fsys.ReadFile(ctx, f.FS, name, maxFileBytes)
	if err == nil {
		err = fsys.ReplaceFile(ctx, f.FS, name+damagedSuffix, data, filePerm)
	}
	if err == nil {
		err = f.FS.Remove(ctx, name)
	}
	return ignoreAbsent(err) // another run was faster
}

// getUnlessDamaged reads a file without which a run can go on, as it does on a new machine. It moves a damaged one aside, and
// then returns fs.ErrNotExist.
func getUnlessDamaged[T any](ctx context.Context, f Folder, name string) (*T, error) {
	v, err := get[T](ctx, f, name)
	if errors.Is(err, ErrCorrupt) {
		err = cmp.Or(f.moveAside(ctx, name), fs.ErrNotExist)
	}
	return v, err
}
