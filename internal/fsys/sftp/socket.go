package sftp

import (
	"bufio"
	"bytes"
	"net"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/remote"
)

// socket fails if the server is silent for too long while an answer is awaited. SSH reads all
// the time, so a timeout for every read would end idle connections.
type socket struct {
	net.Conn
	in      *bufio.Reader
	timeout time.Duration
	greeted bool // the server has sent something

	mu      sync.Mutex
	waiting int
}

// socketBufferBytes lets one system call read many packets. SSH itself needs two for each.
const socketBufferBytes = 256 << 10

func newSocket(raw net.Conn, timeout time.Duration) *socket {
	return &socket{Conn: raw, in: bufio.NewReaderSize(raw, socketBufferBytes), timeout: timeout}
}

// await starts the timeout, and returns a function that stops it.
func (s *socket) await() (stop func()) {
	s.addWaiting(1)
	return func() { s.addWaiting(-1) }
}

// addWaiting changes the number of calls that wait, and starts the timeout anew.
func (s *socket) addWaiting(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var deadline time.Time
	if s.waiting += n; s.waiting > 0 {
		deadline = time.Now().Add(s.timeout)
	}
	_ = s.SetDeadline(deadline) // it fails only on a closed socket, and then so does the call
}

func (s *socket) Read(p []byte) (int, error) {
	if s.in.Buffered() == 0 {
		s.addWaiting(0)
	}
	n, err := s.in.Read(p)
	if !s.greeted && bytes.HasPrefix(p[:n], []byte("2")) { // of "220"; SSH reads the greeting byte by byte
		return 0, remote.Refuse(fsys.ErrUnsupported, "%s greets like an FTP server: check protocol and port", s.RemoteAddr())
	}
	s.greeted = true
	return n, err
}
