// Package recorded compares weft with the results that the real DataX and FlinkX gave for jobs between
// MariaDB and a store without fixed columns. A job reads the table source or writes the table target of tables.sql.
//
// A package keeps its jobs in testdata/oldtools. The name of a file begins with the dialect.
package recorded

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

//go:embed tables.sql
var tables string

// Rows has the text of each cell, by row and column. nil is the NULL of a table.
type Rows map[string]map[string]*string

// Set stores a cell.
func (r Rows) Set(row, column, value string) { r.set(row, column, &value) }

func (r Rows) set(row, column string, value *string) {
	if r[row] == nil {
		r[row] = map[string]*string{}
	}
	r[row][column] = value
}

// Job is one file.
type Job struct {
	// Mapping and Documents, or Cells, are in the store before the job runs.
	Mapping   json.RawMessage
	Documents []string
	Cells     [][4]string // row, column, timestamp, value

	Job    json.RawMessage
	Result Rows // of the tool
	// Kept has weft's value for each "row column" that the tool loses or damages.
	Kept map[string]*string

	dialect string
	rig     *rig.Rig
	target  *rig.Table
}

// Run runs the job with variables. It returns the table target if the job writes that, and otherwise nil.
func (j Job) Run(t *testing.T, variables rig.Params) Rows {
	t.Helper()
	j.target.Exec(t, "DELETE FROM target")
	args := []string{"run", rig.File(t, "job.json", string(j.Job)), "--dialect", j.dialect, "--state-dir", t.TempDir()}
	for name, value := range variables.And(rig.Params{"url": j.target.JDBC()}) {
		args = append(args, "-p", fmt.Sprint(name, "=", value))
	}
	j.rig.Weft(t, args...).Want(t, 0)
	writer := gjson.GetBytes(j.Job, "job.content.0.writer")
	if writer.Get("name").Str != "mysqlwriter" {
		return nil
	}
	got := Rows{}
	for _, column := range writer.Get("parameter.column").Array()[1:] { // the first one is id
		rows, err := j.target.Pool.Query("SELECT id, CAST(" + column.Str + " AS CHAR) FROM target")
		must(t, err)
		for rows.Next() {
			var id string
			var value *string
			must(t, rows.Scan(&id, &value))
			got.set(id, column.Str, value)
		}
		must(t, rows.Err())
	}
	return got
}

// Each calls run for each job, and compares the rows that it returns.
func Each(t *testing.T, program *rig.Program, run func(*testing.T, Job) Rows) {
	testenv.Need(t, "MariaDB")
	db, err := cluster.StartMariaDB(t.Context(), cluster.DatabaseOptions{})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	r := rig.New(t, nil, db, program)
	schema, pool := r.Schema(t)
	target := r.Named(schema, "target", 0, pool)
	target.Exec(t, strings.Split(tables, ";\n")...)
	files, _ := filepath.Glob("testdata/oldtools/*.json")
	if len(files) == 0 {
		t.Fatal("testdata/oldtools has no jobs")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			j := Job{rig: r, target: target}
			j.dialect, _, _ = strings.Cut(filepath.Base(file), "-")
			text, err := os.ReadFile(file)
			must(t, err)
			must(t, json.Unmarshal(text, &j))
			for cell, value := range j.Kept {
				at := strings.LastIndexByte(cell, ' ')
				j.Result.set(cell[:at], cell[at+1:], value)
			}
			if diff := cmp.Diff(j.Result, run(t, j)); diff != "" {
				t.Errorf("-tool +weft:\n%s", diff)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
