package everyday

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// inShell runs a command line as a user pastes it, checks its exit code, and returns what it prints.
func inShell(t *testing.T, home string, code int, line string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-c", `weft() { "$PROGRAM" "$@"; }; `+line)
	cmd.Dir, cmd.Env = home, []string{"HOME=" + home, "PROGRAM=" + dbrig.Program.Path(t), "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test"}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%s ended with %v, want %d:\n%s", line, err, code, out)
	}
	return string(out)
}

// onlyDataFile returns the text of the one file with rows in a folder.
func onlyDataFile(t *testing.T, folder string) string {
	t.Helper()
	files := dbrig.Must(filepath.Glob(filepath.Join(folder, "[^._]*")))(t)
	if len(files) != 1 {
		t.Fatalf("the folder has the files %q", files)
	}
	return string(dbrig.Must(os.ReadFile(files[0]))(t))
}

func TestFlagsInTheHintsOfDelimitersWork(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, body varchar(9))", `INSERT INTO t VALUES (1, 'a\nb'), (2, 'a,b'), (3, 'null')`)
	sqoop := "weft sqoop import --local --connect jdbc:mysql://" + source.Address + "/" + source.Name + " --username test --table t -m 1 --target-dir file://$HOME/out"
	copyText := "weft copy " + source.URL() + "/t ./out --format csv --writer fileFormat=text --writer header=false --replace"
	for _, c := range []struct{ command, where, flags, want string }{
		{sqoop, "id = 1", "--hive-drop-import-delims", "1,ab\n"},
		{sqoop, "id = 2", `--escaped-by '\\'`, `2,a\,b` + "\n"},
		{sqoop, "id = 3", `--null-string '\\N'`, "3,null\n"},
		{copyText, "id < 3", "--writer onDelimiter=replace", "1,a b\n2,a b\n"},
		{copyText, "id = 1", "--writer onDelimiter=escape --writer escapeCrlf=true", `1,a\nb` + "\n"},
	} {
		home, command := t.TempDir(), fmt.Sprintf("%s --where '%s' ", c.command, c.where)
		if out := inShell(t, home, 3, command); !strings.Contains(out, c.flags) || strings.Contains(out, "TINYINT") {
			t.Errorf("want only a hint with %s:\n%s", c.flags, out)
		}
		inShell(t, home, 0, command+c.flags)
		if got := onlyDataFile(t, filepath.Join(home, "out")); got != c.want {
			t.Errorf("%s writes %q, want %q", c.flags, got, c.want)
		}
	}
}

func TestWriterOfDataXTakesColumnsByPosition(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY, note varchar(9))", "INSERT INTO t VALUES (1, 'a')")
	home := t.TempDir()
	job := func(fileType string, columns ...string) string {
		for i, name := range columns {
			columns[i] = `{"name": "` + name + `", "type": "string"}`
		}
		return rig.File(t, "job.json", fmt.Sprintf(`{"job": {"setting": {"speed": {"channel": 1}}, "content": [{
			"reader": {"name": "mysqlreader", "parameter": {"username": "test", "password": "test",
				"connection": [{"jdbcUrl": ["jdbc:mysql://%s/%s"], "querySql": ["select id, note from t"]}]}},
			"writer": {"name": "hdfswriter", "parameter": {"defaultFS": "file:///", "path": "%s/%[4]s", "fileName": "t", "fileType": "%[4]s",
				"fieldDelimiter": ",", "writeMode": "append", "column": [%s]}}}]}}`, source.Address, source.Name, home, fileType, strings.Join(columns, ", ")))
	}
	says := func(code int, line, want string) {
		t.Helper()
		if out := inShell(t, home, code, line); !strings.Contains(out, want) {
			t.Errorf("%s does not say %q:\n%s", line, want, out)
		}
	}
	wider := job("text", "id", "note", "etl_time")
	says(0, "weft check --connect --dialect datax "+wider, "the files lack etl_time")
	says(0, "weft run --dialect datax "+wider, "1 written")
	if got := onlyDataFile(t, filepath.Join(home, "text")); got != "1,a\n" {
		t.Errorf("the file has %q", got)
	}
	says(0, "weft run --dialect datax "+job("orc", "id", "note", "etl_time"), "1 written")
	says(0, "weft copy ./orc - --format csv", "1,a")
	says(2, "weft run --dialect datax "+job("text", "id"), "in this order: id, note")

	if err := os.RemoveAll(filepath.Join(home, "text")); err != nil {
		t.Fatal(err)
	}
	says(0, "weft run --dialect datax "+job("text", "field", "field"), "1 written")
	if got := onlyDataFile(t, filepath.Join(home, "text")); got != "1,a\n" {
		t.Errorf("with one name twice, the file has %q", got)
	}
	says(2, "weft run --dialect datax "+job("orc", "field", "field"), "given twice")
}

func TestNoteOnSettingsNeedsAHintWithOne(t *testing.T) {
	const note = "takes a setting as"
	home, target := t.TempDir(), dbrig.NewSQLite(t)
	mixed := `printf 'id\n1\n' >in.csv; echo '{"id": 2}' >in.jsonl; weft copy 'in.*' ` + target.URL() + "/u"
	if out := inShell(t, home, 2, mixed); !strings.Contains(out, "set fileType") || !strings.Contains(out, note) {
		t.Errorf("want a setting and the note:\n%s", out)
	}
	if out := inShell(t, home, 2, "weft copy in.csv "+target.URL()+"/u --upsert"); !strings.Contains(out, "--key") || strings.Contains(out, note) {
		t.Errorf("want a flag without the note:\n%s", out)
	}
}

// The user and the password of the server are both "test".
func TestCommandInAHintRunsIfThePasswordIsTheNameOfTheUser(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t SELECT seq FROM seq_1_to_2000")
	target := dbrig.NewMariaDB(t)
	home, sync := t.TempDir(), "weft sync "+source.URL()+"/t "+target.URL()+"/t"
	inShell(t, home, 0, sync)
	source.Exec("DELETE FROM t WHERE id > 1")
	out := inShell(t, home, 2, sync)
	hinted := regexp.MustCompile(`weft mass-delete allow .*`).FindString(out)
	if hinted == "" {
		t.Fatalf("the refusal has no command:\n%s", out)
	}
	inShell(t, home, 0, hinted)
	inShell(t, home, 0, sync)
	target.Expect("SELECT id FROM t", "1")
}

func TestHintForATableThatCannotBeSwappedWorks(t *testing.T) {
	target := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int)", "INSERT INTO t VALUES (7)", "CREATE TRIGGER twice BEFORE INSERT ON t FOR EACH ROW SET NEW.id = 2 * NEW.id")
	home, command := t.TempDir(), `printf 'id\n1\n' >a.csv && weft copy a.csv `+target.URL()+"/t --replace "
	hint := regexp.MustCompile(`with (--writer mode=direct) and (--writer '.*')\.`).FindStringSubmatch(inShell(t, home, 2, command))
	if hint == nil {
		t.Fatal("the refusal has no flags")
	}
	inShell(t, home, 0, command+hint[1]+" "+hint[2])
	target.Expect("SELECT id FROM t", "2")
}

func TestTakeOverOfCopiedFilesIsGuardedAgainstAMassDelete(t *testing.T) {
	home := t.TempDir()
	inShell(t, home, 0, "(echo id; seq 2000) >a.csv && weft copy a.csv ./out/")
	if out := inShell(t, home, 2, "(echo id; seq 10) >a.csv && weft sync a.csv ./out/ --take-over"); !strings.Contains(out, "--allow-mass-delete") {
		t.Errorf("want the refusal of a mass delete:\n%s", out)
	}
	inShell(t, home, 0, "weft sync a.csv ./out/ --take-over --allow-mass-delete")
}
