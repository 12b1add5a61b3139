// Package ftp is the file system of a server for FTP or FTPS, on package remote. The library
// jlaffaye/ftp sends the commands. This package opens all sockets itself, for timeouts, active
// mode, and the orderly end of uploads with TLS.
package ftp

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jlaffaye/ftp"
	"golang.org/x/text/encoding"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// Options are the fsys.Login.Options of FTP.
type Options struct {
	// TLS returns the settings for an address; nil for plain FTP.
	TLS func(address string) (*tls.Config, error)
	// Implicit starts TLS before the greeting, and not with AUTH TLS.
	Implicit bool
	// Active lets the server open the data connections.
	Active bool
	// Names is the character set of file names; nil for UTF-8.
	Names encoding.Encoding
	// Timeout is how long the server may be silent.
	Timeout time.Duration
}

// Connect is the fsys.Connect of the schemes ftp and ftps.
func Connect(ctx context.Context, address string, login fsys.Login) (fsys.FS, error) {
	o, ok := login.Options.(Options)
	if !ok {
		return nil, errors.New("only the plugin ftp can use an FTP server")
	}
	needsEPSV := new(atomic.Bool)
	return remote.Connected(ctx, remote.Server{Address: address, Names: o.Names, Dial: func(ctx context.Context) (remote.Conn, error) {
		c := &conn{options: o, needsEPSV: needsEPSV}
		c.life, c.end = context.WithCancel(context.Background())
		defer context.AfterFunc(ctx, c.Close)()
		if err := c.logIn(address, login); err != nil {
			c.Close()
			return nil, err
		}
		return c, nil
	}}, login)
}

// conn is a session. It implements remote.Conn.
type conn struct {
	options Options
	life    context.Context // its end closes all sockets
	end     context.CancelFunc
	tls     *tls.Config // nil for plain FTP
	control *control
	client  *ftp.ServerConn
	// needsEPSV says that PASV has failed. The sessions with one server share it.
	needsEPSV *atomic.Bool
	// canResume says that the server accepts REST.
	canResume bool
	// loginFolder is the answer to the first PWD.
	loginFolder       string
	hasAskedForFolder bool
	// listing, if not nil, gets a copy of what data connections read.
	listing *strings.Builder
}

func (c *conn) logIn(address string, login fsys.Login) (err error) {
	if c.options.TLS != nil {
		if c.tls, err = c.options.TLS(address); err != nil {
			return remote.Refuse(fsys.ErrLogin, "%v", err)
		}
		// Servers want data connections to resume the TLS session of their control connection.
		c.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	}
	if err := c.openControl(address); err != nil {
		return err
	}
	c.client, err = ftp.Dial(address, ftp.DialWithTLS(c.tls), ftp.DialWithDisabledUTF8(c.options.Names != nil),
		ftp.DialWithDialFunc(func(_, _ string) (net.Conn, error) {
			if c.client == nil {
				return c.control, nil
			}
			return c.openData()
		}))
	if err != nil {
		return err
	}
	if err := c.client.Login(login.User, login.Secret()); err != nil {
		return loginError(login.User, c.control.lastReply(), err)
	}
	err = refusal(c.control.command(ftp.StatusRequestFilePending, "REST 0"))
	if c.canResume = err == nil; remote.IsBroken(err) {
		return err
	}
	return nil
}

func (c *conn) Close()      { c.end() }
func (c *conn) Ping() error { return c.client.NoOp() }

// changeFolder first asks for the login folder, which the server cannot tell afterwards.
func (c *conn) changeFolder(dir string) error {
	if _, err := c.LoginFolder(); remote.IsBroken(err) {
		return err
	}
	return c.client.ChangeDir(dir)
}

func (c *conn) LoginFolder() (_ string, err error) {
	if !c.hasAskedForFolder {
		c.hasAskedForFolder = true
		c.loginFolder, err = c.client.CurrentDir()
		if errors.As(err, new(net.Error)) || errors.Is(err, io.EOF) { // any answer leaves the session usable
			return "", err
		}
	}
	if !strings.HasPrefix(c.loginFolder, "/") {
		return "", remote.Refuse(fsys.ErrUnsupported, "the server does not tell its login folder; give the whole path")
	}
	return c.loginFolder, nil
}

func (c *conn) Describe() string {
	either := func(is bool, yes, no string) string {
		if is {
			return yes
		}
		return no
	}
	security := "not encrypted"
	if t, ok := c.control.Conn.(*tls.Conn); ok {
		security = tls.VersionName(t.ConnectionState().Version)
	}
	return strings.Join([]string{security,
		either(c.options.Active, "active mode", "passive mode"),
		either(c.client.IsTimePreciseInList(), "lists with MLSD", "lists with LIST"),
		either(c.canResume, "reads from an offset", "reads only from the start of a file"),
		either(c.client.IsGetTimeSupported(), "tells times of change", "tells no times of change"),
	}, ", ")
}

func (c *conn) Stat(name string) (info fsys.Info, err error) {
	// CWD comes first, because some servers answer SIZE for folders too.
	if err := refusal(c.changeFolder(name)); !remote.IsRefusal(err) {
		return fsys.Info{Dir: true}, c.leaveFolder(err)
	}
	if info.Size, err = c.Size(name); err != nil {
		return info, err
	}
	info.ModTime, err = c.modTime(name)
	return info, err
}

func (c *conn) Size(name string) (int64, error) {
	size, err := c.client.FileSize(name)
	return size, refusalOr(fs.ErrNotExist, err)
}

// leaveFolder returns err, or else goes to the root. Windows cannot remove a folder while a
// session is in it.
func (c *conn) leaveFolder(err error) error {
	if err != nil {
		return err
	}
	if err := refusal(c.client.ChangeDir("/")); remote.IsBroken(err) {
		return err
	}
	return nil
}

// noTime is the time of change of files if the server does not tell it.
var noTime = time.Unix(0, 0).UTC()

func (c *conn) modTime(name string) (time.Time, error) {
	if !c.client.IsGetTimeSupported() {
		return noTime, nil
	}
	t, err := c.client.GetTime(name)
	if err = refusal(err); remote.IsRefusal(err) || errors.As(err, new(*time.ParseError)) {
		return noTime, nil
	}
	return t.Truncate(time.Second), err
}

func (c *conn) Store(name string, _ bool, content io.Reader) error {
	err := c.client.Stor(name, upload{content})
	if reply, ok := errors.AsType[*textproto.Error](err); ok && reply.Code == ftp.StatusActionAborted && mentions(reply.Msg, "writing to local file") { // vsftpd
		return remote.Refuse(fsys.ErrNoSpace, "the server cannot write; its disk or the quota is probably full (%v)", reply)
	}
	return refusal(err)
}

func (c *conn) Mkdir(name string) error { return refusal(c.client.MakeDir(name)) }

func (c *conn) Rename(from, to string, _ bool) error { return refusal(c.client.Rename(from, to)) }

func (c *conn) Remove(name string) error {
	if err := refusal(c.client.Delete(name)); !remote.IsRefusal(err) {
		return err
	}
	return refusal(c.client.RemoveDir(name))
}

func (c *conn) Space(string) (fsys.Space, error) {
	return fsys.Space{}, &remote.Refusal{Kind: fsys.ErrUnsupported}
}

// Chmod is not offered, because FTP does not tell the modes of files.
func (c *conn) Chmod(string, fs.FileMode) error { return &remote.Refusal{Kind: fsys.ErrUnsupported} }

// SetGroup has no command in FTP.
func (c *conn) SetGroup(string, string) error { return &remote.Refusal{Kind: fsys.ErrUnsupported} }

// refusal turns a permanent negative reply into a *remote.Refusal. Other errors stay as they
// are, so the session is closed and the engine tries again.
func refusal(err error) error { return refusalOr(nil, err) }

// refusalOr is like refusal, but uses kind if the reply gives no reason.
func refusalOr(kind, err error) error {
	var reply *textproto.Error
	switch {
	case errors.Is(err, ftp.ErrInvalidCommand):
		return remote.Refuse(fsys.ErrUnsupported, "FTP cannot send a name with a line end")
	case !errors.As(err, &reply):
		return err
	}
	reason := reply.Msg[strings.LastIndexByte(reply.Msg, ':')+1:] // a file name may stand before it
	switch code := reply.Code; {
	case code == ftp.Status452, code == ftp.StatusExceededStorage, mentions(reason, "no space left", "quota exceeded"):
		kind = fsys.ErrNoSpace
	case mentions(reason, "permission denied", "access is denied", "not permitted"):
		kind = fs.ErrPermission
	case code < 500, code == ftp.StatusNotLoggedIn, strings.HasPrefix(reply.Msg, "OOPS"): // vsftpd closes the session after it
		return err
	case code < ftp.StatusFileUnavailable:
		kind = fsys.ErrUnsupported
	}
	return remote.Refuse(kind, "the server says %d %q", reply.Code, reply.Msg)
}

// loginError distinguishes a refused login from a busy or unreachable server.
func loginError(user, reply string, err error) error {
	switch {
	case errors.Is(err, ftp.ErrInvalidCommand):
		return remote.Refuse(fsys.ErrLogin, "FTP cannot send a user name or password with a line end")
	case !strings.HasPrefix(reply, "5"), mentions(reply, "maximum", "too many", "oops: child died"):
		return fmt.Errorf("log in: %w", err)
	case mentions(reply, "encryption", "ssl", "tls"):
		return remote.Refuse(fsys.ErrLogin, `the server says %q: set protocol to "ftps"`, reply)
	}
	return remote.Refuse(fsys.ErrLogin, "the server says %q to user %q: check username and password", reply, user)
}

func mentions(text string, phrases ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}
