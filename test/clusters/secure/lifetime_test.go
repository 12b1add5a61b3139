//go:build long

package secure

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// long is how long the run of TestRunOutlivesItsTokens lasts.
var long = flag.Duration("lifetime", 190*time.Second, "how long the run that outlives its tokens lasts")

// The lifetimes of the tokens in this file. A token is renewed for tokenLife at most; that is a week on other clusters.
// weft replaces a token a quarter of renewInterval before its end, so a process may stall for that long.
const (
	renewInterval = time.Minute
	tokenLife     = 90 * time.Second
)

// shortLived starts a cluster whose tokens end soon. The keys that sign the tokens of ApplicationMasters and NodeManagers change
// as often as Hadoop permits: the interval must be more than three times that after which the node or the master is taken for
// dead. The node must fetch the program within that time, so data transfer is not encrypted.
// With replaces, the ResourceManager gets new tokens of HDFS for its nodes.
func shortLived(t *testing.T, replaces bool) *cluster.SecureHadoop {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	const expiry = tokenLife/3 - time.Second
	millis := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	seconds := func(d time.Duration) string { return strconv.Itoa(int(d.Seconds())) }
	h, err := cluster.StartSecureHadoop(ctx, cluster.HadoopOptions{AMExpiry: expiry, NodeExpiry: expiry, KMS: true,
		KMSSite: map[string]string{
			"hadoop.kms.authentication.delegation-token.renew-interval.sec": seconds(renewInterval),
			"hadoop.kms.authentication.delegation-token.max-lifetime.sec":   seconds(tokenLife),
		},
		HDFSSite: map[string]string{
			"dfs.namenode.delegation.token.renew-interval": millis(renewInterval),
			"dfs.namenode.delegation.token.max-lifetime":   millis(tokenLife),
			"dfs.namenode.delegation.key.update-interval":  millis(tokenLife),
		},
		YarnSite: map[string]string{
			"yarn.resourcemanager.proxy-user-privileges.enabled":                     strconv.FormatBool(replaces),
			"yarn.resourcemanager.delegation.token.renew-interval":                   millis(renewInterval),
			"yarn.resourcemanager.delegation.token.max-lifetime":                     millis(tokenLife),
			"yarn.resourcemanager.delegation.key.update-interval":                    millis(tokenLife),
			"yarn.resourcemanager.am-rm-tokens.master-key-rolling-interval-secs":     seconds(tokenLife),
			"yarn.resourcemanager.nm-tokens.master-key-rolling-interval-secs":        seconds(tokenLife),
			"yarn.resourcemanager.container-tokens.master-key-rolling-interval-secs": seconds(tokenLife),
		}}, "privacy", "authentication")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := h.Close(); err != nil {
			t.Error(err)
		}
	})
	return h
}

// A run into an encryption zone lasts several times as long as every token that it gets. The KDC is away for a part of that, and
// replaces the user's key. Nothing fails, no unit is written twice, and the keytab is gone at the end.
func TestRunOutlivesItsTokens(t *testing.T) {
	h := shortLived(t, false)
	if err := errors.Join(h.Mkdir(t.Context(), "/user/alice", "alice", "700"), h.Zone(t.Context(), "/out", "alice", cluster.ZoneKey)); err != nil {
		t.Fatal(err)
	}
	r := rig.New(t, h.Hadoop, nil, &program)
	warmUp(t, h, r)
	const perSecond = 100
	rows := int64(perSecond * *long / time.Second)
	j := rig.Job{Name: "long", Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": rows,
		"column": []any{map[string]any{"name": "id", "type": "id"}}}}, Writer: rig.Text("/out/long/ids", nil),
		Setting: rig.Params{"speed": rig.Params{"channel": 2, "record": perSecond}, "unitInterval": "8s"}}
	conf, site := t.TempDir(), fmt.Appendf(nil, `{"kerberos": {"principal": "alice", "keytab": %q}}`, h.Keytab)
	if err := os.WriteFile(path.Join(conf, "weft-site.json"), site, 0o600); err != nil {
		t.Fatal(err)
	}
	w := r.Start(t, rig.Call{Args: []string{"submit", j.File(t), "--run-id", "long", "-o", "json"},
		Env: []string{"KRB5_CONFIG=" + h.KDC.Conf, "WEFT_CONF_DIR=" + conf}, ExpectedDuration: *long})
	app := w.Application(t, r, "long")
	worker := w.Containers(t, r, app, 1)[0]
	keytabs, err := filepath.Glob(filepath.Join(path.Dir(workingFolder(t, worker)), "container_*", "kerberos", "keytab"))
	if err != nil || len(keytabs) != 1 || !strings.Contains(keytabs[0], "_000001/") {
		t.Errorf("keytabs %q, %v; want one, in the folder of the ApplicationMaster", keytabs, err)
	}
	endRepeated := repeatBeside(t, h, r)
	if err := h.KDC.Stop(); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	w.Until(t, rig.Timeout, "time without a KDC", func(context.Context) error {
		if time.Since(began) < renewInterval*3/4 {
			return errors.New("not over")
		}
		return nil
	})
	if err := h.KDC.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := h.KDC.Keytab(t.Context(), "users", "alice"); err != nil {
		t.Fatal(err)
	}
	got := w.Wait(t)
	result := r.Succeeded(t, got, "/out/long/ids", rows)
	if result.Attempts != result.Splits || result.AMAttempts != 1 || result.Millis < long.Milliseconds()/2 {
		t.Errorf("%d attempts of %d splits by %d ApplicationMasters in %d ms\n%s", result.Attempts, result.Splits, result.AMAttempts, result.Millis, got.Stderr)
	}
	wantIDs(t, h, r, "/out/long/ids", rows)
	endRepeated()
	for _, name := range r.Names(t, "/user/alice/.weft/runs/long") {
		if strings.HasPrefix(name, "kerberos") {
			t.Errorf("%s is left in the run folder", name)
		}
	}
}

// repeatBeside starts a repeated sync. The function checks that it still works, and ends it.
func repeatBeside(t *testing.T, h *cluster.SecureHadoop, r *rig.Rig) (end func()) {
	j := rig.Job{Name: "again", Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": 9, "column": []any{map[string]any{"name": "id", "type": "id"}}}},
		Writer: rig.Text("/out/again/ids", rig.Params{"writeMode": "sync"}), Setting: rig.Params{"every": "10s"}}
	call := func(args ...string) rig.Ran { return r.Run(t, withKeytab(h, "alice", args...)) }
	status := func() rig.Ran { return call("status", "again", "-o", "json") }
	call("submit", j.File(t), "--run-id", "again", "--detach").Want(t, 0)
	rig.AwaitRound(t, "SUCCEEDED", status)
	return func() {
		rig.AwaitRound(t, "SUCCEEDED", status)
		call("kill", "again").Want(t, 7)
		wantIDs(t, h, r, "/out/again/ids", 9)
	}
}

func workingFolder(t *testing.T, c cluster.Container) string {
	t.Helper()
	dir, err := os.Readlink(fmt.Sprintf("/proc/%d/cwd", c.PID))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// warmUp runs a small job. On a busy machine the daemons need longer for their first application than its tokens live, so it
// may take several tries.
func warmUp(t *testing.T, h *cluster.SecureHadoop, r *rig.Rig) {
	t.Helper()
	var got rig.Ran
	for try := range 3 {
		if got = r.Run(t, withKeytab(h, "alice", "submit", job("/out/warm/"+strconv.Itoa(try)).File(t))); got.Code == 0 {
			return
		}
		t.Log(got.Stderr)
	}
	got.Want(t, 0)
}

// wantIDs wants each number from 1 to n once in the files of a folder.
func wantIDs(t *testing.T, h *cluster.SecureHadoop, r *rig.Rig, dir string, n int64) {
	t.Helper()
	fs := connectTo(t, h, "alice")
	var found []int64
	for _, name := range r.Visible(t, dir) {
		text, err := fsys.ReadFile(t.Context(), fs, path.Join(dir, name), 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			id, err := strconv.ParseInt(strings.TrimSpace(line), 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			found = append(found, id)
		}
	}
	slices.Sort(found)
	for i, id := range found {
		if id != int64(i)+1 {
			t.Fatalf("number %d in the target is %d", i+1, id)
		}
	}
	if int64(len(found)) != n {
		t.Errorf("%d numbers in the target, want %d", len(found), n)
	}
}

// connectTo opens the HDFS of a cluster by the keytab of its users.
func connectTo(t *testing.T, h *cluster.SecureHadoop, user string) *hdfs.FS {
	t.Helper()
	return connect(t, siteOf(t, h), keytabOf(h, user))
}
