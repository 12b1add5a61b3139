//go:build long

package secure

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/migrationrig"
)

// MySQL goes into Hive on YARN, whole and in daily partitions. A master dies when it has altered a table.
func TestMigrationsIntoHive(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	seed := testenv.Seed(t)
	faulty := &rig.Program{Points: true}
	t.Cleanup(func() { check(faulty.Close()) })
	home(t, "/user/alice")
	h, dir := hive(t), home(t, "/out-migrations")
	r := rig.New(t, hadoop(t).Hadoop, databases.MariaDB(t), faulty)
	points := faulty.PointsFor(t)
	schema, db := r.Schema(t)
	migrate := func(statements []string) {
		for _, statement := range statements {
			_, err := db.ExecContext(t.Context(), statement)
			check(err)
		}
	}
	env := []string{"HIVE_CONF_DIR=" + h.ConfDir, ticketOf(t)}
	sync := func(database string, flags ...string) {
		t.Helper()
		args := []string{"sync", "mysql://test@" + r.DB.Addr() + "/" + schema, "hive://" + database, "--slots=1",
			"--reader=password=file:" + rig.File(t, "password", "test"), "--writer=location=" + dir + "/" + database + "/{table}"}
		r.Run(t, as(t, append(args, flags...), env...)).Want(t, 0)
	}
	syncWithKill := func(database string, flags ...string) {
		t.Helper()
		const moment = "am.alter.table.after"
		points.Kill(t, moment, 0)
		sync(database, append(flags, "--submit")...)
		if !points.Hit(moment) {
			t.Errorf("no master has altered a table of %s", database)
		}
	}
	query := func(statements ...string) (lines []string) {
		rows, err := h.Query(t.Context(), statements...)
		check(err)
		for _, row := range rows {
			lines = append(lines, strings.Join(row, "|"))
		}
		return slices.Sorted(slices.Values(lines))
	}
	query("CREATE DATABASE nightly", "CREATE DATABASE daily", "CREATE DATABASE fresh")

	app := migrationrig.New(seed, migrationrig.MySQL)
	migrate(app.Create())
	sync("nightly")
	sync("daily", "--partition=dt=1")
	const firstDay = "SELECT id, part, parent FROM daily.items WHERE dt = '1'"
	history := query(firstDay)
	for _, prunes := range []bool{false, true} {
		for range 4 { // each kind of migration; the second round makes texts of the ids
			migrate(app.Migrate())
		}
		syncWithKill("nightly", fmt.Sprint("--setting=prune=", prunes))
	}
	syncWithKill("daily", "--partition=dt=2")
	if got := query(firstDay); !slices.Equal(got, history) {
		t.Errorf("the first day has %q, and had %q", got, history)
	}

	sync("fresh")
	client, err := metastoreOf(t, byKeytab(t, "alice"), h.MetastoreURI())
	check(err)
	describe := func(database, name string) string {
		table, err := client.Table(t.Context(), database, name)
		check(err)
		declared, err := client.Declarations(t.Context(), table)
		check(err)
		slices.Sort(declared.NotNull)
		return fmt.Sprint(table.Storage.Columns, table.Parameters["comment"], declared.Key, declared.NotNull, query("SELECT * FROM "+table.String()))
	}
	for _, name := range migrationrig.Tables {
		if got, want := describe("nightly", name), describe("fresh", name); got != want {
			t.Errorf("%s is\n%s\nand after a first sync\n%s", name, got, want)
		}
	}
}

// The containers read the day before by tokens. A master dies before it commits the second day.
func TestHiveFollowsALog(t *testing.T) {
	faulty := &rig.Program{Points: true}
	t.Cleanup(func() {
		if err := faulty.Close(); err != nil {
			t.Error(err)
		}
	})
	home(t, "/user/alice")
	h, dir := hive(t), home(t, "/out-logged")
	r := rig.New(t, hadoop(t).Hadoop, databases.LoggedMariaDB(t), faulty)
	schema, db := r.Schema(t)
	night := func(day string, statements ...string) {
		t.Helper()
		for _, statement := range statements {
			if _, err := db.ExecContext(t.Context(), statement); err != nil {
				t.Fatal(err)
			}
		}
		args := []string{"sync", "mysql://test@" + r.DB.Addr() + "/" + schema, "hive://default", "--by=log", "--on-gap=fail", "--partition=dt=" + day,
			"--submit", "--reader=password=file:" + rig.File(t, "password", "test"), "--writer=location=" + dir + "/{table}"}
		r.Run(t, as(t, args, "HIVE_CONF_DIR="+h.ConfDir, ticketOf(t))).Want(t, 0)
	}
	night("1", "CREATE TABLE followed (id int PRIMARY KEY, v text)", "INSERT INTO followed VALUES (1, 'a'), (2, 'a'), (3, 'a')")
	const moment = "am.*.commit.after"
	points := faulty.PointsFor(t)
	points.Kill(t, moment, 0)
	night("2", "DELETE FROM followed WHERE id = 1", "UPDATE followed SET v = 'b' WHERE id = 2",
		"SET STATEMENT sql_log_bin = 0 FOR UPDATE followed SET v = 'only in the table' WHERE id = 3")
	rows, err := h.Query(t.Context(), "SELECT * FROM followed")
	slices.SortFunc(rows, slices.Compare)
	if want := "[[1 a 1] [2 a 1] [2 b 2] [3 a 1] [3 a 2]]"; err != nil || fmt.Sprint(rows) != want || !points.Hit(moment) {
		t.Errorf("the table has %v, want %s: %v; a master was killed: %v", rows, want, err, points.Hit(moment))
	}
}
