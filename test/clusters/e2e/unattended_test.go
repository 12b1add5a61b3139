//go:build long

package e2e

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestContainersUseTheJumpHost(t *testing.T) {
	t.Parallel()
	c := newCopier(t, newRig(t))
	hidden := cluster.Hidden(c.DB.Addr())
	c.returns(t, strings.Replace(c.url, c.DB.Addr(), hidden, 1)+"/orders", "--submit", "--reader", "ssh="+cluster.StartJumpHost(t, hidden).SSH())
}

func TestMasterOfADetachedRunSendsNotices(t *testing.T) {
	t.Parallel()
	c, notices := newCopier(t, newRig(t)), make(chan string, 10)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		notices <- string(body)
	}))
	defer hook.Close()
	file := filepath.Join(t.TempDir(), "noticed.json")
	err := os.WriteFile(file, fmt.Appendf(nil, `{"weft": 1, "job": {"setting": {"notices": {"team": {"format": "webhook", "url": "${env:HOOK}"}}},
"content": [{"reader": {"name": "mysql", "parameter": {"url": %q, "password": "${env:WEFT_SOURCE_PASSWORD}", "table": "missing"}},
"writer": {"name": "null"}}]}}`, c.url), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	c.Run(t, rig.Call{Args: []string{"submit", file, "--detach", "--no-check"}, Env: append(c.env, "HOOK="+hook.URL)}).Want(t, 0)
	select {
	case notice := <-notices:
		if !strings.Contains(notice, `"code":"E3004"`) || !strings.Contains(notice, `"run_id"`) {
			t.Error(notice)
		}
	case <-time.After(5 * time.Minute):
		t.Error("no notice has come")
	}
}
