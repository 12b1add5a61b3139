package fsys

import (
	"context"
	"io"
	"io/fs"
)

// Helpers for the implementations of FS and File.

// CheckCall returns an error if ctx has ended or the name is invalid.
func CheckCall(ctx context.Context, op, name string) error {
	if ctx.Err() != nil {
		return PathError(op, name, context.Cause(ctx))
	}
	return CheckName(op, name)
}

// PathError adds the operation and the name to an error. It returns nil for nil.
func PathError(op, name string, err error) error {
	if err == nil {
		return nil
	}
	return &fs.PathError{Op: op, Path: name, Err: err}
}

// SeekOffset returns the offset of a file after Seek(offset, whence). It may be beyond the end. After an error it is current.
func SeekOffset(name string, current, size, offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += current
	case io.SeekEnd:
		offset += size
	}
	if offset < 0 {
		return current, PathError("seek", name, fs.ErrInvalid)
	}
	return offset, nil
}
