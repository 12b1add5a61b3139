//go:build long

package secure

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/visitor"
)

// pages follows every link of weft ui: to the jobs with their passwords, and to all runs so far with their logs and settings.
func (h *hunt) pages(t *testing.T) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	jobs := t.TempDir()
	for i, job := range h.jobs(t, "copied") {
		must(os.Rename(job, filepath.Join(jobs, fmt.Sprintf("job-%d.json", i))))
	}
	url := "mysql://byfile@" + h.DB.Addr() + "/" + h.table.Schema
	site := rig.File(t, "weft-site.json", fmt.Sprintf(`{"connections": {"right": {"url": %q, "password": "file:password"},
		"wrong": {"url": %[1]q, "password": "${env:ORDERS_PASSWORD}"}}}`, url))
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	must(err)
	defer out.Close()
	h.called["ui"] = true
	tokenFile := filepath.Join(t.TempDir(), "token")
	ui := h.Start(t, rig.Call{Args: []string{"ui", jobs, "--state-dir", "state", "--token-file", tokenFile, "--principal", "alice", "--keytab", hadoop(t).Keytab, "-v"},
		Env: append(h.env, "WEFT_CONF_DIR="+filepath.Dir(site)), Dir: h.home, Out: out})
	link, err := visitor.AwaitLink(t.Context(), out.Name())
	must(err)
	v, err := visitor.Open(t.Context(), link)
	must(err)
	token, err := os.ReadFile(tokenFile)
	must(err)
	h.passwords = append(h.passwords, planted{"bearer token", strings.TrimSpace(string(token))})

	_, err = v.Await(t.Context(), "/runs", "/runs/masked?backend=yarn")
	must(err)
	pages, err := v.Crawl(t.Context(), "/", "/runs", "/jobs")
	must(err)
	for _, name := range []string{"right", "wrong"} {
		pages[name], err = v.Post(t.Context(), "/connections/"+name+"/test", nil)
		must(err)
	}
	for path, text := range map[string]string{"/editor?file=job-1.json": "byurl", "/runs/local-planted-1?backend=local": "planted", "/runs/masked?backend=yarn": "masked",
		"right": "It works", "wrong": "E3002"} {
		if !strings.Contains(pages[path], text) {
			t.Errorf("%s lacks %q, so nothing was searched: %s", path, text, pages[path])
		}
	}
	for path, text := range pages {
		h.hidden(t, "page "+path, []byte(text))
	}
	ui.Signal(t, syscall.SIGTERM)
	ui.Wait(t).Want(t, 0)
	printed, err := os.ReadFile(out.Name())
	must(err)
	h.hidden(t, "output of weft ui", printed)
}
