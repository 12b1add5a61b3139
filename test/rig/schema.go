package rig

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// dropLimit bounds the removal of a schema, because its server may be paused.
const dropLimit = 10 * time.Second

// NewSchema creates a schema that is dropped at the end of the test. MariaDB opens all its tables whenever weft asks which
// foreign keys refer to one, so each table that stays would slow down all later tests on that server.
func NewSchema(t testing.TB, server *cluster.Database) string {
	t.Helper()
	name, err := server.NewSchema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := dropSchema(server, name); err != nil { // the test may have ended the server, or left a lock in it
			t.Logf("the schema %s stays: %v", name, err)
		}
	})
	return name
}

// dropSchema leaves nothing in the binary log, which other tests may be reading.
func dropSchema(server *cluster.Database, name string) error {
	pool, err := sql.Open("mysql", server.DSN("")+"&sql_log_bin=0&foreign_key_checks=0&lock_wait_timeout=1&innodb_lock_wait_timeout=1")
	if err != nil {
		return err
	}
	defer pool.Close()
	ctx, cancel := context.WithTimeout(context.Background(), dropLimit)
	defer cancel()
	_, err = pool.ExecContext(ctx, "DROP DATABASE IF EXISTS "+name)
	return err
}
