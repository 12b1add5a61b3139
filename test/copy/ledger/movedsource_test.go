package ledger

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestIncrementFollowsItsServerToAnotherPort(t *testing.T) {
	for _, name := range []string{"mariadb", "postgresql"} {
		t.Run(name, func(t *testing.T) {
			u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
			source := dbrig.Systems[name](t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
			moved, _ := dbrig.BehindProxy(source)
			load := func(from *dbrig.Database, state string) {
				u.Says(0, " 1 read", "copy", from.URL()+"/t", target.URL()+"/t", "--incremental=id", "--append", "--state-dir="+state)
			}
			state := t.TempDir()
			load(source, state)
			source.Exec("INSERT INTO t VALUES (2)")
			load(source, t.TempDir()) // the first state folder is now behind the ledger
			source.Exec("INSERT INTO t VALUES (3)")
			load(moved, state)
			source.Exec("INSERT INTO t VALUES (4)")
			load(moved, t.TempDir())
			target.Expect(allIDs, "1", "2", "3", "4")
		})
	}
}

func TestIncrementStopsAtAnotherServer(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)")
	clone := dbrig.NewLoggedMariaDB(t)
	clone.Name = source.Name
	clone.Exec("CREATE DATABASE IF NOT EXISTS "+clone.Name, "CREATE TABLE "+clone.Name+".t (id int PRIMARY KEY)", "INSERT INTO "+clone.Name+".t VALUES (1), (2)")
	load := func(from *dbrig.Database) []string {
		return []string{"copy", from.URL() + "/t", target.URL() + "/t", "--incremental=id", "--append", "--name=orders"}
	}
	u.Says(0, "", load(source)...)
	u.Says(2, "E7013", load(clone)...)
	target.Expect(allIDs, "1")
}

func TestIncrementAsksAgainOnItsWayBackFromAnotherServer(t *testing.T) {
	u, target := dbrig.NewUser(t, nil), dbrig.NewSQLite(t)
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY)")
	clone := dbrig.NewLoggedMariaDB(t)
	clone.Name = source.Name
	clone.Exec("CREATE DATABASE IF NOT EXISTS "+clone.Name, "CREATE TABLE "+clone.Name+".t (id int PRIMARY KEY)")
	state := t.TempDir()
	for i, night := range []struct {
		from  *dbrig.Database
		state string
		asks  bool
	}{{source, state, false}, {clone, state, true}, {clone, t.TempDir(), false}, {source, t.TempDir(), true}, {source, state, false}, {clone, state, true}} {
		insert := fmt.Sprintf("INSERT INTO %s.t VALUES (%d)", source.Name, i+1)
		source.Exec(insert)
		clone.Exec(insert)
		folder, run := "--state-dir="+night.state, fmt.Sprint("night", i)
		load := []string{"copy", night.from.URL() + "/t", target.URL() + "/t", "--incremental=id", "--append", "--name=orders", folder}
		if night.asks {
			u.Says(2, run+" --state-dir "+night.state+" lets you", append(load, "--run-id="+run)...)
			u.Says(0, "", "accept", run, folder, "continue")
		}
		u.Says(0, " 1 read", load...)
	}
	target.Expect(allIDs, "1", "2", "3", "4", "5", "6")
}

func TestIncrementMovesBetweenThreeAddresses(t *testing.T) {
	for _, side := range []string{"source", "target"} {
		t.Run(side, func(t *testing.T) {
			u, target := dbrig.NewUser(t, nil), dbrig.Systems["postgresql"](t)
			source := dbrig.Systems["postgresql"](t).Exec("CREATE TABLE t (id int)")
			moving := map[string]*dbrig.Database{"source": source, "target": target}[side]
			second, _ := dbrig.BehindProxy(moving)
			third, _ := dbrig.BehindProxy(moving)
			old := t.TempDir()
			for i, night := range []struct {
				at    *dbrig.Database
				state string
			}{{moving, old}, {second, old}, {moving, t.TempDir()}, {third, t.TempDir()}, {moving, old}, {second, t.TempDir()}} {
				from, to := night.at, target
				if side == "target" {
					from, to = source, night.at
				}
				source.Exec(fmt.Sprintf("INSERT INTO t VALUES (%d)", i+1))
				u.Says(0, " 1 read", "copy", from.URL()+"/t", to.URL()+"/t", "--incremental=id", "--append", "--state-dir="+night.state)
			}
			target.Expect(allIDs, "1", "2", "3", "4", "5", "6")
		})
	}
}
