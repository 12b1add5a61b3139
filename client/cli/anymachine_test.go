package cli

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// elsewhere runs a command with a new state folder.
func (n *nights) elsewhere(words ...string) ran {
	n.t.Helper()
	return weftAt(n.t, n.dir, nil, append(words, "--state-dir", n.t.TempDir())...)
}

func TestAcceptOnAnotherMachine(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	day := func(date string) []string {
		write(t, n.dir+"/p-"+date+".csv", "day\n"+date+"\n")
		return []string{"copy", n.dir + "/p-" + date + ".csv", n.dir + "/out/p", "--format=csv", "--replace", "--logical-date", date, "--run-id", "d" + date}
	}
	n.elsewhere(day("2026-03-02")...).want(t, 0)
	older := day("2026-03-01")
	refused := n.elsewhere(older...).want(t, errcode.ExitFailed, "lets you decide")
	n.elsewhere("accept", "d2026-03-01").want(t, errcode.ExitUnknown, "weft accept SOURCE TARGET")
	locations := []string{"accept", older[1], older[2], "--format=csv"}
	n.elsewhere(locations...).want(t, 0, "overwrite: ")
	n.elsewhere(append(locations, "--run-id=other", "overwrite")...).want(t, errcode.ExitUsage, "has an open question")

	hint := regexp.MustCompile(`weft (accept [^;]*?)( --state-dir \S+)? lets you decide`).FindStringSubmatch(refused.stderr)
	n.elsewhere(append(strings.Fields(hint[1]), "overwrite")...).want(t, 0, "accepted: ")
	n.elsewhere(locations...).want(t, 0, "no ledger of job")
	n.elsewhere(older...).want(t, 0, " 1 written")
}

func TestAcceptForAJobOfManyTables(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE u AS SELECT * FROM t")
	file := n.dir + "/job.json"
	weft(t, nil, "copy", "sqlite:"+n.dir+"/shop.db", "sqlite:"+n.dir+"/copy.db", "--replace", "--save", file).want(t, 0)
	n.elsewhere("run", file).want(t, 0)
	n.change("DELETE FROM t; DELETE FROM u")
	n.elsewhere("run", file).want(t, errcode.ExitUsage, "E3030")
	n.elsewhere("accept", file).want(t, 0, "table t: ", "table u: ")
	n.elsewhere("accept", file, "delete").want(t, errcode.ExitUsage, "--table")
	n.elsewhere("accept", file, "delete", "--table", "*").want(t, 0, "accepted: table t", "accepted: table u")
	n.elsewhere("run", file).want(t, 0)
}

func TestPositionByItsLocations(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	source, target := "sqlite:"+n.dir+"/shop.db/t", "sqlite:"+n.dir+"/copy.db/t"
	night := []string{"copy", source, target, "--incremental", "id", "--upsert", "--name", "nightly"}
	n.elsewhere("position", "show", source, target).want(t, errcode.ExitUsage, "has 0 positions")
	n.elsewhere(night...).want(t, 0, "2000 written")
	n.elsewhere("position", "list", source, target).want(t, 0, "nightly", "2000")
	n.elsewhere("position", "set", source, target, "--at", "1990").want(t, 0, "was at 2000")
	n.elsewhere("position", "show", source, target, "--incremental", "id", "--name", "nightly").want(t, 0, "continues after 1990")
	n.elsewhere(night...).want(t, 0, "id after 1990 up to 2000")
}

func TestDamagedRunThatNoLedgerKnows(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	state := t.TempDir()
	night := func() ran {
		return weft(t, nil, "copy", "sqlite:"+n.dir+"/shop.db/t", n.dir+"/out/t", "--format=csv", "--append", "--run-id=night", "--state-dir", state)
	}
	night().want(t, 0)
	write(t, state+"/runs/night/spec.json", "")
	if err := os.RemoveAll(n.dir + "/out/.weft-ledger-t"); err != nil {
		t.Fatal(err)
	}
	night().want(t, errcode.ExitFailed, "no ledger knows it")
}

func TestRefusedMassDeleteHasOneExitCode(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.change("CREATE TABLE unchanged (id INTEGER PRIMARY KEY); INSERT INTO unchanged VALUES (1)")
	sync := func(table string) ran {
		return n.elsewhere("sync", "sqlite:"+n.dir+"/shop.db"+table, "sqlite:"+n.dir+"/copy.db")
	}
	sync("").want(t, 0)
	n.change("DELETE FROM t WHERE id > 10")
	sync("/t").want(t, errcode.ExitUsage, "E3030")
	sync("").want(t, errcode.ExitUsage, "E3030")
	n.change("INSERT INTO unchanged VALUES (2)")
	sync("").want(t, errcode.ExitFailed, "E3030") // the other table has changed
}

// The folder of a new day is empty, so only the record that all days share shows the earlier ones.
func TestLostLedgerOfDailyFolders(t *testing.T) {
	t.Parallel()
	for _, target := range []string{"/out/t/dt=2026-03-0%d", "/out/2026-03-0%d/t"} {
		for _, isRestored := range []bool{false, true} {
			n := newNights(t)
			ledger, backup := n.dir+"/out/.weft-ledger-t", t.TempDir()
			words := func(verb string, day int, more ...string) []string {
				return append([]string{verb, "sqlite:" + n.dir + "/shop.db/t", n.dir + fmt.Sprintf(target, day), "--format=csv", "--incremental=id"}, more...)
			}
			n.elsewhere(words("copy", 1)...).want(t, 0)
			err := os.CopyFS(backup, os.DirFS(ledger))
			n.change("INSERT INTO t (id) VALUES (2001)")
			n.elsewhere(words("copy", 2)...).want(t, 0, " 1 written")
			err = errors.Join(err, os.RemoveAll(ledger))
			if isRestored {
				err = errors.Join(err, os.CopyFS(ledger, os.DirFS(backup)))
			}
			if err != nil {
				t.Fatal(err)
			}
			n.change("INSERT INTO t (id) VALUES (2002)")
			n.elsewhere(words("copy", 3)...).want(t, errcode.ExitUsage, "weft accept sqlite:", "up to 2001")
			n.elsewhere(words("accept", 3, "continue")...).want(t, 0, "accepted: ")
			n.elsewhere(words("copy", 3)...).want(t, 0, " 1 written")
			n.elsewhere(words("loads", 3)...).want(t, 0, "committed")
		}
	}
}

func TestLostLedgerOfAnInboxWithDailyFolders(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	night := func(day string) ran {
		write(t, n.dir+"/in-"+day+".csv", "day\n"+day+"\n")
		return n.elsewhere("copy", n.dir+"/in-*.csv", n.dir+"/out/t/dt=2026-03-"+day, "--format=csv", "--append", "--new-files")
	}
	night("01").want(t, 0, " 1 written")
	night("02").want(t, 0, " 1 written")
	if err := os.RemoveAll(n.dir + "/out/.weft-ledger-t"); err != nil {
		t.Fatal(err)
	}
	night("03").want(t, errcode.ExitFailed, "was deleted or restored")
}
