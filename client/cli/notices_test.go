package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// newHook returns the URL of a webhook, and a function that compares the notices since its last call: one for each text.
func newHook(t *testing.T) (url string, got func(texts ...string)) {
	bodies := make(chan string, 100)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
	}))
	t.Cleanup(server.Close)
	return server.URL, func(texts ...string) {
		t.Helper()
		if len(bodies) != len(texts) {
			t.Fatalf("got %d notices, want %q", len(bodies), texts)
		}
		for _, want := range texts {
			if body := <-bodies; !strings.Contains(body, want) || strings.Contains(body, "ab-12") {
				t.Errorf("want %q and no value in %s", want, body)
			}
		}
	}
}

func TestNoticesOfAJob(t *testing.T) {
	s := newShop(t)
	url, got := newHook(t)
	s.exec("CREATE TABLE numbers (id INT, phone INT)")
	file := jobFile(t, fmt.Sprintf(`{"weft": 1, "name": "n", "job": {
"setting": {"errorLimit": {"record": ${limit}}, "notices": {"team": {"format": "webhook", "url": %q}}},
"content": [{"reader": {"connection": "shop", "parameter": {"table": "events"}},
"writer": {"connection": "shop", "parameter": {"table": "${to}"}}}]}}`, url))
	s.weft("notices", "test", file, "-p", "limit=0,to=numbers").want(t, 0, "ok    team")
	got(`"event":"test"`)
	for range 2 {
		s.weft("run", file, "-p", "limit=0,to=numbers", "--run-id", "r").want(t, 3)
	}
	got(`"code":"E4001"`)
	s.weft("resume", "r", "--error-limit", "5").want(t, 0)
	got("works again", "1 dirty row")
	s.weft("run", file, "-p", "limit=5").want(t, 2)
	got("No run has started")
	s.weft("run", file, "-p", "limit=5,to=numbers").want(t, 0)
	got("works again")
	weftAt(t, s.home, nil, "run", file, "-p", "limit=5,to=numbers").want(t, 2, "SHOP")
	got("No run has started")
}

func TestNoticesOfTheSite(t *testing.T) {
	s := newShop(t)
	url, got := newHook(t)
	broken := httptest.NewServer(http.NotFoundHandler())
	defer broken.Close()
	site := filepath.Join(s.home, ".weft", "site.json")
	old, err := os.ReadFile(site)
	if err != nil {
		t.Fatal(err)
	}
	write(t, site, fmt.Sprintf(`{"notices": {"team": {"format": "webhook", "url": %q}, "chat": {"format": "slack", "url": "file:%s"}}, %s`,
		url, write(t, filepath.Join(s.home, "url"), broken.URL+"/hidden"), old[1:]))
	s.weft("sync", "shop", "dwh").want(t, 0)
	got()
	s.exec("DROP TABLE tmp_x", "ALTER TABLE orders MODIFY note VARCHAR(10)")
	s.weft("sync", "shop", "dwh").want(t, 0, "receiver chat has not confirmed")
	got(`"changes":["table tmp_x is gone","column orders.note was varchar(20) and is varchar(10)"]`)
	s.weft("sync", "shop", "dwh").want(t, 0, "receiver chat has not confirmed")
	got()
	tested := s.weft("notices", "test", "-o", "json").want(t, 1, "404")
	write(t, site, fmt.Sprintf(`{"notices": {"chat": {"format": "slack", "url": "%s/hidden"}}}`, broken.URL))
	refused := s.weft("notices").want(t, 2, "is a secret")
	if all := tested.stdout + tested.stderr + refused.stderr; strings.Contains(all, "hidden") {
		t.Errorf("the URL is shown: %s", all)
	}
}

func TestNoticesTellJobsWithOneDefaultNameApart(t *testing.T) {
	s := newShop(t)
	url, got := newHook(t)
	site := filepath.Join(s.home, ".weft", "site.json")
	old, err := os.ReadFile(site)
	if err != nil {
		t.Fatal(err)
	}
	write(t, site, fmt.Sprintf(`{"notices": {"team": {"format": "webhook", "url": %q}}, %s`, url, old[1:]))
	s.execInTarget("CREATE TABLE orders (id int PRIMARY KEY, note text, total numeric(8,2))", "INSERT INTO orders VALUES (-1)")
	s.weft("sync", "shop", "dwh", "--table", "orders").want(t, 1)
	got(`"route":"orders from `)
	s.weft("sync", "shop", "dwh", "--table", "events").want(t, 0)
	got()
	s.weft("sync", "shop", "dwh", "--table", "orders", "--take-over").want(t, 0)
	got("works again")
}

func TestNoticesTellPatternsOfFilesApart(t *testing.T) {
	s := newShop(t)
	url, got := newHook(t)
	site := filepath.Join(s.home, ".weft", "site.json")
	old, err := os.ReadFile(site)
	if err != nil {
		t.Fatal(err)
	}
	write(t, site, fmt.Sprintf(`{"notices": {"team": {"format": "webhook", "url": %q}}, %s`, url, old[1:]))
	s.execInTarget("CREATE TABLE pay (id int)", "CREATE TABLE fee (id int)")
	pay, fee := t.TempDir(), t.TempDir()
	load := func(folder, table, id string) ran {
		write(t, filepath.Join(folder, "a.csv"), "id\n"+id+"\n")
		return s.weft("copy", filepath.Join(folder, "*.csv"), "dwh/"+table, "--replace")
	}
	load(pay, "pay", "99999999999").want(t, 3)
	got(`"route":"from `)
	load(fee, "fee", "1").want(t, 0)
	got()
	load(pay, "pay", "1").want(t, 0)
	got("works again")
}
