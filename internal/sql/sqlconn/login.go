package sqlconn

import (
	"cmp"
	"context"
	"crypto/tls"
	"time"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Login holds one server address with its credentials and timeouts.
type Login struct {
	Address  string // host:port, or a file
	Route    Route
	User     string
	Password plugins.Secret
	Database string
	TLS      *tls.Config // nil for none
	// AllowPlaintext allows a server without TLS.
	AllowPlaintext bool
	// TLSFrom is the setting of psql or mysql that demands TLS; empty if the job itself decides.
	TLSFrom string
	// ConnectTimeout is for connecting and logging in.
	ConnectTimeout time.Duration
	// QueryTimeout limits the wait for the first row, and each catalog query.
	QueryTimeout time.Duration
	// IdleTimeout is for silence within a result.
	IdleTimeout time.Duration
}

// Login completes one address of an endpoint's target. It reads the files of TLS.
func (s *Servers) Login(system System, e Endpoint, t Target, address string) (Login, error) {
	security := s.TLS
	if system.IsFile {
		security = tlsconfig.TLS{Mode: tlsconfig.Off}
	}
	config, err := security.Config(address)
	if err != nil {
		return Login{}, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "read tls settings", Err: err}
	}
	query := seconds(s.QueryTimeOut, 1000)
	connect := system.Timeout(t, "connecttimeout", s.ConnectTimeout, 10)
	return Login{Address: address, User: e.User, Password: e.Password, Database: t.Database,
		TLS: config, AllowPlaintext: security.Mode == tlsconfig.Preferred, TLSFrom: security.ModeFrom, QueryTimeout: query, IdleTimeout: query,
		ConnectTimeout: connect, Route: Route{s.SSH.jumpHost(connect), s.SSH.address()}}, nil
}

// ExplainTLS gets the error of a server without TLS. It adds a hint if the demand is not in the job, where the user would look.
func (l Login) ExplainTLS(err error) error {
	if l.TLSFrom == "" {
		return err
	}
	hint := remedy.Hint("%s demands TLS. Turn on TLS 1.2 in the server; or change that setting, and %s", l.TLSFrom, remedy.NewRun)
	return Fatal("", plugins.ReasonConfig, hint, "%w", err)
}

// Timeout returns the timeout from a URL parameter, or else setting in seconds. If setting is 0, it
// uses fallback.
func (s System) Timeout(t Target, parameter string, setting, fallback int) time.Duration {
	if d, err := time.ParseDuration(t.Parameters[parameter] + s.TimeoutUnit); err == nil && d > 0 {
		return d
	}
	return seconds(setting, fallback)
}

func seconds(value, fallback int) time.Duration {
	return time.Duration(cmp.Or(value, fallback)) * time.Second
}

// Connect dials the addresses of an endpoint in order until one succeeds. Otherwise it returns the
// error of the first, the preferred address.
func Connect[T any](ctx context.Context, e Endpoint, dial func(t Target, address string) (T, error)) (T, error) {
	var none T
	var first error
	for _, t := range e.Targets {
		for _, address := range t.Addresses {
			got, err := dial(t, address)
			if err == nil {
				return got, nil
			}
			if first == nil {
				first = err
			}
			if ctx.Err() != nil {
				return none, first
			}
		}
	}
	return none, first
}
