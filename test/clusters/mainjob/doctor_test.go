package mainjob

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func checkDoctor(t *testing.T, r *rig.Rig, kerberos bool) {
	login := "without Kerberos"
	if kerberos {
		login = "delegation tokens"
	}
	got := r.Weft(t, "doctor", "--container")
	got.Want(t, 0, "OK    clock", `queue "default" accepts`, "OK    node     files: a test file", "OK    node     clock", login, "NOTE  node     hive: no metastore")
	for _, subject := range []string{"hdfs", "yarn"} {
		if !regexp.MustCompile(`OK +` + subject + ` .*: Hadoop 3\.\d+\.\d+\n`).MatchString(got.Stdout) {
			t.Errorf("no version of %s:\n%s", subject, got.Stdout)
		}
	}
	staging := regexp.MustCompile(`staging +hdfs://[^/]+(\S+)`).FindStringSubmatch(got.Stdout)[1]
	if names := strings.Join(r.Names(t, staging), " ") + r.Weft(t, "list").Stdout; strings.Contains(names, "doctor") {
		t.Errorf("the doctor has left traces: %s", names)
	}

	r.Weft(t, "doctor", "--container", "-D", "yarn.masterMemoryMiB=999999").Want(t, 2, "FAIL  yarn", "set a smaller yarn.masterMemoryMiB", "no container was started")
	r.Weft(t, "doctor", "--container", "-D", "yarn.queue=none").Want(t, 2, "queues that take applications: default", "FAIL  node", "unknown queue")
	r.Weft(t, "doctor", "--container", "--wait", "0s").Want(t, 1, "FAIL  node", "give a longer --wait")
	closed := r.ConfWith(t, "hive.metastore.uris", "thrift://127.0.0.1:1")
	r.Run(t, rig.Call{Args: []string{"doctor", "-o", "json"}, Env: []string{"HADOOP_CONF_DIR=" + closed}}).Want(t, 5, `"grade":"FAIL"`, `"subject":"hive"`, `"hint":"`)
}
