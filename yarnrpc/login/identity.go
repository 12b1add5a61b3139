package login

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Identity is a user with credentials. It is safe for concurrent use.
type Identity struct {
	user     string
	realUser string     // principal that acts as user; empty if that is the user itself
	kerberos *krb.Login // nil if there are only tokens
	file     string     // of the tokens
	renewed  bool       // somebody replaces the tokens in time

	mu     sync.Mutex
	tokens *token.Credentials // nil with Kerberos; never changed, only replaced
}

// Auth makes the mechanisms of a new connection; see yarnrpc.Options.
type Auth = func(ctx context.Context, address string) ([]sasl.Mechanism, error)

// User is the short name, by which HDFS and YARN know the user.
func (i *Identity) User() string { return i.user }

// RealUser is the principal that acts as User; empty if nobody does. See yarnrpc.Options.
func (i *Identity) RealUser() string { return i.realUser }

// Kerberos is the login that gets tickets; nil if there are only tokens.
func (i *Identity) Kerberos() *krb.Login { return i.kerberos }

// Renewed reports whether the tokens are replaced before they expire. A refused token is then retried; see yarnrpc.Options.
func (i *Identity) Renewed() bool { return i.renewed }

// Tokens returns the newest tokens, or nil for a Kerberos login. The caller must not change them.
func (i *Identity) Tokens() *token.Credentials {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.tokens
}

func (i *Identity) replace(tokens *token.Credentials) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.tokens = tokens
}

// clockTolerance is the clock skew that Kerberos allows.
const clockTolerance = 5 * time.Minute

// Token returns the newest token of a kind for a service. what names the service in errors. Call it for each new connection.
func (i *Identity) Token(kind, what, service string) (token.Token, error) {
	tokens := i.Tokens()
	t, ok := find(tokens, kind, service)
	if !ok {
		return t, &krb.Error{Text: fmt.Sprintf("token file %s has no %s for %s (service %s), only: %s", i.file, kind, what, service, list(tokens)),
			Hint: "let what wrote the file get this token, too; or unset " + TokenFile + " and log in by Kerberos"}
	}
	if i.renewed {
		return t, nil // the next one is on its way
	}
	id, err := t.Delegation()
	if now := time.Now(); err == nil && id.MaxDate.Unix() > 0 && now.After(id.MaxDate.Add(clockTolerance)) {
		return t, &krb.Error{Text: fmt.Sprintf("the %s for %s in token file %s ended at %s; now it is %s", kind, what, i.file, formatTime(id.MaxDate), formatTime(now)),
			Hint: "start again what wrote the file, so that it gets new tokens; or unset " + TokenFile + " and log in by Kerberos"}
	}
	return t, nil
}

// formatTime formats a time for messages.
func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// String names the user and its source, for logs.
func (i *Identity) String() string {
	if i.kerberos != nil {
		return i.kerberos.String()
	}
	return i.user + " by token file " + i.file
}

// Keys of the services' principals.
const (
	namenodePrincipal = "dfs.namenode.kerberos.principal"
	managerPrincipal  = "yarn.resourcemanager.principal"
)

// Namenode authenticates to the NameNodes of an authority of hdfs://.
func (i *Identity) Namenode(conf *hadoopconf.Conf, authority string) (Auth, error) {
	if i.kerberos != nil {
		return i.ticket(conf, namenodePrincipal)
	}
	service, err := NamenodeService(conf, authority)
	if err != nil {
		return nil, err
	}
	return i.token(conf, token.KindHDFSDelegation, "hdfs://"+authority, service)
}

// ResourceManager authenticates to the ResourceManagers' port for clients.
func (i *Identity) ResourceManager(conf *hadoopconf.Conf) (Auth, error) {
	if i.kerberos != nil {
		return i.ticket(conf, managerPrincipal)
	}
	service, err := ManagerService(conf)
	if err != nil {
		return nil, err
	}
	return i.token(conf, token.KindRMDelegation, "YARN", service)
}

// ticket authenticates by Kerberos to the service whose principal the key names.
func (i *Identity) ticket(conf *hadoopconf.Conf, key string) (Auth, error) {
	qops, err := protection(conf)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, address string) ([]sasl.Mechanism, error) {
		return []sasl.Mechanism{sasl.NewKerberos(sasl.KerberosOptions{
			Ticket: func(service string) (*krb.Ticket, error) { return i.kerberos.Ticket(ctx, service) },
			Expect: func(service string) error {
				err := checkPrincipal(ctx, conf, key, address, service, i.kerberos.RealmOf(service))
				if err == nil || conf.String(key+".pattern", "") == "" {
					return err
				}
				// The pattern may require a realm that is known only from a ticket.
				if t, terr := i.kerberos.Ticket(ctx, service); terr == nil {
					return checkPrincipal(ctx, conf, key, address, service, t.Ticket.Realm)
				}
				return err
			},
			QOPs: qops,
		})}, nil
	}, nil
}

// token authenticates by the newest token of one service.
func (i *Identity) token(conf *hadoopconf.Conf, kind, what, service string) (Auth, error) {
	qops, err := protection(conf)
	if err != nil {
		return nil, err
	}
	if _, err := i.Token(kind, what, service); err != nil {
		return nil, err
	}
	return func(context.Context, string) ([]sasl.Mechanism, error) {
		t, err := i.Token(kind, what, service)
		if err != nil {
			return nil, err
		}
		return []sasl.Mechanism{sasl.NewToken(t, qops...)}, nil
	}, nil
}

// find returns the token of a kind for a service. With HA the service is a list of addresses, and one must match.
func find(c *token.Credentials, kind, service string) (token.Token, bool) {
	want := strings.Split(service, ",")
	for _, e := range c.Tokens {
		if e.Token.Kind != kind {
			continue
		}
		for have := range strings.SplitSeq(e.Token.Service, ",") {
			if slices.Contains(want, have) {
				return e.Token, true
			}
		}
	}
	return token.Token{}, false
}

func list(c *token.Credentials) string {
	var out []string
	for _, e := range c.Tokens {
		out = append(out, fmt.Sprintf("%s for %q", e.Token.Kind, e.Token.Service))
	}
	return strings.Join(out, ", ")
}

// NamenodeService is the service of delegation tokens for an authority of hdfs://: "ha-hdfs:" and the name of the
// nameservice, or the address of the only NameNode.
func NamenodeService(conf *hadoopconf.Conf, authority string) (string, error) {
	authority, err := conf.Authority(authority)
	if err != nil {
		return "", err
	}
	addresses, err := conf.Namenodes(authority)
	if err != nil {
		return "", err
	}
	if conf.IsLogical(authority) && (len(addresses) > 1 || conf.String("dfs.client.failover.proxy.provider."+authority, "") != "") {
		return "ha-hdfs:" + authority, nil
	}
	return serviceOf(conf, addresses[0])
}

// ManagerService is the service of delegation tokens for the ResourceManagers: the addresses of all.
func ManagerService(conf *hadoopconf.Conf) (string, error) {
	addresses, err := conf.ResourceManagers(hadoopconf.Client)
	if err != nil {
		return "", err
	}
	for n, a := range addresses {
		if addresses[n], err = serviceOf(conf, a); err != nil {
			return "", err
		}
	}
	return strings.Join(addresses, ","), nil
}

// serviceOf converts an address to a token service (SecurityUtil.buildTokenService). It uses the IP address unless
// hadoop.security.token.service.use_ip is false.
func serviceOf(conf *hadoopconf.Conf, address string) (string, error) {
	useIP, err := conf.Bool("hadoop.security.token.service.use_ip", true)
	if err != nil {
		return "", err
	}
	if !useIP {
		return strings.ToLower(address), nil
	}
	found, err := net.ResolveTCPAddr("tcp4", address)
	if err != nil {
		found, err = net.ResolveTCPAddr("tcp", address)
	}
	if err != nil {
		return "", fmt.Errorf("service of a token: %w", err)
	}
	return found.String(), nil
}
