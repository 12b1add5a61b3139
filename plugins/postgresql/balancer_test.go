//go:build long

package postgresql

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// Behind Pgpool-II a reader is either in its snapshot or knows that it is not. Which of both depends on the release of Pgpool-II.
func TestSnapshotsThroughPgpool(t *testing.T) {
	options := cluster.WalSenders()
	primary := startServer(t, options)
	s := &schema{t: t, name: cluster.DatabaseSchema, db: primary}
	s.exec("CREATE TABLE t AS SELECT 1 AS id")
	options.StandbyOf = primary
	address, err := primary.StartPgpool(t.Context(), startServer(t, options))
	if err != nil {
		t.Fatal(err)
	}
	const direct = `{"table": "t"}`
	pooled := fmt.Sprintf(`{"table": "t", "url": "jdbc:postgresql://%s/%s?sslmode=disable"}`, address, s.name)
	connect := func(t *testing.T, r *Reader) *session {
		session, err := r.connect(t.Context(), 0)
		if err != nil {
			t.Fatal(err)
		}
		return session
	}
	wantPrimary := func(t *testing.T, session *session) {
		port, err := sqlconn.FirstValue(session.query(t.Context(), "SELECT current_setting('port') FROM t"))
		if port != fmt.Sprint(primary.Port) {
			t.Errorf("the reader believes in its snapshot, but reads from port %s, and not from the primary: %v", port, err)
		}
	}
	t.Run("a split joins", func(t *testing.T) {
		token, err := s.on(t).reader(direct).ShareSnapshot(t.Context())
		if token == "" {
			t.Fatalf("the primary shares no snapshot: %v", err)
		}
		session := connect(t, s.on(t).reader(pooled))
		err = session.importSnapshot(t.Context(), token, "")
		if err == nil {
			wantPrimary(t, session)
		} else if !isRefusedSnapshot(err) {
			t.Error(err)
		}
	})
	t.Run("a table without a key shares one", func(t *testing.T) {
		r := s.on(t).reader(pooled)
		token, err := r.ShareSnapshot(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if token != "" {
			wantPrimary(t, r.exporter)
		}
	})
	t.Run("the run has one", func(t *testing.T) {
		in := func(u *plugins.Setup) { u.Consistency = plugins.ConsistencySnapshot }
		snapshot, err := s.on(t).reader(pooled, in).Acquire(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		r := s.on(t).reader(pooled, in)
		err = r.Attach(t.Context(), snapshot)
		switch plugins.ReasonOf(err) {
		case plugins.ReasonConfig, plugins.ReasonSnapshotLost: // 4.3 also sends the snapshot's id to the standby, which refuses it
			return
		}
		if err == nil {
			wantPrimary(t, connect(t, r))
		} else {
			t.Error(err)
		}
	})
}
