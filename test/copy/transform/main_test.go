package transform

import (
	"database/sql"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	shared  cluster.Shared
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// site is a home folder and a database of one test.
type site struct {
	*testing.T
	rig          *rig.Rig
	home, schema string
	db           *sql.DB
	env          []string
	// printed has the output of all calls.
	printed strings.Builder
}

func newSite(t *testing.T, statements ...string) *site {
	s := &site{T: t, rig: rig.New(t, nil, shared.MariaDB(t), &program), home: t.TempDir()}
	s.schema, s.db = s.rig.Schema(t)
	s.exec(statements...)
	return s
}

func (s *site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *site) exec(statements ...string) {
	s.Helper()
	for _, statement := range statements {
		_, err := s.db.ExecContext(s.Context(), statement)
		s.must(err)
	}
}

// rows returns the sorted values of a query of one column.
func (s *site) rows(query string) (values []string) {
	s.Helper()
	rows, err := s.db.QueryContext(s.Context(), query)
	s.must(err)
	defer rows.Close()
	for rows.Next() {
		var value string
		s.must(rows.Scan(&value))
		values = append(values, value)
	}
	s.must(rows.Err())
	slices.Sort(values)
	return values
}

func (s *site) same(got []string, want ...string) {
	s.Helper()
	if !slices.Equal(got, want) {
		s.Errorf("%d rows: %.400s\nwant %d: %.400s", len(got), fmt.Sprintf("%q", got), len(want), fmt.Sprintf("%q", want))
	}
}

// write writes a file in the home folder, and returns its path.
func (s *site) write(name, text string) string {
	s.Helper()
	path := filepath.Join(s.home, name)
	s.must(os.MkdirAll(filepath.Dir(path), 0o700))
	s.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// mysql returns a reader or writer of the database, with further settings.
func (s *site) mysql(settings string) string {
	return fmt.Sprintf(`{"name": "mysql", "parameter": {"url": %q, "username": "test", "password": "test", %s}}`, s.rig.JDBC(s.schema), settings)
}

// job writes job.json. Its transform begins in column 14 of line 4.
func (s *site) job(reader, writer, transform, setting string) string {
	s.write("job.json", fmt.Sprintf("{\"weft\": 1, \"job\": {\"setting\": {%s}, \"content\": [{\n\"reader\": %s,\n\"writer\": %s,\n\"transform\": %s}]}}", setting, reader, writer, transform))
	return "job.json"
}

func (s *site) weft(args ...string) rig.Ran {
	s.Helper()
	got := s.rig.Run(s, rig.Call{Args: args, Dir: s.home, Env: append([]string{"HOME=" + s.home}, s.env...)})
	fmt.Fprintf(&s.printed, "$ weft %s\n%s%s", strings.Join(args, " "), got.Stdout, got.Stderr)
	return got
}

// files returns the content of all files below a folder of the home folder.
func (s *site) files(dir string) map[string]string {
	s.Helper()
	texts := make(map[string]string)
	s.must(filepath.WalkDir(filepath.Join(s.home, dir), func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			var text []byte
			text, err = os.ReadFile(path)
			texts[path] = string(text)
		}
		return err
	}))
	return texts
}
