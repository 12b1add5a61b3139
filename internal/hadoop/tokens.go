package hadoop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Tokens are the delegation tokens of a run. The zero value has none.
type Tokens struct {
	// Borrowed is true if the tokens came from another process, which may need them after the run.
	Borrowed bool

	tokens []token.Entry
}

// Credentials returns a new set with the tokens.
func (t Tokens) Credentials() *token.Credentials {
	return &token.Credentials{Tokens: slices.Clone(t.tokens)}
}

// End returns the earliest time at which a token reaches its maximum lifetime, and its service. The time is zero if no token
// expires.
func (t Tokens) End() (end time.Time, service string) { return EndOf(t.tokens) }

// EndOf is Tokens.End for the tokens that a process has got.
func EndOf(tokens []token.Entry) (end time.Time, service string) {
	for _, e := range tokens {
		id, err := e.Token.Delegation()
		if err == nil && id.MaxDate.Unix() > 0 && (end.IsZero() || id.MaxDate.Before(end)) {
			end, service = id.MaxDate, e.Token.Service
		}
	}
	return end, service
}

// Location is a service that a job uses, with the job's settings for it. URI is a file system (hdfs://ns1, viewfs://c1), a Hive metastore
// (thrift://hms1:9083,hms2:9083), the metastore of the site (thrift://), HBaseLocation, or the URI
// of a HiveServerLocation, which may hold a password.
type Location struct {
	URI      string
	Settings map[string]string

	needed bool // see FileSystems.Needed
}

// OmitYARN says that the run is not on YARN. It needs no token of a ResourceManager, and its user is the renewer of the others.
// Call it before the cluster is used.
func (c *Cluster) OmitYARN() { c.omitsYARN = true }

// Issuers returns the services whose tokens a run needs: YARN, the default file system and those that the job names. It
// returns none on a cluster without Kerberos.
func (c *Cluster) Issuers(ctx context.Context, named ...Location) ([]login.Issuer, error) {
	if c.identity == nil {
		return nil, nil
	}
	var all []login.Issuer
	if !c.omitsYARN {
		service, err := login.ManagerService(c.Conf)
		if err != nil {
			return nil, err
		}
		all = append(all, yarnTokens{cluster: c, service: service})
	}
	add := func(i login.Issuer) {
		if !slices.ContainsFunc(all, func(have login.Issuer) bool { return have.Service() == i.Service() }) {
			all = append(all, i)
		}
	}
	for _, l := range append([]Location{{URI: c.Conf.DefaultFS()}}, named...) {
		if l.URI == HBaseLocation {
			i, secured, err := c.hbase(ctx, l.Settings)
			if err != nil {
				return nil, err
			}
			if secured {
				add(i)
			}
			continue
		}
		if strings.HasPrefix(l.URI, serverPrefix) {
			if i, ok := c.hiveServer(l); ok {
				add(i)
			}
			continue
		}
		if uris, ok := strings.CutPrefix(l.URI, "thrift://"); ok {
			i, secured, err := c.metastore(uris, l.Settings)
			if err != nil {
				return nil, err
			}
			if secured {
				add(i)
			}
			continue
		}
		issuers, err := c.fileIssuers(l)
		if err != nil {
			return nil, err
		}
		for _, i := range issuers {
			add(i)
		}
	}
	return all, nil
}

// DelegationTokens gets tokens of all issuers. The ResourceManager renews them while the application lives. A process that has
// only tokens itself passes them on.
func (c *Cluster) DelegationTokens(ctx context.Context, issuers []login.Issuer) (Tokens, error) {
	if c.identity == nil {
		return Tokens{}, nil
	}
	if given := c.identity.Tokens(); given != nil {
		for _, i := range issuers {
			if _, err := c.identity.Token(i.Kind(), i.Name(), i.Service()); err != nil && optionalFor(i) == "" { // says which one is missing
				return Tokens{}, err
			}
		}
		return Tokens{Borrowed: true, tokens: given.Without(token.KindAMRM).Tokens}, nil
	}
	renewer, err := c.renewer()
	if err != nil {
		return Tokens{}, err
	}
	all := &token.Credentials{}
	for _, i := range issuers {
		t, err := i.Fetch(ctx, renewer)
		if err != nil && optionalFor(i) != "" && ctx.Err() == nil {
			cmp.Or(c.log, slog.Default()).Warn("no token: the run cannot use "+optionalFor(i), "service", i.Name(), "err", err)
			continue
		}
		if err != nil {
			return Tokens{}, fmt.Errorf("get a token for %s: %w", i.Name(), err)
		}
		if !t.IsZero() {
			all.Add(t.Service, t)
		}
	}
	return Tokens{tokens: all.Tokens}, nil
}

// RenewOnce renews the tokens of HDFS, and returns when the first of them ends unless it is renewed again; zero if that is unknown.
// A NameNode renews a token only for a Kerberos login, so a master without YARN and without a keytab cannot do it.
func (t Tokens) RenewOnce(ctx context.Context, issuers []login.Issuer) (end time.Time, service string) {
	end, service = t.End()
	for _, i := range issuers {
		n := slices.IndexFunc(t.tokens, func(e token.Entry) bool { return e.Token.Service == i.Service() })
		if n < 0 || t.Borrowed || i.Kind() != token.KindHDFSDelegation {
			continue
		}
		if until, err := i.Renew(ctx, t.tokens[n].Token); err == nil && until.Before(end) {
			end, service = until, i.Service()
		}
	}
	return end, service
}

// optionalFor says what needs the token of an issuer, if a run may start without it. Only files in encryption zones need
// the KMS, and the check of such a target fails without it.
func optionalFor(i login.Issuer) string {
	if server, ok := i.(hiveServerTokens); ok && !server.needed {
		return "HiveServer2"
	}
	if n, ok := i.(hdfsTokens); ok && n.isMounted {
		return "its mount points"
	}
	if i.Kind() == token.KindKMSDelegation {
		return "files in encryption zones"
	}
	return ""
}

// renewer returns the principal of the first ResourceManager; all of them have the same short name. Without YARN it is the user's.
func (c *Cluster) renewer() (string, error) {
	if c.omitsYARN {
		return c.identity.Kerberos().Principal(), nil
	}
	const key = "yarn.resourcemanager.principal"
	principal := c.Conf.String(key, "")
	if principal == "" {
		return "", &krb.Error{Text: key + " is not set, so the tokens of the run have no renewer", Hint: "use the site files of the cluster"}
	}
	addresses, err := c.Conf.ResourceManagers(hadoopconf.Client)
	if err != nil {
		return "", err
	}
	host, _, err := net.SplitHostPort(addresses[0])
	if err != nil {
		return "", err
	}
	return strings.Replace(principal, "/_HOST", "/"+strings.ToLower(host), 1), nil
}

// hdfsTokens issues the tokens of one HDFS.
type hdfsTokens struct {
	cluster            *Cluster
	conf               *hadoopconf.Conf
	authority, service string
	isMounted          bool // it is in a mount table, so the run may not need it
}

var _ login.Issuer = hdfsTokens{}

// Name implements login.Issuer.
func (n hdfsTokens) Name() string { return "hdfs://" + n.authority }

// Kind implements login.Issuer.
func (n hdfsTokens) Kind() string { return token.KindHDFSDelegation }

// Service implements login.Issuer.
func (n hdfsTokens) Service() string { return n.service }

// Fetch implements login.Issuer.
func (n hdfsTokens) Fetch(ctx context.Context, renewer string) (t token.Token, err error) {
	err = n.withClient(func(fs *hdfs.FS) (err error) {
		t, err = fs.DelegationToken(ctx, renewer)
		return err
	})
	return t, err
}

// Renew implements login.Issuer.
func (n hdfsTokens) Renew(ctx context.Context, t token.Token) (until time.Time, err error) {
	err = n.withClient(func(fs *hdfs.FS) (err error) {
		until, err = fs.RenewDelegationToken(ctx, t)
		return err
	})
	return until, err
}

func (n hdfsTokens) withClient(call func(*hdfs.FS) error) error {
	fs, err := hdfs.New(n.conf, n.authority, n.cluster.hdfsOptions())
	if err != nil {
		return err
	}
	return errors.Join(call(fs), fs.Close())
}

// yarnTokens issues the tokens of the ResourceManagers.
type yarnTokens struct {
	cluster *Cluster
	service string
}

var _ login.Issuer = yarnTokens{}

// Name implements login.Issuer.
func (m yarnTokens) Name() string { return "YARN" }

// Kind implements login.Issuer.
func (m yarnTokens) Kind() string { return token.KindRMDelegation }

// Service implements login.Issuer.
func (m yarnTokens) Service() string { return m.service }

// Fetch implements login.Issuer.
func (m yarnTokens) Fetch(ctx context.Context, renewer string) (t token.Token, err error) {
	err = m.withClient(func(client *rm.Client) (err error) {
		t, err = client.DelegationToken(ctx, renewer)
		t.Service = m.service
		return err
	})
	return t, err
}

// Renew implements login.Issuer.
func (m yarnTokens) Renew(ctx context.Context, t token.Token) (until time.Time, err error) {
	err = m.withClient(func(client *rm.Client) (err error) {
		until, err = client.RenewDelegationToken(ctx, t)
		return err
	})
	return until, err
}

func (m yarnTokens) withClient(call func(*rm.Client) error) error {
	client, err := m.cluster.RM()
	if err != nil {
		return err
	}
	return errors.Join(call(client), client.Close())
}
