// Package remote makes a file system of connections to a file server. Packages ftp and sftp
// provide the connections. This package has what both need: a pool, files that resume after a
// lost connection, the character set of names, and the errors of package fsys.
//
// Every open file has a connection of its own. The server sets the permissions of new files
// and folders, because folders for data exchange often depend on inherited groups and ACLs.
package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Conn is a connection that has logged in. It serves one call or one open file at a time.
// Names are in the server's character set. After an error that is not a *Refusal the
// connection is closed.
type Conn interface {
	// Describe says in one line what the server can do.
	Describe() string
	// Ping checks that the server still answers.
	Ping() error
	// LoginFolder returns the folder in which a session begins.
	LoginFolder() (string, error)
	// Stat follows links. It need not set the name.
	Stat(name string) (fsys.Info, error)
	// Size returns the size of a file in one round trip. It need not notice a folder.
	Size(name string) (int64, error)
	// Exists finds names that Stat reports as missing because they are forbidden. It may be slow.
	Exists(name string) (bool, error)
	// List returns the entries of a folder in any order.
	List(dir string) ([]Entry, error)
	// Open opens a file of a known size.
	Open(name string, size int64) (Download, error)
	// Store writes a file. It reads content only after the server has accepted the name.
	Store(name string, exclusive bool, content io.Reader) error
	Mkdir(name string) error
	// Chmod sets the permission bits. A folder keeps its setgid bit.
	Chmod(name string, perm fs.FileMode) error
	// SetGroup takes the Group of an Info.
	SetGroup(name, group string) error
	// Rename asks the server to replace an existing file, or not to. Some servers ignore that.
	Rename(from, to string, replace bool) error
	// Remove removes a file, a link or an empty folder.
	Remove(name string) error
	Space(dir string) (fsys.Space, error)
	// Close may be called by any goroutine. It ends the call that is running.
	Close()
}

// Dial connects and logs in. An error that is not a *Refusal may be temporary.
type Dial func(context.Context) (Conn, error)

// Entry is an entry of a folder. A link has only its name.
type Entry struct {
	fsys.Info
	IsLink bool
}

// Download is an open file. Its ReadAt is never asked for bytes beyond the size, and may
// return fewer bytes than were asked for.
type Download interface {
	ReadAt(p []byte, offset int64) (int, error)
	Close() error
}

// Refusal is a negative answer.
type Refusal struct {
	// Kind is an error of package fs or fsys; nil if the server gave no clear reason.
	Kind error
	Text string
}

// Refuse returns a *Refusal.
func Refuse(kind error, format string, args ...any) error {
	return &Refusal{Kind: kind, Text: fmt.Sprintf(format, args...)}
}

// Error implements error.
func (r *Refusal) Error() string {
	switch {
	case r.Kind == nil:
		return r.Text
	case r.Text == "":
		return r.Kind.Error()
	}
	return r.Kind.Error() + ": " + r.Text
}

// Unwrap returns the kind.
func (r *Refusal) Unwrap() error { return r.Kind }

// IsRefusal reports whether err is a *Refusal.
func IsRefusal(err error) bool { return errors.As(err, new(*Refusal)) }

// IsBroken reports whether err means that the connection cannot be used any more.
func IsBroken(err error) bool { return err != nil && !IsRefusal(err) }
