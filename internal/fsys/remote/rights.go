package remote

import (
	"context"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/fsys"
)

var (
	_ fsys.Chmoder     = (*FS)(nil)
	_ fsys.OwnerSetter = (*FS)(nil)
)

// Chmod implements fsys.Chmoder.
func (f *FS) Chmod(ctx context.Context, name string, perm fs.FileMode) error {
	return f.call(ctx, "chmod", name, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error { return c.Chmod(raw, perm) })
}

// SetOwner implements fsys.OwnerSetter for the group.
func (f *FS) SetOwner(ctx context.Context, name, owner, group string) error {
	if owner != "" {
		return fsys.ErrUnsupported
	}
	return f.call(ctx, "chown", name, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error { return c.SetGroup(raw, group) })
}
