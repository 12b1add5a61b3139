package everyday

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// These words of the shell are not UTF-8: a name in GBK, and one in Latin-1.
const (
	nameInGBK    = `$'\xd5\xc5\xc8\xfd'`
	nameInLatin1 = `$'caf\xe9'`
)

// homeWithTwoFiles returns a folder with a.csv and b.csv, and with the rows of a.csv in the table t of shop.db.
func homeWithTwoFiles(t *testing.T) string {
	home := t.TempDir()
	inShell(t, home, 0, `printf 'id,n\n1,张三\n' >a.csv; printf 'id,n\n2,li\n' >b.csv; weft copy a.csv sqlite:shop.db/t`)
	return home
}

func wantText(t *testing.T, printed, text string) {
	t.Helper()
	if !strings.Contains(printed, text) {
		t.Errorf("no %q in:\n%s", text, printed)
	}
}

func TestCommandThatIsNotUTF8IsRefused(t *testing.T) {
	home := homeWithTwoFiles(t)
	job := `{"weft": 1, "job": {"content": [{"writer": {"name": "null"},
		"reader": {"name": "sqlite", "parameter": {"url": "sqlite:shop.db", "table": "t", "where": "n = '${n}'"}}}]}}`
	for file, text := range map[string]string{"param.json": job, "env.json": strings.Replace(job, "${n}", "${env:N}", 1)} {
		if err := os.WriteFile(filepath.Join(home, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	condition := ` --where "n='"` + nameInGBK + `"'"`
	for line, want := range map[string]string{
		"weft copy a.csv " + nameInGBK + ".csv":                          "has a text that is not UTF-8",
		"weft copy a.csv sqlite:shop.db/" + nameInGBK:                    "table: this setting has a text that is not UTF-8",
		"weft sync sqlite:shop.db/t sqlite:shop.db/u" + condition:        "where: this setting has a text that is not UTF-8",
		"weft diff sqlite:shop.db/t a.csv --key id" + condition:          "where: this setting has a text that is not UTF-8",
		"weft head sqlite:shop.db/t" + condition:                         "where: this setting has a text that is not UTF-8",
		`weft copy a.csv c.csv --column "x='"` + nameInGBK + `"'"`:       "x: this setting has a text that is not UTF-8",
		"weft copy sqlite:shop.db/t c.csv --save saved.json" + condition: "where: this setting has a text that is not UTF-8",
		"weft run param.json -p n=" + nameInGBK:                          "the value of variable n is not UTF-8",
		"N=" + nameInGBK + " weft run env.json":                          "the value of environment variable N is not UTF-8",
	} {
		wantText(t, inShell(t, home, errcode.ExitUsage, line), want)
	}
	if got, want := inShell(t, home, 0, "echo *"), "a.csv b.csv env.json param.json shop.db\n"; got != want {
		t.Errorf("the folder has %q, want %q", got, want)
	}
	wantText(t, inShell(t, home, 0, "weft run param.json -p n=$(echo "+nameInGBK+" | iconv -f GB18030 -t UTF-8)"), "1 read")
	// Neither the name of the job file nor an unused value gets into the job.
	wantText(t, inShell(t, home, 0, "cp param.json "+nameInGBK+".json; weft run "+nameInGBK+".json -p n=张三 -p other="+nameInGBK), "1 read")
}

func TestSourceFileWhoseNameIsNotUTF8IsRefused(t *testing.T) {
	home := homeWithTwoFiles(t)
	// JSON would make the second name of the first.
	inShell(t, home, 0, "mkdir -p in deep/"+nameInLatin1+"; cp a.csv in/"+nameInLatin1+".csv; cp b.csv in/caf\uFFFD.csv; cp a.csv deep/"+nameInLatin1)
	for _, line := range []string{
		"weft copy 'in/*.csv' sqlite:shop.db/u",
		"weft copy 'in/*.csv' sqlite:shop.db/u --new-files",
		"weft sync 'in/*.csv' sqlite:shop.db/u --key id",
		"weft copy 'deep/*/a.csv' sqlite:shop.db/u",
	} {
		wantText(t, inShell(t, home, errcode.ExitUsage, line), `caf\xe9`)
	}
	wantText(t, inShell(t, home, errcode.ExitFailed, "weft copy ./in/ sqlite:tables.db"), `1 of 2 tables failed: caf\xe9`)
	inShell(t, home, 0, "mkdir some; cp b.csv in/"+nameInLatin1+".csv some; weft copy ./some/ sqlite:some.db --table b")
	inShell(t, home, 0, "mv in/"+nameInLatin1+".csv in/café.csv; cp a.csv in/"+nameInLatin1+".txt; cp a.csv in/"+nameInLatin1+".csv.part")
	inShell(t, home, 0, "weft copy 'in/*.csv*' sqlite:shop.db/u --new-files") // it selects neither of those two
	wantText(t, inShell(t, home, 0, "weft copy sqlite:shop.db - --query 'SELECT * FROM u ORDER BY id' 2>/dev/null"), "id,n\n1,张三\n2,li\n")
}

func TestOldFileWhoseNameIsNotUTF8StopsOnlyAReplace(t *testing.T) {
	home := homeWithTwoFiles(t)
	inShell(t, home, 0, "mkdir out; cp a.csv out/"+nameInLatin1+".csv")
	for _, line := range []string{"weft copy b.csv ./out --format csv --replace", "weft sync b.csv ./out --format csv --take-over"} {
		wantText(t, inShell(t, home, errcode.ExitUsage, line), `out/caf\xe9.csv" is not UTF-8`)
		if got := inShell(t, home, 0, "cat out/*"); got != "id,n\n1,张三\n" {
			t.Errorf("after %s the folder has %q", line, got)
		}
	}
	inShell(t, home, 0, "weft copy b.csv ./out --format csv --append && weft copy b.csv out/one.csv --replace")
	inShell(t, home, 0, "mv out/"+nameInLatin1+".csv out/café.csv; weft copy b.csv ./out --format csv --replace")
	if got := inShell(t, home, 0, "cat out/*"); got != "id,n\n2,li\n" {
		t.Errorf("the replaced folder has %q", got)
	}
}

func TestWorkingFolderThatIsNotUTF8IsRefusedForItsOwnFiles(t *testing.T) {
	u := dbrig.NewUser(t, nil)
	file, enter := write(u, "a.csv", "id,n\n1,a\n"), "cd "+nameInGBK+"; "
	inShell(t, u.Home, 0, "mkdir "+nameInGBK+"; cp a.csv "+nameInGBK)
	for _, line := range []string{"weft copy a.csv -", "weft copy " + file + " b.csv"} {
		wantText(t, inShell(t, u.Home, errcode.ExitUsage, enter+line), "is not UTF-8")
	}
	wantText(t, inShell(t, u.Home, 0, enter+"weft copy "+file+" -"), "1,a\n")
}
