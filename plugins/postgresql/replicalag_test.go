package postgresql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// startServer starts a server of the test's own.
func startServer(t *testing.T, opts cluster.PostgresOptions) *cluster.Postgres {
	t.Helper()
	testenv.Need(t, "PostgreSQL")
	db, err := cluster.StartPostgres(t.Context(), opts)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	return db
}

// A run is planned on a server and goes on with its standby, which has to have what the plan has seen: it is waited for,
// and refused when it lags for too long, or has been promoted without.
func TestF18StandbyLagsBehind(t *testing.T) {
	options := cluster.WalSenders()
	primary := startServer(t, options)
	at := &schema{t: t, name: cluster.DatabaseSchema, db: primary}
	at.exec("CREATE TABLE numbers AS SELECT id FROM generate_series(1, 1000) id", "ALTER TABLE numbers ADD PRIMARY KEY (id)")
	options.StandbyOf = primary
	standby := startServer(t, options)
	after := &schema{t: t, name: cluster.DatabaseSchema, db: standby}
	const settings = `{"table": "numbers", "queryTimeOut": 2}`
	planned := splitsOf(t, at.reader(settings), 1)
	r := after.reader(settings)
	if rows, _ := readAll(t, r, planned); len(rows) != 1000 {
		t.Errorf("%d rows of a standby that keeps up, want 1000", len(rows))
	}

	after.exec("SELECT pg_wal_replay_pause()")
	at.exec("INSERT INTO numbers VALUES (1001)")
	planned = splitsOf(t, at.reader(settings), 1)
	refused := func(text string) {
		t.Helper()
		err := r.Open(t.Context(), planned[0], "")
		if e := errorOf(t, err); e.Reason != plugins.ReasonBehind || e.Class != plugins.Fatal || !strings.Contains(err.Error(), text) {
			t.Errorf("open: %v, want %q", err, text)
		}
	}
	refused("the server lacks the changes from")
	none := after.reader(settings, func(s *plugins.Setup) { s.Consistency = plugins.ConsistencyNone })
	if rows, _ := readAll(t, none, planned); len(rows) != 1000 {
		t.Errorf("%d rows of a standby that lags with consistency: none, want 1000", len(rows))
	}
	after.exec("SELECT pg_wal_replay_resume()")
	if rows, _ := readAll(t, r, planned); len(rows) != 1001 {
		t.Errorf("%d rows of a standby that has caught up, want 1001", len(rows))
	}

	for _, step := range []func() error{
		func() error { return standby.Kill(t.Context()) }, // what it has received it would take in, also while it is paused
		func() error { at.exec("INSERT INTO numbers VALUES (1002)"); return nil },
		func() error { planned = splitsOf(t, at.reader(settings), 1); return nil },
		func() error { return primary.Kill(t.Context()) },
		func() error { return standby.Start(t.Context()) },
		r.Close,
	} {
		if err := step(); err != nil {
			t.Fatal(err)
		}
	}
	after.exec("SELECT pg_promote()", "CREATE TABLE more AS SELECT id FROM generate_series(1, 100000) id") // its log is longer now
	refused("promoted without them")
}
