package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Server says how a server is reached.
type Server struct {
	// Address is host:port, for messages.
	Address string
	Dial    Dial
	// Names is the character set of file names; nil for UTF-8.
	Names encoding.Encoding
	// Exclusive says that the protocol has an exclusive create; see fsys.IsExclusive.
	Exclusive bool
}

// FS is the file system of one server and one user.
type FS struct {
	server Server
	pool   pool
}

var (
	_ fsys.FS           = (*FS)(nil)
	_ fsys.Accessor     = (*FS)(nil)
	_ fsys.NonExclusive = (*FS)(nil)
)

// New returns the file system of a server. It does no I/O.
func New(s Server) *FS {
	return &FS{server: s, pool: pool{address: s.Address, dial: withHome(s.Dial), logins: make(chan struct{}, maxLogins)}}
}

// Close closes the idle connections.
func (f *FS) Close() error {
	f.pool.closeIdle()
	return nil
}

// Describe logs in and says what the server can do.
func (f *FS) Describe(ctx context.Context) (string, error) {
	c, err := f.pool.take(ctx)
	if err != nil {
		return "", err
	}
	defer f.pool.give(c, nil)
	return c.Describe(), nil
}

// encode checks a name and returns it in the server's character set.
func (f *FS) encode(op, name string) (string, error) {
	if err := fsys.CheckName(op, name); err != nil || f.server.Names == nil {
		return name, err
	}
	raw, err := f.server.Names.NewEncoder().String(name)
	if err != nil {
		return "", fsys.PathError(op, name, Refuse(fsys.ErrUnsupported, "the name has a character that does not exist in %v", f.server.Names))
	}
	return raw, nil
}

// decode returns a name of the server in UTF-8; ok is false if it is in another character set.
func (f *FS) decode(raw string) (name string, ok bool) {
	if f.server.Names == nil {
		return raw, utf8.ValidString(raw)
	}
	name, err := f.server.Names.NewDecoder().String(raw)
	return name, err == nil && !strings.ContainsRune(name, utf8.RuneError)
}

// call runs use with a connection and the encoded name. lost is the kind of the error if the
// connection breaks.
func (f *FS) call(ctx context.Context, op, name string, lost error, use func(c Conn, raw string) error) error {
	raw, err := f.encode(op, name)
	if err != nil {
		return err
	}
	c, err := f.pool.take(ctx)
	if err != nil {
		return fsys.PathError(op, name, err)
	}
	err = during(ctx, c, func() error { return use(c, raw) })
	f.pool.give(c, err)
	return fsys.PathError(op, name, f.pool.explain(ctx, err, lost))
}

// Stat implements fsys.Reader.
func (f *FS) Stat(ctx context.Context, name string) (info fsys.Info, err error) {
	err = f.call(ctx, "stat", name, fsys.ErrUnavailable, func(c Conn, raw string) (err error) {
		info, err = stat(c, raw)
		return err
	})
	_, info.Name = path.Split(name)
	return info, err
}

// List implements fsys.Reader. It follows links.
func (f *FS) List(ctx context.Context, dir string) (list []fsys.Info, err error) {
	err = f.call(ctx, "list", dir, fsys.ErrUnavailable, func(c Conn, raw string) error {
		entries, err := c.List(raw)
		if isVague(err) {
			return cmp.Or(needFolder(c, raw), denied(err))
		}
		for _, e := range entries {
			info := e.Info
			if e.IsLink {
				var err error
				if info, err = c.Stat(path.Join(raw, e.Name)); IsBroken(err) {
					return err
				} else if err != nil {
					info.Unreadable = "it is a link that cannot be followed"
				}
				info.IsLink = true
			}
			var ok bool
			if info.Name, ok = f.decode(e.Name); !ok {
				info.Unreadable = fmt.Sprintf("the name %+q is in another character set: set controlEncoding, for example to GBK", e.Name)
				if f.server.Names != nil { // the name cannot be encoded, so an overwrite would leave the file
					return Refuse(fsys.ErrUnsupported, "the name %+q is not in %v: check controlEncoding", e.Name, f.server.Names)
				}
			}
			list = append(list, info)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(list, func(a, b fsys.Info) int { return strings.Compare(a.Name, b.Name) })
	return list, nil
}

// Mkdir implements fsys.Creator.
func (f *FS) Mkdir(ctx context.Context, name string, _ fs.FileMode) error {
	return f.call(ctx, "mkdir", name, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error {
		return whyNotMade(c, raw, true, c.Mkdir(raw))
	})
}

// Rename implements fsys.Mover. If the server cannot replace a file, the file is removed first.
func (f *FS) Rename(ctx context.Context, from, to string) error {
	return f.rename(ctx, from, to, func(c Conn, from, to string) error {
		err := whyNotRenamed(c, from, to, true, c.Rename(from, to, true))
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
		if err := c.Remove(to); err != nil {
			return denied(err)
		}
		return denied(c.Rename(from, to, true))
	})
}

// RenameNoReplace implements fsys.Mover. Even with SFTP it first checks that the name is free: some
// servers replace files although the protocol forbids it.
func (f *FS) RenameNoReplace(ctx context.Context, from, to string) error {
	return f.rename(ctx, from, to, func(c Conn, from, to string) error {
		err := needFree(c, to)
		if err == nil {
			err = c.Rename(from, to, false)
		}
		return whyNotRenamed(c, from, to, false, err)
	})
}

func (f *FS) rename(ctx context.Context, from, to string, do func(c Conn, from, to string) error) error {
	if err := fsys.CheckRename("rename", from, to); err != nil {
		return err
	}
	rawTo, err := f.encode("rename", to)
	if err != nil {
		return err
	}
	return f.call(ctx, "rename", from, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error { return do(c, raw, rawTo) })
}

// Remove implements fsys.Remover.
func (f *FS) Remove(ctx context.Context, name string) error {
	return f.call(ctx, "remove", name, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error {
		return whyNotRemoved(c, raw, c.Remove(raw))
	})
}

// RemoveAll implements fsys.Remover. It does not follow the links in a folder.
func (f *FS) RemoveAll(ctx context.Context, name string) error {
	if name == "/" {
		return fsys.PathError("remove", name, fs.ErrInvalid)
	}
	return f.call(ctx, "remove", name, fsys.ErrOutcomeUnknown, func(c Conn, raw string) error { return removeAll(c, raw, false) })
}

func removeAll(c Conn, name string, isLink bool) error {
	err := whyNotRemoved(c, name, c.Remove(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if isLink || !errors.Is(err, fsys.ErrNotEmpty) {
		return err
	}
	entries, err := c.List(name)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := removeAll(c, path.Join(name, e.Name), e.IsLink); err != nil {
			return err
		}
	}
	return whyNotRemoved(c, name, c.Remove(name))
}

// Access implements fsys.Accessor for writing into a folder. Neither protocol can ask for
// permissions. So it does what a run does, with an empty file in a hidden folder, and removes both.
func (f *FS) Access(ctx context.Context, name string, bits fs.FileMode) error {
	const write = 2
	if bits&write == 0 {
		return fsys.ErrUnsupported
	}
	dir := path.Join(name, ".weft-check-"+rand.Text()[:8])
	if err := f.Mkdir(ctx, dir, 0); err != nil {
		return err
	}
	err := fsys.WriteFileExclusive(ctx, f, dir+"/new", nil, 0)
	if err == nil {
		err = f.RenameNoReplace(ctx, dir+"/new", dir+"/renamed")
	}
	return cmp.Or(err, f.RemoveAll(ctx, dir))
}

// Space implements fsys.Describer.
func (f *FS) Space(ctx context.Context, dir string) (space fsys.Space, err error) {
	err = f.call(ctx, "space", dir, fsys.ErrUnavailable, func(c Conn, raw string) (err error) {
		space, err = c.Space(raw)
		return err
	})
	return space, err
}

// RecoverLease implements fsys.Recoverer. There are no leases.
func (f *FS) RecoverLease(ctx context.Context, name string) (bool, error) {
	return f.IsClosed(ctx, name)
}

// IsClosed implements fsys.Recoverer.
func (f *FS) IsClosed(ctx context.Context, name string) (bool, error) {
	_, err := f.Stat(ctx, name)
	return err == nil, err
}

// SyncDurable implements fsys.Describer.
func (f *FS) SyncDurable() bool { return false }

// NonExclusive implements fsys.NonExclusive.
func (f *FS) NonExclusive() bool { return !f.server.Exclusive }
