//go:build long

package hiveserver_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T, url string, o hiveserver.Options) (s *hiveserver.Session, err error) {
	t.Helper()
	o.URL, err = hiveserver.ParseURL(url)
	must(t, err)
	if o.ConnectTimeout == 0 {
		o.ConnectTimeout = 2 * time.Minute
	}
	if s, err = hiveserver.Open(t.Context(), o); err == nil {
		t.Cleanup(func() { s.Close() })
	}
	return s, err
}

func open(t *testing.T, url string, o hiveserver.Options) *hiveserver.Session {
	t.Helper()
	s, err := connect(t, url, o)
	must(t, err)
	return s
}

func wantValue(t *testing.T, s *hiveserver.Session, query, want string) {
	t.Helper()
	result, err := s.Query(t.Context(), query)
	must(t, err)
	if got := *result.Rows[0][0]; got != want {
		t.Errorf("%s: got %q, want %q", query, got, want)
	}
}

func wantError(t *testing.T, err error, class plugins.Class, reason plugins.Reason, text string) {
	t.Helper()
	var e *plugins.Error
	if !errors.As(err, &e) || e.Class != class || e.Reason != reason || !strings.Contains(e.Error()+" "+e.Hint, text) {
		t.Errorf("got %#v: %v\nwant %v, %q, %q", e, err, class, reason, text)
	}
}

func TestSession(t *testing.T) {
	hive := shared.Hive(t, cluster.Hive4)
	s := open(t, hive.JDBCURL()+"?hive.query.name=a%3Bb#day=7", hiveserver.Options{})
	wantValue(t, s, "SELECT '${hiveconf:hive.query.name} ${day}'", "a;b 7")

	got, err := s.Query(t.Context(), "SELECT true a, 2Y b, cast(null AS int) c, 0.5D d, cast(1.5 AS decimal(9,2)) e, cast('é' AS varchar(3)) f, unhex('00ff') g, array(1) h")
	must(t, err)
	want := &hiveserver.Result{
		Columns: []hiveserver.Column{{Name: "a", Type: "boolean"}, {Name: "b", Type: "tinyint"}, {Name: "c", Type: "int"}, {Name: "d", Type: "double"},
			{Name: "e", Type: "decimal(9,2)"}, {Name: "f", Type: "varchar(3)"}, {Name: "g", Type: "binary"}, {Name: "h", Type: "array"}},
		Rows: [][]*string{{new("true"), new("2"), nil, new("0.5"), new("1.50"), new("é"), new("\x00\xff"), new("[1]")}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got, err = s.Query(t.Context(), "SELECT posexplode(split(space(2499), ' '))"); err != nil || len(got.Rows) != 2500 || *got.Rows[2499][0] != "2499" {
		t.Errorf("three pages: %v", err)
	}
	if version, err := s.Version(t.Context()); !strings.HasPrefix(version, "4.") {
		t.Errorf("version %q: %v", version, err)
	}

	_, err = s.Exec(t.Context(), "SELECT * FROM nothing")
	wantError(t, err, plugins.Fatal, plugins.ReasonNotFound, "Table not found 'nothing'")
	wantError(t, err, plugins.Fatal, plugins.ReasonNotFound, " (state 42S02, code 10001)") // Hive 4.2 puts the id of the query before it
	_, err = s.Exec(t.Context(), "SELEC 1")
	wantError(t, err, plugins.Fatal, plugins.ReasonConfig, "ParseException")
	_, err = s.Exec(t.Context(), "CREATE DATABASE default")
	wantError(t, err, plugins.Fatal, plugins.ReasonExists, "already exists")
	if failure := new(hiveserver.Error); !errors.As(err, &failure) {
		t.Errorf("not reported by the server: %v", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = s.Exec(ctx, "SELECT 1")
	if !errors.Is(err, context.Canceled) {
		t.Errorf("after the end of the context: %v", err)
	}
	wantValue(t, s, "SELECT current_database()", "default")
}
