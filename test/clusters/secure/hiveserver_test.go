//go:build long

package secure

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Processes on YARN reach a metastore with TLS, and HiveServer2, by tokens. They lack the password of the truststore.
func TestHiveServerOnYARN(t *testing.T) {
	r, target := alice(t, "hiveserver")
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	h, err := cluster.StartHiveLogins(ctx, hadoop(t).KDC, hadoop(t))
	check(err)
	defer h.Close()
	env := []string{"HIVE_CONF_DIR=" + h.ConfDir, ticketOf(t)}
	web := "jdbc:hive2://" + h.ZooKeeper + "/;serviceDiscoveryMode=zooKeeper;zooKeeperNamespace=web;sslTrustStore=" + h.Truststore("pkcs12") + ";trustStorePassword=" + cluster.HivePassword
	run := func(args ...string) string {
		t.Helper()
		got := r.Run(t, as(t, args, env...))
		got.Want(t, 0)
		output := got.Stdout + got.Stderr
		if strings.Contains(output, cluster.HivePassword) {
			t.Errorf("weft %s shows the password:\n%s", args[0], output)
		}
		return output
	}

	report := run("doctor", "--container", "-D", "hive.jdbcUrl="+web)
	for _, line := range []string{"metastore " + h.MetastoreURI() + ": Hive ", "HiveServer2 " + h.Servers["spnego-tls"] + ": Hive " + string(cluster.Hive4)} {
		if strings.Count(report, line) != 2 {
			t.Errorf("this machine and the node do not both have %q:\n%s", line, report)
		}
	}

	check(fsys.WriteFileExclusive(ctx, connect(t, site(t), byKeytab(t, "alice")), target+".txt", []byte("1\n2\n"), 0o600))
	table := func(name, url string) rig.Side {
		return rig.Side{Name: "hive", Parameter: rig.Params{"table": name, "jdbcUrl": url}}
	}
	load := rig.Job{Name: "load", Writer: table("numbers", "jdbc:hive2://127.0.0.1:1/;principal="+cluster.HivePrincipal),
		Reader: rig.Side{Name: "hdfs", Parameter: rig.Params{"path": target + ".txt", "column": []string{"id"}}}}
	load.Writer.Parameter["location"] = target
	if output := run("submit", load.File(t)); strings.Contains(output, "jdbc:hive2") {
		t.Errorf("a job on files has tried HiveServer2:\n%s", output)
	}

	_, err = h.Query(ctx, "CREATE VIEW second AS SELECT id FROM numbers WHERE id = '2'")
	check(err)
	for id, how := range map[string]struct {
		url  string
		args []string
	}{
		"hs2-ticket": {"jdbc:hive2://" + h.Servers["auth-int"] + "/;principal=" + cluster.HivePrincipal, nil},
		"hs2-keytab": {web, []string{"--principal", "alice", "--keytab", hadoop(t).Keytab}},
	} {
		copied := rig.Side{Name: "hive", Parameter: rig.Params{"table": strings.ReplaceAll(id, "-", "_"), "location": target + id}}
		run(append([]string{"submit", rig.Job{Name: "view", Reader: table("second", how.url), Writer: copied}.File(t), "--run-id", id}, how.args...)...)
		rows, err := h.Query(ctx, "SELECT id FROM "+strings.ReplaceAll(id, "-", "_"))
		if err != nil || len(rows) != 1 || rows[0][0] != "2" {
			t.Errorf("%s: rows %q, %v", id, rows, err)
		}
		logs := run("logs", id)
		if strings.Contains(logs, "not renewed") || strings.Contains(logs, "service=jdbc:hive2:") != (how.args != nil) {
			t.Errorf("%s: the token of HiveServer2 was not renewed or replaced:\n%s", id, logs)
		}
	}

	// The ApplicationMaster inserts into a transactional table by its token. As alice, Hive may not make the checkpoint table.
	_, err = h.Query(ctx, "CREATE TABLE acid (id int) STORED AS ORC TBLPROPERTIES ('transactional'='true')")
	check(err)
	insert := func(server string) string {
		load.Writer = table("acid", "jdbc:hive2://"+h.Servers[server]+"/;principal="+cluster.HivePrincipal)
		load.Writer.Parameter["stagingPath"] = target + "-staging"
		return load.File(t)
	}
	r.Run(t, as(t, []string{"run", insert("auth-conf")}, env...)).Want(t, 6, "you must be able to create tables in default")
	run("submit", insert("auth-int"))
	if rows, err := h.Query(ctx, "SELECT count(*), sum(id) FROM acid"); err != nil || strings.Join(rows[0], " ") != "2 3" {
		t.Errorf("the transactional table has count and sum %q, %v", rows, err)
	}
}
