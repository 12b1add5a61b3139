package hdfs

import (
	"context"
	"io/fs"
)

// Chmod implements fsys.Chmoder.
func (f *FS) Chmod(ctx context.Context, name string, perm fs.FileMode) error {
	if err := begin(ctx, "chmod", name); err != nil {
		return err
	}
	return wrap(ctx, "chmod", name, f.nn.SetPermission(ctx, name, uint32(perm.Perm())), mutating)
}
