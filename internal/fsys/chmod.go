package fsys

import (
	"context"
	"io/fs"
)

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
