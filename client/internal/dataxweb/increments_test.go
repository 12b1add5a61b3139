package dataxweb

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

func TestOnlyADateThatSelectsRowsIsRead(t *testing.T) {
	for reader, want := range map[string]bool{
		`"where": "concat('dt=', day) = '${partition}'"`: true,
		`"path": "/in/$partition"`:                       true,
		`"connection": [{"querySql": ["select id, '${partition}' from t where dt = '${partition}'"]}]`: true,
		`"connection": [{"querySql": ["SELECT id, '${partition}' FROM t WHERE day = curdate() - 1"]}]`: false,
		`"connection": [{"querySql": ["select * from (select id, '${partition}' from t) x"]}]`:         false,
		`"column": ["id", "'${partition}'"]`: false,
		`"where": "region = '${region}'"`:    false,
	} {
		root, _ := jsontree.Parse([]byte(`{"job": {"content": [{"reader": {"parameter": {`+reader+`}}}]}}`), jsontree.Standard)
		job := translation{root: root, schedule: fileSchedule{Params: map[string]string{"partition": "dt=${today:yyyyMMdd}", "region": "eu"}}}
		if got := job.readsDate(); got != want {
			t.Errorf("%s: got %t", reader, got)
		}
	}
}
