package hiveserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	tcli "github.com/beltran/gohive/hiveserver"

	"github.com/weft-hadoop/weft/plugins"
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
	// ConnectTimeout limits connecting and logging in to one server; default 30 s.
	ConnectTimeout time.Duration
}

const (
	defaultConnectTimeout = 30 * time.Second
	// callTimeout limits each call that does not compile or compute. A busy server needs long for a new session.
	callTimeout = 5 * time.Minute
	// farewellTimeout limits the calls that end a statement or session.
	farewellTimeout = 15 * time.Second
)

// Session is a session of one server. It is not safe for concurrent use.
type Session struct {
	address string
	link    link
	client  *tcli.TCLIServiceClient
	handle  *tcli.TSessionHandle // nil after Close
}

// Open opens a session at the first server that answers. The caller closes it.
func Open(ctx context.Context, o Options) (*Session, error) {
	o.ConnectTimeout = cmp.Or(o.ConnectTimeout, defaultConnectTimeout)
	op := "connect to " + o.URL.String()
	var failures []error
	for _, host := range o.URL.hosts {
		at := &server{Options: o, address: withPort(host, "10000"), settings: o.URL.settings}
		s, err := at.open(ctx)
		if err == nil {
			return s, nil
		}
		failures = append(failures, err)
	}
	return nil, classified(op, errors.Join(failures...))
}

// server is one HiveServer2 and the way to it.
type server struct {
	Options
	address  string
	settings settings
}

func (v *server) user() string {
	return cmp.Or(v.User, v.settings[keyUser], v.DefaultUser, "anonymous")
}

// password is never empty, because the server refuses that even if it checks no passwords.
func (v *server) password() string {
	return cmp.Or(v.Password.Reveal(), v.settings[keyPassword], "anonymous")
}

func (v *server) open(ctx context.Context) (*Session, error) {
	s := &Session{address: v.address, link: &socketLink{server: v}}
	s.client = tcli.NewTCLIServiceClient(&caller{link: s.link})
	request := &tcli.TOpenSessionReq{ClientProtocol: tcli.TProtocolVersion_HIVE_CLI_SERVICE_PROTOCOL_V8, // of Hive 1.2; a server refuses a version that it does not know
		Configuration: map[string]string{"use:database": v.URL.Database}}
	for key, value := range v.URL.conf {
		request.Configuration["set:hiveconf:"+key] = value
	}
	for key, value := range v.URL.variables {
		request.Configuration["set:hivevar:"+key] = value
	}
	if user := v.settings[keyProxyUser]; user != "" {
		request.Configuration[keyProxyUser] = user
	}
	if v.settings.auth() == authNoSASL {
		request.Username = new(v.user())
	}
	ctx, cancel := within(ctx, callTimeout)
	defer cancel()
	opened, err := checked(s.client.OpenSession(ctx, request))
	if err == nil && opened.SessionHandle == nil {
		err = errors.New("the answer has no session")
	}
	if err != nil {
		s.link.close()
		return nil, fmt.Errorf("%s: %w", v.address, err)
	}
	s.handle = opened.SessionHandle
	return s, nil
}

func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("no answer for %s: %w", limit, context.DeadlineExceeded))
}

// Address returns host:port of the server.
func (s *Session) Address() string { return s.address }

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

func (s *Session) failed(err error) error { return classified("HiveServer2 "+s.address, err) }

// Close ends the session, which drops its temporary tables. It may be called twice.
func (s *Session) Close() error {
	if s.handle == nil {
		return nil
	}
	ctx, cancel := within(context.Background(), farewellTimeout)
	defer cancel()
	_, err := checked(s.client.CloseSession(ctx, &tcli.TCloseSessionReq{SessionHandle: s.handle}))
	s.handle = nil
	s.link.close()
	return s.failed(err)
}
