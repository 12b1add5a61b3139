//go:build long

package iceberg_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

const threeSnapshots = `--writer=properties={"weft.max-snapshots": "3", "history.expire.min-snapshots-to-keep": "1", "weft.expired-files-kept-ms": "0"}`

// history is a table that gets one row with each sync.
type history struct {
	*table
	*syncrig.User
	flags []string
}

func newHistory(t *testing.T, flags ...string) *history {
	tb := newTable(t)
	return &history{tb, syncrig.New(t, &program, tb.url()), flags}
}

func (h *history) insert() { h.Exec("INSERT INTO t (v) VALUES ('a')") }

// grow expects syncs without a warning.
func (h *history) grow(syncs int) {
	h.t.Helper()
	for range syncs {
		h.insert()
		ran := h.Sync(h.flags...)
		if ran.Want(h.t, 0); strings.Contains(ran.Stderr, "WARN") {
			h.t.Fatal(ran.Stderr)
		}
	}
}

// at returns the rows that Java reads in a snapshot, a tag or a branch.
func (tb *table) at(name string) []string {
	tb.t.Helper()
	return tb.java(fmt.Sprintf("read %q", name))
}

func (tb *table) readEachSnapshot() {
	tb.t.Helper()
	for _, id := range tb.java("snapshots") {
		tb.at(id)
	}
}

func (tb *table) current() string { return tb.loaded().Get("metadata.current-snapshot-id").Raw }

// stored returns the files in the table's folder that match a pattern.
func (tb *table) stored(pattern string) []string {
	files, err := filepath.Glob(strings.TrimPrefix(tb.loaded().Get("metadata.location").Str, "file://") + "/" + pattern)
	must(tb.t, err)
	return files
}

func (tb *table) clean() { tb.weft("clean", "--yes", "-D", "clean.runs=1ms").Want(tb.t, 0) }

func TestExpiryKeepsTagsInARowAndBranches(t *testing.T) {
	for _, names := range [][2]string{{`tag "first"`, `tag "second"`}, {"", `branch "second"`}} {
		h := newHistory(t, threeSnapshots)
		for _, name := range names {
			h.grow(1)
			h.java(name)
		}
		h.grow(8)
		sameRows(t, names[1], h.at("second"), []string{`[1,"a"]`, `[2,"a"]`})
		h.readEachSnapshot()
	}
}

func TestRandomHistoriesKeepEachReference(t *testing.T) {
	seed := testenv.Seed(t)
	random, points, h := rand.New(rand.NewPCG(seed, 0)), program.PointsFor(t), newHistory(t, threeSnapshots)
	h.grow(2)
	points.Trace(t)
	h.grow(1)
	steps, refs := len(points.Passed(t, "sync")), map[string][]string{}
	var killed []table
	check := func() {
		for name, rows := range refs {
			sameRows(t, "in "+name+", Java", h.at(name), rows)
		}
		h.readEachSnapshot()
	}
	for night := range 40 {
		h.insert()
		h.Exec([]string{"", "", "UPDATE t SET v = v || 'b' WHERE id % 7 = " + fmt.Sprint(night%7), "DELETE FROM t WHERE id = " + fmt.Sprint(night)}[random.IntN(4)])
		if random.IntN(3) == 0 {
			run := *h.table
			run.state = t.TempDir()
			points.Kill(t, "*", steps/2+random.IntN(steps/2))
			if h.Sync(threeSnapshots, "--state-dir", run.state); points.Hit("*") {
				killed = append(killed, run)
			}
			points.Disarm(t)
		} else {
			h.Sync(threeSnapshots).Want(t, 0)
		}
		snapshots, names := h.java("snapshots"), slices.Sorted(maps.Keys(refs))
		name, some := fmt.Sprint("night", night), snapshots[random.IntN(len(snapshots))]
		switch action := random.IntN(12); {
		case action < 3:
			refs[name] = h.java(fmt.Sprintf("tag %q", name), "read")
		case action == 3:
			refs[name] = h.java(fmt.Sprintf("tag %q, %q", name, some), fmt.Sprintf("read %q", some))
		case action == 4:
			refs[name] = h.java(fmt.Sprintf("branch %q, %q", name, some), `rows [0,"branch"]`, fmt.Sprintf("commit %q", name), fmt.Sprintf("read %q", name))
		case action == 5:
			h.java(fmt.Sprintf("rollback %q", some))
		case action == 6 && len(names) > 0:
			check()
			name = names[random.IntN(len(names))]
			h.java(fmt.Sprintf("unname %q", name))
			delete(refs, name)
		}
	}
	h.grow(4)
	for _, run := range killed {
		run.clean()
	}
	check()
	h.WantEqual(h.rows)
	if len(killed) == 0 || len(refs) == 0 {
		t.Errorf("the history has %d kills and %d references", len(killed), len(refs))
	}
}

// A list of weft 0.5.0 has only paths, and may name any file.
func TestListOfRelease050LosesOnlyUnreachedFiles(t *testing.T) {
	h := newHistory(t)
	h.grow(6)
	folder := h.stored("metadata")[0]
	orphan := folder + "/orphan.avro"
	must(t, os.WriteFile(orphan, nil, 0o644))
	files := slices.Concat(h.stored("metadata/*.avro"), h.stored("data/*/*"))
	must(t, os.WriteFile(folder+"/weft-expired-1.txt", []byte("file://"+strings.Join(files, "\nfile://")), 0o644))
	h.java(`set "weft.expired", "[{\"list\":\"weft-expired-1.txt\",\"due\":1}]"`, `set "gc.enabled", "false"`)
	h.grow(1)
	if _, err := os.Stat(orphan); err != nil {
		t.Errorf("gc.enabled=false has not kept a file: %v", err)
	}
	h.java(`set "gc.enabled", "true"`)
	h.grow(1)
	h.readEachSnapshot()
	if left := slices.Concat(h.stored("metadata/orphan.avro"), h.stored("metadata/weft-expired-*")); len(left) > 0 {
		t.Errorf("%s stay", left)
	}
}

func TestListedFileThatTheTableGetsBackStays(t *testing.T) {
	tb := pairs(t, `[1,"a"]`)
	file := tb.stored("data/*.parquet")[0]
	replace := func() { tb.copyFrom(pairs(t, `[2,"b"]`), "--replace", threeSnapshots).Want(t, 0) }
	for range 3 {
		replace()
	}
	list, err := os.ReadFile(tb.stored("metadata/weft-expired-*")[0])
	if must(t, err); !strings.Contains(string(list), file) {
		t.Fatalf("the list lacks %s:\n%s", file, list)
	}
	tb.java(fmt.Sprintf(`import "file:%s", 1, ""`, file), "commit", `tag "back"`)
	replace()
	sameRows(t, "Java", tb.at("back"), []string{`[1,"a"]`, `[2,"b"]`})
}

func TestTagThatOvertakesAnExpiryStays(t *testing.T) {
	for _, isMoved := range []bool{false, true} {
		tb, source := pairs(t, `[1,"a"]`), pairs(t, `[2,"b"]`)
		tag := fmt.Sprintf(`tag "late", %q`, tb.current())
		tb.java("clear", `rows [3,"c"]`, "commit")
		if isMoved {
			tb.java(`tag "late"`)
			tb.overtake(tag)
		} else {
			var isDone atomic.Bool
			tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
				if len(tb.stored("metadata/weft-expired-*")) > 0 && !isDone.Swap(true) {
					tb.java(tag)
				}
				catalog.ServeHTTP(w, r)
			})
		}
		for range 2 {
			tb.copyFrom(source, "--append", threeSnapshots).Want(t, 0)
		}
		sameRows(t, "Java", tb.at("late"), []string{`[1,"a"]`})
	}
}

func TestExpiryDoesNotReadTheMiddleOfTheHistory(t *testing.T) {
	h := newHistory(t, `--writer=properties={"weft.max-snapshots": "9", "history.expire.min-snapshots-to-keep": "1", "weft.expired-files-kept-ms": "0", "weft.fold-files": "false", "weft.allow-compaction": "false"}`)
	h.grow(10)
	for _, list := range h.loaded().Get("metadata.snapshots.#.manifest-list").Array()[3:8] {
		must(t, os.Remove(strings.TrimPrefix(list.Str, "file://")))
	}
	before := h.stored("metadata/weft-expired-*")
	h.grow(1)
	if after := h.stored("metadata/weft-expired-*"); len(after) != 1 || slices.Equal(before, after) {
		t.Errorf("the lists %s have become %s", before, after)
	}
}

func TestDamagedTagIsNamedAndStopsOnlyTheExpiry(t *testing.T) {
	h := newHistory(t, threeSnapshots)
	h.grow(1)
	h.java(`tag "damaged"`)
	list := h.stored("metadata/snap-*")[0]
	h.grow(1)
	must(t, os.Remove(list))
	h.grow(1)
	h.insert()
	h.Sync().Want(t, 0)
	h.insert()
	h.Sync().Want(t, 0, "no snapshot expires", "damaged", "has lost a file", "expire_snapshots")
	h.java(`unname "damaged"`, "expire")
	h.grow(4)
	h.WantEqual(h.rows)
}

func TestCleaningKeepsTheFilesOfAnySnapshot(t *testing.T) {
	for name, then := range map[string]string{"tag": `tag "kept"` + "\nclear", "older snapshot": "clear", "rollback": `branch "kept"` + "\n" + `rollback "base"`} {
		t.Run(name, func(t *testing.T) {
			tb, source, points := newTable(t), pairs(t, `[1,"a"]`), program.PointsFor(t)
			tb.syncs(`[1,0,0,0]`, source, "--key", "id")
			tb.java(`tag "base"`)
			source.java(`rows [2,"b"]`, "commit")
			tb.atFirstCommit(func(w http.ResponseWriter, pass func(http.ResponseWriter)) {
				points.Kill(t, "sync.*.before", 0)
				pass(w)
			})
			tb.syncFrom(source, takeOver).Want(t, -1)
			own := tb.current()
			tb.java(`rows [3,"c"]`, "commit")
			child := tb.current()
			tb.java(then, fmt.Sprintf("expire %q", own))
			tb.clean()
			sameRows(t, "Java", tb.at(child), []string{`[1,"a"]`, `[2,"b"]`, `[3,"c"]`})
			if left := tb.stored("data/weft-*/_fence"); len(left) > 0 {
				t.Errorf("%s stay", left)
			}
		})
	}
}
