package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// FileServerKind names a program and its protocol.
type FileServerKind string

// The kinds of file servers.
const (
	// OpenSSH serves SFTP. It takes a key, and has host keys of two types.
	OpenSSH FileServerKind = "openssh"
	// ProFTPDSFTP serves SFTP. It takes a password.
	ProFTPDSFTP FileServerKind = "proftpd-sftp"
	// ProFTPD serves FTP with MLSD.
	ProFTPD FileServerKind = "proftpd"
	// Vsftpd serves FTP without MLSD.
	Vsftpd FileServerKind = "vsftpd"
	// VsftpdTLS demands AUTH TLS, and that data connections resume the TLS session.
	VsftpdTLS FileServerKind = "vsftpd-tls"
	// VsftpdImplicitTLS starts TLS before the greeting.
	VsftpdImplicitTLS FileServerKind = "vsftpd-implicit"
)

// FileServer is a private server for FTP or SFTP on loopback. As inetd does, it starts the program once for each
// connection. These programs overwrite their environment, so the reaper would not find a daemon. A session ends with
// its connection.
//
// Paths on the server are those of this machine. If the tests run as root, the server runs as nobody.
type FileServer struct {
	Kind           FileServerKind
	Host           string
	Port           int
	User, Password string
	// KeyFile is the user's private key for OpenSSH.
	KeyFile string
	// HostKeys are the fingerprints of an SFTP server's keys, HostKeyFiles the files of the public keys.
	HostKeys, HostKeyFiles []string
	// CAFile has the authority that signed the certificate of FTPS.
	CAFile string

	box      *sandbox
	programs string // where the packages are unpacked
	who      account

	mu       sync.Mutex
	argv     []string
	listener *net.TCPListener // nil while it is down
	sessions map[int]bool     // by process group
	running  sync.WaitGroup
}

// FileServerOptions change a server's behaviour. The zero value is a healthy server.
type FileServerOptions struct {
	ReadOnly bool
	// MaxFileBytes makes writes beyond this size of a file fail, as on a full disk; 0 for no limit.
	MaxFileBytes int
	// Lines are added to the program's configuration.
	Lines string
	// ForwardsTo makes OpenSSH a jump host for these addresses.
	ForwardsTo []string
}

// StartFileServer starts a server. That takes a fraction of a second, so each test may have its own.
func StartFileServer(ctx context.Context, kind FileServerKind) (*FileServer, error) {
	box, err := newSandbox("files")
	if err != nil {
		return nil, err
	}
	s := &FileServer{Kind: kind, Host: "127.0.0.1", Password: rand.Text(), box: box, sessions: map[int]bool{}}
	if err = s.setUp(ctx); err == nil {
		err = s.Start(FileServerOptions{})
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", kind, err), s.Close())
	}
	return s, nil
}

// HiddenHost is a name of 127.0.0.1 that only a jump host knows. Go asks no name server about this domain.
const HiddenHost = "database.onion"

// Hidden returns an address on loopback with HiddenHost as its host.
func Hidden(address string) string { return HiddenHost + address[strings.LastIndexByte(address, ':'):] }

// StartJumpHost starts an OpenSSH that forwards to some addresses, until the test ends.
func StartJumpHost(t testing.TB, addresses ...string) *FileServer {
	t.Helper()
	testenv.Need(t, "OpenSSH")
	s, err := StartFileServer(t.Context(), OpenSSH)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	s.Kill()
	if err := s.Start(FileServerOptions{ForwardsTo: addresses}); err != nil {
		t.Fatal(err)
	}
	return s
}

// SSH returns the setting ssh of a database behind this jump host, as JSON.
func (s *FileServer) SSH() string {
	return fmt.Sprintf(`{"host": %q, "username": %q, "privateKey": "file:%s", "hostKey": %q}`, s.Addr(), s.User, s.KeyFile, s.HostKeys[0])
}

// Addr is host:port.
func (s *FileServer) Addr() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// Plugin is the name of the plugin for this server.
func (s *FileServer) Plugin() string {
	if s.Kind == OpenSSH || s.Kind == ProFTPDSFTP {
		return "sftp"
	}
	return "ftp"
}

// Settings are those of a reader or writer for a path on this server.
func (s *FileServer) Settings(path string) map[string]any {
	p := map[string]any{"protocol": s.Plugin(), "host": s.Host, "port": s.Port, "username": s.User, "password": s.Password, "path": path}
	switch s.Kind {
	case OpenSSH:
		delete(p, "password")
		p["privateKeyPath"], p["hostKey"] = s.KeyFile, s.HostKeys[0]
	case ProFTPDSFTP:
		p["hostKey"] = s.HostKeys[0]
	case VsftpdTLS, VsftpdImplicitTLS:
		p["protocol"], p["implicitTls"], p["tls"] = "ftps", s.Kind == VsftpdImplicitTLS, map[string]any{"ca": s.CAFile}
	}
	return p
}

// NewFolder makes an empty folder that the server may write to.
func (s *FileServer) NewFolder() (string, error) {
	dir, err := os.MkdirTemp(s.box.path("data"), "")
	if err != nil {
		return "", err
	}
	return dir, s.who.chown(dir)
}

// Start starts a server that was killed, on the same port.
func (s *FileServer) Start(o FileServerOptions) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.argv, err = s.configure(o); err != nil {
		return err
	}
	// A child that another test has just forked holds the old listener until it calls exec.
	var listener *net.TCPListener
	err = Await(context.Background(), readyLimit, "the port of the file server", func(context.Context) (err error) {
		listener, err = net.ListenTCP("tcp4", &net.TCPAddr{IP: net.ParseIP(s.Host), Port: s.Port})
		return err
	})
	if err != nil {
		return err
	}
	s.listener = listener
	s.running.Go(func() {
		for {
			conn, err := listener.AcceptTCP()
			if err != nil {
				return
			}
			if err := s.serve(conn); err != nil {
				fmt.Fprintf(os.Stderr, "start a session of %s: %v\n", s.Kind, err)
			}
		}
	})
	return nil
}

func (s *FileServer) serve(conn *net.TCPConn) error {
	defer conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.listener == nil {
		return nil
	}
	socket, err := conn.File()
	if err != nil {
		return err
	}
	defer socket.Close()
	if err := syscall.SetNonblock(int(socket.Fd()), false); err != nil {
		return err
	}
	cmd := exec.Command(s.argv[0], s.argv[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Dir = socket, socket, s.box.dir
	cmd.Env = []string{"PATH=/usr/bin:/bin", "TZ=UTC", "LD_LIBRARY_PATH=" + s.programs,
		"LD_PRELOAD=libnss_wrapper.so", "NSS_WRAPPER_PASSWD=" + s.box.path("passwd"), "NSS_WRAPPER_GROUP=" + s.box.path("group")}
	if s.Kind == OpenSSH {
		cmd.Env = append(cmd.Env, "NSS_WRAPPER_HOSTS="+s.box.path("hosts"))
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.sessions[cmd.Process.Pid] = true
	s.running.Go(func() {
		cmd.Wait()
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.sessions, cmd.Process.Pid)
	})
	return nil
}

// Kill closes the port and kills all sessions with SIGKILL.
func (s *FileServer) Kill() {
	s.mu.Lock()
	if s.listener != nil {
		s.listener.Close()
		s.listener = nil
	}
	for group := range s.sessions {
		syscall.Kill(-group, syscall.SIGKILL)
	}
	s.mu.Unlock()
	s.running.Wait()
}

// Restart kills the server and starts it with other options.
func (s *FileServer) Restart(o FileServerOptions) error {
	s.Kill()
	return s.Start(o)
}

// Close ends the server and removes its files.
func (s *FileServer) Close() error {
	s.Kill()
	return s.box.close()
}
