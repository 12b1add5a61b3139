//go:build long

package kubernetes

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
)

// A token ends after renewInterval unless it is renewed, and after tokenLife in any case. weft replaces it a quarter of
// renewInterval before its end, so a process may stall for that long.
const (
	renewInterval = time.Minute
	tokenLife     = 90 * time.Second
)

// shortLived starts an HDFS and a Hive whose tokens end soon. There is no YARN.
func shortLived(t *testing.T) (*cluster.SecureHadoop, *cluster.Hive) {
	t.Helper()
	millis := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	h, err := cluster.StartSecureHadoop(t.Context(), cluster.HadoopOptions{HDFSOnly: true, HDFSSite: map[string]string{
		"dfs.namenode.delegation.token.renew-interval": millis(renewInterval),
		"dfs.namenode.delegation.token.max-lifetime":   millis(tokenLife),
	}}, "privacy", "authentication")
	must(t, err)
	t.Cleanup(func() { must(t, h.Close()) })
	hive, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Secure: h, Site: map[string]string{
		"metastore.cluster.delegation.token.renew-interval": millis(renewInterval) + "ms",
		"metastore.cluster.delegation.token.max-lifetime":   millis(tokenLife) + "ms",
		"metastore.cluster.delegation.token.gc-interval":    "1s",
	}})
	must(t, err)
	t.Cleanup(func() { must(t, hive.Close()) })
	must(t, h.Mkdir(t.Context(), "/user/alice", "alice", "755"))
	return h, hive
}

// A run with its folder on HDFS loads a table of Hive. It outlives the tokens of its submission. Then it loses a worker and its
// master, whose successor finds only dead tokens in its Secret.
func TestPodsOutliveTheirTokens(t *testing.T) {
	t.Parallel()
	on := sharedCluster(t)
	h, hive := shortLived(t)
	on.hadoop = h.Hadoop
	s := newSite(t, on, siteOptions{})
	s.env = append(s.env, "KRB5_CONFIG="+h.KDC.Conf, "HIVE_CONF_DIR="+hive.ConfDir)
	const rows, perSecond = 20_000, 100
	load := func(table string, rows int) string {
		return rig.Job{Name: table, Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": rows, "column": []rig.Params{{"name": "id", "type": "id"}}}},
			Writer:  rig.Side{Name: "hive", Parameter: rig.Params{"table": table, "location": "/user/alice/" + table}},
			Setting: rig.Params{"speed": rig.Params{"channel": 2, "record": perSecond}, "unitInterval": "8s", "yarn": rig.Params{"slots": 1}}}.File(t)
	}
	wantIDs := func(table string, n int) {
		t.Helper()
		got, err := hive.Query(t.Context(), "SELECT id FROM "+table)
		must(t, err)
		ids := map[string]bool{}
		for _, row := range got {
			ids[fmt.Sprint(row)] = true
		}
		if len(got) != n || len(ids) != n {
			t.Errorf("Hive finds %d rows with %d ids in %s, want %d", len(got), len(ids), table, n)
		}
	}

	byTicket := s.call("submit", load("brief", 10))
	cache, err := h.KDC.Ticket(t.Context(), "alice", h.Keytab, 0)
	must(t, err)
	byTicket.Env = append(slices.Clone(s.env), "KRB5CCNAME=FILE:"+cache)
	s.Run(t, byTicket).Want(t, 0, "the run fails if it lasts longer than its tokens")
	wantIDs("brief", 10)

	s.Hold(t)
	login := []string{"--principal", "alice", "--keytab", h.Keytab}
	submit := s.call(append([]string{"submit", load("ids", rows), "--run-id", heldRunID, "-o", "json"}, login...)...)
	submit.ExpectedDuration = rows / perSecond * time.Second
	r := &heldRun{site: s, client: s.Start(t, submit)}
	before, master := r.awaitPods(t, workers, 2), r.awaitPods(t, masters, 1)[0]
	var secret struct{ Data map[string][]byte }
	must(t, s.kube.Call(t.Context(), "GET", s.namespace.Path("secrets/"+before[0].Metadata.Name), nil, &secret))
	if files := slices.Sorted(maps.Keys(secret.Data)); slices.Contains(files, "keytab") || strings.Contains(string(secret.Data["credentials"]), "weft.master") {
		t.Errorf("a worker has the keytab or the secret of the master: %v", files)
	}

	letPass(tokenLife + 5*time.Second)
	r.delete(t, before[0])
	replacement := r.awaitPods(t, workers, 1, before...)[0]
	r.until(t, "the start of the new worker", func(ctx context.Context) error { return wantInLog(ctx, s, replacement, "new tokens") })
	r.delete(t, master)
	successor := r.awaitPods(t, masters, 1, master)[0]
	r.until(t, "new tokens of the metastore", func(ctx context.Context) error { return wantInLog(ctx, s, successor, "service="+hive.MetastoreURI()) })
	s.Release(t)
	if result := wantSucceeded(t, r.client.Wait(t), rows); result.AMAttempts != 2 || result.Attempts > result.Splits+1 {
		t.Errorf("want two masters, and one repeated attempt: %+v", result)
	}
	wantIDs("ids", rows)
	s.awaitNothingLeft(t)
}

// A job of DataX or FlinkX has all that it needs for an HDFS with Kerberos. There are no site files.
func TestKeytabInTheJobReachesPods(t *testing.T) {
	t.Parallel()
	h, err := cluster.StartSecureHadoop(t.Context(), cluster.HadoopOptions{HDFSOnly: true}, "authentication", "authentication")
	must(t, err)
	t.Cleanup(func() { must(t, h.Close()) })
	must(t, h.Mkdir(t.Context(), "/user/alice", "alice", "755"))
	s := newSite(t, sharedCluster(t), siteOptions{})
	s.env = append(s.env, "HOME="+t.TempDir())
	table := s.Table(t, dataset.Wide(), 500)
	config := rig.Params{"java.security.krb5.conf": h.KDC.Conf, "dfs.data.transfer.protection": "authentication"}
	for name, keys := range map[string]rig.Params{
		"datax": {"haveKerberos": true, "kerberosKeytabFilePath": h.Keytab, "kerberosPrincipal": "alice", "hadoopConfig": config},
		"flinkx": {"hadoopConfig": config.And(rig.Params{"hadoop.security.authentication": "kerberos", "dfs.namenode.kerberos.principal.pattern": "*",
			"principalFile": h.Keytab, "useLocalFile": true, "principal": "alice"})},
	} {
		target := "/user/alice/" + name
		job := table.Job(target, 1, keys.And(rig.Params{"defaultFS": "hdfs://" + h.NNAddr})).File(t)
		wantSucceeded(t, s.weft(t, "submit", job, "-o", "json"), table.Rows)
		table.Equal(t, rig.New(t, h.Hadoop, s.DB, &program).Folder(target))
	}

	simple := s.call("submit", table.Job(s.bucket.URI("refused"), 1, rig.Params{"haveKerberos": true, "kerberosKeytabFilePath": h.Keytab}).File(t))
	simple.Env = append(slices.Clone(s.env), "HADOOP_CONF_DIR="+filepath.Dir(rig.File(t, "core-site.xml", "<configuration/>")))
	s.Run(t, simple).Want(t, 6, "the job turns Kerberos on and the site files of Hadoop do not")
}

func wantInLog(ctx context.Context, s *site, pod cluster.Pod, text string) error {
	log, err := s.namespace.Log(ctx, pod.Metadata.Name)
	if err == nil && !strings.Contains(log, text) {
		err = fmt.Errorf("the log of %s lacks %q:\n%s", pod.Metadata.Name, text, log)
	}
	return err
}
