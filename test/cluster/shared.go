package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// firstStartLimit bounds a shared start, which may have to download everything first.
const firstStartLimit = 25 * time.Minute

// sharedNodeManagers is the default for the Hadoop of Shared.
const sharedNodeManagers = 2

// Shared lets the tests of one package use the same servers. Each server starts on first use, and Run stops them.
// Declare it as a variable of the test package. The zero value is ready to use:
//
//	var shared cluster.Shared
//
//	func TestMain(m *testing.M) { os.Exit(shared.Run(m)) }
//
//	func TestSomething(t *testing.T) { h := shared.Hadoop(t); db := shared.MariaDB(t) }
//
// Under `make test` and its like, a server with the default options is borrowed from a Pool. Other packages use it before
// and afterwards, so each test takes a schema, bucket or folder of its own.
type Shared struct {
	// Own says that the tests kill or pause the servers, or change their settings. They are then not borrowed. A test must
	// restart or resume what it has killed or paused.
	Own bool
	// Options configures the shared Hadoop. NodeManagers defaults to 2 here.
	Options HadoopOptions
	// Secure makes it a Hadoop with Kerberos.
	Secure bool
	// HiveOnHadoop stores Hive tables on the shared Hadoop instead of the local file system.
	HiveOnHadoop bool

	servers sync.Map // from a serverSpec or a name to *lazy
}

// lazy is a server that is started at most once, also when the start fails.
type lazy struct {
	mu      sync.Mutex
	started bool
	server  io.Closer
	err     error
}

// starter starts a server.
type starter func(context.Context) (io.Closer, error)

// get returns the server for spec. If its start fails, every test that uses it fails.
func (s *Shared) get(t testing.TB, spec any, start starter) io.Closer {
	t.Helper()
	testenv.Need(t, "a server")
	entry, _ := s.servers.LoadOrStore(spec, new(lazy))
	l := entry.(*lazy)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.started {
		ctx, cancel := context.WithTimeout(context.Background(), firstStartLimit)
		defer cancel()
		l.started = true
		l.server, l.err = start(ctx)
	}
	if l.err != nil {
		t.Fatal(l.err)
	}
	return l.server
}

// usual is get for a server with the default options.
func (s *Shared) usual(t testing.TB, spec serverSpec) io.Closer {
	t.Helper()
	return s.get(t, spec, func(ctx context.Context) (io.Closer, error) {
		if s.Own {
			return spec.start(ctx)
		}
		return borrowOrStart[lendable](ctx, spec)
	})
}

// Hadoop returns the shared Hadoop.
func (s *Shared) Hadoop(t testing.TB) *Hadoop {
	t.Helper()
	opts, spec := s.Options, serverSpec{HDFS: s.Options.HDFSOnly, YARN: !s.Options.HDFSOnly}
	setDefault(&opts.NodeManagers, sharedNodeManagers)
	switch {
	case s.Secure:
		return s.get(t, spec, func(ctx context.Context) (io.Closer, error) {
			return StartSecureHadoop(ctx, opts, "authentication", "authentication")
		}).(*SecureHadoop).Hadoop
	case reflect.DeepEqual(opts, spec.hadoopOptions()):
		return s.usual(t, spec).(*Hadoop)
	}
	return s.get(t, spec, func(ctx context.Context) (io.Closer, error) { return StartHadoop(ctx, opts) }).(*Hadoop)
}

// Hive returns the shared Hive of a release. Tests must use unique names for databases or tables.
func (s *Shared) Hive(t testing.TB, version HiveVersion) *Hive {
	t.Helper()
	spec := serverSpec{Hive: version}
	if !s.HiveOnHadoop {
		return s.usual(t, spec).(*Hive)
	}
	opts := HiveOptions{Version: version, DefaultFS: "hdfs://" + s.Hadoop(t).NNAddr}
	return s.get(t, spec, func(ctx context.Context) (io.Closer, error) { return StartHive(ctx, opts) }).(*Hive)
}

// MariaDB returns the shared MariaDB. Tests take a schema of their own with Schema.
func (s *Shared) MariaDB(t testing.TB) *Database {
	t.Helper()
	return s.usual(t, serverSpec{MariaDB: true}).(*Database)
}

// MySQL returns the shared MySQL of a version.
func (s *Shared) MySQL(t testing.TB, version MySQLVersion) *Database {
	t.Helper()
	return s.usual(t, serverSpec{MySQL: version}).(*Database)
}

// Postgres returns the shared PostgreSQL. Tests take a database of their own with NewDatabase.
func (s *Shared) Postgres(t testing.TB) *Postgres {
	t.Helper()
	return s.usual(t, serverSpec{Postgres: true}).(*Postgres)
}

// LoggedMariaDB returns a MariaDB of the package that logs changed rows.
func (s *Shared) LoggedMariaDB(t testing.TB) *Database {
	t.Helper()
	o := DatabaseOptions{Server: map[string]string{"server-id": "1", "skip-log-bin": "", "log-bin": "binlog", "binlog_format": "ROW"}}
	return s.get(t, "logged MariaDB", func(ctx context.Context) (io.Closer, error) { return StartMariaDB(ctx, o) }).(*Database)
}

// LoggedPostgres returns a PostgreSQL of the package with logical decoding.
func (s *Shared) LoggedPostgres(t testing.TB) *Postgres {
	t.Helper()
	o := PostgresOptions{Server: map[string]string{"wal_level": "logical", "max_wal_senders": "20", "max_replication_slots": "200"}}
	return s.get(t, "logged PostgreSQL", func(ctx context.Context) (io.Closer, error) { return StartPostgres(ctx, o) }).(*Postgres)
}

// Bucket returns a new bucket on the shared object store of a kind.
func (s *Shared) Bucket(t testing.TB, kind StoreKind) *Bucket {
	t.Helper()
	b, err := s.usual(t, serverSpec{Store: kind}).(*ObjectStore).NewBucket(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Run runs the tests, stops the shared servers and returns the exit code. It fails if a server cannot be stopped.
func (s *Shared) Run(m *testing.M) int {
	code := m.Run()
	if err := s.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = max(code, 1)
	}
	return code
}

// Close stops the servers that were started and gives back the borrowed ones, for a TestMain that has more to do than Run.
func (s *Shared) Close() error {
	var errs []error
	for _, entry := range s.servers.Range {
		errs = append(errs, entry.(*lazy).close())
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("stop shared servers: %w", err)
	}
	return nil
}

func (l *lazy) close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.started || l.err != nil {
		return nil
	}
	return l.server.Close()
}
