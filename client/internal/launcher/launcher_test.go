package launcher

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func flinkx(line string) (*Call, error) {
	o, _, err := SplitFlinkX(strings.Fields(line), func(name string) (bool, bool) { return name == "run-id", true })
	if err != nil {
		return nil, err
	}
	return o.Call("")
}

func TestOptionsOverrideSettingsOfFlink(t *testing.T) {
	dir := t.TempDir()
	conf := "\ufeffsecurity.kerberos.login.keytab: /k # ours\r\nyarn.application.queue: a\nkubernetes.namespace: a\nenv.java.opts: \"-Xss1m -Duser.timezone=GMT+08\"\n"
	if err := os.WriteFile(filepath.Join(dir, "flink-conf.yaml"), []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := flinkx(`-mode yarnPer -job a.json --run-id x -jobid night -queue etl -pluginRoot /p -yarnconf /h -principal etl -krb5conf /c -p a=1,b=x=y -pj {"n":1.50} ` +
		`-confProp %7B"kubernetes.namespace":"b","taskmanager.slots":2%7D -flinkconf ` + dir)
	want := &Call{File: "a.json", Dialect: "flinkx", Cluster: "yarn", name: "night", Params: map[string]string{"a": "1", "b": "x=y", "n": "1.50"},
		Environ: map[string]string{"WEFT_YARN_QUEUE": "etl", "HADOOP_CONF_DIR": "/h", "WEFT_KERBEROS_KEYTAB": "/k", "WEFT_KERBEROS_PRINCIPAL": "etl",
			"KRB5_CONFIG": "/c", "WEFT_KUBERNETES_NAMESPACE": "b", "WEFT_JOB_TIMEZONE": "Etc/GMT-8"}}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(Call{})); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

func TestModeChoosesTheCluster(t *testing.T) {
	for mode, want := range map[string]string{"local": "", "standalone": "", "yarn-session": "yarn", "kubernetes-application": "kubernetes"} {
		if got, err := flinkx("-job a -mode " + mode); err != nil || got.Cluster != want {
			t.Errorf("%s gives %+v and %v, want %q", mode, got, err, want)
		}
	}
}

func TestOptionsAreRefusedByName(t *testing.T) {
	for options, want := range map[string]string{"-s /x": "savepoint", "-jobType sql": "-jobType", "-qeue a": "-qeue", "-p -queue a": "no value", "-job b": "twice",
		`-confProp {"execution.savepoint.path":"/x"}`: "savepoint", `-confProp {"chunjun.dirty-data.max-rows":5}`: "max-rows", "-confProp {a:1}": "JSON", "-p a=1,2": "-p"} {
		if _, err := flinkx("-job a " + options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s gives %v, want %q", options, err, want)
		}
	}
}

func TestLastVariableOfDataXCounts(t *testing.T) {
	got, err := DataX{Mode: "standalone", JVM: "-Xmx1G -Da=1 -Db=1 -DHADOOP_USER_NAME=hive", Params: "-Da=2 -Db=' '"}.Call([]string{"a.json"})
	want := &Call{File: "a.json", Dialect: "datax", Params: map[string]string{"a": "2", "HADOOP_USER_NAME": "hive"}, Environ: map[string]string{"HADOOP_USER_NAME": "hive"}}
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(Call{})); diff != "" || err != nil {
		t.Error(err, diff)
	}
}

func TestTriesOfATaskShareItsID(t *testing.T) {
	params := map[string]string{workflowVariable: "55", taskVariable: "9002", tryVariable: "201"}
	for file, want := range map[string]string{
		"55_201_job.json":    "datax-9002-55",
		"201_job.json":       "datax-9002-55",
		"202_job.json":       "datax-9002-55",
		"datax_201.json":     "datax-9002-55",
		"orders.json":        "orders-9002-55",
		"orders_2019_1.json": "orders_2019_1-9002-55",
	} {
		if got := (&Call{File: "/exec/" + file, Dialect: "datax", Params: params}).TaskID(); got != want {
			t.Errorf("%s is the task %s, want %s", file, got, want)
		}
	}
	if got := newCall("01_job.json", "datax").JobName(); got != "01_job" {
		t.Errorf("without the ids the job is named %s, want the name of its file", got)
	}
}
