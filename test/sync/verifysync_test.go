package sync

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func diff(s *dbrig.SavedSync, code int, texts ...string) {
	s.T.Helper()
	dbrig.Says(s.T, []string{"diff", s.File}, code, texts...)
}

func TestSyncDiffAndVerifyAgree(t *testing.T) {
	inPairs(t, dbrig.SomePairs(dbrig.Systems), func(t *testing.T, from string, source *dbrig.Database, newTarget func(*testing.T) *dbrig.Database) {
		updates, target := createTyped(source, typedValues[from]), newTarget(t)
		s, n := dbrig.SaveSync(t, source.URL(), target.URL()), len(updates)
		diff(s, 4, "v missing")
		s.Run()
		s.Run(dbrig.NoChanges)
		s.Verify(0, fmt.Sprintf("%d rows, compared with the source", n+1))

		source.Exec(updates...).Exec("UPDATE v SET id = -2 WHERE id = -1")
		counts := fmt.Sprintf("v different 0 %d 1 1", n)
		dbrig.Says(t, source.Diff(target), 4, counts)
		diff(s, 4, counts)
		s.Verify(4, fmt.Sprintf("%d changed, 1 missing, 1 extra", n))
		s.Run(fmt.Sprintf("1 inserted, %d updated, 1 deleted", n))
		s.Verify(0)
	})
}

func newPeople(t *testing.T) *dbrig.Database {
	return dbrig.NewSQLite(t).Exec("CREATE TABLE t (id int PRIMARY KEY, name text)", "INSERT INTO t VALUES (1, 'ann'), (2, 'bob'), (3, 'cy')")
}

func TestVerifyAndDiffFollowTheJob(t *testing.T) {
	for name, flags := range map[string][]string{
		"mark":         {"--deletes=mark", "--deleted-column=gone"},
		"keep":         {"--deletes=keep"},
		"mask, filter": {"--mask=name", "--where=id > 1"},
		"other names":  {`--writer=column=["id", "called"]`},
		"clock":        {"--column=loaded=now()"},
		"no hashes":    {"--setting=verify=off"},
	} {
		t.Run(name, func(t *testing.T) {
			source, target := newPeople(t), dbrig.NewSQLite(t)
			s := dbrig.SaveSync(t, append(flags, source.URL()+"/t", target.URL()+"/people")...)
			s.Run()
			source.Exec("DELETE FROM t WHERE id = 3")
			s.Run()
			s.Verify(0)
			diff(s, 0)
			source.Exec("UPDATE t SET name = 'robert' WHERE id = 2")
			s.Verify(4, "1 changed, 0 missing, 0 extra", `changed id="2"`)
			diff(s, 4, `changed id="2"`)
		})
	}
}

func TestVerifySaysWhyASyncHasLeftDifferences(t *testing.T) {
	source := newPeople(t)
	recent := dbrig.SaveSync(t, source.URL(), dbrig.NewSQLite(t).URL(), "--by=id")
	recent.Run()
	recent.Run()
	source.Exec("DELETE FROM t WHERE id = 1")
	recent.Run()
	recent.Verify(4, "1 extra", "only recent rows")

	target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, name varchar(3))")
	tolerant := dbrig.SaveSync(t, source.URL(), target.URL(), "--setting=errorLimit.record=1", "--writer=schemaChange=ignore")
	tolerant.Run()
	source.Exec("UPDATE t SET name = 'robert' WHERE id = 2")
	tolerant.Run()
	tolerant.Verify(4, "has not written 1 dirty row", `id="2"`)
}

func TestVerifyComparesATableWithoutChangesInTheLog(t *testing.T) {
	source, target := dbrig.NewLoggedMariaDB(t), dbrig.NewLoggedMariaDB(t)
	source.Exec("CREATE TABLE idle (id int PRIMARY KEY, day date)", "SET sql_mode = ''; INSERT INTO idle VALUES (1, '0000-00-00')",
		"CREATE TABLE bag (n int)", "INSERT INTO bag VALUES (1)")
	s := dbrig.SaveSync(t, source.URL(), target.URL(), "--by=log", "--reader=zeroDate=keep", "--writer=session=SET sql_mode = ''")
	s.Run()
	source.Exec("INSERT INTO bag VALUES (1)")
	s.Run()
	s.Verify(0, "3 rows")
	target.Exec("DELETE FROM idle")
	s.Verify(4, "table idle, 0 changed, 1 missing")
}

func TestVerifyFindsTheTableOfASession(t *testing.T) {
	target := dbrig.NewPostgres(t).Exec("CREATE SCHEMA verified", "CREATE TABLE verified.t (id int PRIMARY KEY)", "CREATE TABLE t (id int)")
	s := dbrig.SaveSync(t, newPeople(t).URL()+"/t", target.URL()+"/t", "--writer=session=SET search_path = verified", "--writer=schemaChange=ignore")
	s.Run()
	s.Verify(0, "3 rows", "not compared: name")
}

func TestDiffOfAJobReadsItsFiles(t *testing.T) {
	for _, format := range rig.Sample([]string{"csv", "parquet"}, "jsonl", "orc") {
		t.Run(format, func(t *testing.T) {
			source := dbrig.NewPostgres(t).Exec("CREATE TABLE empty (n int)")
			updates := createTyped(source, typedValues["postgresql"])
			s := dbrig.SaveSync(t, source.URL(), t.TempDir()+"/", "--format", format)
			diff(s, 4, "v missing")
			s.Run()
			s.Verify(0)
			diff(s, 0, "2 of 2 tables equal")
			source.Exec(updates...)
			diff(s, 4, fmt.Sprintf("v different 1 %d 0 0", len(updates)))
			dbrig.Says(t, []string{"diff", s.File, "--table=empty"}, 0, "1 of 1 table")
		})
	}
}

func TestDiffOfAJobCreatesNothingAndRefusesByName(t *testing.T) {
	source, missing := newPeople(t), filepath.Join(t.TempDir(), "new.db")
	s := dbrig.SaveSync(t, source.URL(), "sqlite:"+missing)
	diff(s, 4, "t missing")
	if _, err := os.Stat(missing); err == nil {
		t.Error("weft diff has created the database")
	}
	dbrig.Says(t, []string{"diff", s.File, "--where=id = 1"}, 2, "--where needs SOURCE and TARGET")
	dbrig.Says(t, []string{"diff", source.URL()}, 2, "needs a second one")
	diff(dbrig.SaveSync(t, source.URL(), t.TempDir()+"/", "--format=csv", "--writer=dateFormat=yyyy"), 2, "dateFormat")
}
