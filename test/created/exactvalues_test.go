package created

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// checkJSONNumbers holds sync and diff to the same answers. Each entry has a number, another spelling of it, and a
// different number.
func checkJSONNumbers(t *testing.T, target *database, numbers [][3]string) {
	source := newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY, j json)")
	fill := func(step int) {
		source.exec("DELETE FROM t")
		for id, n := range numbers {
			source.exec(fmt.Sprintf(`INSERT INTO t VALUES (%d, '{"n": [%s]}')`, id, n[step]))
		}
	}
	const keepType = "--writer=schemaChange=ignore" // jsonb would become json, which is compared as text
	fill(0)
	source.copyTo(target, 0)
	fill(1)
	says(t, source.diff(target), 0)
	source.syncSays(target, 0, noChanges, keepType, "--take-over")
	fill(2)
	says(t, source.diff(target), 4, fmt.Sprintf("t different 0 %d 0 0", len(numbers)))
	source.syncSays(target, 0, fmt.Sprintf(" %d updated", len(numbers)), keepType)
	says(t, source.diff(target), 0)
	source.syncSays(target, 0, noChanges, keepType)
}

func TestSyncAndDiffSeeAllDigitsInJSON(t *testing.T) {
	for _, target := range []*database{newPostgres(t).exec("CREATE TABLE t (id int PRIMARY KEY, j jsonb)"), newSQLite(t)} {
		checkJSONNumbers(t, target, [][3]string{
			{"1234567890123456789", "1.234567890123456789e18", "1234567890123456790"},
			{"-9007199254740992", "-9007199254740992.00", "-9007199254740993"},
			{"0.1", "1E-1", "0.10000000000000000001"},
			{"1e350", "10e349", "2e350"},
			{"0", "-0.0", "1e-350"},
		})
	}
}

func TestSyncSeesAllDigitsOfNumericInSQLite(t *testing.T) {
	const create = "CREATE TABLE t (id numeric NOT NULL PRIMARY KEY, n numeric)"
	source, target := newPostgres(t).exec(create), newSQLite(t).exec(create)
	source.exec("INSERT INTO t VALUES (1234567890123456788, 1.50), (1234567890123456789, 1234567890123456789.0)")
	source.syncSays(target, 0, " 2 inserted")
	source.exec("UPDATE t SET n = n + 1 WHERE n > 2").syncSays(target, 0, " 1 updated")
	target.expect("SELECT n FROM t ORDER BY id", "1.5", "1234567890123456790")
}

func TestNumbersOfAUsersTableChangeNoText(t *testing.T) {
	eachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *database) {
		source := newSQLite(t).exec("CREATE TABLE t (id int PRIMARY KEY, zip text)", "INSERT INTO t VALUES (1, '1067')")
		target := newDatabase(t).exec("CREATE TABLE t (id int NOT NULL PRIMARY KEY, zip int)")
		source.syncSays(target, 0, " 1 inserted")
		source.exec("UPDATE t SET zip = '01067'").syncSays(target, 3, `"01067" is a text`)
		source.copyTo(target, 3, "--replace")
		says(t, source.diff(target), 4, `"01067" -> "1067"`)
		source.syncSays(target, 0, noChanges, "--column", "zip=cast(zip as int)")
		source.syncSays(target.exec("ALTER TABLE t DROP zip", "ALTER TABLE t ADD zip text"), 0, " 1 updated")
		target.expect("SELECT zip FROM t", "01067")
	})
}

func TestOnlyFilesWithTypesProtectTheirTexts(t *testing.T) {
	target := newSQLite(t).exec("CREATE TABLE t (zip int)")
	text, typed := rig.File(t, "t.csv", "zip\n01067\n"), filepath.Join(t.TempDir(), "t.parquet")
	says(t, []string{"copy", text, typed}, 0)
	says(t, []string{"copy", typed, target.url() + "/t"}, 3, `"01067" is a text`)
	says(t, []string{"copy", text, target.url() + "/t", "--replace"}, 0)
	says(t, []string{"diff", text, target.url() + "/t"}, 0)
	target.expect("SELECT zip FROM t", "1067")
}

func TestNameOfAFolderBecomesANumber(t *testing.T) {
	target, folder := newSQLite(t).exec("CREATE TABLE t (id int, month int)"), t.TempDir()
	says(t, []string{"copy", rig.File(t, "t.csv", "id\n1\n"), folder + "/month=03", "--format", "parquet"}, 0)
	says(t, []string{"copy", folder + "/", target.url() + "/t"}, 0)
	says(t, []string{"diff", folder + "/", target.url() + "/t"}, 0)
	target.expect("SELECT month FROM t", "3")
}

func TestDataXJobConvertsCodesToNumbers(t *testing.T) {
	d := newMariaDB(t).exec("CREATE TABLE a AS SELECT '01067' AS zip", "CREATE TABLE b (zip int)")
	const side = `{"name": "mysql%s", "parameter": {"username": "test", "password": "test", "column": ["zip"],
		"connection": [{"table": [%q], "jdbcUrl": %q}]}}`
	url := "jdbc:mysql://" + d.address + "/" + d.name
	text := fmt.Sprintf(`{"job": {"setting": {"speed": {"channel": 1}}, "content": [{"reader": `+side+`, "writer": `+side+`}]}}`,
		"reader", "a", []string{url}, "writer", "b", url)
	says(t, []string{"run", rig.File(t, "job.json", text), "--dialect", "datax"}, 0)
	d.expect("SELECT zip FROM b", "1067")
}
