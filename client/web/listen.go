package web

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// Listener is one port on the addresses of loopback.
type Listener struct {
	Port    int
	sockets []net.Listener
	pair    *keyPair // nil without TLS
}

// Listen opens a port, or a free one for 0. It takes the port on both 127.0.0.1 and ::1. A browser tries both, so
// another user could otherwise receive the link.
func Listen(port int) (l *Listener, err error) {
	for range 10 {
		if l, err = listenOnBoth(port); err == nil {
			return l, nil
		}
	}
	problem := errcode.New(errcode.Usage, fmt.Sprintf("--port %d", port), err)
	problem.Hint = "name another port, or omit --port to get a free one"
	return nil, problem
}

func listenOnBoth(port int) (*Listener, error) {
	v4, err := net.Listen("tcp4", "127.0.0.1:"+strconv.Itoa(port))
	if err != nil {
		return nil, err
	}
	l := &Listener{Port: v4.Addr().(*net.TCPAddr).Port, sockets: []net.Listener{v4}}
	switch v6, err := net.Listen("tcp6", "[::1]:"+strconv.Itoa(l.Port)); {
	case err == nil:
		l.sockets = append(l.sockets, v6)
	case errors.Is(err, syscall.EADDRINUSE): // any other error means that the machine has no IPv6
		return nil, errors.Join(err, v4.Close())
	}
	return l, nil
}

// Serve answers requests until ctx ends, and closes the port.
func (l *Listener) Serve(ctx context.Context, handler http.Handler) error {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	if s, isOwn := handler.(*Server); isOwn && s.team != nil && l.pair != nil {
		watching, stop := context.WithCancel(ctx)
		defer stop()
		go l.pair.watch(watching, s.team.OnProblem)
	}
	failed := make(chan error, len(l.sockets))
	for _, socket := range l.sockets {
		go func() { failed <- server.Serve(socket) }()
	}
	select {
	case err := <-failed:
		return errors.Join(err, server.Close())
	case <-ctx.Done():
		return server.Close()
	}
}
