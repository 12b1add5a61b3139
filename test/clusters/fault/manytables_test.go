//go:build long

package fault

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig"
)

// shop is a source of many tables: users, eight small tables that refer to them, and three shards of orders.
type shop struct {
	*rig.Rig
	source *rig.Table
}

const (
	shopUsers     = 6_000
	shopSmall     = 8
	shopSmallRows = 100
	shopShardRows = 1_000
	// shopRows are written. The transform drops every tenth user.
	shopRows = shopUsers*9/10 + shopSmall*shopSmallRows + 3*shopShardRows
)

func newShop(t *testing.T, r *rig.Rig) *shop {
	t.Helper()
	schema, pool := r.Schema(t)
	s := &shop{r, r.Named(schema, "users", shopUsers, pool)}
	s.source.Exec(t, "CREATE TABLE users (id INT AUTO_INCREMENT PRIMARY KEY, phone VARCHAR(20), note VARCHAR(200), secret INT, INDEX by_note (note))",
		fmt.Sprintf("INSERT INTO users SELECT seq, CONCAT('+', seq), RPAD(MD5(seq), 200, 'x'), seq FROM seq_1_to_%d", shopUsers), "ANALYZE TABLE users")
	for i := range shopSmall { // without a key, so that a doubled row would stay
		s.source.Exec(t, fmt.Sprintf("CREATE TABLE small%d (n INT, owner INT, FOREIGN KEY (owner) REFERENCES users (id))", i),
			fmt.Sprintf("INSERT INTO small%d SELECT seq + %[1]d, seq * 10 + 1 FROM seq_1_to_%d", i, shopSmallRows))
	}
	for i := range 3 {
		s.source.Exec(t, fmt.Sprintf("CREATE TABLE orders_%d (id INT PRIMARY KEY, net DECIMAL(10,2))", i),
			fmt.Sprintf("INSERT INTO orders_%d SELECT seq, seq / 7 + %[1]d FROM seq_1_to_%d", i, shopShardRows))
	}
	return s
}

// shopCopy is one run into a database without tables.
type shopCopy struct {
	*shop
	target    *rig.Table
	run, file string
}

func (s *shop) newCopy(t *testing.T, setting rig.Params) *shopCopy {
	t.Helper()
	schema, pool := s.Schema(t)
	login := rig.Params{"username": "test", "password": "test"}
	job := rig.Job{Name: "shop",
		Reader:  rig.Side{Name: "mysql", Parameter: login.And(rig.Params{"url": s.source.JDBC()})},
		Writer:  rig.Side{Name: "mysql", Parameter: login.And(rig.Params{"url": s.JDBC(schema), "createWith": []string{"key", "notNull", "indexes", "identity", "foreignKeys"}})},
		Setting: rig.Params{"speed": rig.Params{"channel": 2}, "yarn": rig.Params{"slots": 1}, "unitBytes": 100_000}.And(setting),
		Content: rig.Params{"tables": []rig.Params{
			{"match": "users", "transform": rig.Params{"where": "id % 10 <> 0", "columns": rig.Params{"phone": "md5(phone)"}, "drop": []string{"secret"}}},
			{"match": "orders_[0-2]", "as": "orders", "transform": rig.Params{ // a hidden key is sealed in splits and positions
				"columns": rig.Params{"id": "id + 7", "gross": "round(net * 1.19, 2)"}}},
			{"match": "*"}}}}
	return &shopCopy{shop: s, target: s.Named(schema, "users", 0, pool), run: "run-" + schema, file: job.File(t)}
}

func (c *shopCopy) call(verb string, more ...string) rig.Call {
	return rig.Call{Args: append([]string{verb, c.file, "--run-id", c.run, "-o", "json"}, more...)}
}

// wantCopied checks the result, and lets the server compare each table with what it computes from the source.
func (c *shopCopy) wantCopied(t *testing.T, got rig.Ran) rig.Result {
	t.Helper()
	got.Want(t, 0)
	result := got.Result(t)
	if result.RowsWritten != shopRows || result.RowsFiltered != shopUsers/10 || result.RowsDirty != 0 {
		t.Errorf("want %d rows written: %+v", shopRows, result)
	}
	from := c.source.Schema
	sources := map[string]string{"users": "SELECT id, MD5(phone), note FROM " + from + ".users WHERE id % 10 <> 0",
		"orders": fmt.Sprintf("SELECT id + 7, net, ROUND(net * 1.19, 2) FROM (SELECT * FROM %s.orders_0 UNION ALL SELECT * FROM %[1]s.orders_1 UNION ALL SELECT * FROM %[1]s.orders_2) o", from)}
	for i := range shopSmall {
		sources[fmt.Sprint("small", i)] = fmt.Sprintf("SELECT * FROM %s.small%d", from, i)
	}
	counts := map[string]int{
		"SELECT COUNT(*) FROM _weft_checkpoint WHERE split >= 0":                                                      0,
		"SELECT COUNT(*) FROM information_schema.referential_constraints WHERE constraint_schema = DATABASE()":        shopSmall,
		"SELECT COUNT(*) FROM information_schema.statistics WHERE table_schema = DATABASE() AND table_name = 'users'": 2,
	}
	for table, source := range sources {
		counts[fmt.Sprintf("SELECT COUNT(*) FROM (SELECT * FROM %s EXCEPT ALL %s) x", table, source)] = 0
		counts[fmt.Sprintf("SELECT COUNT(*) FROM (%s EXCEPT ALL SELECT * FROM %s) x", source, table)] = 0
	}
	for query, want := range counts {
		var n int
		if err := c.target.Pool.QueryRowContext(t.Context(), query).Scan(&n); err != nil || n != want {
			t.Errorf("%s: %d, want %d: %v", query, n, want, err)
		}
	}
	return result
}

// A process that copies many tables into created ones is killed up to three times; the same command then finishes the run.
func TestKilledRunsOfManyTables(t *testing.T) {
	random := newRandom(t)
	r, points := noCluster.rigWithPoints(t)
	s, k, state := newShop(t, r), &shortJob{Rig: r, points: points}, t.TempDir()
	points.Trace(t)
	whole := s.newCopy(t, nil)
	took := time.Duration(whole.wantCopied(t, r.Run(t, whole.call("run", "--state-dir", state))).Millis) * time.Millisecond
	steps, dead := len(points.Passed(t, "run")), 0
	for i := range *kills {
		c := s.newCopy(t, nil)
		call := c.call("run", "--state-dir", state)
		for range 1 + random.IntN(3) {
			if k.killOnce(t, random, call, took, steps) {
				dead++
			}
		}
		if c.wantCopied(t, r.Run(t, call)); t.Failed() {
			t.Fatalf("run %d of %d", i+1, *kills)
		}
	}
	t.Logf("%d runs, %d lives killed", *kills, dead)
	if dead == 0 {
		t.Error("nobody was killed")
	}
}

// The ApplicationMaster of many tables is killed before or after a random one of its durable operations.
func TestF05MasterOfManyTablesDies(t *testing.T) {
	random := newRandom(t)
	r, points := singleCluster.rigWithPoints(t)
	s := newShop(t, r)
	points.Trace(t)
	whole := s.newCopy(t, nil)
	whole.wantCopied(t, r.Run(t, whole.call("submit")))
	steps := len(points.Passed(t, "am"))
	for range *masters {
		c, step := s.newCopy(t, nil), random.IntN(steps*9/10) // the number of journal files varies
		points.Kill(t, "am.*", step)
		if c.wantCopied(t, r.Run(t, c.call("submit"))); !points.Hit("am.*") {
			t.Errorf("nobody died at step %d of %d", step, steps)
		}
	}
}

// The ApplicationMaster is killed around a write that its tables share.
func TestF05MasterDiesAtASharedWrite(t *testing.T) {
	r, points := singleCluster.rigWithPoints(t)
	s, random := newShop(t, r), newRandom(t)
	for _, point := range []string{"am.rename.journal.before", "am.rename.journal.after"} {
		c := s.newCopy(t, nil)
		points.Kill(t, point, random.IntN(12)) // users and a table that refers to them need more, one after the other
		if result := c.wantCopied(t, r.Run(t, c.call("submit"))); !points.Hit(point) || result.AMAttempts != 2 {
			t.Errorf("%s: hit %t, %d ApplicationMasters, want 2", point, points.Hit(point), result.AMAttempts)
		}
	}
}

// submitHeld submits a run whose splits cannot end, and waits until the target has rows.
func (c *shopCopy) submitHeld(t *testing.T) (weft *rig.Running, app string) {
	t.Helper()
	c.HoldAfter(t, 600)
	weft = c.Start(t, c.call("submit"))
	app = weft.Application(t, c.Rig, c.run)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log((&slowRun{Rig: c.Rig, app: app}).logs(t))
		}
	})
	awaitUnits(t, weft, c.target, 1)
	return weft, app
}

// A container dies while tables have its slots, and later the ApplicationMaster.
func TestF01ContainerOfManyTablesDies(t *testing.T) {
	c := newShop(t, haCluster.rigWithHold(t)).newCopy(t, rig.Params{"speed": rig.Params{"channel": 2, "record": 4000}, "unitBytes": 20_000})
	weft, app := c.submitHeld(t)
	victim := weft.Containers(t, c.Rig, app, 2)[0]
	must(t, victim.Kill())
	weft.Containers(t, c.Rig, app, 2, victim.ID)
	_, masters, err := c.Programs(app)
	must(t, err)
	must(t, masters[0].Kill())
	c.Release(t)
	if result := c.wantCopied(t, weft.Wait(t)); result.AMAttempts != 2 {
		t.Errorf("%d ApplicationMasters, want 2", result.AMAttempts)
	}
	c.AwaitNoContainers(t, app)
}

// The ApplicationMaster hangs before it begins a table. It continues after the next one has finished the run.
func TestF06SplitBrainOfManyTables(t *testing.T) {
	r, points := singleCluster.rigWithPoints(t)
	c := newShop(t, r).newCopy(t, nil)
	const claim = "am.create.gen.before"
	points.Stop(t, claim, 7)
	d := &slowRun{Rig: r, run: c.run, weft: r.Start(t, c.call("submit"))}
	d.app = d.weft.Application(t, r, c.run)
	points.AwaitHit(t, d.weft, claim)
	master := d.weft.StoppedMaster(t, r, d.app)
	t.Cleanup(func() { must(t, master.Kill()) })
	d.freezeNode(t, master.Node)
	got := d.weft.Wait(t)
	d.resumeOldMaster(t, master)
	c.wantCopied(t, got)
	r.Weft(t, "verify", c.run).Want(t, 0)
}

// All tables change after the snapshot was taken, most of them before they are planned. A container dies, too.
func TestSnapshotOfManyTables(t *testing.T) {
	s := newShop(t, haCluster.rigWithHold(t))
	c := s.newCopy(t, rig.Params{"consistency": "snapshot", "speed": rig.Params{"channel": 2, "record": 4000}, "unitBytes": 20_000})
	weft, app := c.submitHeld(t)
	change := func(sign string) {
		s.source.Exec(t, "UPDATE users SET note = REVERSE(note)", "UPDATE orders_2 SET net = net "+sign+" 1")
		for i := range shopSmall {
			s.source.Exec(t, fmt.Sprintf("UPDATE small%d SET n = n %s 1000", i, sign))
		}
	}
	change("+")
	must(t, weft.Containers(t, c.Rig, app, 2)[0].Kill())
	c.Release(t)
	got := weft.Wait(t)
	change("-")
	c.wantCopied(t, got)
	if v := snapshotResultOf(t, got); v.Consistency != "snapshot" || v.Degraded != "" {
		t.Errorf("result %+v", v)
	}
}

// weft kill ends all tables, and weft resume continues them in a second application.
func TestKilledTablesAreResumed(t *testing.T) {
	c := newShop(t, haCluster.rigWithHold(t)).newCopy(t, rig.Params{"speed": rig.Params{"channel": 2, "record": 4000}, "unitBytes": 20_000})
	weft, app := c.submitHeld(t)
	c.Weft(t, "kill", c.run).Want(t, 7)
	weft.Wait(t).Want(t, 7)
	c.AwaitNoContainers(t, app)
	c.Release(t)
	result := c.wantCopied(t, c.Weft(t, "resume", c.run, "-o", "json"))
	apps, err := c.Apps(context.WithoutCancel(t.Context()), c.run)
	if must(t, err); len(apps) != 2 || !slices.Contains(result.Outputs, "users") {
		t.Errorf("%d applications, outputs %v", len(apps), result.Outputs)
	}
}
