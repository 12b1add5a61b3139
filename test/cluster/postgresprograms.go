package cluster

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// NewestPostgres returns a PostgreSQL 18 of the package with logical decoding.
func (s *Shared) NewestPostgres(t testing.TB) *Postgres {
	t.Helper()
	o := PostgresOptions{IsNewest: true, Server: map[string]string{"wal_level": "logical", "max_wal_senders": "20", "max_replication_slots": "50"}}
	return s.get(t, "newest PostgreSQL", func(ctx context.Context) (io.Closer, error) { return StartPostgres(ctx, o) }).(*Postgres)
}

// Program returns the path of a client of the server's release, such as pg_dump.
func (p *Postgres) Program(name string) string {
	own := p.box.path("server", "bin", name)
	if _, err := os.Stat(own); err == nil {
		return own
	}
	return filepath.Join(filepath.Dir(postgresServer.find()), name)
}
