package backend

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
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

func (tunedTarget) Close() error                    { return nil }
func (w tunedTarget) Restore(context.Context) error { return errors.New(w.table) }

func TestOnlyOpenTablesAreRestored(t *testing.T) {
	var asked []string
	s := NewSession(&Config{Site: new(job.Site), Plugins: []plugins.Plugin{{Name: "tuned", NewWriterConfig: func() plugins.Config { return new(noSettings) },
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
