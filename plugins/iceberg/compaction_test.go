//go:build long

package iceberg_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

const allowCompaction = `--writer=properties={"weft.allow-compaction": "true"}`

func (tb *table) rewriteAll() string {
	return "CALL lake.system.rewrite_data_files(table => '" + tb.name + "', options => map('rewrite-all', 'true'))"
}

// sparkRows returns the rows of a query as "id=v".
func (tb *table) sparkRows() string {
	return "SELECT concat('" + tb.name + " ', id, '=', v) FROM " + tb.name
}

// operations returns the kinds of the last snapshots.
func (tb *table) operations(last int) string {
	all := tb.loaded().Get("metadata.snapshots.#.summary.operation").Array()
	return fmt.Sprint(all[max(0, len(all)-last):])
}

// hasFilesOfSpark looks into the folder of the table, and into those of its partitions.
func (tb *table) hasFilesOfSpark() bool {
	return len(tb.stored("data/0*.parquet"))+len(tb.stored("data/*=*/*.parquet")) > 0
}

// sparkOvertaken runs statements in Spark. It holds the compaction of each table twice, until its function has run: when
// Spark has written its files, and when it sends its commit.
func sparkOvertaken(t *testing.T, meanwhile map[*table]func(isCommitting bool), statements ...string) []string {
	type hold struct {
		tb           *table
		isCommitting bool
	}
	held, released := make(chan hold), make(chan struct{})
	var seen sync.Map
	front := &table{t: t}
	front.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		for tb := range meanwhile {
			if !strings.HasSuffix(r.URL.Path, "/"+strings.Replace(tb.name, ".", "/tables/", 1)) || !tb.hasFilesOfSpark() {
				continue
			}
			h := hold{tb, r.Method == http.MethodPost}
			if _, wasHeld := seen.LoadOrStore(h, true); !wasHeld {
				held <- h
				<-released
			}
		}
		catalog.ServeHTTP(w, r)
	})
	defer close(released)
	spark := *lake
	spark.URL = front.catalog
	var rows []string
	ended := make(chan error, 1)
	go func() {
		var err error
		rows, err = spark.Spark(t.Context(), statements...)
		ended <- err
	}()
	for holds := 0; ; holds++ {
		select {
		case h := <-held:
			meanwhile[h.tb](h.isCommitting)
			released <- struct{}{}
		case err := <-ended:
			if must(t, err); holds != 2*len(meanwhile) {
				t.Fatalf("Spark was held %d times", holds)
			}
			return rows
		}
	}
}

func TestCompactionBySparkSucceedsBesideSyncs(t *testing.T) {
	// Each table keeps three snapshots, so the syncs would expire the one at which Spark has started. They also merge manifests.
	const few = `--writer=properties={"weft.max-snapshots": "3", "history.expire.min-snapshots-to-keep": "1", "commit.manifest.min-count-to-merge": "3"`
	unfolded, folded, typed := newTable(t), newTable(t), newTable(t)
	users := map[*table]*syncrig.User{
		unfolded: syncrig.New(t, &program, unfolded.url(), byLog, noGap, few+`, "weft.fold-files": "false"}`, "--partition=bucket(2,id)").UseLoggedSource(),
		folded:   syncrig.New(t, &program, folded.url(), byLog, noGap, few+"}").UseLoggedSource(),
	}
	meanwhile := map[*table]func(bool){}
	for tb, u := range users {
		sync := func(changes ...string) {
			for _, change := range changes {
				u.Exec(change)
				u.Sync().Want(t, 0)
			}
		}
		sync("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_20", "UPDATE t SET v = 'b' WHERE id = 1", "INSERT INTO t VALUES (21, 'a')")
		meanwhile[tb] = func(isCommitting bool) {
			if isCommitting {
				sync("INSERT INTO t VALUES (2, 'back')", "UPDATE t SET v = 'd' WHERE id = 3")
			} else {
				sync("DELETE FROM t WHERE id IN (2, 20, 21)", "UPDATE t SET v = 'c' WHERE id < 12")
			}
		}
	}
	const key = `"00000000-0000-0000-0000-0000000000ff", "a key that is longer than its bounds", "1.50", "2026-03-01", "2026-03-01T10:00:00Z"`
	syncTyped := func(v string) {
		source := newTable(t, `create 2, {"id":"long","u":"uuid","s":"string","n":"decimal(9,2)","d":"date","at":"timestamptz","v":"string"}`,
			fmt.Sprintf(`rows [1,%s,%q], [2,%[1]s,"same"]`, key, v), "commit")
		typed.syncFrom(source, takeOver, allowCompaction, "--key=id,u,s,n,d,at").Want(t, 0)
	}
	syncTyped("old")
	meanwhile[typed] = func(isCommitting bool) { syncTyped(fmt.Sprint(isCommitting)) }

	got := sparkOvertaken(t, meanwhile, unfolded.rewriteAll(), typed.rewriteAll(),
		"ALTER TABLE "+folded.name+" SET TBLPROPERTIES ('weft.allow-compaction' = 'true')", folded.rewriteAll(),
		"ALTER TABLE "+folded.name+" UNSET TBLPROPERTIES ('weft.allow-compaction')", unfolded.sparkRows(), folded.sparkRows(), typed.sparkRows())

	want := []string{typed.name + " 1=true", typed.name + " 2=same"}
	for tb, u := range users {
		if got := tb.operations(2); got != "[overwrite replace]" {
			t.Errorf("the last snapshots of %s are %s", tb.name, got)
		}
		u.WantEqual(tb.rows)
		for _, row := range tb.rows() {
			want = append(want, tb.name+" "+row)
		}
		u.Exec("UPDATE t SET v = 'e' WHERE id IN (3, 15); INSERT INTO t VALUES (20, 'back')")
		wantChanges(t, `[1,2,0,0]`, u.Sync())
		u.WantEqual(tb.rows)
	}
	sameRows(t, "Spark", got, want)
	pyIcebergFindsEqual(t, folded.name, folded.name) // it refuses equality deletes
}

func TestSyncThatACompactionOvertakesSucceeds(t *testing.T) {
	tb := newTable(t)
	var isArmed atomic.Bool
	points := program.PointsFor(t)
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		if r.Method == http.MethodPost && isArmed.Swap(false) {
			if _, err := lake.Spark(t.Context(), tb.rewriteAll()); err != nil {
				t.Error(err)
			}
		} else if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/tables/t") && tb.operations(1) == "[replace]" {
			points.Kill(t, "sync.*.before", 0) // the successor must not clean by the stored plan
		}
		catalog.ServeHTTP(w, r)
	})
	u := syncrig.New(t, &program, tb.url(), byLog, noGap).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_100")
	u.Sync().Want(t, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id = 1; DELETE FROM t WHERE id = 2; INSERT INTO t VALUES (0, 'new')")
	isArmed.Store(true)
	u.Sync("--run-id=overtaken", "--state-dir", tb.state).Want(t, -1)
	if got := tb.operations(3); got != "[append replace overwrite]" {
		t.Fatalf("the snapshots are %s", got)
	}
	wantChanges(t, `[1,1,1,0]`, tb.weft("resume", "overtaken", "-o", "json"))
	u.WantEqual(tb.rows)
	if files := tb.stored("data/weft-*/*"); len(files) != 3 {
		t.Errorf("want two data files and one delete file: %s", files)
	}
}

func TestDeletesByKeyComeAndGo(t *testing.T) {
	tb, random := newTable(t), rand.New(rand.NewPCG(58, 1))
	u := syncrig.New(t, &program, append([]string{tb.url(), "--partition=truncate(1,v)"}, smallUnits...)...).UseLoggedSource()
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_2000")
	u.Sync(allowCompaction).Want(t, 0, "PyIceberg")
	for night := range 8 {
		isAllowed := night%4 != 3
		changeSomeRows(u, random, night)
		u.Sync([]string{byLog, byLog, "--by=compare"}[night%3], fmt.Sprintf(`--writer=properties={"weft.allow-compaction": "%t"}`, isAllowed)).Want(t, 0)
		u.WantEqual(tb.rows)
		if deletes := tb.total("equality-deletes"); deletes > 0 != isAllowed {
			t.Fatalf("night %d has left %d equality deletes", night, deletes)
		}
	}
	sameRows(t, "weft", tb.read(), tb.java("read", "filters"))
}

func TestRepeatedKeyOfTheTableIsNotDeletedByKey(t *testing.T) {
	tb, source := pairs(t, `[1,"a"]`, `[1,"a"]`, `[2,"b"]`), pairs(t, `[1,"a"]`, `[2,"c"]`)
	tb.syncs(`[0,1,1,1]`, source, "--key=id", allowCompaction)
	tb.has(source.java("read")...)
}

func TestOneChangedRowLoadsTheMetadataThreeTimes(t *testing.T) {
	for name, flags := range map[string][]string{"one table": nil, "all tables": {"--table=t"}} {
		t.Run(name, func(t *testing.T) {
			tb := newTable(t)
			var loads atomic.Int64
			tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
				if r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/tables/t") {
					loads.Add(1)
				}
				catalog.ServeHTTP(w, r)
			})
			u := syncrig.New(t, &program, slices.Concat([]string{tb.url(), byLog}, flags)...).UseLoggedSource()
			if flags != nil {
				u.UseStream()
			}
			u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'a')")
			u.Sync().Want(t, 0)
			u.Exec("UPDATE t SET v = 'b' WHERE id = 1")
			loads.Store(0)
			wantChanges(t, `[0,1,0,0]`, u.Sync())
			if loads.Load() > 3 {
				t.Errorf("the metadata was loaded %d times", loads.Load())
			}
			u.WantEqual(tb.rows)
		})
	}
}

func TestCommitAfterEachLoadIsNoticed(t *testing.T) {
	tb := newTable(t)
	var left atomic.Int64
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		answer := httptest.NewRecorder()
		r.Header.Del("Accept-Encoding")
		catalog.ServeHTTP(answer, r)
		if strings.HasSuffix(r.URL.Path, "/tables/t") && left.Add(-1) == 0 {
			tb.java(`rows [7,"foreign"]`, "commit")
		}
		w.WriteHeader(answer.Code)
		w.Write(answer.Body.Bytes())
	})
	u := syncrig.New(t, &program, tb.url(), byLog).UseLoggedSource()
	u.Exec("INSERT INTO t VALUES (1, 'a')")
	u.Sync().Want(t, 0)
	for request := range int64(4) { // the last one is the commit
		u.Exec(fmt.Sprintf("UPDATE t SET v = '%d'", request))
		left.Store(request + 1)
		if ran := u.Sync(); ran.Code != 0 {
			wantFailure(t, "another writer", ran)
		}
		if left.Load() > 0 {
			t.Fatalf("the sync has made fewer than %d requests", request+1)
		}
		u.Sync().Want(t, 0)
		u.WantEqual(tb.rows)
	}
}
