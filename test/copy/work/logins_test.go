//go:build long

package work

import (
	"bytes"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/plugins"
)

// A new session of PostgreSQL costs more than the checks of a table, so a few tables share their sessions.
func TestLoginsOfASmallBacklog(t *testing.T) {
	m := meterOfPostgres(t, false)
	tables := []string{"a", "b", "c", "d"}
	for _, table := range tables {
		m.source.Exec("CREATE TABLE "+table+" (id int PRIMARY KEY)", "INSERT INTO "+table+" VALUES (1)")
	}
	const withoutTLS = "?sslmode=disable" // the proxy must read the logins
	sync := client.CopyOptions{Source: m.source.URL() + withoutTLS, Target: m.target.URL() + withoutTLS, Mode: plugins.LoadSync, By: []string{"log"}, OnGap: "fail"}
	m.run(t, sync)
	for _, table := range tables {
		m.source.Exec("INSERT INTO " + table + " VALUES (2)")
	}
	var logins atomic.Int64
	m.link.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte("application_name\x00weft\x00")) {
			logins.Add(1)
		}
	})
	m.run(t, sync)
	const limit = 13
	n := logins.Load()
	t.Logf("%d logins", n)
	if n == 0 || n > limit {
		t.Errorf("want 1 to %d logins", limit)
	}
	for _, table := range tables {
		m.source.Equals(m.target, "SELECT sum(id) FROM "+table)
	}
}
