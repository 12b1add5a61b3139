package hiveserver

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// server is one HiveServer2 and the settings of its connections.
type server struct {
	Options
	address  string
	settings settings // of the URL, and those that the server publishes
	offered  string   // hive.server2.authentication in upper case, if the server publishes it

	// set by prepare
	auth      string
	principal string
	login     *login.Hive // nil unless the login is by ticket or token
	tls       *tls.Config // nil without TLS
}

// firstOf calls use with one server after the other until it succeeds. If all fail, the error has the class of a
// failure that may pass, if there is one.
func firstOf[T any](ctx context.Context, o Options, use func(*server) (T, error)) (none T, err error) {
	o.ConnectTimeout = cmp.Or(o.ConnectTimeout, defaultConnectTimeout)
	op := "connect to " + o.URL.String()
	servers, err := serversOf(ctx, o)
	if err != nil {
		return none, fault.Connecting(classified(op, err))
	}
	var failures []error
	for _, v := range servers {
		result, err := use(v)
		if err == nil {
			return result, nil
		}
		err = classified(v.address, err)
		if v.auth == authPlain && plugins.ReasonOf(err) == plugins.ReasonAuth { // more tries could lock the account
			return none, fault.Connecting(classified(op, err))
		}
		if failures = append(failures, err); ctx.Err() != nil {
			break
		}
	}
	slices.SortStableFunc(failures, func(a, b error) int { return cmp.Compare(rank(a), rank(b)) })
	return none, fault.Connecting(classified(op, errors.Join(failures...)))
}

func rank(err error) int {
	if plugins.ClassOf(err) == plugins.Transient {
		return 0
	}
	return 1
}

func serversOf(ctx context.Context, o Options) ([]*server, error) {
	if o.URL.settings[keyDiscovery] == "zookeeper" {
		return discover(ctx, o)
	}
	port := "10000"
	if o.URL.settings.isHTTP() {
		port = "10001"
	}
	var servers []*server
	for _, host := range o.URL.hosts {
		servers = append(servers, &server{Options: o, address: withPort(host, port), settings: o.URL.settings})
	}
	return servers, nil
}

func (v *server) host() string {
	host, _, _ := net.SplitHostPort(v.address) // a bad address fails when it is dialled
	return host
}

func (v *server) user() string {
	return cmp.Or(v.User, v.settings[keyUser], v.DefaultUser, "anonymous")
}

func (v *server) hasPassword() bool { return !v.Password.Empty() || v.settings[keyPassword] != "" }

// password is never empty, because the server refuses that even if it checks no passwords.
func (v *server) password() string {
	return cmp.Or(v.Password.Reveal(), v.settings[keyPassword], "anonymous")
}

// proxyUser is the user as whom the session acts; empty for the one who logs in.
func (v *server) proxyUser() string {
	if v.login != nil && v.Identity.RealUser() != "" {
		return cmp.Or(v.settings[keyProxyUser], v.Identity.User())
	}
	return v.settings[keyProxyUser]
}

// chooseAuth returns how to log in. The URL decides first, as in Hive's driver: a principal means Kerberos even if
// there is a password. Then comes what the server publishes, and then the site.
func (v *server) chooseAuth() string {
	own := v.URL.settings
	switch auth := own[keyAuth]; {
	case auth == authNoSASL || auth == authToken:
		return auth
	case own[keyPrincipal] != "":
		return authKerberos
	case auth != "":
		return auth
	case own[keyService] != "", v.offered == "KERBEROS":
		return authKerberos
	case v.offered == "NOSASL":
		return authNoSASL
	case !v.hasPassword() && v.offered != "NONE" && v.Identity != nil && cmp.Or(v.settings[keyPrincipal], v.DefaultPrincipal) != "":
		return authKerberos
	}
	return authPlain
}

// prepare settles the login and TLS.
func (v *server) prepare() (err error) {
	if v.settings[keyTLS] == "true" {
		if v.tls, err = v.Trust(v.URL.Truststore()); err != nil {
			return misconfigured("correct sslTrustStore or trustStorePassword in the URL", err)
		}
	}
	if v.auth = v.chooseAuth(); v.auth != authKerberos && v.auth != authToken {
		return nil
	}
	if v.Identity == nil {
		return misconfigured("set HADOOP_CONF_DIR to the site files of the cluster, or set that key in hadoopConfig",
			errors.New("the login needs Kerberos, and hadoop.security.authentication is not kerberos"))
	}
	v.principal = cmp.Or(v.settings[keyPrincipal], v.DefaultPrincipal, "hive/_HOST")
	if v.URL.settings[keyPrincipal] == "" && v.settings[keyService]+v.settings[keyHost] != "" {
		v.principal = cmp.Or(v.settings[keyService], "hive") + "/" + cmp.Or(v.settings[keyHost], "_HOST")
	}
	qops, err := sasl.ParseQOPs(cmp.Or(v.settings[keyQOP], "privacy,integrity,authentication"))
	v.login = v.Identity.HiveServer(v.URL.String(), v.URL.TokenService(), v.principal, qops)
	return err
}

// explain adds to the failure of a new connection what the user can do.
func (v *server) explain(err error) error {
	const addPrincipal = "add ;principal=hive/_HOST@REALM to the URL"
	e := &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonAuth, Err: err}
	var refused *thrift.RefusedError
	var network *net.OpError
	switch isRefused := errors.As(err, &refused); {
	case isRefused && v.login == nil && strings.Contains(refused.Text, "Unsupported mechanism"):
		e.Hint = "the server requires Kerberos: " + addPrincipal
	case isRefused && v.login == nil:
		e.Err = fmt.Errorf("user %s: %w", v.user(), err)
		e.Hint, e.Advice = remedy.Hint("set username and %s in the job; for Kerberos %s",
			remedy.Password, addPrincipal).Fields()
	case isRefused && v.Identity.Kerberos() == nil: // a new token may be on its way
		e.Class, e.Hint = plugins.Transient, "a server forgets its tokens when it restarts, unless hive.cluster.delegation.token.store.class keeps them; resume the run"
	case isRefused:
		e.Hint = "check that the server uses Kerberos, and that its principal is " + v.principal
	case errors.Is(err, sasl.ErrNoMechanism) && v.settings[keyQOP] != "":
		e.Hint = "remove saslQop from the URL, so that the server chooses"
	case errors.Is(err, context.Canceled), errors.As(err, &network) && network.Op == "dial":
		return err
	default:
		if !errors.As(classified("", err), &e) || e.Hint != "" || errors.As(err, new(*Error)) {
			return err
		}
		e.Hint = fmt.Sprintf("weft used %s; the URL must agree with the server in ssl, transportMode and auth=noSasl", v.connectionSettings())
	}
	return e
}

// connectionSettings describes the transport and the login.
func (v *server) connectionSettings() string {
	parts := []string{"the transport " + cmp.Or(v.settings[keyTransport], "binary"), "no TLS", "the login " + v.auth}
	if v.tls != nil {
		parts[1] = "TLS"
	}
	return strings.Join(parts, ", ")
}
