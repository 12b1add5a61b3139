package hiveserver

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"time"

	tcli "github.com/beltran/gohive/v2/hiveserver"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// Options say how to reach HiveServer2.
type Options struct {
	// URL names the servers.
	URL *URL
	// User and Password override those of the URL.
	User     string
	Password plugins.Secret
	// DefaultUser acts if neither User nor the URL names one.
	DefaultUser string
	// Identity has the tickets or tokens of the process; nil on a cluster without Kerberos.
	Identity *login.Identity
	// DefaultPrincipal is that of the site's servers. With an Identity, it means Kerberos if nothing else names a login.
	DefaultPrincipal string
	// Trust returns the TLS settings for a truststore, whose name may be empty. It is required for a server with TLS.
	Trust func(file, password string) (*tls.Config, error)
	// ConnectTimeout limits connecting and logging in to one server; default 30 s.
	ConnectTimeout time.Duration
}

const (
	defaultConnectTimeout = 30 * time.Second
	// callTimeout limits each call that does not compile or compute. A busy server needs long for a new session.
	callTimeout = 5 * time.Minute
	// cleanupTimeout limits the calls that end a statement or session.
	cleanupTimeout = 15 * time.Second
)

// Session is a session of one server. It is not safe for concurrent use.
type Session struct {
	server    *server
	transport transport
	client    *tcli.TCLIServiceClient
	handle    *tcli.TSessionHandle // nil after Close
}

// Open opens a session at the first server that accepts it. The caller closes the session.
func Open(ctx context.Context, o Options) (*Session, error) {
	return firstOf(ctx, o, func(v *server) (*Session, error) { return v.open(ctx) })
}

func (v *server) open(ctx context.Context) (*Session, error) {
	if err := v.prepare(); err != nil {
		return nil, err
	}
	s := &Session{server: v, transport: &binaryTransport{server: v}}
	if v.settings.isHTTP() {
		s.transport = newHTTPTransport(v)
	}
	s.client = tcli.NewTCLIServiceClient(&caller{transport: s.transport})
	request := &tcli.TOpenSessionReq{ClientProtocol: tcli.TProtocolVersion_HIVE_CLI_SERVICE_PROTOCOL_V7, // of Hive 1.1; a server refuses a version that it does not know
		Configuration: map[string]string{"use:database": v.URL.Database}}
	for key, value := range v.URL.conf {
		request.Configuration["set:hiveconf:"+key] = value
	}
	for key, value := range v.URL.variables {
		request.Configuration["set:hivevar:"+key] = value
	}
	if user := v.proxyUser(); user != "" {
		request.Configuration[keyProxyUser] = user
	}
	if v.auth == authNoSASL {
		request.Username = new(v.user())
	}
	ctx, cancel := within(ctx, callTimeout)
	defer cancel()
	opened, err := checked(s.client.OpenSession(ctx, request))
	if err == nil && opened.SessionHandle == nil {
		err = errors.New("the answer has no session")
	}
	if err != nil {
		s.transport.close()
		return nil, v.explain(err)
	}
	s.handle = opened.SessionHandle
	return s, nil
}

func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer for %s: %w", limit, context.DeadlineExceeded))
}

// Address returns host:port of the server.
func (s *Session) Address() string { return s.server.address }

// ByIdentity reports whether the login was by ticket or token. Processes on YARN then need a token.
func (s *Session) ByIdentity() bool { return s.server.login != nil }

// Version returns the server's release, such as "3.1.3000.7.1.7.0-551".
func (s *Session) Version(ctx context.Context) (string, error) {
	ctx, cancel := within(ctx, callTimeout)
	defer cancel()
	info, err := checked(s.client.GetInfo(ctx, &tcli.TGetInfoReq{SessionHandle: s.handle, InfoType: tcli.TGetInfoType_CLI_DBMS_VER}))
	if err != nil {
		return "", s.failed(err)
	}
	return info.InfoValue.GetStringValue(), nil
}

// ApplyCreateSetting lets CREATE TABLE make the kind of table that hiveCreateAsExternalLegacy of the URL asks for. It is for
// sessions with the statements of a user: weft's own tables must not change their kind.
func (s *Session) ApplyCreateSetting(ctx context.Context) error {
	value, isSet := s.server.settings[keyLegacyCreate]
	if !isSet {
		return nil
	}
	_, err := s.Exec(ctx, fmt.Sprint("SET hive.create.as.external.legacy=", strings.EqualFold(value, "true")))
	if refused := new(Error); errors.As(err, &refused) && strings.Contains(refused.Message, "does not exist") { // the words of HiveServer2
		return nil // the driver of such a release ignores the setting, too
	}
	return err
}

func (s *Session) failed(err error) error { return classified("HiveServer2 "+s.server.address, err) }

// Close ends the session, which drops its temporary tables. It may be called twice.
func (s *Session) Close() error {
	if s.handle == nil {
		return nil
	}
	ctx, cancel := within(context.Background(), cleanupTimeout)
	defer cancel()
	_, err := checked(s.client.CloseSession(ctx, &tcli.TCloseSessionReq{SessionHandle: s.handle}))
	s.handle = nil
	s.transport.close()
	return s.failed(err)
}
