package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"
)

// firstStartLimit bounds a shared start, which may have to download everything first.
const firstStartLimit = 25 * time.Minute

// Shared lets the tests of one package use the same servers. Each server starts on first use, and Run stops them.
// Declare it as a variable of the test package. The zero value is ready to use:
//
//	var shared cluster.Shared
//
//	func TestMain(m *testing.M) { os.Exit(shared.Run(m)) }
//
//	func TestSomething(t *testing.T) { h := shared.Hadoop(t); db := shared.MariaDB(t) }
//
// A test that kills or pauses daemons must restart or resume them, or use StartHadoop.
type Shared struct {
	// Options configures the shared Hadoop. NodeManagers defaults to 2 here.
	Options HadoopOptions
	// Secure makes it a Hadoop with Kerberos.
	Secure bool
	// HiveOnHadoop stores Hive tables on the shared Hadoop instead of the local file system.
	HiveOnHadoop bool

	hadoop  lazy[*Hadoop]
	secure  lazy[*SecureHadoop]
	mariadb lazy[*Database]
	mysql   sync.Map // from MySQLVersion to *lazy[*Database]
	pg      lazy[*Postgres]
	hive4   lazy[*Hive]
	hive3   lazy[*Hive]
	minio   lazy[*ObjectStore]
	seaweed lazy[*ObjectStore]
}

// lazy is a server that is started at most once, also when the start fails.
type lazy[T interface{ Close() error }] struct {
	mu      sync.Mutex
	started bool
	server  T
	err     error
}

func (l *lazy[T]) get(start func(context.Context) (T, error)) (T, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.started {
		ctx, cancel := context.WithTimeout(context.Background(), firstStartLimit)
		defer cancel()
		l.started = true
		l.server, l.err = start(ctx)
	}
	return l.server, l.err
}

func (l *lazy[T]) close() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.started || l.err != nil {
		return nil
	}
	return l.server.Close()
}

// Hadoop returns the shared Hadoop. If its start fails, every test that uses it fails.
func (s *Shared) Hadoop(t testing.TB) *Hadoop {
	t.Helper()
	opts := s.Options
	setDefault(&opts.NodeManagers, 2)
	if s.Secure {
		h, err := s.secure.get(func(ctx context.Context) (*SecureHadoop, error) {
			return StartSecureHadoop(ctx, opts, "authentication", "authentication")
		})
		if err != nil {
			t.Fatal(err)
		}
		return h.Hadoop
	}
	h, err := s.hadoop.get(func(ctx context.Context) (*Hadoop, error) { return StartHadoop(ctx, opts) })
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// MariaDB returns the shared MariaDB. Tests take a schema of their own with NewSchema.
func (s *Shared) MariaDB(t testing.TB) *Database {
	t.Helper()
	d, err := s.mariadb.get(func(ctx context.Context) (*Database, error) { return StartMariaDB(ctx, DatabaseOptions{}) })
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// MySQL returns the shared MySQL of a version.
func (s *Shared) MySQL(t testing.TB, version MySQLVersion) *Database {
	t.Helper()
	server, _ := s.mysql.LoadOrStore(version, new(lazy[*Database]))
	d, err := server.(*lazy[*Database]).get(func(ctx context.Context) (*Database, error) { return StartMySQL(ctx, version, DatabaseOptions{}) })
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// Postgres returns the shared PostgreSQL. Tests take a database of their own with NewDatabase.
func (s *Shared) Postgres(t testing.TB) *Postgres {
	t.Helper()
	p, err := s.pg.get(func(ctx context.Context) (*Postgres, error) { return StartPostgres(ctx, PostgresOptions{}) })
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// Bucket returns a new bucket on the shared object store of a kind.
func (s *Shared) Bucket(t testing.TB, kind StoreKind) *Bucket {
	t.Helper()
	server := &s.minio
	if kind == SeaweedFS {
		server = &s.seaweed
	}
	store, err := server.get(func(ctx context.Context) (*ObjectStore, error) {
		return StartObjectStore(ctx, ObjectStoreOptions{Kind: kind})
	})
	if err != nil {
		t.Fatal(err)
	}
	b, err := store.NewBucket(t.Context())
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

// Close stops the servers that were started, for a TestMain that has more to do than Run.
func (s *Shared) Close() error {
	var errs []error
	for _, stop := range []func() error{s.hadoop.close, s.secure.close, s.mariadb.close, s.pg.close, s.hive4.close, s.hive3.close,
		s.minio.close, s.seaweed.close} {
		errs = append(errs, stop())
	}
	for _, server := range s.mysql.Range {
		errs = append(errs, server.(*lazy[*Database]).close())
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("stop shared servers: %w", err)
	}
	return nil
}
