package backend

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys/mem"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// deadRun makes the folder of a run whose ApplicationMaster has died. Its table done has succeeded with 5 rows, open
// has 3 accepted rows, and waiting has not begun.
func deadRun(t *testing.T) checkpoint.Folder {
	ctx, folder := t.Context(), checkpoint.Root{FS: mem.New(mem.Options{}), Dir: "/state"}.Run("r")
	side := job.Side{Plugin: "tuned", Config: []byte("{}")}
	spec := &job.Spec{Name: "shop", Dialect: plugins.DialectNative, Reader: side, Writer: side, Rules: []job.Rule{{Match: []string{job.MatchAll}}}}
	list := []job.Table{{Name: "done"}, {Name: "open"}, {Name: "waiting"}}
	done, open := folder.Table(job.TableRun("r", "done")), folder.Table(job.TableRun("r", "open"))
	err := errors.Join(folder.Create(ctx), folder.PutKey(ctx, job.NewKey()), folder.PutSpec(ctx, spec), folder.PutTables(ctx, &checkpoint.TableList{Tables: list}),
		done.CreateForTable(ctx, &list[0]), open.CreateForTable(ctx, &list[1]),
		done.PutResult(ctx, &job.Result{RunID: job.TableRun("r", "done"), State: job.StateSucceeded, Splits: 1, Counters: plugins.Counters{RowsWritten: 5}}))
	if err != nil {
		t.Fatal(err)
	}
	journal, _, err := checkpoint.Open(ctx, open, "test")
	if err != nil {
		t.Fatal(err)
	}
	unit := plugins.Manifest{Unit: plugins.Unit{Counters: plugins.Counters{RowsWritten: 3}}}
	if err := errors.Join(open.PutPlan(ctx, &job.Plan{Splits: []plugins.Split{{}}}), journal.Append(ctx, checkpoint.Record{Unit: &unit}), journal.Close()); err != nil {
		t.Fatal(err)
	}
	return folder
}

func TestJournalCountsOfTables(t *testing.T) {
	r := KilledEarly("r", "shop", "killed")
	AddJournalCounts(t.Context(), deadRun(t), r)
	got := fmt.Sprintf("%d rows, %d splits%s", r.RowsWritten, r.Splits, r.Uncounted)
	for _, table := range r.Tables {
		got += fmt.Sprintf("; %s %s %d", table.Table, table.State, table.RowsWritten)
	}
	if want := "8 rows, 2 splits; done SUCCEEDED 5; open KILLED 3; waiting ACCEPTED 0"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

type noSettings struct{}

func (*noSettings) Validate() []plugins.Finding { return nil }

// tunedTarget cannot restore its settings, and names its table.
type tunedTarget struct {
	plugins.Writer
	table string
}

func (tunedTarget) Close() error { return nil }

func (w tunedTarget) TargetInfo() plugins.TargetInfo {
	return plugins.TargetInfo{RestoreSettings: func(context.Context) error { return errors.New(w.table) }}
}

func TestOnlyOpenTablesAreRestored(t *testing.T) {
	var asked []string
	s := NewSession(&Config{Site: new(siteconf.Site), Plugins: []plugins.Plugin{{Name: "tuned", NewWriterConfig: func() plugins.Config { return new(noSettings) },
		NewWriter: func(_ plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			asked = append(asked, setup.Table)
			return tunedTarget{table: setup.Table}, nil
		}}}})
	defer s.Close()
	failed, unknown := s.RestoreTargets(t.Context(), deadRun(t), "r")
	if len(asked) != 1 || fmt.Sprint(failed) != "open" || unknown != nil {
		t.Errorf("asked %v: %v, %v", asked, failed, unknown)
	}
}

func TestLocalFilesOfRules(t *testing.T) {
	s := NewSession(&Config{Site: new(siteconf.Site)})
	defer s.Close()
	spec, mistakes := jobfile.Parse("shop.json", []byte(`{"weft": 1, "job": {"content": [{"reader": {"name": "sqlite", "parameter": {"url": "sqlite:shop.db"}},
		"writer": {"name": "null"}, "tables": [{"match": "a"}, {"match": "*"}]}]}}`), jobfile.Options{Registry: s.Registry})
	if diag.Failed(mistakes) {
		t.Fatal(mistakes)
	}
	c := &Checks{Session: s}
	if c.CheckLocalFiles(spec, plugins.Fail); len(c.Results) != 1 || !c.Failed() || !strings.HasPrefix(c.Results[0].Message, "shop.db is relative") {
		t.Errorf("%+v", c.Results)
	}
}

// The check before a run refuses a rule and a connection, but not a table.
func TestCheckBeforeARunWithTables(t *testing.T) {
	dir := t.TempDir()
	db, err := sql.Open("sqlite", dir+"/db")
	if err == nil {
		_, err = db.Exec("CREATE TABLE a (id INT)")
	}
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	missingTable := `{"name": "sqlite", "parameter": {"url": "sqlite:` + dir + `/db", "table": "copy_{table}", "create": "never"}}`
	for _, tt := range []struct{ match, writer, code string }{
		{"*", missingTable, ""},
		{"b", missingTable, errcode.Config},
		{"*", `{"name": "mysql", "parameter": {"url": "mysql://127.0.0.1:1/shop", "username": "etl"}}`, errcode.Unreachable},
	} {
		s := NewSession(&Config{Site: new(siteconf.Site)})
		defer s.Close()
		spec, mistakes := jobfile.Parse("shop.json", fmt.Appendf(nil, `{"weft": 1, "job": {"content": [{"writer": %s, "tables": [{"match": %q}],
			"reader": {"name": "sqlite", "parameter": {"url": "sqlite:%s/db"}}}]}}`, tt.writer, tt.match, dir), jobfile.Options{Registry: s.Registry})
		if diag.Failed(mistakes) {
			t.Fatal(mistakes)
		}
		c, code := &Checks{Session: s, RunID: "r"}, ""
		if err := c.CheckPlugins(t.Context(), spec); err != nil {
			t.Fatal(err)
		}
		if c.Failed() {
			code = c.Graded(plugins.Fail)[0].Code
		}
		if code != tt.code {
			t.Errorf("%+v: %+v", tt, c.Results)
		}
	}
}

func TestTableIsSelectedWithoutItsSchema(t *testing.T) {
	names := []string{"shop.x1", "shop.x2", "shop.orders", "old.orders"}
	for pattern, want := range map[string][]string{"x1": names[:1], "x[1-2]": names[:2], "old.orders": names[3:], "orders": nil} {
		found, err := SelectTables(names, pattern, func(name string) string { return name })
		if !slices.Equal(found, want) || (err == nil) != (want != nil) {
			t.Errorf("%s selects %v, with the error %v", pattern, found, err)
		}
	}
}
