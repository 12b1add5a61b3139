package hadoop

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/internal/metastore"
	"github.com/weft-hadoop/weft/internal/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/retry"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// The settings of hive-site.xml that a client of the metastore needs. The file has others that must not
// leave the machine, such as the password of the metastore's database.
const (
	metastoreURIs = "hive.metastore.uris"
	metastoreSASL = "hive.metastore.sasl.enabled"
	metastoreTLS  = "hive.metastore.use.SSL"
)

// hiveKeys maps these settings to their names in Hive 3 and later.
var hiveKeys = map[string]string{
	metastoreURIs:                       "metastore.thrift.uris",
	metastoreSASL:                       "metastore.sasl.enabled",
	metastoreTLS:                        "metastore.use.SSL",
	"hive.metastore.kerberos.principal": "metastore.kerberos.principal",
	"hive.metastore.token.signature":    "metastore.token.signature",
}

// addHive adds these settings to conf, from the hive-site.xml in HIVE_CONF_DIR or beside Hadoop's files.
// Existing values win. It also adds those that change how Hive reads tables.
func addHive(conf *hadoopconf.Conf, lookup hadoopconf.LookupEnv) error {
	for _, name := range []string{"HIVE_CONF_DIR", "HADOOP_CONF_DIR", "YARN_CONF_DIR"} {
		dir, ok := lookup(name)
		if !ok || dir == "" {
			continue
		}
		site := hadoopconf.New(lookup)
		file := filepath.Join(dir, "hive-site.xml")
		err := site.AddFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("settings of Hive (%s): %w", name, err)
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
		return nil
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
	for key, value := range settings {
		conf.Set(key, value, "the job's hadoopConfig")
	}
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
	addresses, secured, err := metastoreOf(conf, uris)
	if err != nil {
		return nil, err
	}
	o := metastore.Options{URIs: addresses, User: user, Site: map[string]string{}}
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
	how, err := who.Metastore(conf, addresses)
	if err != nil {
		return nil, err
	}
	o.User, o.Secure = who.User(), thrift.SASL(how.Login)
	if who.RealUser() != "" {
		o.Secure = actAs(how, who.User())
	}
	return metastore.New(o)
}

// metastoreOf returns the addresses of a metastore, and whether it requires Kerberos.
func metastoreOf(conf *hadoopconf.Conf, uris string) (addresses []string, secured bool, err error) {
	if uris == "" {
		uris = conf.String(metastoreURIs, "")
	}
	addresses, err = metastore.ParseURIs(uris)
	if err != nil {
		return nil, false, err
	}
	if len(addresses) == 0 {
		return nil, false, fmt.Errorf("%s is not set: HIVE_CONF_DIR names the folder of hive-site.xml", metastoreURIs)
	}
	tls, tlsErr := conf.Bool(metastoreTLS, false)
	secured, err = conf.Bool(metastoreSASL, false)
	if err := errors.Join(tlsErr, err); err != nil {
		return nil, false, err
	}
	if tls {
		return nil, false, fmt.Errorf("%s: weft cannot use TLS to a metastore (%s)", conf.Origin(metastoreTLS), metastoreTLS)
	}
	return addresses, secured, nil
}

// actAs logs in as a proxy user. The metastore accepts only a token for that, so actAs first fetches one from the
// same server over a second connection.
func actAs(how *login.Metastore, user string) thrift.Secure {
	return func(ctx context.Context, conn net.Conn, host string) (net.Conn, error) {
		itself := func(ctx context.Context, _ string) (sasl.Mechanism, sasl.Offer, error) { return how.Login(ctx, host) }
		client, err := metastore.New(metastore.Options{URIs: []string{conn.RemoteAddr().String()}, Secure: thrift.SASL(itself)})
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
	how       *login.Metastore
	addresses []string
	service   string
	user      string
}

var _ login.Issuer = metastoreTokens{}

// metastore returns the issuer of a metastore; secured is false if it needs no tokens.
func (c *Cluster) metastore(uris string, settings map[string]string) (i metastoreTokens, secured bool, err error) {
	conf := c.Conf.Clone()
	for key, value := range settings {
		conf.Set(key, value, "the job's hadoopConfig")
	}
	addresses, secured, err := metastoreOf(conf, uris)
	if err != nil || !secured {
		return i, false, err
	}
	how, err := c.identity.Metastore(conf, addresses)
	return metastoreTokens{how: how, addresses: addresses, service: login.MetastoreService(conf, addresses), user: c.User}, true, err
}

// Name implements login.Issuer.
func (m metastoreTokens) Name() string { return "thrift://" + strings.Join(m.addresses, ",") }

// Kind implements login.Issuer.
func (m metastoreTokens) Kind() string { return token.KindHiveDelegation }

// Service implements login.Issuer.
func (m metastoreTokens) Service() string { return m.service }

// Fetch implements login.Issuer. YARN cannot renew these tokens, so the user is the renewer, with a ticket or the token
// itself.
func (m metastoreTokens) Fetch(ctx context.Context, _ string) (t token.Token, err error) {
	err = m.withClient(func(client *metastore.Client) (err error) {
		t, err = client.DelegationToken(ctx, m.user, m.user)
		t.Service = strings.Join(m.addresses, ",")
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
	client, err := metastore.New(metastore.Options{URIs: m.addresses, Secure: thrift.SASL(m.how.Login)})
	if err != nil {
		return err
	}
	return errors.Join(call(client), client.Close())
}

// RenewMetastoreTokens renews the metastore tokens of a run until ctx ends. Each token authenticates its own renewal. YARN
// renews the others. An ApplicationMaster with a keytab uses a Keeper instead.
func (c *Cluster) RenewMetastoreTokens(ctx context.Context, named ...Location) {
	issuers, err := c.Issuers(ctx, named...)
	if err != nil {
		c.log.Warn("the tokens of the metastore are not renewed", "err", err)
		return
	}
	var running sync.WaitGroup
	for _, i := range issuers {
		if i.Kind() != token.KindHiveDelegation {
			continue
		}
		running.Go(func() {
			renewOwn(ctx, i, c.log, func() (token.Token, error) { return c.identity.Token(i.Kind(), i.Name(), i.Service()) })
		})
	}
	running.Wait()
}

// renewOwn renews a token at 75 % of its remaining lifetime. It backs off after failures, because every try fails if another
// user is the renewer, as may happen under Oozie.
func renewOwn(ctx context.Context, from login.Issuer, log *slog.Logger, current func() (token.Token, error)) {
	backoff := retry.Backoff{First: time.Second, Most: time.Hour}
	for failures := 0; ; {
		t, err := current()
		var until time.Time
		if err == nil {
			until, err = from.Renew(ctx, t)
		}
		pause := max(time.Until(until)*3/4, shortestPause)
		if err != nil {
			if failures++; failures == 1 {
				log.Warn("the token is not renewed: weft tries again", "service", from.Name(), "err", err)
			}
			pause = backoff.Pause(failures)
		} else {
			failures = 0
		}
		if retry.Sleep(ctx, pause) != nil {
			return
		}
	}
}
