package cli

import (
	"errors"
	"os"
	"strings"
	"testing"
)

// saveIncrement saves a job that adds the new rows of t to a table. All these jobs get one name.
func (n *nights) saveIncrement(name, table string) (file string) {
	file = n.dir + "/" + name
	n.weft("copy", "sqlite://"+n.dir+"/shop.db/t", "sqlite://"+n.dir+"/mirror.db/"+table, "--incremental=id", "--save", file).want(n.t, 0)
	return file
}

func (n *nights) wantPositions(want int) {
	n.t.Helper()
	r := n.weft("position", "list", "-o", "json")
	r.want(n.t, 0)
	if got := strings.Count(r.stdout, `"location"`); got != want {
		n.t.Errorf("there are %d positions, want %d: %s", got, want, r.stdout)
	}
}

func TestRetiringSparesAJobOfTheSameName(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	a, b := n.saveIncrement("a.json", "a"), n.saveIncrement("b.json", "b")
	n.weft("run", a, "--run-id=of-a").want(t, 0)
	n.weft("run", b, "--run-id=of-b").want(t, 0)
	n.weft("retire", "shop-db-to-sqlite", "--yes").want(t, 2, "several jobs have this name", "weft retire "+a)
	n.weft("retire", a, "--yes").want(t, 0, "of-a", "is retired")
	n.wantPositions(1)
	n.weft("status", "of-b").want(t, 0)

	n.weft("clean", "--yes", cleansAtOnce).want(t, 0)
	n.weft("retire", a, "--yes").want(t, 0)
	n.wantPositions(1)
	n.weft("retire", b, "--yes").want(t, 0)
	n.wantPositions(0)
}

func TestCopiedFileLoadsNoRowAgainAndIsRetiredAlone(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	original, copied := n.saveIncrement("a.json", "t"), n.dir+"/copy.json"
	text, err := os.ReadFile(original)
	if err = errors.Join(err, os.WriteFile(copied, text, 0o600)); err != nil {
		t.Fatal(err)
	}
	n.weft("run", original, "--run-id=original").want(t, 0)
	n.weft("run", copied, "--run-id=copied").want(t, 0, "no id is new after 2000")
	n.weft("retire", copied, "--yes").want(t, 0, "runs/copied", "the job of run original has the same name")
	n.weft("status", "original").want(t, 0)
	n.wantPositions(1)
}
