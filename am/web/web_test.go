package web

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/plugins"
)

func snapshot() tracker.Snapshot {
	return tracker.Snapshot{RunID: "orders-1", Job: "<orders>", State: "RUNNING", Percent: 41.26, Splits: 2,
		Counters: plugins.Counters{RowsRead: 1234567},
		Detail:   []tracker.Split{{ID: 0, State: "running", Cause: "lost <b> at 'Ann'"}}}
}

func course() *timeline.History {
	return &timeline.History{Seconds: 2, Samples: []timeline.Sample{{To: 1, RowsPerSecond: 100}, {From: 1, To: 2, RowsPerSecond: 4321}},
		Spans:  []timeline.Span{{Subject: timeline.Subject{Table: "<i>", Split: -1}, To: 2, Outcome: timeline.Running}},
		Faults: []timeline.Fault{{Kind: timeline.OfMaster, At: 1}}}
}

func TestPageInChinese(t *testing.T) {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
	r.Header.Set("Accept-Language", "zh-CN")
	if (Page{snapshot, course}).Handler().ServeHTTP(w, r); !strings.Contains(w.Body.String(), "时间线") {
		t.Error(w.Body)
	}
}

func TestPage(t *testing.T) {
	w := httptest.NewRecorder()
	Page{snapshot, course}.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
	body := w.Body.String()
	for _, want := range []string{"orders-1", "&lt;orders&gt;", "41.3 %", "1,234,567", "lost &lt;b&gt;", "Peak: 4,321", "&lt;i&gt;", "Master lost"} {
		if !strings.Contains(body, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	for _, unwanted := range []string{"Ann", "<script", "<button", "<link"} {
		if strings.Contains(body, unwanted) {
			t.Errorf("the page has %q", unwanted)
		}
	}
	// The proxy forwards no path of its own: absolute links would leave it.
	if strings.Contains(body, `href="/`) || strings.Contains(body, `src="/`) {
		t.Error("the page has absolute links")
	}
}

func TestPageReloadsOnlyOnRequest(t *testing.T) {
	for target, want := range map[string]bool{"/": false, "/?lang=en&reload=1": true} {
		w := httptest.NewRecorder()
		Page{snapshot, course}.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, target, nil))
		reloads, offers := strings.Contains(w.Body.String(), `http-equiv="refresh"`), strings.Contains(w.Body.String(), `href="?lang=en&amp;reload=1"`)
		if reloads != want || offers == want {
			t.Errorf("%s: reloads %t, offers to reload %t", target, reloads, offers)
		}
	}
}

func TestTrap25_OnlyGet(t *testing.T) {
	w := httptest.NewRecorder()
	Page{snapshot, course}.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/", nil))
	if w.Code != http.StatusMethodNotAllowed {
		t.Errorf("POST gave %d", w.Code)
	}
}

func TestServeEndsWithItsContext(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- Page{Snapshot: snapshot}.Serve(ctx, listener, Proxy{}) }()
	resp, err := http.Get("http://" + listener.Addr().String() + "/healthz")
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil || string(body) != "ok\n" {
		t.Errorf("healthz: %q, %v", body, err)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

func TestPageOfManyTables(t *testing.T) {
	w := httptest.NewRecorder()
	Page{Snapshot: func() tracker.Snapshot {
		return tracker.Snapshot{RunID: "shop-1", Tables: &tracker.Tables{Total: 300, Succeeded: 12, Failed: 1, Active: []tracker.Table{{Name: "<b>", Percent: 41.3}}}}
	}}.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
	for _, want := range []string{"12 of 300 tables done, 1 failed, 1 active", "&lt;b&gt;", "41.3 %", "weft status shop-1 --table", "</html>"} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestPageOfAStream(t *testing.T) {
	w := httptest.NewRecorder()
	Page{Snapshot: func() tracker.Snapshot {
		table := tracker.StreamTable{Name: "<b>", State: tracker.TableStreaming, DelayMillis: 42_000, Changes: plugins.Changes{Inserted: 1234}}
		return tracker.Snapshot{RunID: "shop-1", Stream: &tracker.Stream{Tables: []tracker.StreamTable{table}}}
	}}.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
	for _, want := range []string{"&lt;b&gt;", "1,234", "42 s", "</html>"} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("the page lacks %q:\n%s", want, w.Body)
		}
	}
}
