package sqlserver

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"strings"

	"github.com/jcmturner/gofork/encoding/asn1"
	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/spnego"
	"github.com/microsoft/go-mssqldb/integratedauth"
	"github.com/microsoft/go-mssqldb/msdsn"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// The driver's own Kerberos refuses many krb5.conf files, keytabs and ticket caches that work with kinit. So weft gets the
// ticket, and the driver only sends it. authenticator names that way, and the parameter with the token.
const authenticator = "weft"

// errAuthenticator is the result of the registration, which must precede all connections.
var errAuthenticator = integratedauth.SetIntegratedAuthenticationProvider(authenticator,
	integratedauth.ProviderFunc(func(c msdsn.Config) (integratedauth.IntegratedAuthenticator, error) {
		return readyToken(c.Parameters[authenticator]), nil
	}))

// readyToken is a login of one step.
type readyToken []byte

func (t readyToken) InitialBytes() ([]byte, error)  { return t, nil }
func (readyToken) NextBytes([]byte) ([]byte, error) { return nil, nil }
func (readyToken) Free()                            {}

// useKerberos puts the token for one connection into config.
func (c connector) useKerberos(ctx context.Context, config *msdsn.Config) error {
	token, err := c.kerberosToken(ctx)
	var failed *krb.Error
	switch {
	case !errors.As(err, &failed):
		config.Parameters = map[string]string{"authenticator": authenticator, authenticator: string(token)}
		return cmp.Or(err, errAuthenticator)
	case failed.Temporary: // a *krb.Error would count as a fault of the Hadoop cluster
		return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: errors.New(failed.Text), Hint: failed.Hint}
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonAuth, Err: errors.New(failed.Text),
		Hint: failed.Hint + ". SQL Server needs a password, the property keytab or a ticket from kinit, and the server's name in serverSpn"}
}

// kerberosToken logs in with the password, else with the keytab, else with the ticket cache. It returns a token of SPNEGO.
func (c connector) kerberosToken(ctx context.Context) ([]byte, error) {
	p := c.target.Parameters
	o := krb.Options{Env: func(name string) (string, bool) {
		if name == "KRB5_CONFIG" && p["krb5conf"] != "" {
			return p["krb5conf"], true
		}
		return os.LookupEnv(name)
	}}
	if password := c.login.Password.Reveal(); c.login.User != "" && (password != "" || p["keytab"] != "") {
		o.Principal, o.Password, o.Keytab = c.login.User, password, p["keytab"]
		if !strings.Contains(o.Principal, "@") && p["realm"] != "" {
			o.Principal += "@" + p["realm"]
		}
	}
	login, err := krb.New(o)
	if err != nil {
		return nil, err
	}
	service, _, _ := strings.Cut(cmp.Or(p["serverspn"], "MSSQLSvc/"+c.login.Address), "@")
	ticket, err := login.Ticket(ctx, canonical(ctx, service))
	if err != nil {
		return nil, err
	}
	token, err := sasl.InitialToken(ticket)
	if err != nil {
		return nil, err
	}
	offer := spnego.SPNEGOToken{Init: true, NegTokenInit: spnego.NegTokenInit{MechTypes: []asn1.ObjectIdentifier{gssapi.OIDKRB5.OID()}, MechTokenBytes: token}}
	return offer.Marshal()
}

// canonical replaces an alias in MSSQLSvc/host:port by the name of the host, under which the service is registered.
func canonical(ctx context.Context, service string) string {
	name, address, _ := strings.Cut(service, "/")
	host, port, err := net.SplitHostPort(address)
	if err == nil {
		host, err = net.DefaultResolver.LookupCNAME(ctx, strings.ToLower(host))
	}
	if err != nil {
		return service
	}
	return name + "/" + net.JoinHostPort(strings.TrimSuffix(host, "."), port)
}
