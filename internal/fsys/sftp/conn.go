package sftp

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strconv"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

const (
	// usualPacketBytes is the data in one request that every server accepts.
	usualPacketBytes = 32 << 10
	// openSSHPacketBytes is accepted by OpenSSH since 8.6.
	openSSHPacketBytes = 255 << 10
	// windowBytes limits the bytes of a file that are in flight.
	windowBytes = 2 << 20

	fsyncExtension = "fsync@openssh.com"
)

// conn is an SSH connection with one SFTP session. It implements remote.Conn.
type conn struct {
	socket      *socket
	ssh         *ssh.Client
	client      *sftp.Client
	version     string
	packetBytes int
}

func (c *conn) Close() { c.socket.Close() }

func (c *conn) has(extension string) bool {
	_, ok := c.client.HasExtension(extension)
	return ok
}

func (c *conn) Describe() string {
	if c.has(fsyncExtension) {
		return fmt.Sprintf("%q, syncs files to disk", c.version)
	}
	return fmt.Sprintf("%q, cannot sync files to disk", c.version)
}

func (c *conn) Ping() error {
	defer c.socket.await()()
	_, err := c.client.Getwd()
	return err
}

func (c *conn) LoginFolder() (string, error) {
	defer c.socket.await()()
	folder, err := c.client.Getwd()
	return folder, refusal(err)
}

func infoOf(i fs.FileInfo) fsys.Info {
	info := fsys.Info{Name: i.Name(), Dir: i.IsDir(), Perm: i.Mode().Perm(), ModTime: i.ModTime()}
	if !info.Dir {
		info.Size = i.Size()
	}
	if stat, ok := i.Sys().(*sftp.FileStat); ok {
		info.Group = strconv.FormatUint(uint64(stat.GID), 10)
	}
	return info
}

func (c *conn) Stat(name string) (fsys.Info, error) {
	defer c.socket.await()()
	info, err := c.client.Stat(name)
	if err != nil {
		return fsys.Info{}, refusal(err)
	}
	return infoOf(info), nil
}

func (c *conn) Size(name string) (int64, error) {
	info, err := c.Stat(name)
	return info.Size, err
}

// Exists has nothing to add to Stat.
func (c *conn) Exists(string) (bool, error) { return false, nil }

func (c *conn) List(dir string) (entries []remote.Entry, _ error) {
	defer c.socket.await()()
	infos, err := c.client.ReadDir(dir)
	if err != nil {
		return nil, refusal(err)
	}
	if len(infos) == 0 { // OpenSSH lists a folder as empty if the user may read but not enter it
		if _, err := c.Stat(dir + "/."); errors.Is(err, fs.ErrPermission) || remote.IsBroken(err) {
			return nil, err
		}
	}
	for _, info := range infos {
		isSpecial := info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket|fs.ModeDevice) != 0
		if name := info.Name(); !isSpecial && name != "." && name != ".." && name != "/" {
			entries = append(entries, remote.Entry{Info: infoOf(info), IsLink: info.Mode()&fs.ModeSymlink != 0})
		}
	}
	return entries, nil
}

func (c *conn) Store(name string, exclusive bool, content io.Reader) error {
	defer c.socket.await()()
	flags := os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	if exclusive {
		flags |= os.O_EXCL
	}
	file, err := c.client.OpenFile(name, flags)
	if err != nil {
		return refusal(err)
	}
	_, err = file.ReadFromWithConcurrency(untimed{content, c.socket}, windowBytes/c.packetBytes)
	if err == nil && c.has(fsyncExtension) {
		if err = file.Sync(); errors.Is(refusal(err), fsys.ErrUnsupported) {
			err = nil
		}
	}
	err = refusal(cmp.Or(err, file.Close()))
	if r := (*remote.Refusal)(nil); errors.As(err, &r) && r.Kind == nil { // version 3 has no code for a full disk
		return remote.Refuse(fsys.ErrNoSpace, "the server cannot write; its disk or the quota is probably full (%v)", r)
	}
	return err
}

// untimed stops the timeout while an upload waits for its own content.
type untimed struct {
	content io.Reader
	socket  *socket
}

func (u untimed) Read(p []byte) (int, error) {
	u.socket.addWaiting(-1)
	defer u.socket.addWaiting(1)
	return u.content.Read(p)
}

func (c *conn) Mkdir(name string) error {
	defer c.socket.await()()
	return refusal(c.client.Mkdir(name))
}

func (c *conn) Chmod(name string, perm fs.FileMode) error {
	defer c.socket.await()()
	info, err := c.client.Stat(name)
	if err == nil {
		err = c.client.Chmod(name, perm.Perm()|info.Mode()&fs.ModeSetgid)
	}
	return refusal(err)
}

// SetGroup repeats the owner, because the protocol sets only both.
func (c *conn) SetGroup(name, group string) error {
	defer c.socket.await()()
	info, err := c.client.Stat(name)
	if err != nil {
		return refusal(err)
	}
	gid, err := strconv.Atoi(group)
	stat, ok := info.Sys().(*sftp.FileStat)
	if err != nil || !ok {
		return &remote.Refusal{Kind: fsys.ErrUnsupported}
	}
	return refusal(c.client.Chown(name, int(stat.UID), gid))
}

func (c *conn) Rename(from, to string, replace bool) error {
	defer c.socket.await()()
	if replace && c.has("posix-rename@openssh.com") {
		return refusal(c.client.PosixRename(from, to))
	}
	return refusal(c.client.Rename(from, to))
}

func (c *conn) Remove(name string) error {
	defer c.socket.await()()
	return refusal(c.client.Remove(name))
}

func (c *conn) Space(dir string) (fsys.Space, error) {
	unknown := &remote.Refusal{Kind: fsys.ErrUnsupported}
	if !c.has("statvfs@openssh.com") {
		return fsys.Space{}, unknown
	}
	defer c.socket.await()()
	s, err := c.client.StatVFS(dir)
	if err != nil {
		return fsys.Space{}, refusal(err)
	}
	if s.Blocks == 0 { // a gateway to an object store
		return fsys.Space{}, unknown
	}
	space := fsys.Space{TotalBytes: int64(s.Blocks * s.Frsize), FreeBytes: int64(s.Bavail * s.Frsize), FreeNames: -1}
	if s.Files > 0 {
		space.FreeNames = int64(s.Favail)
	}
	return space, nil
}

// refusal turns a negative answer into a *remote.Refusal.
func refusal(err error) error {
	var status *sftp.StatusError
	isStatus := errors.As(err, &status)
	switch {
	case errors.As(err, new(*os.SyscallError)): // of this machine's socket
		return err
	case errors.Is(err, fs.ErrNotExist), isStatus && status.FxCode() == sftp.ErrSSHFxNoSuchFile:
		return &remote.Refusal{Kind: fs.ErrNotExist}
	case errors.Is(err, fs.ErrPermission):
		return &remote.Refusal{Kind: fs.ErrPermission}
	case !isStatus:
		return err
	case status.FxCode() == sftp.ErrSSHFxOpUnsupported:
		return remote.Refuse(fsys.ErrUnsupported, "%v", status)
	}
	return remote.Refuse(nil, "%v", status)
}
