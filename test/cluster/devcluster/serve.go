package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// upLimit bounds the start, which may have to download everything first.
const upLimit = 25 * time.Minute

// settings are the flags that up hands on to serve.
type settings struct {
	nodes    int
	enforced bool
	secure   bool
	hive     bool
	old      bool
	database string
	// kubernetes replaces the Hadoop.
	kubernetes bool
}

func parseSettings(name string, args []string) (settings, error) {
	var s settings
	f := flags(name)
	f.IntVar(&s.nodes, "nodes", 2, "number of NodeManagers, 1 to 8")
	f.BoolVar(&s.enforced, "memory-enforced", false, "let the NodeManagers kill containers that are larger than they asked for")
	f.BoolVar(&s.secure, "secure", false, "start a Kerberos server, and let HDFS and YARN want a login; env logs you in")
	f.BoolVar(&s.hive, "hive", false, "start a Hive metastore and a HiveServer2, with their tables in HDFS")
	f.BoolVar(&s.old, "old", false, "start Hadoop 2.7 without ACLs and, with --hive, Hive 2.3")
	f.BoolVar(&s.kubernetes, "kubernetes", false, "start a Kubernetes with two nodes and an object store instead of HDFS and YARN; it needs root")
	f.StringVar(&s.database, "database", "mariadb", "mariadb or mysql")
	if err := f.Parse(args); err != nil {
		return s, err
	}
	if f.NArg() > 0 {
		return s, fmt.Errorf("%s takes no arguments but flags: %q", name, f.Args())
	}
	if s.database != "mariadb" && s.database != "mysql" {
		return s, fmt.Errorf("no database %q: mariadb or mysql", s.database)
	}
	if s.kubernetes && (s.hive || s.secure || s.old || s.enforced) {
		return s, errors.New("--kubernetes starts no Hadoop: leave out --hive, --secure, --old and --memory-enforced")
	}
	return s, nil
}

// serve starts the servers, publishes the state and holds them until SIGTERM.
func serve(ctx context.Context, h home, args []string) (err error) {
	signal.Ignore(syscall.SIGHUP) // the terminal may go
	s, err := parseSettings("serve", args)
	if err != nil {
		return err
	}
	held, err := waitLock(ctx, h)
	if err != nil {
		return err
	}
	defer held.Close()
	if err := os.RemoveAll(h.file("state.json")); err != nil { // of a process that was killed
		return err
	}
	startCtx, cancel := context.WithTimeout(ctx, upLimit)
	defer cancel()
	var stops []func() error
	atEnd := func(stop func() error) { stops = append(stops, stop) }
	defer func() {
		for _, stop := range slices.Backward(stops) {
			err = errors.Join(err, stop())
		}
	}()
	db, err := startDatabase(startCtx, s.database)
	if err != nil {
		return err
	}
	atEnd(db.Close)
	running := state{PID: os.Getpid(), Since: time.Now().Truncate(time.Second),
		Database: db.Version, Host: db.Host, Port: db.Port, DSN: db.DSN(""), CAFile: db.CAFile}
	if s.kubernetes {
		err = startKubernetes(startCtx, &running, atEnd)
	} else {
		err = startHadoopAndHive(startCtx, s, &running, atEnd)
	}
	if err != nil {
		return err
	}
	if err := h.write(running); err != nil {
		return err
	}
	<-ctx.Done()
	return os.Remove(h.file("state.json"))
}

// startHadoopAndHive starts these servers as the settings say, and adds them to the state.
func startHadoopAndHive(ctx context.Context, s settings, running *state, atEnd func(func() error)) error {
	hadoop, secure, err := startHadoop(ctx, s)
	if err != nil {
		return err
	}
	running.describe(hadoop)
	if secure == nil {
		atEnd(hadoop.Close)
	} else {
		atEnd(secure.Close)
		running.ClientEnv = append(running.ClientEnv, "WEFT_DEV_PRINCIPAL="+secure.Superuser()+"@"+cluster.Realm, "WEFT_DEV_KEYTAB="+secure.Keytab)
	}
	if !s.hive {
		return nil
	}
	opts := cluster.HiveOptions{DefaultFS: running.HDFS, Secure: secure, Queries: true}
	if s.old {
		opts.Version = cluster.Hive2
	}
	hive, err := cluster.StartHive(ctx, opts)
	if err != nil {
		return err
	}
	atEnd(hive.Close)
	running.Metastore, running.HiveServer = hive.MetastoreURI(), hive.JDBCURL()
	running.ClientEnv = append(running.ClientEnv, "HIVE_CONF_DIR="+hive.ConfDir)
	return nil
}

// startHadoop starts a Hadoop, optionally with Kerberos. Without Kerberos the second result is nil.
func startHadoop(ctx context.Context, s settings) (*cluster.Hadoop, *cluster.SecureHadoop, error) {
	opts := cluster.HadoopOptions{NodeManagers: s.nodes, MemoryEnforced: s.enforced}
	if s.old {
		opts.Version = cluster.Hadoop2
	}
	if !s.secure {
		h, err := cluster.StartHadoop(ctx, opts)
		return h, nil, err
	}
	h, err := cluster.StartSecureHadoop(ctx, opts, "authentication", "authentication")
	if err != nil {
		return nil, nil, err
	}
	return h.Hadoop, h, nil
}

// waitLock takes the lock of the home. It waits, because other commands take the lock briefly to test it.
func waitLock(ctx context.Context, h home) (held io.Closer, err error) {
	err = cluster.Await(ctx, 5*time.Second, "lock of "+string(h), func(context.Context) error {
		held, err = h.lock()
		return err
	})
	return held, err
}

func startDatabase(ctx context.Context, kind string) (*cluster.Database, error) {
	if kind == "mysql" {
		return cluster.StartMySQL(ctx, cluster.MySQL80, cluster.DatabaseOptions{})
	}
	return cluster.StartMariaDB(ctx, cluster.DatabaseOptions{})
}

func (s *state) describe(h *cluster.Hadoop) {
	s.ConfDir, s.ClientEnv, s.WorkDir = h.ConfDir(), h.ClientEnv(), h.WorkDir()
	s.HDFS, s.NNWeb, s.RMWeb, s.User = "hdfs://"+h.NNAddr, h.NNWeb, h.RMWeb, h.Superuser()
	for _, nm := range h.NMs {
		s.Nodes = append(s.Nodes, h.DaemonAddr(nm))
	}
}
