package local

import (
	"context"
	"io/fs"
	"os"
)

// Chmod implements fsys.Chmoder.
func (FS) Chmod(ctx context.Context, name string, perm fs.FileMode) error {
	if err := begin(ctx, "chmod", name); err != nil {
		return err
	}
	return wrap("chmod", name, os.Chmod(name, perm.Perm()))
}
