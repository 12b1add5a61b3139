//go:build long

package ledger

import (
	"crypto/rand"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func newName() string { return strings.ToLower(strings.ReplaceAll(rig.RunID("nights"), "-", "_")) }

func closeWithTest(t *testing.T, server io.Closer) {
	t.Cleanup(func() { dbrig.Must(0, server.Close())(t) })
}

// checkStagingStore gives the source no key, so that nothing but weft keeps a row from coming twice.
func checkStagingStore(t *testing.T, database string) {
	newTarget := func(t *testing.T) *shop {
		s := newShop(t, nil)
		s.source.Exec("DROP TABLE t", "CREATE TABLE t (id integer NOT NULL, night integer)")
		s.target = database + "/" + newName()
		return s
	}
	t.Run("slow", func(t *testing.T) { checkSlowRunLoses(t, newTarget(t)) })
	t.Run("after the rows have moved", func(t *testing.T) {
		s := newTarget(t)
		s.addNight(1)
		s.killAt("*.moved.before", 0, s.command("append", 1)).Want(t, -1)
		s.Says(0, "30 written", s.command("append", 1)...)
		s.wantRows(rowsOf(false, 1))
	})
}

// checkFailedAppend runs a command without a run id, as cron does. The source has no key that could become an id.
func checkFailedAppend(t *testing.T, target string, flags ...string) {
	s := newShop(t, nil)
	s.target = target
	s.addNight(1)
	state := "--state-dir=" + t.TempDir()
	cron := slices.Concat([]string{"copy", s.fileOf(1), target, "--append", state}, flags)
	stopAndRepeat := func() (stopped string) {
		s.killAt("close.journal.after", 1, cron).Want(t, -1)
		refused := s.Start(cron...).Wait(t)
		refused.Want(t, 1, "they would be there twice", "--give-up ")
		_, rest, _ := strings.Cut(refused.Stderr, "--give-up ")
		return strings.TrimSuffix(strings.Fields(rest)[0], ".") // another sentence may follow
	}
	s.Says(0, "30 written", "resume", stopAndRepeat(), state)
	s.wantRows(rowsOf(true, 1))
	_, offer, _ := strings.Cut(s.Says(1, "has appended the same files", cron...), "weft accept ")
	s.Says(0, "accepted", "accept", strings.Fields(offer)[0], "always-load", state)
	s.Says(0, "30 written", append(cron, "--give-up="+stopAndRepeat())...)
	s.wantRows(rowsOf(true, 1, 1, 1))
}

func TestClickHouse(t *testing.T) {
	server := dbrig.Must(cluster.StartClickHouse(t.Context(), "UTC"))(t)
	closeWithTest(t, server)
	dbrig.Must(server.Query(t.Context(), "default", "CREATE DATABASE shop"))(t)
	checkStagingStore(t, "clickhouse://"+server.Addr+"/shop")
	t.Run("failed append", func(t *testing.T) {
		checkFailedAppend(t, "clickhouse://"+server.Addr+"/shop/direct", "--writer=atLeastOnce=true")
	})
}

func TestMongoDB(t *testing.T) {
	server := dbrig.Must(cluster.StartMongoDB(t.Context()))(t)
	closeWithTest(t, server)
	checkStagingStore(t, "mongodb://"+server.Addr+"/shop")
}

// checkKeyedStore follows the manual of a system in which an administrator creates the place of the ledger.
func checkKeyedStore(s *shop, createLedger func()) {
	for night := 1; night <= 3; night++ {
		s.addNight(night)
	}
	s.Says(0, `"ledger":"state folder"`, s.command("upsert", 1, "-o=json")...)
	createLedger()
	s.killAt("rename.commit.before", 0, s.command("upsert", 3)).Want(s.T, -1)
	s.Says(0, `"ledger":"target"`, s.command("upsert", 3, "-o=json")...)
	s.Says(0, "nothing was moved this time", s.command("upsert", 3)...)
	s.Says(1, "--allow-older", s.command("upsert", 2)...)
}

func TestElasticsearch(t *testing.T) {
	server := dbrig.Must(cluster.StartSearch(t.Context(), cluster.OpenSearch2))(t)
	closeWithTest(t, server)
	t.Run("failed append", func(t *testing.T) { checkFailedAppend(t, "elasticsearch://"+server.Addr+"/events") })
	s := newShop(t, nil)
	s.target = "elasticsearch://" + server.Addr + "/t"
	checkKeyedStore(s, func() {
		dbrig.Must(server.Call(t.Context(), "PUT", "/weft-ledger", `{"mappings": {"enabled": false}}`))(t)
	})
	s.wantRows(rowsOf(true, 3))
}

func TestHBase(t *testing.T) {
	server := dbrig.Must(cluster.StartHBase(t.Context(), cluster.HBaseOptions{}))(t)
	closeWithTest(t, server)
	dbrig.Must(server.CreateTable(t.Context(), "shop:t"))(t)
	s := newShop(t, nil)
	s.target = "hbase://" + server.Quorum + "/shop/t"
	s.flags = []string{"--writer=family=a"}
	checkKeyedStore(s, func() { dbrig.Must(0, server.CreateLedger(t.Context(), "shop"))(t) })
}

func TestProxyThatReplacesTheIDsOfQueries(t *testing.T) {
	server := dbrig.Must(cluster.StartClickHouse(t.Context(), "UTC"))(t)
	closeWithTest(t, server)
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		query := r.Out.URL.Query()
		query.Set("query_id", rand.Text())
		r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = "http", server.Addr, query.Encode()
	}})
	defer proxy.Close()
	s := newShop(t, nil)
	s.target = "clickhouse://" + proxy.Listener.Addr().String() + "/default/t"
	s.addNight(1)
	s.Says(0, "replaces the ids of queries", s.command("append", 1)...)
	s.Says(0, `"ledger":"state folder"`, s.command("replace", 1, "-o=json")...)
	s.wantRows(rowsOf(true, 1))
}

func TestStoreThatIgnoresConditions(t *testing.T) {
	s, bucket := newShop(t, nil), dbrig.Shared.Bucket(t, cluster.MinIO)
	proxy := bucket.Store.Proxy(t)
	proxy.Set(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		answer := httptest.NewRecorder()
		if r.Header.Get("If-None-Match") == "" {
			store.ServeHTTP(w, r)
		} else if store.ServeHTTP(answer, r); answer.Code != http.StatusPreconditionFailed {
			maps.Copy(w.Header(), answer.Header())
			w.WriteHeader(answer.Code)
		}
	})
	s.Env = append(bucket.Store.Environ(), "AWS_ENDPOINT_URL_S3="+proxy.URL)
	s.target = "s3://" + bucket.Name + "/t"
	s.flags = []string{"--format=csv"}
	s.addNight(1)
	s.Says(0, "state folder", s.command("append", 1, "--dry-run")...)
	s.Says(6, "conditional writes", s.command("append", 1)...)
	s.Says(0, "30 written", s.command("append", 1, "--setting=allowLocalLedger=true")...)
	if keys := dbrig.Must(bucket.Keys(t.Context(), ""))(t); len(keys) != 1 {
		t.Errorf("the bucket must have one file and no ledger: %q", keys)
	}
}
