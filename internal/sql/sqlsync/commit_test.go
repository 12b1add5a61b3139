package sqlsync_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	kit "github.com/weft-hadoop/weft/internal/sql/sqltarget/sqltargettest"
	"github.com/weft-hadoop/weft/plugins"
)

// killedNotebook fails before it stores a note, as a master does that is killed at this moment.
type killedNotebook struct{ plugins.Notebook }

var errKilled = errors.New("killed")

func (killedNotebook) Add(context.Context, string) error { return errKilled }

// eachKindOfTable runs a test on a table with a key, and on one without. Since the last sync the source has got an
// insert, an update and a delete.
func eachKindOfTable(t *testing.T, test func(t *testing.T, m *kit.Mirror)) {
	for name, id := range map[string]string{"with a key": "id INTEGER PRIMARY KEY", "without a key": "id INTEGER"} {
		t.Run(name, func(t *testing.T) {
			m := syncedMirror(t, id+", v TEXT", "(1, 'same'), (2, 'old'), (3, 'deleted')")
			m.Source.Exec("UPDATE t SET v = 'new' WHERE id = 2", "DELETE FROM t WHERE id = 3", "INSERT INTO t VALUES (4, 'added')")
			test(t, m)
		})
	}
}

func planCommit(t *testing.T, r *kit.Run) []plugins.Op {
	t.Helper()
	ops, err := r.PlanCommit(r.NewWriter())
	kit.Must(t, err)
	return ops
}

func TestSuccessorRepeatsACommitThatWasNotNoted(t *testing.T) {
	t.Parallel()
	eachKindOfTable(t, func(t *testing.T, m *kit.Mirror) {
		r := m.Stage("t")
		ops, notebook := planCommit(t, r), r.Notebook
		r.Notebook = killedNotebook{notebook}
		if err := r.Apply(ops); !errors.Is(err, errKilled) {
			t.Fatalf("the commit ends with %v", err)
		}
		m.WantEqual("t")

		r.Notebook = notebook
		kit.Must(t, r.Apply(ops))
		m.WantEqual("t")
		m.Target.WantTables("t", "_weft_checkpoint", "_weft_created")
		m.Target.Want("SELECT * FROM _weft_checkpoint")
	})
}

func TestRepeatedCommitDoesNotUndoALaterRun(t *testing.T) {
	t.Parallel()
	eachKindOfTable(t, func(t *testing.T, m *kit.Mirror) {
		r := m.Stage("t")
		ops := planCommit(t, r)
		kit.Must(t, r.Apply(ops))
		m.Source.Exec("UPDATE t SET v = 'later'")
		m.Sync("t")
		kit.Must(t, r.Apply(ops))
		m.WantEqual("t")
	})
}

func TestRunThatWasTakenOverChangesNothing(t *testing.T) {
	t.Parallel()
	eachKindOfTable(t, func(t *testing.T, m *kit.Mirror) {
		prepared := m.Plan("t")
		kit.Must(t, prepared.Prepare())
		staged := m.Stage("t")
		counted := m.Stage("t")
		master := counted.NewWriter()
		ops, err := counted.PlanCommit(master)
		kit.Must(t, err)

		m.Source.Exec("UPDATE t SET v = 'later'", "INSERT INTO t VALUES (3, 'back')")
		m.Sync("t")
		kit.WantReason(t, prepared.Load(), plugins.ReasonGone)
		kit.WantReason(t, staged.Commit(), plugins.ReasonGone)
		kit.WantReason(t, master.Apply(t.Context(), ops[0]), plugins.ReasonGone)
		m.WantEqual("t")
		m.Target.WantTables("t", "_weft_checkpoint", "_weft_created")
	})
}

func TestRefusedRowUndoesAllChanges(t *testing.T) {
	t.Parallel()
	eachKindOfTable(t, func(t *testing.T, m *kit.Mirror) {
		m.Target.Exec("CREATE TRIGGER full BEFORE INSERT ON t WHEN new.id = 4 BEGIN SELECT RAISE(ABORT, 'no room'); END")
		if _, err := m.TrySync("t"); err == nil || !strings.Contains(err.Error(), "no room") {
			t.Errorf("the error is %v; want that of the trigger", err)
		}
		m.Target.Want("SELECT * FROM t", "1|same", "2|old", "3|deleted")
	})
}

func TestCommitNoticesThatStagedRowsAreGone(t *testing.T) {
	t.Parallel()
	m := syncedMirror(t, "id INTEGER PRIMARY KEY, v TEXT", "(1, 'old'), (2, 'deleted')")
	m.Source.Exec("UPDATE t SET v = 'new'", "DELETE FROM t WHERE id = 2")
	r := m.Stage("t")
	ops := planCommit(t, r)
	m.Target.Exec("DELETE FROM " + r.NewWriter().LoadTable().Name)
	kit.WantReason(t, r.Apply(ops), plugins.ReasonMismatch)
	m.Target.Want("SELECT * FROM t", "1|old", "2|deleted")
}
