package filesource

import (
	"context"
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

// searched returns the files that a path selects among some names, or the error. It checks that Reads
// agrees.
func searched(t *testing.T, s Search, pattern, names string) string {
	t.Helper()
	store := mem.New(mem.Options{})
	for name := range strings.FieldsSeq(names) {
		if err := fsys.MkdirAll(t.Context(), store, path.Dir("/t/"+name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := fsys.WriteFileExclusive(t.Context(), store, "/t/"+name, []byte("x"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	opener := fsys.NewOpener("mem://", map[string]fsys.Connect{
		"mem": func(context.Context, string, fsys.Login) (fsys.FS, error) { return store, nil }})
	s.Source, s.Paths = &Source{Find: func(fsys.Settings) (*fsys.Opener, error) { return opener, nil }}, []string{pattern}
	files, err := s.Files(t.Context())
	if err != nil {
		return err.Error()
	}
	var got []string
	for f := range files.All() {
		if reads, err := s.Reads(f.Path()); !reads {
			t.Errorf("%s finds %s, and Reads says no: %v", pattern, f.Path(), err)
		}
		got = append(got, strings.TrimPrefix(f.Path(), "mem:///t/"))
	}
	for _, warning := range s.Source.LeftOut() {
		got = append(got, fmt.Sprintf("(%.7s)", warning.Text))
	}
	return strings.Join(got, " ")
}

func TestUploadsAreLeftOut(t *testing.T) {
	for _, test := range []struct{ pattern, names, want string }{
		{"/t", "a.csv b.csv.filepart c.PART d.tmp e._COPYING_ .in.f.csv. .g.csv.Xk3P9q part-0 x.partner", "a.csv part-0 x.partner (6 files)"},
		{"/t/*.tmp", "a.csv b.tmp", "b.tmp"},
		{"/t/b.tmp", "a.csv b.tmp", "b.tmp"},
		{"/t/in.tmp", "in.tmp/a in.tmp/b.tmp", "in.tmp/a (1 files)"},
		{"/t/b*", "a.csv b.tmp", "list mem:///t/b*: only unfinished uploads are there, such as /t/b.tmp"},
	} {
		if got := searched(t, Search{Rule: DataXPaths{}, Screens: true}, test.pattern, test.names); got != test.want {
			t.Errorf("%s: %s, want %s", test.pattern, got, test.want)
		}
	}
}

func TestTablesWithLogsAreRefused(t *testing.T) {
	const (
		delta   = "_delta_log/0.json dt=1/h=2/a.parquet"
		iceberg = "metadata/v1.metadata.json data/dt=1/a.parquet"
	)
	for _, test := range []struct{ pattern, names, want string }{
		{"/t", "delta_0000001_0000001_0000/000000_0 base_0000002/000000_0", "ACID"},
		{"/t/*", "dt=1/000000_0 dt=1/base_0000002_v0000123/_metadata_acid", "ACID"},
		{"/t/*/*", "delete_delta_12345678_12345678_0000/bucket_00000_0", "ACID"},
		{"/t/base_0000002/bucket_00000", "base_0000002/bucket_00000", "ACID"},
		{"/t", delta, "Delta"},
		{"/t/dt=1/h=2/*.parquet", delta, "Delta"},
		{"/t", ".hoodie/hoodie.properties a.parquet", "Hudi"},
		{"/t/2026/01", "2026/01/.hoodie_partition_metadata 2026/01/a.parquet", "Hudi"},
		{"/t/data", iceberg, "Iceberg"},
		{"/t/data/dt=1", iceberg, "Iceberg"},
		{"/t/bucket-0", "schema/schema-0 bucket-0/data-0.orc", "Paimon"},
		{"/t", "_spark_metadata/0 a.parquet", "Spark"},
		// These are plain rows.
		{"/t/dt=1/h=2/a.parquet", delta, ""},
		{"/t/base_0000002", "base_0000002/000000_0 base_0000001/000000_0", ""},
		{"/t", "base_2024/a delta_20240101_20240102/a base_20240101/a metadata/a.csv schema/a data/a bucket_00000", ""},
		{"/t/*.csv", "a.csv table/_delta_log/0.json table/a.parquet", ""},
	} {
		for _, rule := range []PathRule{HadoopPaths{}, DataXPaths{}, ServerPaths{}} {
			got := searched(t, Search{Rule: rule, Screens: true}, test.pattern, test.names)
			plain := searched(t, Search{Rule: rule}, test.pattern, test.names)
			if !strings.Contains(got, test.want) || (got == plain) != (test.want == "") {
				t.Errorf("%T %s in %s: %s; want %q", rule, test.pattern, test.names, got, test.want)
			}
		}
	}
}

func TestPathsOfChunJun(t *testing.T) {
	const names = "a(1).csv area.csv area1.csv bak/area2.csv other.csv"
	for pattern, want := range map[string]string{
		"/t/area.*":       "area.csv area1.csv bak/area2.csv",
		`/t/area\d+\.csv`: "area1.csv bak/area2.csv",
		"/t/(o|x).*":      "other.csv",
		"/t/a(1).csv":     "a(1).csv",
		"/t/*a.csv":       "area.csv",
		"/t/o*.csv":       "list /t/o*.csv: no files are there: the last part of the path is a regular expression, as in ChunJun",
		"/t/(?!a).*":      "list /t/(?!a).*: the last part of the path is a regular expression, as in ChunJun: error parsing regexp: invalid or unsupported Perl syntax: `(?!`",
	} {
		if got := searched(t, Search{Rule: ServerPaths{Regexp: true}}, pattern, names); got != want {
			t.Errorf("%s: %s, want %s", pattern, got, want)
		}
	}
}
