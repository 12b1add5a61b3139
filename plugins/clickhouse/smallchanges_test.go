//go:build long

package clickhouse_test

import (
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

const byMonth = `--writer=partition=["month"]`

// wantInEachMonth also reads as a server before version 26.3 does, which looks only into the partitions of a filter.
func (s loggedSource) wantInEachMonth(d database) {
	s.t.Helper()
	s.wantIn(d, "id, month")
	want := d.run("SELECT id, month FROM t FINAL ORDER BY id")
	d.want("SELECT id, month FROM t FINAL ORDER BY id SETTINGS do_not_merge_across_partitions_select_final = 1", want)
	var queries []string
	for month := range 3 {
		queries = append(queries, fmt.Sprint("SELECT id, month FROM t FINAL WHERE month = ", month))
	}
	d.want("SELECT * FROM ("+strings.Join(queries, " UNION ALL ")+") ORDER BY id SETTINGS defer_partition_pruning_after_final = 0", want)
}

// Three further requests guard the sync. One checks that no proxy replaces the ids of queries. The client and the master
// each look for the stopped commit of an append. One more looks for row policies, which few users may read.
func TestOneChangedRowCostsTenRequests(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 0), (2, 0)")
	d := newDatabase(t, current)
	s.args[1] += "/t"
	statements := make(chan string, 1000)
	target := d.proxied("t", func(statement string, _ http.Header) { statements <- statement })
	sync := func() rig.Ran {
		for len(statements) > 0 {
			<-statements
		}
		return weft(t, s.into(target, byLog)...)
	}
	sync().Want(t, 0)
	s.exec("UPDATE t SET v = 1 WHERE id = 1")
	sync().Want(t, 0, "0 inserted, 1 updated, 0 deleted")
	s.wantIn(d, "id, v")
	var guards, policies, others []string
	for len(statements) > 0 {
		if statement := <-statements; statement == "SELECT 1" || strings.Contains(statement, "LIKE 'weft_stage_%commits_") {
			guards = append(guards, statement)
		} else if strings.Contains(statement, "system.row_policies") {
			policies = append(policies, statement)
		} else {
			others = append(others, statement)
		}
	}
	if len(policies) > 1 {
		t.Errorf("the sync has looked for row policies %d times", len(policies))
	}
	if len(guards) > 3 || len(others) > 10 {
		t.Errorf("the sync has sent %d guards and %d other requests:\n%.150q\n%.150q", len(guards), len(others), guards, others)
	}
}

func TestSmallChangesSurviveAKillAtEachRequest(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, month int NOT NULL)", "INSERT INTO t SELECT seq, seq % 3 FROM seq_1_to_100")
	d := newDatabase(t, current)
	var left atomic.Int32
	victim := make(chan *rig.Running, 1)
	var countsQueries atomic.Bool
	target := d.proxied("", func(statement string, _ http.Header) {
		if (countsQueries.Load() || !strings.HasPrefix(statement, "SELECT")) && left.Add(-1) == 0 {
			(<-victim).Signal(t, os.Kill)
		}
	})
	weft(t, s.into(target, byLog, byMonth)...).Want(t, 0)
	for _, resumes := range []bool{true, false} {
		countsQueries.Store(resumes) // a query changes nothing that a run with a new state folder could see
		for request, isKilled := int32(1), true; isKilled; request++ {
			s.exec("DELETE FROM t ORDER BY id LIMIT 1", "UPDATE t SET month = (month + 1) % 3 ORDER BY id LIMIT 3", "INSERT INTO t SELECT max(id) + 1, 0 FROM t")
			args := s.into(target, byLog, noGap, byMonth, "--run-id=run")
			left.Store(request)
			running := rig.New(t, nil, nil, &program).Start(t, rig.Call{Args: args})
			victim <- running
			ran := running.Wait(t)
			if isKilled = left.Swap(0) <= 0; !isKilled {
				<-victim
				ran.Want(t, 0)
			}
			if !resumes {
				s.exec("DELETE FROM t ORDER BY id DESC LIMIT 1", "UPDATE t SET month = (month + 1) % 3 ORDER BY id LIMIT 1")
				args = s.into(target, byLog, noGap, byMonth)
			}
			weft(t, args...).Want(t, 0)
			s.wantInEachMonth(d)
		}
	}
	d.run("OPTIMIZE TABLE t FINAL")
	s.wantInEachMonth(d)
	d.want("SELECT count() FROM t", d.run("SELECT count() FROM t FINAL"))
	d.want("SHOW TABLES LIKE 'weft_stage%'", "")
}

func TestLateInsertOfAnOvertakenRunIsRefused(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 0), (2, 0)")
	d := newDatabase(t, current)
	weft(t, s.into(d.url(""), byLog)...).Want(t, 0)
	isHeld, mayGo := make(chan bool, 10), make(chan bool)
	slow := d.behind("", func(_ http.ResponseWriter, statement string) bool {
		if strings.HasPrefix(statement, "INSERT INTO `t`") {
			isHeld <- true
			select {
			case <-mayGo:
			case <-t.Context().Done():
			}
		}
		return false
	})
	s.exec("UPDATE t SET v = 1 WHERE id = 1", "INSERT INTO t VALUES (3, 0)")
	overtaken := rig.New(t, nil, nil, &program).Start(t, rig.Call{Args: s.into(slow, byLog, noGap)})
	<-isHeld
	s.exec("DELETE FROM t WHERE id != 2")
	weft(t, s.into(d.url(""), byLog, noGap)...).Want(t, 0, "1 deleted")
	d.want("SELECT id FROM t", "2") // no flagged row would hide the late ones
	close(mayGo)
	wantFailure(t, overtaken.Wait(t), "a later run has taken")
	d.want("SELECT id FROM t", "2")
}

func TestChangesOfAnySizeArrive(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, v int, s text)", "INSERT INTO t SELECT seq, 0, repeat('x', 10000) FROM seq_1_to_100")
	d := newDatabase(t, current)
	var refusesWith, hasStaged atomic.Bool
	target := d.behind("", func(w http.ResponseWriter, statement string) bool {
		if strings.HasPrefix(statement, "CREATE TABLE") {
			hasStaged.Store(true)
		}
		isRefused := refusesWith.Load() && strings.Contains(statement, "unhex(")
		if isRefused {
			http.Error(w, "Code: 62. DB::Exception: Max query size exceeded", http.StatusBadRequest)
		}
		return isRefused
	})
	weft(t, s.into(target, byLog)...).Want(t, 0)
	for _, c := range []struct {
		rows                int
		isRefused, isStaged bool
	}{{40, false, false}, {90, false, true}, {2, true, true}} {
		s.exec("DELETE FROM t ORDER BY id LIMIT 1", fmt.Sprint("UPDATE t SET v = v + 1 ORDER BY id LIMIT ", c.rows))
		refusesWith.Store(c.isRefused)
		hasStaged.Store(false)
		weft(t, s.into(target, byLog, noGap)...).Want(t, 0, fmt.Sprintf("0 inserted, %d updated, 1 deleted", c.rows))
		s.wantIn(d, "id, v, length(s)")
		if hasStaged.Load() != c.isStaged {
			t.Errorf("%+v: staged is %t", c, hasStaged.Load())
		}
		d.want("SHOW TABLES LIKE 'weft_stage%'", "")
	}
}

func TestDeletedRowsLeave(t *testing.T) {
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, month int NOT NULL, s blob)",
		"INSERT INTO t SELECT seq, seq % 3, RANDOM_BYTES(1000) FROM seq_1_to_8000", "CREATE TABLE keyless (month int)", "INSERT INTO keyless VALUES (1)",
		"CREATE TABLE small (id int PRIMARY KEY, month int NOT NULL)", "INSERT INTO small SELECT seq, 0 FROM seq_1_to_100")
	d := newDatabase(t, current)
	sync := func() {
		t.Helper()
		ran := weft(t, s.into(d.url(""), byLog, byMonth)...)
		if ran.Want(t, 0); strings.Contains(ran.Stderr, "stay stored") {
			t.Error(ran.Stderr)
		}
		s.wantInEachMonth(d)
	}
	const mutations = "SELECT count() FROM system.mutations WHERE database = currentDatabase() AND table = 't'"
	const insert = "INSERT INTO t (id, month, _weft_version, _weft_deleted) SETTINGS insert_allow_materialized_columns = 1 VALUES "
	sync()
	s.exec("DELETE FROM small WHERE id = 1", "DELETE FROM t WHERE id = 2", "UPDATE t SET month = 1 WHERE id = 3")
	sync()
	d.want("SELECT count() FROM small", "99")
	d.want(mutations, "0") // a table of 8 MB waits some minutes

	d.run(insert + "(-1, 0, 0, 0), (-1, 1, 1000, 1)") // long ago, weft 0.5.0 has moved this row, and has then deleted it
	sync()                                            // the source is idle
	d.want("SELECT id, month FROM t WHERE id < 4 ORDER BY id", "1\t1\n3\t1")

	d.run(insert + "(-2, 0, 1000, 1)")
	sync()
	d.want(mutations, "2") // it also waits between two purges

	s.exec("DELETE FROM t WHERE id > 7000")
	sync()
	d.want("SELECT count() FROM t", "6999")
}

func TestSyncIntoTheCloudIsRefused(t *testing.T) {
	d := newDatabase(t, current, numbered)
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: d.server.Addr, RawQuery: "cloud_mode=1"})
	cloud := d.served("b", func(w http.ResponseWriter, r *http.Request, _ string) { forward.ServeHTTP(w, r) })
	wantFailure(t, weft(t, "sync", d.url("a"), cloud), "weft copy --replace --writer atLeastOnce=true")
	d.want("SHOW TABLES", "a")
	weft(t, "copy", d.url("a"), cloud, "--replace", "--writer", "atLeastOnce=true").Want(t, 0)
	d.wantSame("a", "b")
}

func TestDiffAgreesWithASync(t *testing.T) {
	// In Berlin the first time exists twice.
	s := newLoggedSource(t, "CREATE TABLE t (id int PRIMARY KEY, a datetime, b datetime, c date, d varchar(30), e timestamp NULL)",
		"INSERT INTO t VALUES (1, '2026-01-01 10:00', '2025-10-26 02:30', '2026-01-01', '2026-01-01 10:00:00', '2026-01-01 10:00')")
	for _, statements := range [][]string{nil, {"CREATE TABLE t (id Int32, a DateTime, b DateTime64(3, 'Europe/Berlin'), c DateTime('Asia/Tokyo'), " +
		"d DateTime('Asia/Tokyo'), e DateTime) ENGINE = MergeTree ORDER BY id"}} {
		d := newDatabase(t, current, statements...)
		const zone = "--setting=timezone=America/New_York"
		weft(t, s.into(d.url(""), zone)...).Want(t, 0)
		diff := []string{"diff", s.args[1], d.url(""), s.args[2], zone}
		weft(t, diff...).Want(t, 0)
		d.run("ALTER TABLE t UPDATE a = a + INTERVAL 1 HOUR WHERE 1 SETTINGS mutations_sync = 1")
		weft(t, diff...).Want(t, 4)
	}
}

func TestDiffAgreesWithASyncOfArrays(t *testing.T) {
	newDatabase(t, current).arrays().Agrees("--setting=timezone=America/New_York")
}
