package backend

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
)

var registry, _ = plugins.NewRegistry(all.List(all.Needs{})...) // the names of the built-in plugins differ

// Every place of a job that can name an HDFS or a metastore counts, each side with its own settings.
func TestLocations(t *testing.T) {
	side := func(config string) job.Side { return job.Side{Plugin: "hdfs", Config: json.RawMessage(config)} }
	spec := &job.Spec{
		Reader: side(`{"path": ["hdfs://ns2/in/a", "hdfs://ns2/in/b", "/c"], "defaultFS": "hdfs://nn.example.com:8020", "hadoopConfig": {"dfs.nameservices": "ns2", "n": 1}}`),
		Writer: side(`{"path": "hdfs://ns1/out"}`),
	}
	spec.Setting.Dirty.Location, spec.Setting.Dirty.Metastore = "hdfs://ns3/dirty", "thrift://hms1:9083, thrift://hms2"
	reader := map[string]string{"dfs.nameservices": "ns2", "n": "1"}
	want := []hadoop.Location{{URI: "hdfs://nn.example.com:8020", Settings: reader}, {URI: "hdfs://ns2", Settings: reader},
		{URI: "hdfs://ns1", Settings: map[string]string{}}, {URI: "hdfs://ns3"}, {URI: "thrift://hms1:9083, hms2"}}
	if diff := cmp.Diff(want, Locations(spec, registry), cmp.AllowUnexported(hadoop.Location{})); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	tables := &job.Spec{Reader: job.Side{Plugin: "hive", Config: json.RawMessage(`{"metastore": "thrift://hms1:9083", "jdbcUrl": "jdbc:hive2://hs2"}`)}, Writer: job.Side{Plugin: "hive"}}
	want = []hadoop.Location{{URI: "thrift://hms1:9083"}, hadoop.HiveServerLocation("jdbc:hive2://hs2", nil), {URI: "thrift://"}, hadoop.HiveServerLocation("", nil)}
	if diff := cmp.Diff(want, Locations(tables, registry), cmpopts.EquateEmpty(), cmp.AllowUnexported(hadoop.Location{})); diff != "" {
		t.Errorf("tables of Hive (-want +got):\n%s", diff)
	}
	if got := Locations(&job.Spec{Reader: side(`{}`), Writer: side(`{"path": "file:///x"}`)}, registry); len(got) > 0 {
		t.Errorf("a job of local files names %v", got)
	}
}

func TestMayUseStores(t *testing.T) {
	for _, c := range []struct {
		plugin, config, folder string
		want                   bool
	}{
		{"hdfs", `{"path": "hdfs://ns1/out"}`, "hdfs://ns1/runs/r", false},
		{"mysql", `{}`, "s3a://b/runs/r", true},
		{"hdfs", `{"path": "/out", "defaultFS": "OSS://b"}`, "", true},
		{"hive", `{}`, "", true},
	} {
		if got := MayUseStores(&job.Spec{Writer: job.Side{Plugin: c.plugin, Config: json.RawMessage(c.config)}}, registry, c.folder); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
