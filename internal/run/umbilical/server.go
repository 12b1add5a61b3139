package umbilical

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	authenticationTimeout = 10 * time.Second
	headerTimeout         = 30 * time.Second
	maxBodyBytes          = 8 << 20
)

// ServerOptions are the settings of a Server. All but Tokens are required.
type ServerOptions struct {
	// Link answers the calls. It is the Inbox of the ApplicationMaster.
	Link Link
	// Key returns the key of a container or of ClientName. It returns false for an
	// unknown name.
	Key func(name string) ([]byte, bool)
	// Status returns the answer to GET /v1/status. It is sent as JSON.
	Status func() any
	// Tokens returns the newest tokens of the run, for its containers; nil if they keep
	// those that they were started with.
	Tokens func() []byte
	// Log gets a message for each refused caller.
	Log *slog.Logger
}

// Server receives the calls of containers in other processes and forwards them to a
// Link.
type Server struct {
	o   ServerOptions
	tls *tls.Config
}

// NewServer returns a Server with a new certificate.
func NewServer(o ServerOptions) (*Server, error) {
	certificate, err := newCertificate()
	if err != nil {
		return nil, fmt.Errorf("make certificate: %w", err)
	}
	// Small records would only add writes: a caller needs the whole answer.
	return &Server{o: o, tls: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{certificate}, DynamicRecordSizingDisabled: true}}, nil
}

// newCertificate returns a self-signed certificate. TLS requires one, but it proves
// nothing here: see authenticate.go.
func newCertificate() (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"weft"},
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

// Serve answers calls on the listener until ctx ends. Then it closes the listener and
// all connections.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	server := &http.Server{Handler: s.handler(), ReadHeaderTimeout: headerTimeout, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(s.o.Log.Handler(), slog.LevelDebug),
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, callerKey{}, conn)
		}}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(&authenticatingListener{Listener: listener, server: s}) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve umbilical: %w", err)
	case <-ctx.Done():
	}
	err := server.Close()
	<-ended
	return err
}

// authenticatingListener accepts connections that authenticate their caller at the
// first read. That happens in the goroutine of the connection, so a slow caller does
// not delay the others.
type authenticatingListener struct {
	net.Listener
	server *Server
}

// Accept implements net.Listener.
func (l *authenticatingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &authenticatedConn{Conn: tls.Server(conn, l.server.tls), server: l.server}, nil
}

// authenticatedConn is a connection that delivers data only after its caller has
// proved who it is.
type authenticatedConn struct {
	*tls.Conn
	server *Server
	once   sync.Once
	name   string // of the caller
	err    error  // of the authentication
}

// Read implements net.Conn.
func (c *authenticatedConn) Read(p []byte) (int, error) {
	c.once.Do(c.authenticate)
	if c.err != nil {
		return 0, c.err
	}
	return c.Conn.Read(p)
}

func (c *authenticatedConn) authenticate() {
	ctx, cancel := context.WithTimeout(context.Background(), authenticationTimeout)
	defer cancel()
	if c.err = c.HandshakeContext(ctx); c.err == nil {
		c.err = c.SetDeadline(time.Now().Add(authenticationTimeout))
	}
	if c.err == nil {
		c.name, c.err = authenticateCaller(c.Conn, c.ConnectionState(), c.server.o.Key)
	}
	if c.err == nil {
		c.err = c.SetDeadline(time.Time{})
	}
	if errors.Is(c.err, ErrNotAuthenticated) {
		c.server.o.Log.Warn("refused a caller", "address", c.RemoteAddr().String(), "err", c.err)
	}
}

// callerKey is the key of the connection in the context of a request.
type callerKey struct{}

func callerOf(r *http.Request) string {
	conn, ok := r.Context().Value(callerKey{}).(*authenticatedConn)
	if !ok {
		return ""
	}
	return conn.name
}

func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/next", forward(s, func(ctx context.Context, who string, r TaskRequest) (Assignment, error) {
		return answerIf(r.Container == who, func() (Assignment, error) { return s.o.Link.Next(ctx, r) })
	}))
	mux.HandleFunc("POST /v1/report", forward(s, func(ctx context.Context, who string, p Progress) (Instruction, error) {
		return answerIf(p.Container == who, func() (Instruction, error) { return s.o.Link.Report(ctx, p) })
	}))
	mux.HandleFunc("POST /v1/sealed", forward(s, func(ctx context.Context, who string, u SealedUnit) (Verdict, error) {
		return answerIf(u.Container == who, func() (Verdict, error) { return s.o.Link.Sealed(ctx, u) })
	}))
	mux.HandleFunc("POST /v1/done", forward(s, func(ctx context.Context, who string, e AttemptEnd) (Instruction, error) {
		return answerIf(e.Container == who, func() (Instruction, error) { return s.o.Link.Done(ctx, e) })
	}))
	mux.HandleFunc("GET /v1/tokens", func(w http.ResponseWriter, r *http.Request) {
		if callerOf(r) == ClientName || s.o.Tokens == nil {
			http.Error(w, "for containers only", http.StatusForbidden)
			return
		}
		s.write(w, s.o.Tokens())
	})
	mux.HandleFunc("GET /v1/status", func(w http.ResponseWriter, r *http.Request) {
		if callerOf(r) != ClientName {
			http.Error(w, "for clients only", http.StatusForbidden)
			return
		}
		s.write(w, s.o.Status())
	})
	return mux
}

// errOtherContainer says that a message names another container than its sender.
var errOtherContainer = errors.New("the message names another container than the one that sent it")

func answerIf[T any](own bool, call func() (T, error)) (T, error) {
	if own {
		return call()
	}
	var zero T
	return zero, errOtherContainer
}

// forward decodes a call, makes it and encodes the answer.
func forward[Q, A any](s *Server, call func(ctx context.Context, who string, q Q) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var q Q
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBodyBytes)).Decode(&q); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		a, err := call(r.Context(), callerOf(r), q)
		switch {
		case errors.Is(err, errOtherContainer):
			http.Error(w, err.Error(), http.StatusForbidden)
		case errors.Is(err, ErrClosed):
			http.Error(w, err.Error(), http.StatusGone)
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			s.write(w, a)
		}
	}
}

func (s *Server) write(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	if s.o.Tokens != nil {
		w.Header().Set(tokensHeader, versionOf(s.o.Tokens()))
	}
	if err := json.NewEncoder(w).Encode(v); err != nil {
		s.o.Log.Debug("answer a call", "err", err) // the caller is gone
	}
}
