package created

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// missingSQL copies a database, and returns the file of what the target lacks.
func missingSQL(source, target *dbrig.Database, flags ...string) string {
	target.T.Helper()
	path := filepath.Join(target.T.TempDir(), "missing.sql")
	source.CopyTo(target, 0, append(flags, "--missing-sql", path)...)
	return string(dbrig.Must(os.ReadFile(path))(target.T))
}

func wantTexts(t *testing.T, file string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(strings.ToLower(file), strings.ToLower(text)) {
			t.Errorf("the file lacks %q:\n%s", text, file)
		}
	}
}

func TestFileOfSQLHasEachMissingObject(t *testing.T) {
	more := map[string][]string{
		"mysql": {"CREATE TRIGGER bump BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 71", "CREATE FUNCTION f() RETURNS int DETERMINISTIC RETURN 72",
			"CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY DO SELECT 73", "CREATE TABLE log (id int) PARTITION BY RANGE (id) (PARTITION old VALUES LESS THAN (74))"},
		"postgresql": {"CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN\nNEW.n = 72;\rRETURN NEW; END'", "CREATE POLICY mine ON t USING (n = 73)",
			"CREATE TRIGGER bump BEFORE UPDATE ON t FOR EACH ROW WHEN (NEW.n = 71) EXECUTE FUNCTION f()",
			"CREATE TABLE log (id int) PARTITION BY RANGE (id)", "CREATE TABLE old PARTITION OF log FOR VALUES FROM (0) TO (74)"},
		"sqlite": {"CREATE TRIGGER bump AFTER INSERT ON t BEGIN SELECT 71, 72, 73, 74; END"},
	}
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := newDatabase(t), dbrig.NewPostgres(t)
		if source.Plugin == "postgresql" {
			target = dbrig.NewMariaDB(t)
		}
		source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 75, twice int GENERATED ALWAYS AS (id * 76) STORED, CONSTRAINT small CHECK (n < 77))",
			"CREATE VIEW v AS SELECT 78 AS n, 'a\nDROP TABLE t' AS text", "CREATE INDEX many ON t (n)").Exec(more[source.Plugin]...)
		file := missingSQL(source, target)
		wantTexts(t, file, "views: v\n-- -- reason: weft does not translate", "indexes: t.many\n-- -- reason: the job does not ask for it: --with indexes")
		for number := range strings.FieldsSeq("71 72 73 74 75 76 77 78") {
			if !regexp.MustCompile(`\b` + number + `\b`).MatchString(file) {
				t.Errorf("the file lacks the definition with %s:\n%s", number, file)
			}
		}
		target.Exec(file+"SELECT 1", "CREATE VIEW v AS SELECT id FROM t", "CREATE INDEX many ON t (id, n)")
		if file = missingSQL(source, target, "--append"); strings.Contains(file, "views: v") || strings.Contains(file, "t.many") {
			t.Errorf("the file has objects that the user has made:\n%s", file)
		}
	})
}

func TestFileOfSQLKeepsEditsAndHiddenValues(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE u (id int PRIMARY KEY, pin text DEFAULT 'secret')", "CREATE VIEW v AS SELECT id FROM u WHERE PIN = 'secret'",
		"CREATE VIEW w AS SELECT id AS spin FROM u")
	file := missingSQL(source, dbrig.NewSQLite(t), "--mask", "u.pin")
	if wantTexts(t, file, "views: v", "defaults: u.pin", "a column that the job hides", "AS spin"); strings.Contains(file, "secret") {
		t.Errorf("the file shows a hidden value:\n%s", file)
	}
	path, edited := filepath.Join(t.TempDir(), "missing.sql"), strings.Replace(file, "-- CREATE", "CREATE", 1)
	for text, want := range map[string]string{file: "has 3 missing items", edited: "has text of yours"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		source.CopySays(dbrig.NewSQLite(t), 0, want, "--missing-sql", path)
		if isKept := string(dbrig.Must(os.ReadFile(path))(t)) == text; isKept != (text == edited) {
			t.Errorf("a run that says %q has kept the file: %v", want, isKept)
		}
	}
}

func TestReadyTriggerReplacesOnUpdate(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE `T's` (id int PRIMARY KEY, n int, doc json, Changed datetime ON UPDATE CURRENT_TIMESTAMP)",
		"INSERT INTO `T's` SELECT seq, 0, '{}', '2001-01-01' FROM seq_1_to_3")
	target := dbrig.NewPostgres(t)
	file := missingSQL(source, target, "--with", "all")
	target.Exec(regexp.MustCompile(`(?m)^-- `).ReplaceAllString(file, ""))
	for database, table := range map[*dbrig.Database]string{source: "`T's`", target: `"t's"`} {
		database.Exec("UPDATE "+table+" SET n = 1 WHERE id = 1", "UPDATE "+table+" SET n = 0 WHERE id = 2", "UPDATE "+table+" SET n = 1, changed = '2002-01-01' WHERE id = 3")
		database.Expect("SELECT least(extract(year FROM changed), 2020) FROM "+table+" ORDER BY id", "2020", "2001", "2002")
	}
	wantTexts(t, missingSQL(source, target, "--upsert", "--with", "all"), "Nothing is missing")
}
