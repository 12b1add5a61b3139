package tablerun

import (
	"fmt"
	"io"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
)

func TestSettingsThatAllowALoss(t *testing.T) {
	registry, err := plugins.NewRegistry(all.List(all.Needs{Printed: io.Discard})...)
	if err != nil {
		t.Fatal(err)
	}
	const printed, index = `"print", "parameter": {}`, `"elasticsearch", "parameter": {"address": "http://localhost:9200", "index": "t"%s}`
	const cells = `"hbase", "parameter": {"hbaseConfig": {"hbase.zookeeper.quorum": "localhost:2181"}, "table": "t", "family": "f", "rowkeyColumn": "$(id)"%s}`
	table := func(system, settings string) string {
		return fmt.Sprintf(`%q, "parameter": {"url": "%[1]s://localhost/shop", "username": "etl", "table": "t"%s}`, system, settings)
	}
	for _, c := range []struct {
		reader, writer string
		want           weaker.Code
	}{
		{table("sqlserver", `, "withNoLock": true`), printed, "no_lock"},
		{table("sqlserver", ""), printed, ""},
		{table("postgresql", `, "session": ["SET row_security TO on"]`), printed, "row_security"},
		{table("postgresql", `, "session": "SET row_security = off"`), printed, ""},
		{table("mysql", ""), fmt.Sprintf(index, `, "fastLoad": true`), "fast_load"},
		{table("mysql", ""), fmt.Sprintf(index, ""), ""},
		{table("mysql", ""), fmt.Sprintf(cells, `, "walFlag": false`), "no_wal"},
		{table("mysql", ""), fmt.Sprintf(cells, ""), ""},
	} {
		for _, setting := range []string{"", `"limit": 5`} { // a limit wraps the reader
			text := fmt.Sprintf(`{"weft": 1, "job": {"content": [{"reader": {"name": %s}, "writer": {"name": %s}}], "setting": {%s}}}`, c.reader, c.writer, setting)
			spec, found := jobfile.Parse("job.json", []byte(text), jobfile.Options{Registry: registry})
			if spec == nil {
				t.Errorf("%s: %v", text, found)
				continue
			}
			var whole weaker.List
			whole.AddAll(weakerSettings(spec, registry, nil))
			var got weaker.Code
			for _, way := range whole {
				got += way.Code
				if way.Message == "" {
					t.Errorf("%s has no message", way.Code)
				}
			}
			if got != c.want {
				t.Errorf("%s: got %q, want %q", text, got, c.want)
			}
		}
	}
}
