//go:build long

package e2e

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// A site with two name services behind viewfs://, and logs as IFile. Only clients and Hive have the mount table. Hive says
// where the names of the table lead.
func TestFederatedSite(t *testing.T) {
	t.Parallel()
	ctx, first := testContext(t), shared.Hadoop(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	second, err := cluster.StartHadoop(ctx, cluster.HadoopOptions{AMExpiry: rig.Timeout, NodeExpiry: rig.Timeout, YarnSite: map[string]string{
		"yarn.log-aggregation.file-formats":                    "IFile,TFile",
		"yarn.log-aggregation.file-controller.IFile.class":     "org.apache.hadoop.yarn.logaggregation.filecontroller.ifile.LogAggregationIndexedFileController",
		"yarn.log-aggregation.IFile.remote-app-log-dir":        "/tmp/indexed",
		"yarn.log-aggregation.IFile.remote-app-log-dir-suffix": "own",
		"yarn.nodemanager.log-aggregation.compression-type":    "gz",
	}})
	check(err)
	t.Cleanup(func() { second.Close() })
	const link = "fs.viewfs.mounttable.c1.link"
	table := map[string]string{
		link + "Fallback":    "hdfs://" + second.NNAddr + "/",
		link + "./user":      "hdfs://" + first.NNAddr + "/federated/homes",
		link + "./lake/2025": "hdfs://" + first.NNAddr + "/federated/old",
		link + "./lake/2026": "hdfs://" + second.NNAddr + "/new",
		link + "./tables":    "hdfs://" + first.NNAddr + "/federated/tables",
	}
	for _, dir := range []string{"homes", "tables"} {
		check(first.Mkdir(ctx, "/federated/"+dir, first.Superuser(), "777"))
	}
	check(first.WriteFile(ctx, "/federated/old/rows", []byte("1\x01a\n")))
	check(second.WriteFile(ctx, "/new/rows", []byte("2\x01b\n")))
	check(second.WriteFile(ctx, "/lake/2026/hidden", []byte("9\x01z\n")))
	check(second.WriteFile(ctx, "/lake/2027/rows", []byte("3\x01b\n")))

	hive, err := cluster.StartHive(ctx, cluster.HiveOptions{DefaultFS: "viewfs://c1", CoreSite: table})
	check(err)
	t.Cleanup(func() { hive.Close() })

	r := rig.New(t, second, nil, &program)
	conf := r.ConfWith(t, "fs.defaultFS", "viewfs://c1")
	includeIn(t, filepath.Join(conf, "core-site.xml"), table)
	call := func(args ...string) rig.Ran {
		t.Helper()
		return r.Run(t, rig.Call{Args: args, Env: []string{"HADOOP_CONF_DIR=" + conf}})
	}
	wantRows := func(name, want string) {
		t.Helper()
		if rows, err := hive.Query(ctx, "SELECT * FROM "+name); err != nil || fmt.Sprint(rows) != want {
			t.Errorf("Hive reads %v in %s, %v; want %s", rows, name, err, want)
		}
	}
	_, err = hive.Query(ctx, "CREATE EXTERNAL TABLE loaded (id int) PARTITIONED BY (p string) LOCATION '/tables/loaded'",
		"CREATE EXTERNAL TABLE copied (id int, p string) LOCATION '/tables/copied'")
	check(err)
	lake := rig.Side{Name: "hdfs", Parameter: rig.Params{"path": "/lake/*", "column": []string{"id", "p"}}}
	loaded := rig.Side{Name: "hive", Parameter: rig.Params{"table": "loaded", "metastore": hive.MetastoreURI()}}

	// The run has programs for two architectures.
	load := rig.Job{Name: "load", Reader: lake, Writer: loaded, Setting: rig.Params{"verify": "checksum"}}
	call("submit", load.File(t), "--run-id", "load", "-D", foreignProgram(t)).Want(t, 0)
	wantRows("loaded", "[[1 a] [2 b] [3 b]]")
	bin := "/federated/homes/" + first.Superuser() + "/.weft/bin"
	stored := rig.New(t, first, nil, &program)
	if got := fmt.Sprint(stored.Names(t, bin+"/"+stored.Names(t, bin)[0])); got != "[weft weft-aarch64 weft-x86_64]" {
		t.Errorf("the staging folder has the programs %s", got)
	}

	call("logs", "load", "--all", "--wait", rig.Timeout.String()).Want(t, 0, "_000001 stdout ===", "container granted", "_000002 launch_container.sh ===")
	if got := r.Names(t, "/tmp/indexed/"+second.Superuser()); fmt.Sprint(got) != "[bucket-own]" {
		t.Errorf("the NodeManager has written its logs to %v", got)
	}

	call("doctor", "--container").Want(t, 0, "hdfs://"+first.NNAddr+": Hadoop 3", "OK    node     files")

	export := rig.Job{Name: "export", Reader: loaded, Writer: rig.Text("viewfs://c1/tables/copied", rig.Params{"writeMode": "overwrite"})}
	call("run", export.File(t)).Want(t, 0)
	wantRows("copied", "[[1 a] [2 b] [3 b]]")

	// A commit cannot rename between mount points, so these runs are refused.
	export.Writer = rig.Text("/lake", nil)
	call("run", export.File(t)).Want(t, errcode.ExitUsage, "/lake contains the mount point /lake/2025")
	_, err = hive.Query(ctx, "ALTER TABLE loaded PARTITION (p = 'a') SET LOCATION 'viewfs://c1/user/elsewhere'")
	check(err)
	call("run", load.File(t), "--run-id", "moved").Want(t, errcode.ExitFailed, "between the mount points /tables and /user")
}

// includeIn writes properties into a file of their own, which a site file includes.
func includeIn(t *testing.T, siteFile string, properties map[string]string) {
	t.Helper()
	var text strings.Builder
	for name, value := range properties {
		fmt.Fprintf(&text, "<property><name>%s</name><value>%s</value></property>", name, value)
	}
	included := rig.File(t, "mounttable.xml", "<configuration>"+text.String()+"</configuration>")
	site, err := os.ReadFile(siteFile)
	if err == nil {
		include := `<xi:include xmlns:xi="http://www.w3.org/2001/XInclude" href="` + included + `"/></configuration>`
		err = os.WriteFile(siteFile, []byte(strings.Replace(string(site), "</configuration>", include, 1)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// foreignProgram returns a site setting with a copy of weft that claims to be for the other architecture. No node can start it.
func foreignProgram(t *testing.T) string {
	t.Helper()
	const machineOffset, x86, arm = 18, 62, 183 // e_machine of an ELF header, and its values
	arch, machine := "arm64", uint16(arm)
	if runtime.GOARCH == arch {
		arch, machine = "amd64", x86
	}
	content, err := os.ReadFile(program.Path(t))
	if err != nil {
		t.Fatal(err)
	}
	binary.LittleEndian.PutUint16(content[machineOffset:], machine)
	return "programs." + arch + "=" + rig.File(t, "weft", string(content))
}
