package sftp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"

	"golang.org/x/crypto/ssh"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// JumpHost connects to other servers through an SSH server. Its connections share one login, because OpenSSH drops
// logins if more than ten begin at once. The login ends with its last connection.
type JumpHost struct {
	dialer *dialer
	turn   chan struct{} // has a value during acquire

	mu      sync.Mutex
	current *jumpLogin // nil if new connections need a new one
}

type jumpLogin struct {
	*conn
	users int // guarded by JumpHost.mu
}

// NewJumpHost returns a JumpHost that has not connected yet.
func NewJumpHost(address string, login fsys.Login, o Options) *JumpHost {
	d := newDialer(address, login, o)
	d.onlyForwards = true
	return &JumpHost{dialer: d, turn: make(chan struct{}, 1)}
}

func (j *JumpHost) acquire(ctx context.Context) (*jumpLogin, error) {
	select {
	case j.turn <- struct{}{}:
		defer func() { <-j.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	j.mu.Lock()
	l := j.current
	if l != nil {
		l.users++
	}
	j.mu.Unlock()
	if l != nil {
		return l, nil
	}
	c, err := j.dialer.logIn(ctx)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	l = &jumpLogin{conn: c, users: 1}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.current = l
	go func() {
		_ = l.ssh.Wait() // its connections report the loss
		j.retire(l)
	}()
	return l, nil
}

// retire keeps new connections away from a login.
func (j *JumpHost) retire(l *jumpLogin) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.current == l {
		j.current = nil
	}
}

func (j *JumpHost) release(l *jumpLogin) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if l.users--; l.users > 0 {
		return
	}
	if l.Close(); j.current == l {
		j.current = nil
	}
}

// Dial connects to a TCP address, which the jump host resolves. A *remote.Refusal says that no retry can succeed.
func (j *JumpHost) Dial(ctx context.Context, address string) (net.Conn, error) {
	l, err := j.acquire(ctx)
	if err != nil {
		return nil, err
	}
	channel, err := l.ssh.DialContext(ctx, "tcp", address)
	if err == nil {
		return newTunnel(channel, address, func() { j.release(l) })
	}
	defer j.release(l)
	switch refusal, isRefused := errors.AsType[*ssh.OpenChannelError](err); {
	case !isRefused: // the login may be dead
		j.retire(l)
		return nil, err
	case refusal.Reason == ssh.Prohibited:
		return nil, remote.Refuse(nil, "it does not forward to %s: check the address, and its AllowTcpForwarding and PermitOpen", address)
	case refusal.Message == "Connection refused": // the words of OpenSSH
		return nil, fmt.Errorf("it cannot reach %s: %w", address, syscall.ECONNREFUSED)
	default:
		return nil, fmt.Errorf("it cannot reach %s: %s", address, refusal.Message)
	}
}
