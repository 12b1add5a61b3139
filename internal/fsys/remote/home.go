package remote

import (
	"context"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Home is the first part of a name that begins in the login folder, as in /~/inbox/orders.csv.
const Home = "/~"

// withHome returns a Dial whose connections know such names.
func withHome(dial Dial) Dial {
	return func(ctx context.Context) (Conn, error) {
		c, err := dial(ctx)
		if err != nil {
			return nil, err
		}
		return &homeConn{Conn: c}, nil
	}
}

// homeConn replaces Home in each name.
type homeConn struct {
	Conn
	home string
}

// inHome calls do with the name that the server knows.
func inHome[T any](c *homeConn, name string, do func(name string) (T, error)) (result T, err error) {
	if !fsys.Within(name, Home) {
		return do(name)
	}
	if c.home == "" {
		if c.home, err = c.LoginFolder(); err != nil {
			return result, err
		}
	}
	return do(path.Join(c.home, strings.TrimPrefix(name, Home)))
}

func (c *homeConn) change(name string, do func(name string) error) error {
	_, err := inHome(c, name, func(name string) (struct{}, error) { return struct{}{}, do(name) })
	return err
}

func (c *homeConn) Stat(name string) (fsys.Info, error)  { return inHome(c, name, c.Conn.Stat) }
func (c *homeConn) Size(name string) (int64, error)      { return inHome(c, name, c.Conn.Size) }
func (c *homeConn) Exists(name string) (bool, error)     { return inHome(c, name, c.Conn.Exists) }
func (c *homeConn) List(dir string) ([]Entry, error)     { return inHome(c, dir, c.Conn.List) }
func (c *homeConn) Space(dir string) (fsys.Space, error) { return inHome(c, dir, c.Conn.Space) }
func (c *homeConn) Mkdir(name string) error              { return c.change(name, c.Conn.Mkdir) }
func (c *homeConn) Remove(name string) error             { return c.change(name, c.Conn.Remove) }

func (c *homeConn) Chmod(name string, perm fs.FileMode) error {
	return c.change(name, func(name string) error { return c.Conn.Chmod(name, perm) })
}

func (c *homeConn) SetGroup(name, group string) error {
	return c.change(name, func(name string) error { return c.Conn.SetGroup(name, group) })
}

func (c *homeConn) Open(name string, size int64) (Download, error) {
	return inHome(c, name, func(name string) (Download, error) { return c.Conn.Open(name, size) })
}

func (c *homeConn) Store(name string, exclusive bool, content io.Reader) error {
	return c.change(name, func(name string) error { return c.Conn.Store(name, exclusive, content) })
}

func (c *homeConn) Rename(from, to string, replace bool) error {
	return c.change(from, func(from string) error {
		return c.change(to, func(to string) error { return c.Conn.Rename(from, to, replace) })
	})
}
