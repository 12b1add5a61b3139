//go:build long

package oldcluster

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// nights loads one table of MariaDB into Hive 2, again and again.
type nights struct {
	*testing.T
	rig    *rig.Rig
	hive   *cluster.Hive
	source *rig.Table
	writer rig.Params
}

// newNights creates the source table t. Its target has the name target.
func newNights(t *testing.T, target, format, columns, values string) *nights {
	t.Helper()
	r := newRig(t)
	schema, pool := r.Schema(t)
	n := &nights{T: t, rig: r, hive: hive(t, cluster.Hive2), source: r.Named(schema, "t", 0, pool),
		writer: rig.Params{"table": "default." + target, "create": "external", "fileType": format, "writeMode": "overwrite"}}
	n.source.Exec(t, "CREATE TABLE t ("+columns+")", "INSERT INTO t VALUES "+values)
	return n
}

func (n *nights) run(writer rig.Params, flags ...string) rig.Ran {
	n.Helper()
	job := rig.Job{Name: "nights", Reader: n.source.Reader(nil), Writer: rig.Side{Name: "hivewriter", Parameter: n.writer.And(writer)}}
	return n.rig.Run(n.T, rig.Call{Args: append([]string{"run", job.File(n.T)}, flags...), Env: []string{"HIVE_CONF_DIR=" + n.hive.ConfDir}})
}

func day(value string) rig.Params { return rig.Params{"partition": []string{"dt=" + value}} }

// The metastore of Hive 2 refuses these types for a column that exists, and no client can turn that off.
func TestReplacedTableGetsAnyTypeOnHive2(t *testing.T) {
	for _, commit := range []string{"rename", "switch"} {
		name, writer := "retyped_"+commit, rig.Params{"commit": commit}
		n := newNights(t, name, "orc", "code VARCHAR(9), n INT", "('07', 1)")
		n.run(writer).Want(t, 0)
		n.source.Exec(t, "ALTER TABLE t MODIFY code INT")
		n.run(writer).Want(t, 0)
		expect(t, n.hive, [][]string{{"7", "1"}}, "SELECT * FROM "+name)
	}
}

func TestOldDaysGetOtherColumnsOnHive2(t *testing.T) {
	for _, format := range []string{"orc", "parquet"} {
		name := "days_" + format
		n := newNights(t, name, format, "id INT, seen DATE, note VARCHAR(9), n INT", "(1, '2026-03-01', 'a', 5)")
		n.run(day("1")).Want(t, 0)
		n.source.Exec(t, "ALTER TABLE t MODIFY seen DATETIME", "UPDATE t SET seen = '2026-03-02 10:00:00'")
		n.run(day("2")).Want(t, 0)
		n.source.Exec(t, "ALTER TABLE t DROP note")
		n.run(day("2"), "--prune").Want(t, 0)
		expect(t, n.hive, [][]string{{"1", "2026-03-01 00:00:00.0", "5", "1"}, {"1", "2026-03-02 10:00:00.0", "5", "2"}}, "SELECT * FROM "+name)
	}
}

// The run after the kill changes no column, but must bring the last ones back.
func TestKillBetweenTheStepsOfHive2LosesNoColumn(t *testing.T) {
	const point = "run.alter.cut.after"
	n := newNights(t, "cut", "orc", "id INT, note VARCHAR(9), n INT", "(1, 'a', 5)")
	n.run(day("1")).Want(t, 0)
	n.source.Exec(t, "ALTER TABLE t DROP note")
	points := program.PointsFor(t)
	points.Kill(t, point, 0)
	got := n.run(day("2"), "--prune")
	if points.Disarm(t); !points.Hit(point) {
		t.Fatalf("the run was not killed:\n%s", got.Stderr)
	}
	n.run(day("2")).Want(t, 0)
	expect(t, n.hive, [][]string{{"1", "NULL", "5", "2"}, {"1", "a", "5", "1"}}, "SELECT * FROM cut")
}

func TestHintKeepsTheNameThatOldFilesHave(t *testing.T) {
	n := newNights(t, "phones", "orc", "id INT PRIMARY KEY, phone VARCHAR(9), n INT", "(1, '111', 1)")
	n.writer["writeMode"] = "append"
	n.run(day("1")).Want(t, 0)
	n.source.Exec(t, "ALTER TABLE t CHANGE phone mobile VARCHAR(9)")
	got := n.run(day("2"))
	got.Want(t, 2, "the target must keep it")
	if strings.Contains(got.Stderr, "rename the column in the target") {
		t.Errorf("the hint would hide the old values:\n%s", got.Stderr)
	}
}

func TestHive2ShowsEarlyDates(t *testing.T) {
	days := []string{"0001-01-01", "1000-01-01", "1500-03-01", "1582-10-04", "1582-10-15"}
	var values []string
	var want [][]string
	for _, d := range days {
		values, want = append(values, "('"+d+"', '"+d+" 10:00:00')"), append(want, []string{d, d + " 10:00:00"})
	}
	for _, format := range []string{"orc", "parquet", "text"} {
		name := "early_" + format
		n := newNights(t, name, format, "d DATE, at DATETIME", strings.Join(values, ", "))
		n.run(nil).Want(t, 0)
		expect(t, n.hive, want, "SELECT CAST(d AS STRING), CAST(`at` AS STRING) FROM "+name)

		expect(t, n.hive, nil, "CREATE TABLE "+name+"_hives LIKE "+name, "INSERT INTO "+name+"_hives SELECT * FROM "+name)
		for _, from := range []string{name, name + "_hives"} {
			source := rig.Side{Name: "hivereader", Parameter: rig.Params{"table": "default." + from}}
			load(t, n.rig, n.hive, "run", source, rig.Params{"table": "default." + from + "_copy", "create": "external", "fileType": "text", "writeMode": "append"}, nil)
			// The Parquet files of Hive 2 do not name their time zone, so only the day of a time is known.
			expect(t, n.hive, want, "SELECT CAST(d AS STRING), CONCAT(SUBSTR(CAST(`at` AS STRING), 1, 10), ' 10:00:00') FROM "+from+"_copy")
		}

		n.source.Exec(t, "INSERT INTO t VALUES ('1582-10-05', NULL)")
		n.run(nil).Want(t, 3, "no days from 1582-10-05")
	}
}

func TestHintFillsAPartitionedTableOfHive2(t *testing.T) {
	for mode, want := range map[string][][]string{"overwrite": {{"1", "a", "1"}}, "append": {{"1", "a", "1"}, {"1", "a", "1"}}} {
		name := "rc_" + mode
		n := newNights(t, name, "orc", "note VARCHAR(9), id INT", "('a', 1)")
		n.writer = n.writer.And(day("1")).And(rig.Params{"writeMode": mode})
		expect(t, n.hive, nil, "CREATE TABLE "+name+" (id INT, note STRING) PARTITIONED BY (dt STRING) STORED AS RCFILE")
		got := n.run(nil)
		got.Want(t, 2, "create=managed")
		statements := regexp.MustCompile("SET hive.*; DROP TABLE \\S+`").FindString(got.Stderr)
		for range 2 {
			n.run(rig.Params{"table": "default." + name + "_load", "create": "managed"}).Want(t, 0)
			expect(t, n.hive, nil, strings.Split(statements, "; ")...)
		}
		expect(t, n.hive, want, "SELECT * FROM "+name)
	}
}

func TestSqoopShowsWhyItCannotReadADate(t *testing.T) {
	n := newNights(t, "", "", "id INT PRIMARY KEY, d DATE", "(1, NULL)")
	n.source.Exec(t, "SET STATEMENT sql_mode = 'ALLOW_INVALID_DATES' FOR UPDATE t SET d = '2026-02-30'")
	args := []string{"sqoop", "import", "--connect", n.source.JDBC(), "--username", "test", "--password", "test", "--table", "t",
		"--hive-import", "--hive-table", "default.wrong_dates", "--local"}
	got := n.rig.Run(t, rig.Call{Args: args, Env: []string{"HIVE_CONF_DIR=" + n.hive.ConfDir}})
	got.Want(t, 3, "2026-02-30")
	if strings.Contains(got.Stderr, "choose a wider type") {
		t.Errorf("the hint blames the type:\n%s", got.Stderr)
	}
}
