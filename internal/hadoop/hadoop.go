// Package hadoop connects a process of weft to a cluster. It finds the site files and the user,
// and opens the file systems and the connection to the ResourceManager.
//
//	cluster, err := hadoop.Open(hadoop.Options{Env: os.LookupEnv})
//	defer cluster.Close()
//	fs, name, err := cluster.Files.Open(ctx, "hdfs://ns1/data")
//
// It connects to a server only when a call needs it. If something is missing, the error names the
// variable or the file that would provide it.
package hadoop

import (
	"errors"
	"fmt"
	"log/slog"
	"path"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
)

// Options configure a Cluster.
type Options struct {
	// Dir is the folder of the site files; empty lets the environment
	// decide, as Hadoop's own tools do.
	Dir string
	// MayLackSite makes the configuration empty if there are no site files. The user then needs no name either.
	MayLackSite bool
	// NeedsKerberos says that the job turns Kerberos on. Site files must do that too; an empty configuration follows the job.
	NeedsKerberos bool
	// Env looks up environment variables, as os.LookupEnv does.
	Env hadoopconf.LookupEnv
	// Login provides the identity on a secured cluster; nil: use the environment.
	Login *login.Source
	// RetryFor limits how long one call retries a NameNode or ResourceManager; 0 means the limit of
	// the site files, for processes that must survive a restart.
	RetryFor time.Duration
	// HiveServer is the site key hive.jdbcUrl.
	HiveServer string
	// Log receives connection events; may be nil.
	Log *slog.Logger
}

// RetryTimeout is the RetryFor of interactive commands; it covers a failover. RunRetryTimeout is the
// default timeout.cluster of a run; it covers restarts and safe mode.
const (
	RetryTimeout    = 20 * time.Second
	RunRetryTimeout = 10 * time.Minute
)

// Cluster is one Hadoop cluster as this process sees it. It is safe for use by
// many goroutines.
type Cluster struct {
	// Conf are the site files.
	Conf *hadoopconf.Conf
	// User is the user name for HDFS and YARN.
	User string
	// Files opens file systems by URI; paths without a scheme are on
	// fs.defaultFS.
	Files *fsys.Opener

	identity *login.Identity // nil on a cluster without Kerberos
	login    *login.Source
	retryFor time.Duration
	log      *slog.Logger

	omitsYARN bool // see OmitYARN
}

// Open reads the site files. errors.Is(err, hadoopconf.ErrNotConfigured) if
// there are none.
func Open(o Options) (*Cluster, error) {
	conf, err := load(o)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(addHive(conf, o.Env), addHiveServer(conf, o.Env, o.HiveServer)); err != nil && o.Log != nil { // a job that needs them is refused
		o.Log.Warn("the settings of Hive are not used", "err", err)
	}
	if err := addHBase(conf, o.Env); err != nil && o.Log != nil {
		o.Log.Warn("the settings of HBase are not used", "err", err)
	}
	if o.Login == nil {
		o.Login = login.NewSource(login.Options{Env: o.Env})
	}
	who, err := o.Login.For(conf)
	if err != nil {
		return nil, fmt.Errorf("open cluster of %s: %w", conf.Origin("hadoop.security.authentication"), err)
	}
	var name string
	if who != nil {
		name = who.User()
	} else if name, err = hdfs.User(o.Env); err != nil && !o.MayLackSite {
		return nil, err
	} else if err != nil {
		name = "weft"
	}
	c := &Cluster{Conf: conf, User: name, identity: who, login: o.Login, retryFor: o.RetryFor, log: o.Log}
	c.Files = fsys.NewOpener(conf.DefaultFS(), schemes(conf, o.Env, c.hdfsOptions()))
	return c, nil
}

func (c *Cluster) hdfsOptions() hdfs.Options {
	return hdfs.Options{User: c.User, Login: c.login, RPC: yarnrpc.Options{RetryFor: c.retryFor, Logger: c.log}}
}

func load(o Options) (*hadoopconf.Conf, error) {
	if o.Dir != "" {
		return hadoopconf.Load(o.Dir, o.Env)
	}
	conf, err := hadoopconf.FromEnvironment(o.Env)
	if o.MayLackSite && errors.Is(err, hadoopconf.ErrNotConfigured) {
		if conf = hadoopconf.New(o.Env); o.NeedsKerberos {
			assumeKerberos(conf)
		}
		return conf, nil
	}
	if err == nil && o.NeedsKerberos && !login.Secured(conf) {
		return nil, &krb.Error{Text: "the job turns Kerberos on and the site files of Hadoop do not, so the run would get no tokens",
			Hint: "set HADOOP_CONF_DIR to the site files of the cluster with Kerberos, or remove the job's settings for Kerberos"}
	}
	return conf, err
}

// RM returns a client of the ResourceManagers. The caller closes it.
func (c *Cluster) RM() (*rm.Client, error) {
	addresses, err := c.Conf.ResourceManagers(hadoopconf.Client)
	if err != nil {
		return nil, err
	}
	options := yarnrpc.Options{Addresses: addresses, User: c.User, Logger: c.log, RetryFor: c.retryFor}
	if options.ConnectTimeout, options.CallTimeout, err = c.Conf.RPCTimeouts(); err != nil {
		return nil, err
	}
	if c.identity != nil {
		options.RealUser, options.NewTokens = c.identity.RealUser(), c.identity.Renewed()
		if options.Auth, err = c.identity.ResourceManager(c.Conf); err != nil {
			return nil, err
		}
	}
	return rm.New(options)
}

// Protection returns the acceptable qualities of protection for token logins, best first
// (hadoop.rpc.protection). An ApplicationMaster uses tokens for the scheduler and the NodeManagers
// even without Kerberos.
func (c *Cluster) Protection() ([]sasl.QOP, error) {
	const key = "hadoop.rpc.protection"
	qops, err := sasl.ParseQOPs(c.Conf.String(key, ""))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.Conf.Origin(key), err)
	}
	return qops, nil
}

// Close ends the connections to file systems.
func (c *Cluster) Close() error { return c.Files.Close() }

// Staging returns the URI of a user's staging folder: a relative location lies
// in the user's home on the default file system, as Spark's and MapReduce's
// staging folders do.
func (c *Cluster) Staging(user, location string) (string, error) {
	if !path.IsAbs(location) && !strings.Contains(location, "://") {
		location = path.Join(c.homes(), user, location)
	}
	at, err := c.Files.Resolve(location)
	if err != nil {
		return "", fmt.Errorf("staging folder: %w", err)
	}
	return at.String(), nil
}
