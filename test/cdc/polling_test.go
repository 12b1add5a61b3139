package cdc

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestPollingJobRepeatsOnlyOnRequest(t *testing.T) {
	source, target := dbrig.NewMariaDB(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES (1, 1)"), dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int, n int)")
	const common = `"username": "test", "password": "test", "column": ["id", "n"]`
	text := fmt.Sprintf(`{"job": {"content": [{
		"reader": {"name": "mysqlreader", "parameter": {%s, "connection": [{"jdbcUrl": ["jdbc:mysql://%s/%s"], "table": ["t"]}],
			"increColumn": "id", "polling": true, "pollingInterval": 300}},
		"writer": {"name": "mysqlwriter", "parameter": {%s, "connection": [{"jdbcUrl": "jdbc:mysql://%s/%s", "table": ["t"]}], "preSql": []}}}]}}`,
		common, source.Address, source.Name, common, target.Address, target.Name)
	with := func(old, other string) string { return rig.File(t, "job.json", strings.Replace(text, old, other, 1)) }
	u, file := dbrig.NewUser(t, nil), rig.File(t, "job.json", text)
	u.Says(2, "--poll needs a reader", "run", with("true", "false"), "--poll")
	u.Says(2, "positive number", "run", with(": 300", ": 0"), "--poll")
	u.Says(2, "at each poll", "run", with("[]", `["TRUNCATE t"]`), "--poll")
	u.Says(0, "add --poll", "run", file)

	running := u.Start("run", file, "--poll", "--run-id", u.Loop)
	u.AwaitRound("SUCCEEDED")
	u.AwaitEqual(source.Exec("INSERT INTO t VALUES (2, 2)"), target)
	u.Says(7, "KILLED", "kill", u.Loop)
	if said := running.Wait(t).Stderr; !strings.Contains(said, "every 300ms") || strings.Contains(said, "does not poll") {
		t.Errorf("want the interval, and no warning about polling:\n%s", said)
	}
}
