//go:build long

package hive

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// HiveServer2 runs as its own user, who alone may read the warehouse. That is usual under Ranger.
func TestExportOfAServerWithoutImpersonation(t *testing.T) {
	hadoop := shared.Hadoop(t)
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive3, Queries: true, DefaultFS: "hdfs://" + hadoop.NNAddr})
	must(t, err)
	t.Cleanup(func() { h.Close() })
	w := &world{Rig: rig.New(t, hadoop, shared.MariaDB(t), &program), t: t, hive: h, database: "default", state: t.TempDir()}
	must(t, hadoop.Mkdir(t.Context(), "/user/ann", "ann", "700"))
	must(t, hadoop.Mkdir(t.Context(), "/tmp", hadoop.Superuser(), "1777"))
	must(t, hadoop.Mkdir(t.Context(), "/private", hadoop.Superuser(), "700"))
	must(t, hadoop.WriteFile(t.Context(), "/private/rows", []byte("1\n2\n")))
	w.query("CREATE EXTERNAL TABLE t (id int) LOCATION '/private'")
	asAnn := func(args ...string) rig.Ran {
		return w.Run(t, rig.Call{Args: args, Env: []string{"HADOOP_USER_NAME=ann"}})
	}
	exports := func() (found []string) {
		for _, name := range w.Names(t, "/tmp") {
			if strings.HasPrefix(name, exportPrefix) {
				found = append(found, "/tmp/"+name)
			}
		}
		return found
	}
	to := rig.Text("/user/ann/out", params{"writeMode": "overwrite"})
	w.refused(asAnn("plan", jobOf(w.side("t", nil), to).File(t)), "/private", "hive.jdbcUrl")

	job := jobOf(w.side("t", params{"jdbcUrl": h.JDBCURL()}), to).File(t)
	asAnn("submit", job).Want(t, 0)
	var rows []string
	for _, name := range w.Visible(t, "/user/ann/out") {
		data, err := hadoop.ReadFile(t.Context(), "/user/ann/out/"+name)
		must(t, err)
		rows = append(rows, strings.Fields(string(data))...)
	}
	w.want(rows, "1", "2")
	w.want(exports())

	// Tez writes the parts of a UNION into subfolders, which only their owner can empty.
	program.PointsFor(t).Kill(t, "run.rename.plan.before", 0)
	asAnn("run", job, "--state-dir", w.state).Want(t, -1)
	place := exports()[0]
	w.query(oneRow.statement(place + "/" + w.Names(t, place)[0] + "/rows/HIVE_UNION_SUBDIR_1"))
	asAnn("clean", "--state-dir", w.state, "-D", "clean.runs=1ms", "--yes").Want(t, 0, "removed  export")
	w.want(exports())
}
