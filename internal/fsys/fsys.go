package fsys

import (
	"context"
	"io"
	"io/fs"
	"time"
)

// FS is one file system, such as an HDFS nameservice or the local disk.
//
// All names are absolute, slash-separated and clean ("/a/b"; see [Clean]). They have no scheme or
// authority; see [Path]. An FS is safe for concurrent use. A context applies only to the call, not
// to the file that it returns. Every call ends when its context ends or the back end times out.
type FS interface {
	Reader
	Creator
	Mover
	Remover
	Recoverer
	Describer
}

// Reader reads files and directories.
type Reader interface {
	// Open opens a file for reading. The file also implements io.Seeker and io.ReaderAt in all back
	// ends. Open returns ErrIsDir for a directory and fs.ErrNotExist for a missing file.
	Open(ctx context.Context, name string) (File, error)
	// List returns the entries of a directory, sorted by name. fs.ErrNotExist
	// when there is nothing, ErrNotDir when it is a file.
	List(ctx context.Context, dir string) ([]Info, error)
	// Stat describes one file or directory; fs.ErrNotExist when it is absent.
	// The size of a file that is still open for writing is only a lower bound.
	Stat(ctx context.Context, name string) (Info, error)
}

// Creator makes new files and directories. None of its methods makes a missing
// parent: they fail with fs.ErrNotExist instead.
type Creator interface {
	// Create opens a new file for writing and replaces an existing one. It is not atomic: HDFS removes
	// the old file at once. To replace a file atomically, write under another name and rename.
	Create(ctx context.Context, name string, perm fs.FileMode) (File, error)
	// CreateExclusive opens a new file for writing, or fails with fs.ErrExist.
	// Of any number of racing callers one wins.
	CreateExclusive(ctx context.Context, name string, perm fs.FileMode) (File, error)
	// Mkdir creates one directory, or fails with fs.ErrExist. On HDFS two concurrent callers may both
	// succeed (ClientProtocol.mkdirs is not exclusive). Use CreateExclusive, never Mkdir, to claim
	// something.
	Mkdir(ctx context.Context, name string, perm fs.FileMode) error
}

// Mover renames files and directories within one FS.
type Mover interface {
	// Rename moves a file or directory and atomically replaces a file, or an
	// empty directory, at the new name. The new parent must exist.
	Rename(ctx context.Context, from, to string) error
	// RenameNoReplace moves a file or directory, or fails with fs.ErrExist when
	// anything has the new name. It never moves into a directory of that name.
	RenameNoReplace(ctx context.Context, from, to string) error
}

// Remover removes files and directories.
type Remover interface {
	// Remove removes a file or an empty directory; ErrNotEmpty for a directory
	// with entries, fs.ErrNotExist when there is nothing.
	Remove(ctx context.Context, name string) error
	// RemoveAll removes a file, or a directory with its content. A missing name is not an error. It is
	// atomic only on HDFS. "/" is refused.
	RemoveAll(ctx context.Context, name string) error
}

// Recoverer closes a file that another process, dead or slow, still has open for writing.
type Recoverer interface {
	// RecoverLease revokes the lease of the writer, whose next write or close fails with ErrLease. It
	// reports whether the file is already closed. If not, poll IsClosed or use [WaitClosed]
	// (ClientProtocol.recoverLease). A back end without leases returns true; the local one uses locks
	// instead (see [Locker]).
	RecoverLease(ctx context.Context, name string) (closed bool, err error)
	// IsClosed reports whether the file has its final length.
	IsClosed(ctx context.Context, name string) (bool, error)
}

// Describer reports durability and free space.
type Describer interface {
	// SyncDurable reports whether File.Sync makes what was written survive this
	// process and this machine. False: only Close does.
	SyncDurable() bool
	// Space returns the space available in a directory, considering quotas.
	Space(ctx context.Context, dir string) (Space, error)
}

// File is open either for reading (Open) or for writing (Create, CreateExclusive). The methods of
// the other mode fail with ErrMode. It is not safe for concurrent use. The journal needs both Sync
// and Close.
type File interface {
	io.Reader
	// Write appends. After an error the content of the file is undefined, and only Close may be
	// called.
	io.Writer
	// Sync makes the written data durable if SyncDurable is true. Otherwise it only passes it to the
	// back end. It returns ErrMode for a file open for reading.
	Sync() error
	// Close closes the file. If it returns nil, a written file is complete, durable and visible. A
	// second call does nothing and returns nil, even if the first failed.
	Close() error
}

// Info describes a file or directory.
type Info struct {
	Name    string      // last element of its path, without slashes; "" for the root
	Size    int64       // bytes; 0 for a directory
	Dir     bool        // a directory
	Perm    fs.FileMode // permission bits alone
	ModTime time.Time   // to the millisecond, exactly as the back end reports it (YARN compares it)
	Owner   string      // may be "" where the back end has none
	Group   string      // may be "" where the back end has none
	// HasACL says that the bits of the group in Perm are the mask of an ACL. Only HDFS tells that.
	HasACL bool
	// IsLink says that the name is a symbolic link. The other fields describe what it points to. Only List tells that.
	IsLink bool
	// Unreadable says why this back end cannot read what the file holds; "" if it can.
	Unreadable string
}

// Space is the capacity of a back end.
type Space struct {
	TotalBytes int64 // size of the file system, or of the quota if that is less
	FreeBytes  int64 // bytes that can still be written; without replicas
	FreeNames  int64 // files and directories that can still be made; -1 for no limit
}
