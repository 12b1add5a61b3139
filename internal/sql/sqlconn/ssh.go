package sqlconn

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
	"github.com/weft-hadoop/weft/internal/fsys/sftp"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// SSH is the jump host through which all servers of a side are reached. The zero value is none.
type SSH struct {
	Host       string             `json:"host" doc:"The jump host, as host or host:port."`
	Username   string             `json:"username" weft:"alias=user" doc:"The user on the jump host."`
	Password   plugins.Secret     `json:"password" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	PrivateKey plugins.Secret     `json:"privateKey" doc:"The user's key in OpenSSH or PEM format, usually as file:/path. It travels encrypted with the job. Without a key and a password, weft asks the agent of SSH_AUTH_SOCK."`
	Passphrase plugins.Secret     `json:"passphrase" doc:"Decrypts the key."`
	HostKey    jobsetting.Strings `json:"hostKey" type:"string or list of strings" doc:"The fingerprint of the jump host, SHA256:..., or several. Without it, every machine of the run must have the host in its known_hosts."`
}

const sshPort = 22

func (s SSH) validate(system System) (found []plugins.Finding) {
	if s.Host+s.Username == "" && s.Password.Empty() && s.PrivateKey.Empty() && s.Passphrase.Empty() && len(s.HostKey) == 0 {
		return nil
	}
	want := func(ok bool, key, text string) {
		if !ok {
			found = append(found, plugins.Misconfigured(key, text, ""))
		}
	}
	_, err := ParseAddress(s.Host, sshPort)
	want(!system.IsFile, "ssh", "a file cannot be reached through a jump host")
	want(s.Host != "" && err == nil && !strings.ContainsAny(s.Host, "@/"), "ssh.host", "ssh.host must be host or host:port")
	want(s.Username != "", "ssh.username", "the jump host needs ssh.username")
	for _, key := range s.HostKey {
		want(strings.HasPrefix(key, "SHA256:"), "ssh.hostKey", "ssh.hostKey must be a fingerprint, SHA256:..., as ssh-keygen -l prints it")
	}
	return found
}

// address returns host:port of a valid jump host; "" if there is none.
func (s SSH) address() string {
	if s.Host == "" {
		return ""
	}
	address, _ := ParseAddress(s.Host, sshPort)
	return address
}

// digest differs between logins that must not stand in for each other.
func (s SSH) digest() [sha256.Size]byte {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %q %q", s.Host, s.Username, s.Password.Reveal(), s.PrivateKey.Reveal(), s.Passphrase.Reveal(), s.HostKey))
}

// jumpHosts has a *sftp.JumpHost for each jumpKey, so that all slots and tables of a process share a login.
var jumpHosts sync.Map

type jumpKey struct {
	digest  [sha256.Size]byte
	timeout time.Duration
}

// jumpHost returns nil if there is none.
func (s SSH) jumpHost(timeout time.Duration) *sftp.JumpHost {
	if s.Host == "" {
		return nil
	}
	o := sftp.Options{Key: s.PrivateKey.Reveal, Passphrase: s.Passphrase.Reveal, Timeout: timeout}
	o.AsksAgent = s.Password.Empty() && s.PrivateKey.Empty()
	for _, key := range s.HostKey {
		o.HostKeys = append(o.HostKeys, strings.TrimRight(key, "= "))
	}
	fresh := sftp.NewJumpHost(s.address(), fsys.Login{User: s.Username, Secret: s.Password.Reveal}, o)
	shared, _ := jumpHosts.LoadOrStore(jumpKey{s.digest(), timeout}, fresh)
	return shared.(*sftp.JumpHost)
}

// Route is the way to a server. The zero value is the direct one.
type Route struct {
	jump        *sftp.JumpHost
	jumpAddress string
}

// IsDirect is false if a jump host resolves the server's name and connects to it.
func (r Route) IsDirect() bool { return r.jump == nil }

// Dial opens a socket. Every connection to a database must come from here.
func (r Route) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if file, _, err := net.SplitHostPort(address); err == nil && IsSocket(address) {
		network, address = "unix", file
	}
	if r.IsDirect() {
		// These probes detect a dead peer within a minute, even on an idle connection. The default takes 150 s.
		dialer := net.Dialer{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 15 * time.Second, Count: 3}}
		return dialer.DialContext(ctx, network, address)
	}
	op := "use the jump host " + r.jumpAddress
	if network != "tcp" {
		return nil, Fatal(op, plugins.ReasonConfig, "name the server's port in the URL", "SSH does not forward %s", network)
	}
	conn, err := r.jump.Dial(ctx, address)
	if refusal, ok := errors.AsType[*remote.Refusal](err); ok { // ReasonAuth would ask for the password of the database
		return nil, Fatal(op, plugins.ReasonConfig, "the settings of the jump host are below ssh, such as ssh.hostKey", "%s", refusal.Text)
	}
	return conn, WrapError(op, err, func(err error) ErrorClass {
		if class := NetworkErrorClass(err); class.Reason != plugins.ReasonUnknown {
			return ErrorClass{class.Class, class.Reason, "check ssh.host, and the server's address as the jump host knows it"}
		}
		return ErrorClass{Class: plugins.Transient, Reason: plugins.ReasonUnreachable}
	})
}

// ServerOf returns the address that identifies a server. It does not depend on the route, but localhost behind a jump host
// is that host: two of them are two servers.
func (e Endpoint) ServerOf(address string) string {
	jump, _, err := net.SplitHostPort(e.jumpAddress)
	host, port, _ := net.SplitHostPort(address)
	if err != nil || !strings.EqualFold(host, "localhost") && !net.ParseIP(host).IsLoopback() {
		return address
	}
	return net.JoinHostPort(jump, port)
}
