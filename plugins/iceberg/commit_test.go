//go:build long

package iceberg_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// atFirstCommit lets a handler answer weft's next commit.
func (tb *table) atFirstCommit(handle func(w http.ResponseWriter, pass func(http.ResponseWriter))) {
	var isDone atomic.Bool
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/tables/t") && !isDone.Swap(true) {
			handle(w, func(w http.ResponseWriter) { catalog.ServeHTTP(w, r) })
		} else {
			catalog.ServeHTTP(w, r)
		}
	})
	tb.t.Cleanup(func() {
		if !isDone.Load() {
			tb.t.Error("the proxy has seen no commit")
		}
	})
}

// loseAnswer lets the next commit succeed, runs a script, and reports a failure.
func (tb *table) loseAnswer(status int, script ...string) {
	tb.atFirstCommit(func(w http.ResponseWriter, pass func(http.ResponseWriter)) {
		pass(httptest.NewRecorder())
		tb.java(script...)
		w.WriteHeader(status)
	})
}

// overtake runs a script just before the next commit.
func (tb *table) overtake(script ...string) {
	tb.atFirstCommit(func(w http.ResponseWriter, pass func(http.ResponseWriter)) {
		tb.java(script...)
		pass(w)
	})
}

func TestLostAnswerDoublesNothing(t *testing.T) {
	for _, status := range []int{http.StatusGatewayTimeout, http.StatusConflict, http.StatusBadRequest} {
		for _, then := range []string{"", "expire"} {
			tb := newTable(t)
			tb.loseAnswer(status, `rows [2,"b"]`, "commit", then)
			tb.copyFrom(pairs(t, `[1,"a"]`)).Want(t, 0)
			tb.javaFinds(`[1,"a"]`, `[2,"b"]`)
		}
	}
}

func TestRecordOfACreatedTableTellsTheOutcomeAfterItsSnapshotHasExpired(t *testing.T) {
	tb := newTable(t)
	tb.loseAnswer(http.StatusGatewayTimeout, "clear", `rows [1,"a"]`, "commit", "expire")
	tb.copyFrom(pairs(t, `[1,"a"]`)).Want(t, 0)
	tb.javaFinds(`[1,"a"]`)
}

func TestUnknownOutcomeIsLeftToTheOperator(t *testing.T) {
	tb := newTable(t, createPairs)
	tb.loseAnswer(http.StatusGatewayTimeout, "clear", `rows [1,"a"]`, "commit", "expire")
	ran := tb.copyFrom(pairs(t, `[1,"a"]`), "--run-id", "unknown")
	wantFailure(t, "outcome is unknown", ran)
	must(t, os.WriteFile(regexp.MustCompile(`/\S+snapshot-committed`).FindString(ran.Stdout+ran.Stderr), nil, 0o600))
	tb.weft("resume", "unknown").Want(t, 0)
	tb.javaFinds(`[1,"a"]`)
}

func TestAppendsMayCompete(t *testing.T) {
	for branch, want := range map[string]string{"main": `[1,"a"] [2,"b"] [3,"c"]`, "side": `[1,"a"] [3,"c"]`} {
		tb := pairs(t, `[1,"a"]`)
		tb.overtake(`rows [2,"b"]`, `equal 0, "id", {"id":3}`, fmt.Sprintf("commit %q", branch))
		tb.copyFrom(pairs(t, `[3,"c"]`), "--append").Want(t, 0)
		tb.has(strings.Fields(want)...)
	}
}

func TestCommitIsRepeatedIfABranchTookItsSequenceNumber(t *testing.T) {
	tb := pairs(t, `[1,"a"]`)
	tb.atFirstCommit(func(w http.ResponseWriter, _ func(http.ResponseWriter)) {
		tb.java(`rows [2,"b"]`, `commit "side"`)
		w.WriteHeader(http.StatusBadRequest)
	})
	tb.copyFrom(pairs(t, `[3,"c"]`), "--append").Want(t, 0)
	tb.javaFinds(`[1,"a"]`, `[3,"c"]`)
}

func TestOvertakenReplacementFailsAndCanBeRepeated(t *testing.T) {
	for command, flag := range map[string]string{"copy": "--replace", "sync": "--take-over"} {
		t.Run(command, func(t *testing.T) {
			tb, source := pairs(t, `[1,"a"]`), pairs(t, `[3,"c"]`)
			tb.overtake(`rows [2,"b"]`, "commit")
			wantFailure(t, "another writer", tb.weft(command, source.url(), tb.url(), flag))
			tb.javaFinds(`[1,"a"]`, `[2,"b"]`)
			tb.weft(command, source.url(), tb.url(), flag).Want(t, 0)
			tb.javaFinds(`[3,"c"]`)
		})
	}
}

func TestNewColumnDoesNotTakeTheIDOfAnother(t *testing.T) {
	tb, source := newTable(t, `create 2, {"id":"long"}`), pairs(t, `[1,"a"]`)
	tb.overtake(`add "other", "string"`)
	wantFailure(t, "have changed", tb.copyFrom(source, "--append", "--writer", "schemaChange=add"))
	tb.copyFrom(source, "--append", "--writer", "schemaChange=add").Want(t, 0)
	tb.has(`[1,null,"a"]`)
}

// numbered returns a table with three files, each with one deleted row.
func numbered(t *testing.T, rowsOfFile int, format string) *table {
	script := []string{createPairs, format, `set "write.parquet.row-group-size-bytes", "100"`}
	for file := range 3 {
		var rows []string
		for i := range rowsOfFile {
			rows = append(rows, fmt.Sprintf(`[%d,"v%d"]`, file*rowsOfFile+i, i%4))
		}
		script = append(script, "rows "+strings.Join(rows, ","), fmt.Sprintf("positions %d, [%d]", file, file*(rowsOfFile-1)/2))
	}
	return newTable(t, append(script, "commit")...)
}

func TestRandomKills(t *testing.T) {
	seed := testenv.Seed(t)
	random, source, points := rand.New(rand.NewPCG(seed, 0)), numbered(t, 200, ""), program.PointsFor(t)
	for mode, kept := range map[string][]string{"copy --append": {`[1,"v1"]`, `[2,"v1"]`}, "copy --replace": nil, "sync --take-over --key=id": nil} {
		prepare := func() (*table, []string) {
			tb := newTable(t, createPairs, `partition "identity", "v"`, `rows [1,"v1"], [2,"v1"]`, "commit")
			return tb, append(strings.Fields(mode), source.url(), tb.url(), "--run-id", "run")
		}
		tb, args := prepare()
		points.Trace(t)
		tb.weft(args...).Want(t, 0)
		const rounds = 4
		step, kills := len(points.Passed(t, args[0]))/rounds, 0
		for round := range rounds {
			tb, args = prepare()
			for _, skip := range []int{round*step + random.IntN(step), random.IntN(3 * step)} {
				points.Kill(t, "*", skip)
				if tb.weft(args...); points.Hit("*") {
					kills++
				}
			}
			points.Disarm(t)
			tb.weft(args...).Want(t, 0)
			sameRows(t, "after "+mode+", Java", tb.java("read"), append(source.java("read"), kept...))
		}
		if kills < rounds {
			t.Errorf("%s was killed only %d times", mode, kills)
		}
	}
}
