package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func TestTwoStarsMeanAllDepths(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	for name, row := range map[string]string{"1.csv": "1", "a/2.csv": "2", "a/b/3.csv": "3", "a/b/c/4.csv": "4", "a/5.txt": "5", "a/.hidden/6.csv": "6", "empty/_SUCCESS": ""} {
		name = filepath.Join(l.dir, "in", name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, name, row+"\n")
	}
	// The rows are those of the files that Python's glob finds with recursive=True. Within a name, ** is any text with slashes.
	for pattern, want := range map[string]string{"**/*.csv": "1 2 3 4", "**": "1 2 3 4 5", "**/*": "1 2 3 4 5", "**/b/*.csv": "3", "*/*.csv": "2", "**/**/4.csv": "4",
		"**.csv": "1 2 3 4", "a**.csv": "2 3 4", "1**.csv": "1", "**b/*.csv": "3", "a**c**.csv": "4"} {
		for plugin, path := range map[string]string{"hdfs": `"file://${dir}/in/` + pattern + `"`, "csv": `["${dir}/in/` + pattern + `"]`} {
			l.run(side(plugin, `"column": [{"name": "id", "type": "int"}], "path": `+path), side("hdfs", `"path": "file://${dir}/out", "writeMode": "overwrite"`)).want(t, 0)
			if got := strings.Join(slices.Sorted(slices.Values(linesOf(t, l.dir+"/out/part-*"))), " "); got != want {
				t.Errorf("%s reads %s of %s, want %s", plugin, got, pattern, want)
			}
		}
	}
	l.run(side("csv", `"path": ["${dir}/in/**/*"]`), side("hdfs", `"path": "file://${dir}/in/a/out"`)).want(t, errcode.ExitUsage, "which is where it writes")
	l.run(side("csv", `"path": ["${dir}/in/a**t"]`), side("hdfs", `"path": "file://${dir}/in/a/out"`)).want(t, errcode.ExitUsage, "which is where it writes")
	file := jobFile(t, `{"weft": 1, "job": {"content": [{"tables": [{"match": ".*"}], "reader": `+side("csv", `"path": ["`+l.dir+`/in/**.csv"]`)+`,
		"writer": `+side("sqlite", `"url": "sqlite:`+l.dir+`/db", "table": "{table}"`)+`}]}}`)
	weft(t, nil, "run", file, "--state-dir", l.dir+"/state").want(t, errcode.ExitUsage, "selects files at all depths")
}

func TestSubfolderWithoutFilesDoesNotCount(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(dir+"/in/old/older", 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, dir+"/in/a.csv", "id,name\n1,a\n")
	weft(t, nil, "copy", dir+"/in", "sqlite:"+dir+"/a.db/t", "--state-dir", dir+"/state").want(t, 0, " 1 written")
	write(t, dir+"/in/old/older/b.csv", "id,name\n2,b\n")
	weft(t, nil, "copy", dir+"/in", "sqlite:"+dir+"/a.db/u", "--state-dir", dir+"/state").want(t, errcode.ExitUsage, "has the subfolder old", "/**")
	weft(t, nil, "copy", dir+"/in/**", "sqlite:"+dir+"/a.db/u", "--state-dir", dir+"/state").want(t, 0, " 2 written")
}

// The rows are those of pyarrow.dataset with Hive's partitioning.
func TestPartitionFoldersGiveColumns(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	for name, rows := range map[string]string{"dt=2026-03-01/at=09%3A00/a.csv": "id\n1\n2\n", "dt=2026-03-02/at=__HIVE_DEFAULT_PARTITION__/a.csv": "id\n3\n", "dt=2026-03-03/_SUCCESS": ""} {
		name = filepath.Join(l.dir, "in", name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, name, rows)
	}
	const all = `1,2026-03-01,09:00 2,2026-03-01,09:00 3,2026-03-02,\N`
	out := side("hdfs", `"path": "file://${dir}/out", "writeMode": "overwrite", "fieldDelimiter": ","`)
	want := func(from, rows string) {
		t.Helper()
		l.run(from, out).want(t, 0)
		if got := strings.Join(slices.Sorted(slices.Values(linesOf(t, l.dir+"/out/part-*"))), " "); got != rows {
			t.Errorf("%s gives %s, want %s", from, got, rows)
		}
	}
	for path, rows := range map[string]string{"": all, "/**": all, "/dt=*": all, "/*/*/*.csv": all, "/dt=2026-03-01": "1,09:00 2,09:00"} {
		want(side("hdfs", `"column": ["*"], "headerLines": 1, "path": "file://${dir}/in`+path+`"`), rows)
		want(side("csv", `"header": true, "path": ["${dir}/in`+path+`"]`), rows)
		want(side("csv", `"infer": true, "path": ["${dir}/in`+path+`"]`), rows)
	}
	want(side("csv", `"header": true, "column": ["id"], "path": ["${dir}/in"]`), "1 2 3")
	l.run(side("csv", `"header": true, "path": ["${dir}/in/dt=2026-03-01/at=09%3A00"]`), side("hdfs", `"path": "file://${dir}/typed/day=7", "fileType": "parquet"`)).want(t, 0)
	want(side("hdfs", `"column": ["*"], "fileType": "parquet", "path": "file://${dir}/typed"`), "1,7 2,7")
	want(side("hdfs", `"column": [{"name": "id"}, {"name": "day", "type": "int"}], "missingColumns": "null", "fileType": "parquet", "path": "file://${dir}/typed"`), "1,7 2,7")
	weft(t, nil, "copy", l.dir+"/typed", "sqlite:"+l.dir+"/db.db/t", "--state-dir", l.dir+"/state").want(t, 0, " 2 written")
	want(side("sqlite", `"url": "sqlite:${dir}/db.db", "table": "t", "column": ["id", "day"]`), "1,7 2,7")
	l.run(side("csv", `"path": ["${dir}/in"]`), side("hdfs", `"path": "file://${dir}/in/dt=2026-03-04"`)).want(t, errcode.ExitUsage, "which is where it writes")
}

func TestFolderGivesTheKeyThatAJSONRowLacks(t *testing.T) {
	l := localJobs{t, t.TempDir()}
	for folder, rows := range map[string]string{
		"day=7":                          `{"id": 1, "day": 5}` + "\n" + `{"id": 2}` + "\n" + `{"id": 3, "day": null}`,
		"day=8":                          `{"id": 4}`,
		"day=__HIVE_DEFAULT_PARTITION__": `{"id": 5}`,
	} {
		if err := os.MkdirAll(l.dir+"/in/"+folder, 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, l.dir+"/in/"+folder+"/a.jsonl", rows)
	}
	for _, columns := range []string{`["*"]`, `["id", {"name": "day", "type": "int"}]`} {
		l.run(side("csv", `"infer": true, "path": ["${dir}/in"], "column": `+columns),
			side("hdfs", `"path": "file://${dir}/out", "writeMode": "overwrite", "fieldDelimiter": ","`)).want(t, 0)
		if got := strings.Join(slices.Sorted(slices.Values(linesOf(t, l.dir+"/out/part-*"))), " "); got != `1,5 2,7 3,\N 4,8 5,\N` {
			t.Errorf("%s gives %s", columns, got)
		}
	}
}

func TestHiddenDataIsNamed(t *testing.T) {
	for _, hidden := range []string{"_day=1/b.csv", "_b.csv"} {
		l := localJobs{t, t.TempDir()}
		if err := os.MkdirAll(filepath.Dir(l.dir+"/in/"+hidden), 0o700); err != nil {
			t.Fatal(err)
		}
		write(t, l.dir+"/in/a.csv", "1\n")
		write(t, l.dir+"/in/"+hidden, "2\n")
		for path, isNamed := range map[string]bool{"in": true, "in/**/*.csv": true, "in/a.csv": false} {
			got := l.run(side("csv", `"path": ["${dir}/`+path+`"]`), side("null", "")).want(t, 0, " 1 read")
			if strings.Contains(got.stderr, "names that begin with _ are hidden") != isNamed {
				t.Errorf("%s of %s: %s", hidden, path, got.stderr)
			}
		}
	}
}

func TestPipeIsRefusedBeforeAnyChange(t *testing.T) {
	l := newLocalJobs(t)
	if err := syscall.Mkfifo(l.dir+"/rows.csv", 0o600); err != nil {
		t.Fatal(err)
	}
	for plugin, path := range map[string]string{"hdfs": `"file://${dir}/rows.csv"`, "csv": `["${dir}/*.csv"]`} {
		l.run(side(plugin, `"column": [{"name": "id", "type": "int"}, {"name": "day", "type": "int"}], "path": `+path),
			sqliteSide(`"table": "a", "preSql": "DELETE FROM a"`)).want(t, errcode.ExitUsage, "it is a pipe")
	}
	l.run(sqliteSide(`"table": "a"`), intoFolder).want(t, 0, " 2 read")
}
