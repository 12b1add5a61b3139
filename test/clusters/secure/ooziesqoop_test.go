//go:build long

package secure

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Oozie runs the action that the guide for users of Sqoop shows. Its rerun adds no row twice.
func TestOozieRunsTheActionForSqoop(t *testing.T) {
	w := newWeek(t)
	guide, err := os.ReadFile("../../../docs/old-jobs/sqoop.md")
	must(t, err)
	action := regexp.MustCompile(`(?s)<shell .*</shell>`).Find(guide)
	text := fmt.Sprintf(`<workflow-app xmlns="uri:oozie:workflow:1.0" name="sqoop">
		<global><resource-manager>%s</resource-manager><name-node>hdfs://%s</name-node></global>
		<credentials><credential name="metastore" type="hcat">
			<property><name>hcat.metastore.uri</name><value>%s</value></property>
			<property><name>hcat.metastore.principal</name><value>%s</value></property>
		</credential></credentials>
		<start to="orders"/>
		<action name="orders" cred="metastore">%s<ok to="end"/><error to="failed"/></action>
		<kill name="failed"><message>failed</message></kill>
		<end name="end"/>
	</workflow-app>`, w.hadoop.RMAddr, w.hadoop.NNAddr, w.hive.MetastoreURI(), cluster.HivePrincipal, action)
	options := fmt.Sprintf("--connect\njdbc:mysql://%s/%s\n--username\ntest\n--hive-database\n%[2]s\n", w.DB.Addr(), w.schema)
	const folder = "/user/alice/sqoop"
	upload(t, w.hadoop, folder, w.program.Path(t), filepath.Join(w.hive.ConfDir, "hive-site.xml"),
		rig.File(t, "workflow.xml", text), rig.File(t, "shop.txt", options))
	must(t, w.hadoop.Mkdir(t.Context(), "/user/etl", "alice", "700"))
	must(t, w.hadoop.WriteFile(t.Context(), "/user/etl/shop.pw", []byte(cluster.DatabasePassword)))
	w.change(t, "CREATE TABLE orders (id int PRIMARY KEY, note text)", "INSERT INTO orders VALUES (1, 'a'), (2, NULL)")

	flow := workflow{oozie: oozieOfWeeks(t), properties: map[string]string{"user.name": "alice", "oozie.wf.application.path": "hdfs://" + w.hadoop.NNAddr + folder}}
	flow.id, err = flow.oozie.Run(t.Context(), flow.properties)
	must(t, err)
	flow.ends(t, "SUCCEEDED")
	flow.rerun(t)
	flow.ends(t, "SUCCEEDED")
	rows, err := w.hive.Query(t.Context(), "SELECT * FROM "+w.schema+".orders")
	if want := "[[1 a] [2 NULL]]"; err != nil || fmt.Sprint(rows) != want {
		t.Errorf("Hive has %v, want %s: %v", rows, want, err)
	}
}
