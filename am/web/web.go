// Package web is the status page of the ApplicationMaster. YARN's web proxy shows it at the
// tracking URL of the application.
//
//	err := web.Page{Snapshot: master.Snapshot, History: master.History}.Serve(ctx, listener, proxy)
//
// The page shows only counts and states, never a value of a row, a setting or a secret. It has
// the templates of weft ui, but needs no script and no other file, because the proxy changes
// the path (WebAppProxyServlet). It answers only GET requests from the hosts of the proxy, which
// checks who may see the application.
package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html/template"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// readDeadline bounds how long a request may take to arrive.
const readDeadline = 10 * time.Second

// Page is the status page of one run.
type Page struct {
	Snapshot func() tracker.Snapshot
	// History feeds the chart and the timeline. If it is nil, the page has neither.
	History func() *timeline.History
}

// Serve serves the page until ctx ends, and closes the listener. It redirects direct
// requests to the proxy.
func (p Page) Serve(ctx context.Context, listener net.Listener, proxy Proxy) error {
	server := &http.Server{Handler: newProxyFilter(proxy, p.Handler()), ReadHeaderTimeout: readDeadline, MaxHeaderBytes: 16 << 10}
	ended := make(chan error, 1) // one value, when Serve below returns
	go func() { ended <- server.Serve(listener) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve status page: %w", err)
	case <-ctx.Done():
	}
	err := server.Close()
	if served := <-ended; !errors.Is(served, http.ErrServerClosed) {
		return errors.Join(err, served)
	}
	return err
}

// Handler answers / with the page and /healthz with "ok". The page has the language of the parameter lang, or else of
// the browser.
func (p Page) Handler() http.Handler {
	mux, kit := http.NewServeMux(), page.NewKit()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("ok\n")) // fails only if the client is gone
	})
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		course := new(timeline.History)
		if p.History != nil {
			course = p.History()
		}
		v := view{Snapshot: p.Snapshot(), Course: page.NewCourse(course), Reloads: r.URL.Query().Has("reload")}
		v.Listed = listed(v.Detail)
		style, source, err := kit.InlineStyle()
		var html template.HTML
		if v.Style = style; err == nil {
			html, err = kit.Render(page.LanguageOf(cmp.Or(r.URL.Query().Get("lang"), r.Header.Get("Accept-Language"))), "master", v)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src "+source+"; frame-ancestors 'self'")
		_, _ = io.WriteString(w, string(html)) // fails only if the client is gone
	})
	return mux
}

// view is the data of the page.
type view struct {
	tracker.Snapshot
	Course *page.Course
	Listed []tracker.Split
	Style  template.CSS
	// Reloads is the choice of the user: a page that reloads unasked interrupts screen readers.
	Reloads bool
}

const maxListed = 100

// listed returns the splits of the page, without values: those that run or have failed, and then others.
func listed(all []tracker.Split) []tracker.Split {
	var first, rest []tracker.Split
	for _, s := range all {
		if s.State == "running" || s.Failures > 0 {
			first = append(first, s)
		} else if len(rest) < maxListed {
			rest = append(rest, s)
		}
	}
	splits := slices.Concat(first, rest)
	splits = splits[:min(len(splits), maxListed)]
	for i := range splits {
		splits[i].Cause = phrase.WithoutValues(splits[i].Cause, "")
	}
	return splits
}
