package hadoop

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// The settings of hive-site.xml that a client of the metastore needs. The file has others that must not
// leave the machine, such as the password of the metastore's database.
const (
	metastoreURIs       = "hive.metastore.uris"
	metastoreSASL       = "hive.metastore.sasl.enabled"
	metastoreTLS        = "hive.metastore.use.SSL"
	metastoreTruststore = "hive.metastore.truststore.path"

	metastoreCallTimeout    = "hive.metastore.client.socket.timeout"
	metastoreConnectTimeout = "hive.metastore.client.connection.timeout"
	metastoreConnectTries   = "hive.metastore.connect.retries"
	metastoreCallRetries    = "hive.metastore.failure.retries"
	metastoreRetryDelay     = "hive.metastore.client.connect.retry.delay"
)

// metastoreTrustPassword stays on this machine, see keepCertificates.
const metastoreTrustPassword = "hive.metastore.truststore.password"

// hiveKeys maps these settings to their names in Hive 3 and later.
var hiveKeys = map[string]string{
	metastoreURIs:                       "metastore.thrift.uris",
	metastoreSASL:                       "metastore.sasl.enabled",
	metastoreTLS:                        "metastore.use.SSL",
	metastoreTruststore:                 "metastore.truststore.path",
	metastoreCallTimeout:                "metastore.client.socket.timeout",
	metastoreConnectTimeout:             "metastore.client.connection.timeout",
	metastoreConnectTries:               "metastore.connect.retries",
	metastoreCallRetries:                "metastore.failure.retries",
	metastoreRetryDelay:                 "metastore.client.connect.retry.delay",
	serverPrincipal:                     serverPrincipal,
	"hive.metastore.kerberos.principal": "metastore.kerberos.principal",
	"hive.metastore.token.signature":    "metastore.token.signature",
}

// addHive adds these settings to conf, from the hive-site.xml in HIVE_CONF_DIR or beside Hadoop's files.
// Existing values win. It also adds those that change how Hive reads tables.
func addHive(conf *hadoopconf.Conf, lookup hadoopconf.LookupEnv) error {
	site, file, err := readSiteFile(lookup, "Hive", "HIVE_CONF_DIR", "hive-site.xml")
	if site == nil {
		return err
	}
	for key, newer := range hiveKeys {
		value, ok := site.Lookup(key)
		if !ok {
			value, ok = site.Lookup(newer)
		}
		if _, set := conf.Lookup(key); ok && !set {
			conf.Set(key, value, file)
		}
	}
	for _, key := range metastore.SiteKeys {
		if value, ok := site.Lookup(key); ok {
			conf.Set(key, value, file)
		}
	}
	if encrypted, _ := conf.Bool(metastoreTLS, false); encrypted { // metastoreOf reports a bad value
		keepCertificates(conf, conf.String(metastoreTruststore, ""), site.String(metastoreTrustPassword, site.String("metastore.truststore.password", "")))
	}
	return nil
}

// hive returns the settings of Hadoop and Hive.
func (f *FileSystems) hive() (*hadoopconf.Conf, error) {
	conf, err := f.hadoop()
	if err == nil {
		err = addHive(conf, f.lookup)
	}
	return conf, err
}

// MetastoreURIs returns hive.metastore.uris of the site; empty if there is none.
func (f *FileSystems) MetastoreURIs() (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	conf, err := f.hive()
	if err != nil {
		return "", err
	}
	return conf.String(metastoreURIs, ""), nil
}

// Metastore returns a client of a Hive metastore. uris has the form of hive.metastore.uris and defaults to that
// setting. settings are the job's Hadoop and Hive settings. The caller closes the client.
func (f *FileSystems) Metastore(uris string, settings map[string]string) (*metastore.Client, error) {
	f.mu.Lock()
	conf, err := f.hive()
	f.mu.Unlock()
	if err != nil {
		return nil, err
	}
	applyHadoopConfig(conf, settings)
	who, err := f.options.Login.For(conf)
	if err != nil {
		return nil, err
	}
	user := settings["hadoop.user.name"]
	if who == nil && user == "" {
		if user, err = hdfs.User(f.lookup); err != nil {
			return nil, err
		}
	}
	return openMetastore(conf, who, user, uris)
}

// openMetastore returns a client that logs in as who, or without Kerberos as user.
func openMetastore(conf *hadoopconf.Conf, who *login.Identity, user, uris string) (*metastore.Client, error) {
	o, secured, err := metastoreOf(conf, uris)
	if err != nil {
		return nil, err
	}
	o.User, o.Site = user, map[string]string{}
	for _, key := range metastore.SiteKeys {
		o.Site[key] = conf.String(key, "")
	}
	if !secured {
		return metastore.New(o)
	}
	if who == nil {
		return nil, &krb.Error{Text: fmt.Sprintf("%s: the metastore requires Kerberos (%s), and hadoop.security.authentication is not kerberos", conf.Origin(metastoreSASL), metastoreSASL),
			Hint: "use the site files of the cluster"}
	}
	how, err := who.Metastore(conf, o.URIs)
	if err != nil {
		return nil, err
	}
	o.User, o.Secure = who.User(), thrift.SASL(how.Login)
	if who.RealUser() != "" {
		o.Secure = actAs(how, o.TLS, who.User())
	}
	return metastore.New(o)
}

// metastoreOf returns the addresses and the TLS of a metastore, and whether it requires Kerberos. It may change conf.
func metastoreOf(conf *hadoopconf.Conf, uris string) (o metastore.Options, secured bool, err error) {
	if uris == "" {
		uris = conf.String(metastoreURIs, "")
	}
	if o.URIs, err = metastore.ParseURIs(uris); err != nil {
		return o, false, err
	}
	if len(o.URIs) == 0 {
		return o, false, fmt.Errorf("%s is not set: HIVE_CONF_DIR names the folder of hive-site.xml", metastoreURIs)
	}
	if err := setMetastoreLimits(conf, &o); err != nil {
		return o, false, err
	}
	encrypted, tlsErr := conf.Bool(metastoreTLS, false)
	secured, err = conf.Bool(metastoreSASL, false)
	if err := errors.Join(tlsErr, err); err != nil || !encrypted {
		return o, secured, err
	}
	conf.Set("hadoop.rpc.protection", "authentication,integrity,privacy", metastoreTLS) // with TLS, newer servers offer only the first
	if o.TLS, err = trust(conf, conf.String(metastoreTruststore, ""), conf.String(metastoreTrustPassword, "")); err != nil {
		return o, false, fmt.Errorf("%s: %w", metastoreTruststore, err)
	}
	return o, secured, nil
}

// setMetastoreLimits takes the timeouts and retries from the site. A bare number means seconds, as in Hive.
// Without the settings a call is tried once at each server, because a run repeats its steps itself.
func setMetastoreLimits(conf *hadoopconf.Conf, o *metastore.Options) error {
	var errs [5]error
	var connectTries int
	o.CallTimeout, errs[0] = conf.Duration(metastoreCallTimeout, 0, time.Second)
	o.ConnectTimeout, errs[1] = conf.Duration(metastoreConnectTimeout, 0, time.Second)
	o.RetryDelay, errs[2] = conf.Duration(metastoreRetryDelay, time.Second, time.Second)
	o.Retries, errs[3] = conf.Int(metastoreCallRetries, 0)
	connectTries, errs[4] = conf.Int(metastoreConnectTries, 1)
	o.Retries = max(o.Retries, connectTries-1)
	return errors.Join(errs[:]...)
}

// actAs logs in as a proxy user. The metastore accepts only a token for that, so actAs first fetches one from the
// same server over a second connection.
func actAs(how *login.Hive, encrypted *tls.Config, user string) thrift.Secure {
	return func(ctx context.Context, conn net.Conn, host string) (net.Conn, error) {
		itself := func(ctx context.Context, _ string) (sasl.Mechanism, sasl.Offer, error) { return how.Login(ctx, host) }
		o := metastore.Options{URIs: []string{conn.RemoteAddr().String()}, Secure: thrift.SASL(itself), TLS: encrypted.Clone()}
		if o.TLS != nil {
			o.TLS.ServerName = host
		}
		client, err := metastore.New(o)
		if err != nil {
			return nil, err
		}
		defer client.Close() // only the answer counts
		t, err := client.DelegationToken(ctx, user, user)
		if err != nil {
			return nil, err
		}
		return thrift.SASL(func(context.Context, string) (sasl.Mechanism, sasl.Offer, error) {
			mechanism, service := how.ByToken(t)
			return mechanism, service, nil
		})(ctx, conn, host)
	}
}

// metastoreTokens issues the tokens of a Hive metastore.
type metastoreTokens struct {
	options metastore.Options
	service string
	user    string
}

var _ login.Issuer = metastoreTokens{}

// metastore returns the issuer of a metastore; secured is false if it needs no tokens.
func (c *Cluster) metastore(uris string, settings map[string]string) (i metastoreTokens, secured bool, err error) {
	conf := applyHadoopConfig(c.Conf.Clone(), settings)
	o, secured, err := metastoreOf(conf, uris)
	if err != nil || !secured {
		return i, false, err
	}
	how, err := c.identity.Metastore(conf, o.URIs)
	if err != nil {
		return i, true, err
	}
	o.Secure = thrift.SASL(how.Login)
	return metastoreTokens{options: o, service: login.MetastoreService(conf, o.URIs), user: c.User}, true, nil
}

// Name implements login.Issuer.
func (m metastoreTokens) Name() string { return "thrift://" + strings.Join(m.options.URIs, ",") }

// Kind implements login.Issuer.
func (m metastoreTokens) Kind() string { return token.KindHiveDelegation }

// Service implements login.Issuer.
func (m metastoreTokens) Service() string { return m.service }

// Fetch implements login.Issuer. YARN cannot renew these tokens, so the user is the renewer, with a ticket or the token
// itself.
func (m metastoreTokens) Fetch(ctx context.Context, _ string) (t token.Token, err error) {
	err = m.withClient(func(client *metastore.Client) (err error) {
		t, err = client.DelegationToken(ctx, m.user, m.user)
		t.Service = strings.Join(m.options.URIs, ",")
		return err
	})
	return t, err
}

// Renew implements login.Issuer.
func (m metastoreTokens) Renew(ctx context.Context, t token.Token) (until time.Time, err error) {
	err = m.withClient(func(client *metastore.Client) (err error) {
		until, err = client.RenewToken(ctx, t)
		return err
	})
	return until, err
}

func (m metastoreTokens) withClient(call func(*metastore.Client) error) error {
	client, err := metastore.New(m.options)
	if err != nil {
		return err
	}
	return errors.Join(call(client), client.Close())
}
