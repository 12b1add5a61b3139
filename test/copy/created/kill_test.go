package created

import (
	"bytes"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// killAtStep runs a job, and kills the process while its nth step is on the way to the server. It then resumes the run.
// It reports false if the run has fewer steps.
func killAtStep(t *testing.T, from, to *dbrig.Database, writer dbrig.Settings, n int64) (killed bool) {
	proxied, p := dbrig.BehindProxy(to)
	j := allTables(from, proxied, writer)
	id := fmt.Sprint("killed-", n)
	cmd, out := j.Command("run", "--run-id", id, j.Path)
	var steps atomic.Int64
	started, ended := make(chan *os.Process, 1), make(chan struct{})
	p.BeforeRequest(func(piece []byte) {
		if dbrig.DDLStep.Match(piece) && steps.Add(1) == n {
			if err := (<-started).Kill(); err != nil {
				t.Error(err)
			}
			<-ended
		}
	})
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	started <- cmd.Process
	err := cmd.Wait()
	close(ended)
	if killed = steps.Load() >= n; killed == (err == nil) {
		t.Fatalf("the run had %d of %d steps, and ended with %v:\n%s", steps.Load(), n, err, out)
	}
	if killed {
		j.Weft(true, []string{"resume", id})
	}
	return killed
}

// eachStep calls test with 1, 2 and so on, until it reports that the run had no such step.
func eachStep(t *testing.T, least int64, test func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database, n int64) bool) {
	for _, name := range []string{"mariadb", "postgresql"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := int64(1)
			for ; test(t, dbrig.Systems[name], n); n++ {
				if t.Failed() {
					t.Fatalf("the kill was at step %d", n)
				}
			}
			if n <= least {
				t.Errorf("the run has only %d steps", n-1)
			}
		})
	}
}

// checkStillOwn checks that the mark has survived.
func checkStillOwn(source, target *dbrig.Database) {
	target.T.Helper()
	source.Exec("ALTER TABLE users ADD last int", "ALTER TABLE orders ADD last int")
	plan(allTables(source, target, dbrig.Settings{"writeMode": "update"}), `column "last" is new`, "likewise 1 more table")
}

func TestKillAtEachStepOfACreation(t *testing.T) {
	eachStep(t, 8, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database, n int64) bool {
		source, target := dbrig.NewShop(t, newDatabase), newDatabase(t)
		killed := killAtStep(t, source, target, everything, n)
		sameShop(t, source, target)
		dbrig.CheckCounters(target)
		checkStillOwn(source, target)
		return killed
	})
}

func TestKillAtEachStepOfAChangeWithStaging(t *testing.T) {
	writer := dbrig.Settings{"mode": "staging", "createWith": []string{"key", "notNull", "indexes"}}
	eachStep(t, 6, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database, n int64) bool {
		source, target := newDatabase(t).Exec("CREATE TABLE t (id int PRIMARY KEY, a varchar(1))", "INSERT INTO t VALUES (1, 'a')"), newDatabase(t)
		allTables(source, target, writer).Run()
		source.Exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, a varchar(5), b int)", "CREATE INDEX t_b ON t (b)", "INSERT INTO t VALUES (2, 'abcde', 3)")
		killed := killAtStep(t, source, target, writer, n)
		dbrig.Same(t, "catalogue", source.Catalogue(), target.Catalogue())
		target.Expect("SELECT * FROM t", "2|abcde|3")
		plan(allTables(source.Exec("ALTER TABLE t ADD last int"), target, writer), `column "last" is new`)
		return killed
	})
}

// overtake runs first, and runs second completely while the first request of first with a text waits.
func overtake(p *proxy.Proxy, text string, first dbrig.Job, second func()) (string, error) {
	reached, released := make(chan struct{}), make(chan struct{})
	var seen atomic.Bool
	p.BeforeRequest(func(piece []byte) {
		if bytes.Contains(piece, []byte(text)) && !seen.Swap(true) {
			close(reached)
			<-released
		}
	})
	cmd, out := first.Command("run", first.Path)
	ended := make(chan error, 1)
	go func() { ended <- cmd.Run() }()
	select {
	case <-reached:
	case err := <-ended:
		first.T.Fatalf("the run has sent no %s, and ended with %v:\n%s", text, err, out)
	}
	func() {
		defer close(released)
		second()
	}()
	err := <-ended
	return out.String(), err
}

func TestTwoRunsCreateOneTable(t *testing.T) {
	writer := dbrig.Settings{"createWith": []string{"all"}, "writeMode": "update"}
	for name, steps := range map[string][]string{
		"mariadb":    {"CREATE TABLE `_weft_created`", "CREATE TABLE `t`", "INSERT INTO `_weft_created`", "ADD KEY"},
		"postgresql": {`CREATE TABLE "_weft_created"`, `CREATE TABLE "t"`, "CREATE INDEX"},
	} {
		for _, step := range steps {
			t.Run(name+" "+step, func(t *testing.T) {
				source := dbrig.Systems[name](t).Exec("CREATE TABLE t (id int PRIMARY KEY, a int)", "CREATE INDEX t_a ON t (a)", "INSERT INTO t VALUES (1, 2)")
				target := dbrig.Systems[name](t)
				proxied, p := dbrig.BehindProxy(target)
				if out, err := overtake(p, step, dbrig.OneTable(source, proxied, writer), func() { dbrig.OneTable(source, target, writer).Run() }); err != nil {
					t.Fatalf("%v:\n%s", err, out)
				}
				dbrig.Same(t, "catalogue", source.Catalogue(), target.Catalogue())
				target.Expect("SELECT * FROM t", "1|2")
			})
		}
	}
}

func TestTableThatAppearsWithOtherColumnsIsLeftAlone(t *testing.T) {
	source, target := newSource(t), dbrig.NewMariaDB(t)
	proxied, p := dbrig.BehindProxy(target)
	out, err := overtake(p, "CREATE TABLE `t` (", dbrig.OneTable(source, proxied, dbrig.Settings{"preSql": "TRUNCATE @table"}), func() {
		target.Exec("CREATE TABLE t (id int)", "INSERT INTO t VALUES (5)")
	})
	if err == nil || !bytes.Contains([]byte(out), []byte("somebody else has created it")) {
		t.Errorf("the run ended with %v:\n%s", err, out)
	}
	target.Expect("SELECT id, (SELECT count(*) FROM _weft_created) FROM t", "5|0")
}
