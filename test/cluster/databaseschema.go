package cluster

import (
	"context"
	"database/sql"
	"fmt"
	"testing"
	"time"
)

// dropLimit bounds the removal of a schema, because its server may be paused.
const dropLimit = 10 * time.Second

// NewSchema creates an empty schema with a unique name, which stays. Tests call Schema.
func (d *Database) NewSchema(ctx context.Context) (string, error) {
	name := fmt.Sprintf("s%d_%d", time.Now().UnixMilli()%1e9, d.schemas.Add(1))
	if _, err := d.admin.ExecContext(ctx, "CREATE DATABASE `"+name+"`"); err != nil {
		return "", fmt.Errorf("create schema: %w", err)
	}
	return name, nil
}

// Schema creates a schema that is dropped at the end of the test. MariaDB opens all its tables whenever weft asks which
// foreign keys refer to one, so each table that stays would slow down all later tests on that server.
func (d *Database) Schema(t testing.TB) string {
	t.Helper()
	name, err := d.NewSchema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.dropSchema(name); err != nil { // the test may have ended the server, or left a lock in it
			t.Logf("the schema %s stays: %v", name, err)
		}
	})
	return name
}

// dropSchema leaves nothing in the binary log, which other tests may be reading.
func (d *Database) dropSchema(name string) error {
	pool, err := sql.Open("mysql", d.DSN("")+"&sql_log_bin=0&foreign_key_checks=0&lock_wait_timeout=1&innodb_lock_wait_timeout=1")
	if err != nil {
		return err
	}
	defer pool.Close()
	ctx, cancel := context.WithTimeout(context.Background(), dropLimit)
	defer cancel()
	_, err = pool.ExecContext(ctx, "DROP DATABASE IF EXISTS "+name)
	return err
}
