package schema

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	runjob "github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// midRun is a source whose schema changes at a chosen moment of a run.
type midRun struct {
	*testing.T
	source, proxied, target *dbrig.Database
	home                    string
	runs                    int
	// moment is called before each request to the source. No other request passes meanwhile.
	moment atomic.Pointer[func()]
}

func newMidRun(t *testing.T, source, target *dbrig.Database) *midRun {
	proxied, link := dbrig.BehindProxy(source)
	m := &midRun{T: t, source: source, proxied: proxied, target: target, home: t.TempDir()}
	var mu sync.Mutex
	link.BeforeRequest(func([]byte) {
		mu.Lock()
		defer mu.Unlock()
		if do := m.moment.Load(); do != nil {
			(*do)()
		}
	})
	return m
}

// runID returns the id of the next run.
func (m *midRun) runID() string { return "r" + strings.Repeat("x", m.runs) }

// file returns the path of a file in the folder of the next run, or in that of one of its tables.
func (m *midRun) file(table, name string) string {
	if _, hash, _ := runjob.CutTableRun(runjob.TableRun(m.runID(), table)); table != "" {
		name = filepath.Join("tables", hash, name)
	}
	return filepath.Join(m.home, ".weft/runs", m.runID(), name)
}

func exists(pattern string) bool {
	found, _ := filepath.Glob(pattern) // the patterns are valid
	return len(found) > 0
}

// once runs statements in the source before the first request that follows the creation of a file.
func (m *midRun) once(file string, statements string) {
	m.moment.Store(new(func() {
		if !exists(file) {
			return
		}
		m.moment.Store(nil)
		if _, err := m.source.Query(statements); err != nil {
			m.Error(err)
		}
	}))
}

func (m *midRun) command(args ...string) (*exec.Cmd, *bytes.Buffer) {
	cmd, out := dbrig.Job{T: m.T, Home: m.home}.Command(args...)
	cmd.Env = append(cmd.Env, "WEFT_SOURCE_PASSWORD=test", "WEFT_TARGET_PASSWORD=test")
	return cmd, out
}

// says runs weft sync or weft copy. table is "/t" or empty.
func (m *midRun) says(code int, want, verb, table string, flags ...string) {
	m.Helper()
	cmd, out := m.command(append([]string{verb, m.proxied.URL() + table, m.target.URL() + table, "--run-id", m.runID(), "--with", "all"}, flags...)...)
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != code || !strings.Contains(out.String(), want) || m.moment.Load() != nil {
		m.Fatalf("weft %s %q ended with %v, want %d and %q after the schema change:\n%s", verb, flags, err, code, want, out)
	}
	m.runs++
}

// replans checks that a sync succeeds with a second plan of t, although statements run after the first one.
func (m *midRun) replans(table, statements string, flags ...string) {
	m.Helper()
	inRun := map[string]string{"": "t", "/t": ""}[table]
	backup := m.file(inRun, "before-*")
	m.once(m.file(inRun, "plan.json"), statements)
	if m.says(0, "SUCCEEDED", "sync", table, flags...); !exists(backup) {
		m.Errorf("%s has not outdated the plan", statements)
	}
	m.expectSameRows()
}

func (m *midRun) expectSameRows() {
	m.Helper()
	const rows = "SELECT id, n FROM t ORDER BY id"
	dbrig.Same(m.T, "the rows", m.source.Rows(rows), m.target.Rows(rows))
}

const alteredTable = "CREATE TABLE t (id int PRIMARY KEY, n int, a int, b int, c int, word varchar(3), CONSTRAINT up FOREIGN KEY (n) REFERENCES t (id))"

func TestSyncOutlivesASchemaChange(t *testing.T) {
	for name, newSource := range dbrig.LoggedSystems {
		t.Run(name, func(t *testing.T) {
			m := newMidRun(t, newSource(t).Exec(alteredTable, "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(3)), dbrig.NewPostgres(t))
			widen := map[string]string{"mariadb": "MODIFY word varchar(20)", "postgresql": "ALTER word TYPE varchar(20)"}[name]
			m.replans("/t", "ALTER TABLE t DROP a; UPDATE t SET n = 1")
			m.replans("/t", "ALTER TABLE t "+widen+"; INSERT INTO t (id, n, word) VALUES (4, 1, 'much longer')")
			m.replans("/t", "ALTER TABLE t DROP CONSTRAINT up; INSERT INTO t (id, n) VALUES (5, 99)") // only the commit fails

			log := m.source.WithSlot([]string{"--by", "log"})
			m.source.Exec("CREATE TABLE gone (id int PRIMARY KEY)")
			m.replans("", "ALTER TABLE t DROP b; UPDATE t SET n = 7", log...)
			m.source.Exec("TRUNCATE gone", "UPDATE t SET n = 8")
			m.once(m.file("", "window.json"), "DROP TABLE gone")
			m.says(0, "dropped or renamed in the source", "sync", "", log...)
			m.expectSameRows()

			m.target = dbrig.NewPostgres(t)
			m.once(m.file("", "plan.json"), "ALTER TABLE t DROP c")
			cmd, out := m.command("copy", m.proxied.URL()+"/t", m.target.URL()+"/t", "--run-id", m.runID())
			if err := cmd.Run(); err == nil || exists(m.file("", "before-*")) {
				t.Errorf("a copy was planned again:\n%s", out)
			}
		})
	}
}

func TestSyncLeavesAForeignKeyThatTheSourceDropsMeanwhile(t *testing.T) {
	m := newMidRun(t, dbrig.NewLoggedMariaDB(t).Exec(alteredTable, "ALTER TABLE t ADD CONSTRAINT stays FOREIGN KEY (a) REFERENCES t (id)",
		"INSERT INTO t (id, n) VALUES "+dbrig.Numbers(3)), dbrig.NewPostgres(t))
	m.once(m.file("t", "plan.json"), "ALTER TABLE t DROP CONSTRAINT up; INSERT INTO t (id, n) VALUES (5, 99)")
	m.says(0, "the next sync brings the foreign keys", "sync", "", "--by", "log")
	m.expectSameRows()
	m.says(0, "SUCCEEDED", "sync", "", "--by", "log")
	m.target.Expect("SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE contype = 'f'", "FOREIGN KEY (a) REFERENCES t(id)")
}

func TestSyncGivesUpWhileTheSchemaKeepsChanging(t *testing.T) {
	m := newMidRun(t, dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(3), "ALTER TABLE t ADD c int"), dbrig.NewPostgres(t))
	// The folder of a backup exists before the outdated plan has moved into it. A rename at that moment would miss the next plan.
	column, plan, backups := "c", m.file("", "plan.json"), m.file("", "before-*/plan.json")
	m.moment.Store(new(func() {
		if outdated, _ := filepath.Glob(backups); !exists(plan) || len(column) > len(outdated)+1 {
			return
		}
		if _, err := m.source.Query("ALTER TABLE t RENAME COLUMN " + column + " TO " + column + "c"); err != nil {
			t.Error(err)
		}
		if column += "c"; len(column) == 7 {
			m.moment.Store(nil)
		}
	}))
	m.says(1, "sync again when the schema change has ended", "sync", "/t")
	m.says(0, "3 inserted", "sync", "/t")
}

func TestSyncThatIsKilledBetweenTwoPlansResumes(t *testing.T) {
	m := newMidRun(t, dbrig.NewLoggedPostgres(t).Exec(alteredTable, "INSERT INTO t (id, n) VALUES "+dbrig.Numbers(3)), dbrig.NewPostgres(t))
	proxied, link := dbrig.BehindProxy(m.target)
	cmd, out := m.command("sync", m.proxied.URL()+"/t", proxied.URL()+"/t", "--run-id", m.runID())
	m.once(m.file("", "plan.json"), "ALTER TABLE t DROP a; UPDATE t SET n = 1")
	started, ended, backup := make(chan struct{}), make(chan struct{}), m.file("", "before-*")
	link.BeforeRequest(func([]byte) {
		if <-started; exists(backup) { // the target still has the output of the first plan
			_ = cmd.Process.Kill() // it may have ended
			<-ended
		}
	})
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	close(started)
	err := cmd.Wait()
	link.BeforeRequest(func([]byte) {})
	if close(ended); cmd.ProcessState.Exited() {
		t.Fatalf("the sync was not killed: %v\n%s", err, out)
	}
	if cmd, out = m.command("resume", m.runID()); cmd.Run() != nil {
		t.Fatalf("the resumed run has failed:\n%s", out)
	}
	m.expectSameRows()
	const tables = "SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1"
	undisturbed := dbrig.NewPostgres(t)
	m.source.SyncSays(undisturbed, 0, "3 inserted")
	dbrig.Same(t, "the tables of the target", undisturbed.Rows(tables), m.target.Rows(tables))
}
