//go:build long

package secure

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// A job names its keytab as DataX or FlinkX does, and the caller has no credentials.
func TestKeytabInTheJob(t *testing.T) {
	h := hadoop(t)
	r, _ := alice(t, "jobkeytab")
	dir := t.TempDir()
	call := func(args ...string) rig.Call { return as(t, args, "HOME="+dir, "KRB5_CONFIG=") }
	with := func(target string, keys rig.Params) string {
		j := job(target)
		j.Writer = rig.Text(target, keys)
		return j.File(t)
	}
	datax := rig.Params{"haveKerberos": true, "kerberosKeytabFilePath": h.Keytab, "kerberosPrincipal": "alice@TEST.LOCAL",
		"hadoopConfig": rig.Params{"java.security.krb5.conf": h.KDC.Conf}}
	flinkx := rig.Params{"principalFile": filepath.Base(h.Keytab), "remoteDir": filepath.Dir(h.Keytab), "principal": "alice", "java.security.krb5.conf": h.KDC.Conf}
	folder := home(t, "/out-jobkeytab")

	for name, keys := range map[string]rig.Params{"datax": datax, "flinkx": {"hadoopConfig": flinkx}} {
		file := with(folder+"/"+name, keys)
		r.Run(t, call("check", file, "--connect")).Want(t, 0)
		r.Run(t, call("plan", file)).Want(t, 0)
		r.Succeeded(t, r.Run(t, call("run", file, "-o", "json")), folder+"/"+name, rows)
	}

	target := folder + "/submitted"
	r.Succeeded(t, r.Run(t, call("submit", with(target, datax), "--run-id", "jobkeytab", "-o", "json")), target, rows)
	launched := call("datax", with(folder+"/launched", datax)) // a launcher cleans the old runs of its job
	launched.Env = append(launched.Env, "WEFT_DATAX_FLAGS=--cluster=yarn")
	got := r.Run(t, launched)
	got.Want(t, 0)
	if strings.Contains(got.Stderr, "not cleaned") {
		t.Errorf("the cleaning has no login:\n%s", got.Stderr)
	}
	r.Run(t, call("resume", "jobkeytab")).Want(t, 0, "has succeeded before")
	r.Run(t, call("status", "jobkeytab")).Want(t, 0, "SUCCEEDED")

	// DataX needs no site files.
	alone := call("run", with(folder+"/alone", datax.And(rig.Params{"defaultFS": "hdfs://" + h.NNAddr,
		"hadoopConfig": rig.Params{"java.security.krb5.conf": h.KDC.Conf, "dfs.data.transfer.protection": "authentication"}})), "-o", "json")
	alone.Env = append(alone.Env, "HADOOP_CONF_DIR=", "YARN_CONF_DIR=")
	r.Succeeded(t, r.Run(t, alone), folder+"/alone", rows)

	missing := with(folder+"/missing", rig.Params{"hadoopConfig": flinkx.And(rig.Params{"remoteDir": dir})})
	r.Run(t, call("run", missing)).Want(t, 6, "principalFile of the writer cannot be used", "copy them to "+dir)
	r.Succeeded(t, r.Run(t, as(t, []string{"run", missing, "-o", "json"}, ticketOf(t))), folder+"/missing", rows)

	two := job(folder + "/two")
	two.Reader = rig.Side{Name: "hdfs", Parameter: datax.And(rig.Params{"path": target, "column": []string{"*"}, "kerberosPrincipal": "bob"})}
	two.Writer = rig.Text(folder+"/two", datax)
	r.Run(t, call("submit", two.File(t))).Want(t, 6, "bob@TEST.LOCAL", "a run has one principal")
}
