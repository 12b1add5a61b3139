package monitor

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
)

func TestSeriesAreBoundedAndEscaped(t *testing.T) {
	r := &job.Result{State: job.StateFailed, RecentTables: 3, Tables: []job.TableResult{{Table: "z\"\\\n", State: job.StateFailed}, {Table: "z\xff", State: job.StateFailed}}}
	for i := range 10_000 {
		r.Tables = append(r.Tables, job.TableResult{Table: fmt.Sprint("t", i), State: job.StateSucceeded})
	}
	m := New(Options{Job: "all", Settings: &job.Monitoring{Metrics: siteconf.New().Metrics}})
	addSuccesses(&m.successes, r, time.Unix(1000, 0))
	f := m.final(r, time.Unix(1000, 0))
	text := string(f.ofRun()) + string(f.ofSuccesses())
	if series := strings.Count(text, `{weft_job="all"`); series != 35+9*200 {
		t.Errorf("%d series", series)
	}
	for _, want := range []string{`weft_table_failed{weft_job="all",table="z\"\\\n"} 1`, `weft_table_failed{weft_job="all",table="\"z\\xff\""} 1`,
		`weft_tables{weft_job="all",state="succeeded"} 10000`, `weft_tables_omitted{weft_job="all"} 9802`, `weft_recent_tables{weft_job="all"} 3`} {
		if !strings.Contains(text, want+"\n") {
			t.Errorf("%s is missing", want)
		}
	}
}

func TestHangingReceiverHasABoundedQueueAndIsNotWaitedFor(t *testing.T) {
	asked, release := make(chan struct{}), make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		close(asked)
		<-release
	}))
	defer server.Close()
	defer close(release)
	var log strings.Builder
	r := newReceiver(t.Context(), destination{subject: "lineage", url: server.URL, header: http.Header{}}, slog.New(slog.NewTextHandler(&log, nil)))
	r.send(http.MethodPost, nil)
	<-asked
	event := make([]byte, 1<<20)
	for range 99 {
		r.send(http.MethodPost, event)
	}
	if r.queued > maxQueuedBytes+len(event) {
		t.Errorf("%d bytes wait", r.queued)
	}
	r.setAsked(time.Now().Add(-time.Hour))
	r.close(time.Hour)
	if !strings.Contains(log.String(), "has not confirmed 100 events") {
		t.Errorf("log: %s", &log)
	}
}
