package oldjobs

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestSeveralTargetsAndContents(t *testing.T) {
	r := rig.New(t, nil, shared.MariaDB(t), &program)
	schema, db := r.Schema(t)
	other, _ := r.Schema(t)
	targets := []string{"x_0", "x_1", "y", other + ".y"}
	execute := func(statement string) {
		_, err := db.ExecContext(t.Context(), statement)
		must(t, err)
	}
	for i, source := range []string{"a_0", "a_1", "b"} {
		execute(fmt.Sprintf("CREATE TABLE %s AS SELECT %d AS id", source, i+1))
	}
	for _, target := range targets {
		execute("CREATE TABLE " + target + " (n INT)")
	}
	from := func(list string) string { return fmt.Sprintf(`{"jdbcUrl": [%q], %s}`, r.JDBC(schema), list) }
	to := func(schema, tables string) string {
		return fmt.Sprintf(`{"jdbcUrl": %q, "table": [%s]}`, r.JDBC(schema), tables)
	}
	content := func(sources, targets string) string {
		return fmt.Sprintf(`{"reader": {"name": "mysqlreader", "parameter": {"username": "test", "password": "test", "column": ["id"], "connection": [%s]}},
			"writer": {"name": "mysqlwriter", "parameter": {"username": "test", "password": "test", "column": ["n"], "connection": [%s]}}}`, sources, targets)
	}
	one, two := from(`"table": ["b"]`), from(`"table": ["b", "a_0"]`)
	for name, tt := range map[string]struct {
		dialect, content string
		code             int
		message, rows    string
	}{
		"contents of DataX":  {dataX, content(one, to(schema, `"y"`)) + "," + content(one, to(schema, `"x_0"`)), 0, "only the first is run", "||3|"},
		"contents of FlinkX": {flinkX, content(one, to(schema, `"y"`)) + `, {"reader": {"name": "unknown"}}`, 0, "only the first is run", "||3|"},
		"FlinkX":             {flinkX, content(two, to(schema, `"x_1", "y"`)+","+to(other, `"y"`)), 0, "only table x_1 is written", "|3||"},
		"ranges":             {dataX, content(from(`"table": ["b", "a_[0-1]"]`), to(schema, `"x_[0-1],y"`)), 0, "", "3|1|2|"},
		"connections":        {dataX, content(one+","+from(`"table": ["a_0"]`), to(other, `"y"`)+","+to(schema, `"y"`)), 0, "", "||1|3"},
		"queries":            {dataX, content(from(`"querySql": ["SELECT 7", "SELECT 8"]`), to(schema, `"x_1", "x_0"`)), 0, "", "8|7||"},
		"other numbers":      {dataX, content(one, to(schema, `"x_0", "x_1"`)), 2, "names 2 tables and the reader 1", "|||"},
		"a target twice":     {dataX, content(two, to(schema, `"y", "y"`)), 2, "twice", "|||"},
		"a missing target":   {dataX, content(two, to(schema, `"y", "z"`)), 1, "1 of 2 tables failed: z", "||3|"},
	} {
		t.Run(name, func(t *testing.T) {
			job := rig.File(t, "job.json", `{"job": {"content": [`+tt.content+`]}}`)
			r.Weft(t, "run", job, "--dialect", tt.dialect).Want(t, tt.code, tt.message)
			rows := make([]string, len(targets))
			for i, target := range targets {
				must(t, db.QueryRowContext(t.Context(), "SELECT COALESCE(GROUP_CONCAT(n), '') FROM "+target).Scan(&rows[i]))
				execute("DELETE FROM " + target)
			}
			if got := strings.Join(rows, "|"); got != tt.rows {
				t.Errorf("the targets have %s, want %s", got, tt.rows)
			}
		})
	}
}
