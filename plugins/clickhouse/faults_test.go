//go:build long

package clickhouse_test

import (
	"bytes"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// proxied returns the URL of a table behind a proxy. That calls after when the server has run a statement, before weft knows it.
func (d database) proxied(table string, after func(statement string, answer http.Header)) string {
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.server.Addr})
	return d.served(table, func(w http.ResponseWriter, r *http.Request, statement string) {
		answer := httptest.NewRecorder()
		forward.ServeHTTP(answer, r)
		after(statement, w.Header())
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes())
	})
}

// behind returns the URL of a table behind a proxy that answers some statements itself.
func (d database) behind(table string, answers func(w http.ResponseWriter, statement string) bool) string {
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.server.Addr})
	return d.served(table, func(w http.ResponseWriter, r *http.Request, statement string) {
		if !answers(w, statement) {
			forward.ServeHTTP(w, r)
		}
	})
}

// served lets handle take one request at a time.
func (d database) served(table string, handle func(w http.ResponseWriter, r *http.Request, statement string)) string {
	var one sync.Mutex
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		one.Lock()
		defer one.Unlock()
		r.Body = io.NopCloser(bytes.NewReader(body))
		handle(w, r.WithContext(d.t.Context()), r.URL.Query().Get("query")+string(body))
	}))
	d.t.Cleanup(proxy.Close)
	return strings.Replace(d.url(table), d.server.Addr, proxy.Listener.Addr().String(), 1)
}

// Each kill comes after a statement has taken effect. The seed chooses which one of its kind.
func TestKillsLeaveEachRowOnce(t *testing.T) {
	const insert, move, drop = "^INSERT INTO `weft_stage", "MOVE PARTITION", "DROP TABLE"
	replacing := []string{insert, insert, move, move, "REPLACE PARTITION", "DROP PARTITION", drop}
	for command, kills := range map[string][]string{
		"copy --append":    {"^CREATE", insert, insert, move, move, drop},
		"copy --replace":   replacing,
		"sync --take-over": {insert, insert, move, move, "^EXCHANGE", drop},
	} {
		t.Run(command, func(t *testing.T) {
			d := newDatabase(t, current, numbered, "CREATE TABLE b AS a", "INSERT INTO b SELECT -1 - number, 'old' FROM numbers(3)")
			var pattern atomic.Pointer[regexp.Regexp]
			var left atomic.Int32
			victim := make(chan *rig.Running, 1)
			target := d.proxied("b", func(statement string, _ http.Header) {
				if pattern.Load().MatchString(statement) && left.Add(-1) == 0 {
					(<-victim).Signal(t, os.Kill)
				}
			})
			r, random := rig.New(t, nil, nil, &program), rand.New(rand.NewPCG(1, uint64(len(command))))
			call := rig.Call{Args: append(strings.Fields(command), d.url("a"), target, verified, "--slots=2", "--run-id=run", "--state-dir", t.TempDir(), "-ojson")}
			for _, kill := range kills {
				pattern.Store(regexp.MustCompile(kill))
				left.Store(1 + random.Int32N(2))
				running := r.Start(t, call)
				victim <- running
				if ran := running.Wait(t); len(victim) > 0 {
					t.Fatalf("weft has ended before the kill at %s: %+v", kill, ran)
				}
				if kill == move && command == "copy --append" {
					wantFailure(t, weft(t, "copy", strings.TrimSuffix(d.url("a"), "/a"), d.url("b"), "--append", "--query=SELECT * FROM a"), "weft resume run")
				}
			}
			wantRows(t, r.Run(t, call), 1000, 0)
			if command == "copy --append" {
				d.run("INSERT INTO a SELECT -1 - number, 'old' FROM numbers(3)")
			}
			d.wantSame("a", "b")
		})
	}
}

// Monday's commit fails before it has changed the table. Its retry comes after Tuesday's run.
func TestOvertakenCommit(t *testing.T) {
	for name, flags := range map[string][]string{"replace": {"--replace"}, "preSql": {"--append", "--writer=preSql=TRUNCATE TABLE b"}} {
		t.Run(name, func(t *testing.T) {
			d, state := newDatabase(t, current, numbered, "CREATE TABLE b AS a"), t.TempDir()
			var isClosed atomic.Bool
			target := d.behind("b", func(w http.ResponseWriter, statement string) bool {
				refuses := isClosed.Load() && (strings.Contains(statement, "ENGINE = Memory") || strings.Contains(statement, "MOVE PARTITION"))
				if refuses {
					http.Error(w, "Code: 497. DB::Exception: closed. (ACCESS_DENIED)", http.StatusForbidden)
				}
				return refuses
			})
			night := func(run string) rig.Ran {
				return weft(t, append([]string{"copy", d.url("a"), target, "--state-dir", state, "--run-id", run}, flags...)...)
			}
			isClosed.Store(true)
			wantFailure(t, night("monday"), "commit operation")
			isClosed.Store(false)
			d.run("TRUNCATE TABLE a", "INSERT INTO a VALUES (1, 'new')")
			night("tuesday").Want(t, 0)

			wantFailure(t, weft(t, "resume", "monday", "--state-dir", state), "run tuesday")
			d.want("SELECT * FROM b", "1\tnew")

			// The retry reads the source again, so it brings no old rows.
			d.run("INSERT INTO a VALUES (2, 'newer')")
			night("monday").Want(t, 0)
			d.wantSame("a", "b")
		})
	}
}

func TestAgainIsRefusedIfPreSQLDeletesOnlyOldRows(t *testing.T) {
	d, state := newDatabase(t, current, numbered, "CREATE TABLE b AS a"), t.TempDir()
	night := func(again string) rig.Ran {
		return weft(t, "copy", d.url("a"), d.url("b"), "--append", "--writer=preSql=ALTER TABLE b DELETE WHERE id < 0",
			"--state-dir", state, "--run-id=night", "--again", again)
	}
	night("1").Want(t, 0)
	night("2").Want(t, 1, "would be duplicated")
	d.wantSame("a", "b")
}

func TestInsertThatFailsWithStatus200IsRepeated(t *testing.T) {
	// The unit has several inserts, and the first one fails in the background.
	d := newDatabase(t, current, "CREATE VIEW a AS SELECT number AS id, repeat(toString(id), 10000) AS s FROM numbers(1000)")
	hasFailed := false
	target := d.proxied("b", func(statement string, answer http.Header) {
		if strings.HasPrefix(statement, "INSERT INTO `weft_stage") && !hasFailed {
			hasFailed = true
			answer.Set("X-ClickHouse-Exception-Code", "209")
		}
	})
	ran := weft(t, "copy", d.url("a"), target, "-ojson")
	wantRows(t, ran, 1000, 0)
	if result := ran.Result(t); result.Attempts != result.Splits+1 {
		t.Errorf("want one repeated split: %+v", result)
	}
	const digest = "SELECT count(), sum(cityHash64(id, s)) FROM "
	d.want(digest+"b", d.run(digest+"a"))
}

func TestChangedStagingTableStopsTheCommit(t *testing.T) {
	for _, c := range []struct{ change, flag, message string }{
		{"DELETE", "--append", "the staging table"},
		{"UPDATE s = ''", verified, "are read back"},
	} {
		d := newDatabase(t, current, numbered)
		target := d.proxied("b", func(statement string, _ http.Header) {
			if strings.HasPrefix(statement, "INSERT INTO `weft_stage") {
				d.run("ALTER TABLE " + strings.Fields(statement)[2] + " " + c.change + " WHERE id = 5 SETTINGS mutations_sync = 1")
			}
		})
		wantFailure(t, weft(t, "copy", d.url("a"), target, c.flag), c.message)
		d.want("SELECT count() FROM b", "0")
	}
}
