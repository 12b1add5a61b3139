//go:build long

package elasticsearch

import (
	"bytes"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func syncInto(s server, index string) *syncrig.User {
	return syncrig.New(s.t, &program, "elasticsearch://"+s.Addr+"/"+index)
}

func TestSyncKeepsItsPromise(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		index := s.name()
		syncInto(s, index).Prove(rowsOf(s, index))
		index = s.name()
		syncInto(s, index).UseLoggedSource().ProveRecent(rowsOf(s, index))
	})
}

// rowsOf returns a function that reads an index as "id=v".
func rowsOf(s server, index string) func() []string {
	return func() (rows []string) {
		for _, hit := range s.hits(index) {
			rows = append(rows, hit.Get("_id").Str+"="+hit.Get("_source.v").Str)
		}
		return rows
	}
}

func TestStreamKeepsItsPromise(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	syncrig.New(t, &program, "elasticsearch://"+s.Addr+"/"+index, "--table", "t").UseLoggedSource().UseStream().ProveStream(rowsOf(s, index))
}

// The server cannot refuse the request of a stream that has hung.
func TestLateWriteOfAStreamIsRepaired(t *testing.T) {
	s := firstServer(t)
	index := s.name()
	link, err := proxy.Listen(s.Addr)
	if err != nil {
		t.Fatal(err)
	}
	defer link.Close()
	u := syncrig.New(t, &program, "elasticsearch://"+link.Addr()+"/"+index, "--table", "t").UseLoggedSource().UseStream()
	u.Exec("INSERT INTO t VALUES (1, 'first')")
	u.Changes(1, 0, 0, 0)

	hanging, overtaken := make(chan struct{}), make(chan struct{})
	var hasHung atomic.Bool
	link.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte(`"late"`)) && !hasHung.Swap(true) {
			close(hanging)
			<-overtaken
		}
	})
	u.Exec("UPDATE t SET v = 'late'")
	first := u.Start()
	<-hanging
	func() {
		defer close(overtaken)
		u.Exec("UPDATE t SET v = 'newest'")
		u.Streams(0, 1, 0, 0)
	}()
	first.Wait(t).Want(t, 2, "an earlier run has written while it was being replaced")
	u.Changes(0, 1, 0, 0, "--on-gap=compare")
	u.WantEqual(rowsOf(s, index))
}

func TestSyncRepairsAnEditedIndex(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		index := s.create(3, `{"properties":{"j":{"type":"object"}}}`)
		s.put(index, `{"id":0,"v":"old","own":1.50,"o":{"own":2},"o.a":7,"j":{"gone":1}}`, `{"id":1}`)
		for routing := range 6 {
			s.call("PUT", fmt.Sprintf("/%s/_doc/5?routing=r%d", index, routing), "{\n\"id\": 5}")
		}
		u := syncInto(s, index)
		u.Exec(`ALTER TABLE t ADD "o.a" INTEGER; ALTER TABLE t ADD j TEXT; INSERT INTO t VALUES (0, NULL, 1, '{"k":1}'), (5, 'e', 2, NULL)`)
		u.Fails("--take-over")
		u.Sync("--take-over").Want(t, 0)
		want := []string{`0 {"id":0,"v":null,"o":{"a":1,"own":2},"j":{"k":1},"own":1.50}`, `5 {"id":5,"v":"e","o":{"a":2},"j":null}`}
		s.has(index, want...)
		u.Changes(0, 0, 0, 2)
		u.SyncAndVerify()
		u.Fails("pipeline changes", "--writer", "pipeline=p")

		second := s.name()
		for range 2 {
			copying(t, s.side(index, nil), s.side(second, rig.Params{"writeMode": "sync"}), nil).moves(2, 0)
		}
		s.has(second, want...)
		s.call("PUT", "/"+index+"/_settings", `{"index.default_pipeline":"p"}`)
		u.Fails("default_pipeline")
	})
}

func TestSyncOfManyTables(t *testing.T) {
	s := firstServer(t)
	prefix := s.name()
	u := syncInto(s, prefix+"-{table}")
	u.UseAllTables()
	u.Exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM n WHERE i < 11000) INSERT INTO t SELECT i, 'a' FROM n;
		CREATE TABLE pairs (a TEXT, b DATETIME, c REAL, d BLOB, e DECIMAL(9,2), PRIMARY KEY (a, b));
		INSERT INTO pairs VALUES ('é_"', '2024-01-02 03:04:05', 1, x'00ff', 1.5), ('<', '2024-01-02 03:04:05', 0.1, x'', 2)`)
	u.Changes(11002, 0, 0, 0)
	t.Cleanup(func() { s.call("DELETE", "/"+prefix+"-t,"+prefix+"-pairs", "") })
	u.Exec("DELETE FROM t WHERE id % 10 = 0; DELETE FROM pairs WHERE c = 1")
	u.Changes(0, 0, 1101, 9901)
	u.Changes(0, 0, 0, 9901)
	u.SyncAndVerify()
	u.Exec("CREATE TABLE keyless (a TEXT)")
	u.Fails("no primary key")
}
