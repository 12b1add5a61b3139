package cli

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// remedyWords returns the words with which the JSON of a failure spells one kind of remedy.
func (r ran) remedyWords(t *testing.T, kind plugins.RemedyKind) string {
	t.Helper()
	type advised struct{ Advice plugins.Advice }
	var printed struct {
		advised
		Error               advised
		Checks, Diagnostics []advised
	}
	if err := json.Unmarshal([]byte(r.stdout), &printed); err != nil {
		t.Fatalf("%v: %s", err, r.stdout)
	}
	for _, one := range slices.Concat([]advised{printed.advised, printed.Error}, printed.Checks, printed.Diagnostics) {
		for _, part := range one.Advice.Parts() {
			if part.Remedy.Kind == kind {
				return part.Text
			}
		}
	}
	t.Fatalf("no remedy %s in %s", kind, r.stdout)
	return ""
}

// shellWords splits a text as the shell does.
func shellWords(t *testing.T, text string) []string {
	t.Helper()
	out, err := exec.Command("sh", "-c", `printf '%s\n' `+text).Output()
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}

// remedyDesk has two files with the key id, and a table t that has the rows of the first.
type remedyDesk struct {
	t          *testing.T
	dir, table string
}

func newRemedyDesk(t *testing.T) *remedyDesk {
	d := &remedyDesk{t: t, dir: t.TempDir()}
	d.table = "sqlite:" + d.dir + "/t.db/t"
	write(t, d.dir+"/old.csv", "id,v\n1,10\n2,20\n")
	write(t, d.dir+"/new.csv", "id,v\n2,30\n3,40\n")
	d.weft("copy", d.dir+"/old.csv", d.table, "--upsert", "--key", "id").want(t, 0)
	return d
}

func (d *remedyDesk) weft(args ...string) ran {
	return weftAt(d.t, d.dir, nil, append(args, "-o", "json")...)
}

func TestRemediesWorkAsFlags(t *testing.T) {
	for _, c := range []struct {
		kind plugins.RemedyKind
		// command has DIR and TABLE. The user chooses value.
		command, value string
	}{
		{"append", "copy DIR/new.csv TABLE --where id=3", ""},
		{"replace", "copy DIR/new.csv TABLE", ""},
		{"upsert", "copy DIR/new.csv TABLE", ""},
		{"deletes", "sync DIR/new.csv sqlite:DIR/t.db/marked --key id --deleted-column gone", ""},
		{"by", "sync TABLE sqlite:DIR/u.db/t --look-back 5", "id"},
	} {
		t.Run(string(c.kind), func(t *testing.T) {
			d := newRemedyDesk(t)
			args := strings.Fields(strings.NewReplacer("DIR", d.dir, "TABLE", d.table).Replace(c.command))
			words := strings.Replace(d.weft(args...).remedyWords(t, c.kind), "COLUMN", c.value, 1)
			d.weft(append(args, shellWords(t, words)...)...).want(t, 0, "SUCCEEDED")
		})
	}
}

func TestRemedyWorksAsCommand(t *testing.T) {
	d := newRemedyDesk(t)
	failed := d.weft("copy", d.dir+"/new.csv", d.table, "--append").want(t, errcode.ExitErrorLimit, "more than the error limit of 0")
	command := shellWords(t, strings.Replace(failed.remedyWords(t, "error-limit"), " N", " 1", 1))
	d.weft(command[1:]...).want(t, 0, `"rows_written":1`)
}

// The key that a hint names is put into the writer as it stands there.
func TestRemedyWorksAsKeyOfEachDialect(t *testing.T) {
	for _, dialect := range []string{"native", "flinkx", "datax"} {
		t.Run(dialect, func(t *testing.T) {
			d := newRemedyDesk(t)
			d.weft("copy", d.table, "sqlite:"+d.dir+"/u.db/t", "--where", "0=1").want(t, 0)
			run := func(member string) ran {
				text := `{"job": {"setting": {"speed": {"channel": 1}, "errorLimit": {"record": 0}}, "content": [{
					"reader": {"name": "sqlitereader", "parameter": {"column": ["id", "v"], "increColumn": "v",
						"connection": [{"jdbcUrl": ["jdbc:sqlite:DIR/t.db"], "table": ["t"]}]}},
					"writer": {"name": "sqlitewriter", "parameter": {` + member + ` "column": ["id", "v"],
						"connection": [{"jdbcUrl": "jdbc:sqlite:DIR/u.db", "table": ["t"]}]}}}]}}`
				return d.weft("run", write(t, d.dir+"/job.json", strings.ReplaceAll(text, "DIR", d.dir)), "--dialect", dialect)
			}
			run("").want(t, 0)
			d.weft("copy", d.dir+"/new.csv", d.table, "--upsert").want(t, 0)
			failed := run("").want(t, errcode.ExitErrorLimit, "more than errorLimit.record 0").times(t, 0, "--upsert")
			member, isOfWriter := strings.CutSuffix(failed.remedyWords(t, "upsert"), " in the writer")
			if !isOfWriter {
				t.Fatalf("the hint has no place for %s", member)
			}
			run(member+",").want(t, 0, `"rows_dirty":0`)
		})
	}
}

func TestUserOfACommandReadsOfNoJobFile(t *testing.T) {
	d := newRemedyDesk(t)
	database := "sqlite:" + d.dir + "/t.db"
	for want, args := range map[string][]string{
		"--> --deletes":                 {"sync", d.table, database + "/u", "--deletes", "hide"},
		"--> --writer batchSize":        {"copy", d.table, database + "/u", "--writer", "batchSize=-1"},
		`drop: there is no column "vv"`: {"copy", d.table, database + "/u", "--drop", "vv"},
		`"w": there is no column "vv"`:  {"sync", d.table, database + "/u", "--column", "w=upper(vv)"},
		`--table: "t" has no effect, because --exclude takes its tables`: {"copy", database, d.dir + "/out/", "-t", "t", "-x", "t"},
	} {
		weftAt(t, d.dir, nil, args...).want(t, errcode.ExitUsage, want).times(t, 0, "tables[").times(t, 0, "job of weft")
	}
	if _, err := os.Stat(d.dir + "/out"); err == nil {
		t.Error("a refused copy has made its target")
	}
}

func TestRepeatedKeyColumnCountsOnce(t *testing.T) {
	d := newRemedyDesk(t)
	sync := []string{"sync", d.table, "sqlite:" + d.dir + "/u.db/t", "--key", "id"}
	d.weft(sync...).want(t, 0)
	weftAt(t, d.dir, nil, append(sync, "--key", "id")...).want(t, 0, "2 unchanged").times(t, 0, "rebuil")
	d.weft("copy", d.dir+"/new.csv", d.table, "--upsert", "--key", "id,id").want(t, 0)
}

func TestHintOfAnUnknownKeyNamesColumns(t *testing.T) {
	d := newRemedyDesk(t)
	target := "sqlite:" + d.dir + "/u.db/t"
	d.weft("sync", d.dir+"/new.csv", target, "--key", "nope").want(t, errcode.ExitUsage, "--key takes these columns: id, v")
	d.weft("sync", d.table, target, "--key", "idd").want(t, errcode.ExitUsage, "did you mean")
	words := d.weft("sync", d.table, target, "--key", "nope").remedyWords(t, "key")
	d.weft(append([]string{"sync", d.table, target}, shellWords(t, words)...)...).want(t, 0)
}

func TestHintOfAnExistingFileOffersOnlyToReplaceIt(t *testing.T) {
	d := newRemedyDesk(t)
	file := d.dir + "/new.csv"
	refused := d.weft("copy", d.table, file).times(t, 0, "--append").times(t, 0, "--upsert").times(t, 0, "weft sync")
	d.weft("copy", d.table, file, refused.remedyWords(t, "replace")).want(t, 0)
}

func TestHintOfAnUnknownTableNamesItsFlag(t *testing.T) {
	d := newRemedyDesk(t)
	for flag, value := range map[string]string{
		"--table": "nope", "--drop": "nope.v", "--mask": "nope.v", "--column": "nope.w=1", "--table-where": "nope:v=1", "--incremental": "nope.v",
	} {
		d.weft("copy", "sqlite:"+d.dir+"/t.db", "sqlite:"+d.dir+"/u.db", flag, value).
			want(t, errcode.ExitUsage, flag+": no table matches", "remove its entry from "+flag)
	}
}

func TestHintOfAMaskedKeyKeepsTheKey(t *testing.T) {
	d := newRemedyDesk(t)
	masked := func(table string, flags ...string) ran {
		args := []string{"copy", d.table, "sqlite:" + d.dir + "/u.db/" + table, "--mask", "id"}
		return weftAt(t, d.dir, nil, append(args, flags...)...)
	}
	masked("plain").want(t, 0, "lacks keys", "--mask-key file:KEYFILE keeps masked values unique. With that, --with indexes")
	masked("whole", "--with", "all").want(t, 0, "lacks keys", "--mask-key file:KEYFILE")
	key := write(t, d.dir+"/key", strings.Repeat("0123456789abcdef", 2))
	masked("unique", "--mask-key", "file:"+key, "--with", "indexes").want(t, 0).times(t, 0, "lacks keys")
}
