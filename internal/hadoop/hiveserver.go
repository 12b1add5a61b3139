package hadoop

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

const (
	// siteServer carries the URL of the site's HiveServer2 to the processes of a run.
	siteServer      = "weft.hive.jdbcUrl"
	serverPrincipal = "hive.server2.authentication.kerberos.principal"
	// serverPrefix and the job's URL, which may be empty, are the URI of a Location.
	serverPrefix = "hiveserver2:"
)

// addHiveServer adds the URL of the site's HiveServer2 to conf: url, or else the default of beeline-site.xml. An existing
// value wins. The URL loses its login, because conf is uploaded.
func addHiveServer(conf *hadoopconf.Conf, lookup hadoopconf.LookupEnv, url string) (err error) {
	if _, set := conf.Lookup(siteServer); set {
		return nil
	}
	origin := "the site key hive.jdbcUrl"
	if url == "" {
		url, origin, err = beelineURL(lookup)
	}
	if url == "" {
		return err
	}
	keepCertificatesOf(conf, url)
	conf.Set(siteServer, hiveserver.WithoutLogin(url), origin)
	return nil
}

// beelineURL returns the default URL of the first beeline-site.xml, and the name of that file.
func beelineURL(lookup hadoopconf.LookupEnv) (url, file string, err error) {
	const prefix = "beeline.hs2.jdbc.url."
	for _, place := range [][2]string{{"HOME", ".beeline"}, {"HIVE_CONF_DIR"}, {"HADOOP_CONF_DIR"}, {"YARN_CONF_DIR"}} {
		dir, _ := lookup(place[0])
		if dir == "" {
			continue
		}
		site, file := hadoopconf.New(lookup), filepath.Join(dir, place[1], "beeline-site.xml")
		if err := site.AddFile(file); errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return "", "", fmt.Errorf("address of HiveServer2: %w", err)
		}
		url := site.String(prefix+"default", "") // the name of a URL, or the URL itself
		return site.String(prefix+url, url), file, nil
	}
	return "", "", nil
}

func keepCertificatesOf(conf *hadoopconf.Conf, url string) {
	if address, err := hiveserver.ParseURL(url); err == nil { // a job that needs a bad URL is refused
		file, password := address.Truststore()
		keepCertificates(conf, file, password)
	}
}

// UseHiveServer sets the site key hive.jdbcUrl.
func (f *FileSystems) UseHiveServer(url string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hiveServer = url
}

// HiveServer opens a session of HiveServer2. An empty url means that of the site; without one the error is
// hiveserver.ErrNoAddress. settings are the job's Hadoop and Hive settings. The caller closes the session.
func (f *FileSystems) HiveServer(ctx context.Context, url, user string, password plugins.Secret, settings map[string]string) (*hiveserver.Session, error) {
	f.mu.Lock()
	conf, err := f.hive()
	if err == nil && url == "" {
		err = addHiveServer(conf, f.lookup, f.hiveServer)
	}
	f.mu.Unlock()
	var o hiveserver.Options
	if err == nil {
		o, err = serverOptions(conf, url, settings)
	}
	if err != nil {
		return nil, &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Err: err}
	}
	if o.Identity, err = f.options.Login.For(conf); err != nil {
		return nil, err
	}
	if o.Identity != nil {
		o.DefaultUser = o.Identity.User()
	} else if o.DefaultUser = settings["hadoop.user.name"]; o.DefaultUser == "" {
		if o.DefaultUser, err = hdfs.User(f.lookup); err != nil {
			return nil, err
		}
	}
	o.User, o.Password = user, password
	session, err := hiveserver.Open(ctx, o)
	if err == nil && session.ByIdentity() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.needToken = append(f.needToken, serverPrefix+url)
	}
	return session, err
}

// serverOptions lays the job's settings over conf, and returns the options for the HiveServer2 of the job or the site.
func serverOptions(conf *hadoopconf.Conf, url string, settings map[string]string) (o hiveserver.Options, err error) {
	origin := "jdbcUrl"
	if url == "" {
		if url, origin = conf.String(siteServer, ""), conf.Origin(siteServer); url == "" {
			return o, hiveserver.ErrNoAddress
		}
		if isOtherMetastore(conf.String(metastoreURIs, ""), settings[metastoreURIs]) { // its tables may have the same names
			return o, fmt.Errorf("%w for the job's metastore, which is not that of the site", hiveserver.ErrNoAddress)
		}
	}
	if o.URL, err = hiveserver.ParseURL(url); err != nil {
		return o, fmt.Errorf("%s: %w", origin, err)
	}
	applyHadoopConfig(conf, settings)
	o.DefaultPrincipal = conf.String(serverPrincipal, "")
	o.Trust = func(file, password string) (*tls.Config, error) { return trust(conf, file, password) }
	return o, nil
}

// isOtherMetastore reports whether both lists name servers, and none in common.
func isOtherMetastore(site, job string) bool {
	ours, _ := metastore.ParseURIs(site) // the client of the metastore reports a bad address
	theirs, _ := metastore.ParseURIs(job)
	return len(ours) > 0 && len(theirs) > 0 && !slices.ContainsFunc(theirs, func(address string) bool { return slices.Contains(ours, address) })
}

// HiveServerLocation is the HiveServer2 of a job. An empty url means that of the site.
func HiveServerLocation(url string, settings map[string]string) Location {
	return Location{URI: serverPrefix + url, Settings: settings}
}

// Needed is called after the check of a job. It keeps only those HiveServer2 to which the check logged in by Kerberos, and
// marks them, so that the run does not start without their tokens.
func (f *FileSystems) Needed(locations []Location) (kept []Location) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, l := range locations {
		if l.needed = slices.Contains(f.needToken, l.URI); l.needed || !strings.HasPrefix(l.URI, serverPrefix) {
			kept = append(kept, l)
		}
	}
	return kept
}

// KeepCertificates adds the truststores that a job names for Hive to what UploadConf writes.
func (c *Cluster) KeepCertificates(locations []Location) {
	for _, l := range locations {
		if url, ok := strings.CutPrefix(l.URI, serverPrefix); ok {
			keepCertificatesOf(c.Conf, url)
		}
		keepCertificates(c.Conf, l.Settings[metastoreTruststore], l.Settings[metastoreTrustPassword])
	}
}

// hiveServerTokens issues the tokens of a HiveServer2.
type hiveServerTokens struct {
	options hiveserver.Options
	needed  bool
}

var _ login.Issuer = hiveServerTokens{}

// hiveServer returns the issuer of a location; false if it has no usable URL, which a job on files does not need.
func (c *Cluster) hiveServer(l Location) (hiveServerTokens, bool) {
	o, err := serverOptions(c.Conf.Clone(), strings.TrimPrefix(l.URI, serverPrefix), l.Settings)
	o.Identity = c.identity
	return hiveServerTokens{options: o, needed: l.needed}, err == nil
}

// unused reports whether an issuer is a HiveServer2 or a mounted HDFS for which the run got no token when it was submitted.
func unused(i login.Issuer, tokens *token.Credentials) bool {
	if k, ok := i.(kmsTokens); ok {
		i = k.hdfs
	}
	files, _ := i.(hdfsTokens)
	_, isServer := i.(hiveServerTokens)
	services := strings.Split(i.Service(), ",")
	return (isServer || files.isMounted) && !slices.ContainsFunc(tokens.Tokens, func(e token.Entry) bool { return slices.Contains(services, e.Token.Service) })
}

// Name implements login.Issuer.
func (h hiveServerTokens) Name() string { return h.options.URL.String() }

// Kind implements login.Issuer.
func (h hiveServerTokens) Kind() string { return token.KindHiveDelegation }

// Service implements login.Issuer.
func (h hiveServerTokens) Service() string { return h.options.URL.TokenService() }

// Fetch implements login.Issuer. YARN cannot renew these tokens, so the run does it.
func (h hiveServerTokens) Fetch(ctx context.Context, _ string) (token.Token, error) {
	return hiveserver.DelegationToken(ctx, h.options)
}

// serverRenewal is how long a renewed token is taken to be valid. HiveServer2 does not tell; its default is a day.
// The run renews the token after 6 of these hours, so hive.cluster.delegation.token.renew-interval must be longer than that.
const serverRenewal = 8 * time.Hour

// Renew implements login.Issuer.
func (h hiveServerTokens) Renew(ctx context.Context, t token.Token) (time.Time, error) {
	return time.Now().Add(serverRenewal), hiveserver.RenewToken(ctx, h.options, t)
}
