//go:build long

package iceberg_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

const bySnapshot = "--incremental=snapshot"

func TestIncrementReadsEachAppendOnce(t *testing.T) {
	source, tb := newTable(t, createPairs, `set "commit.manifest.min-count-to-merge", "2"`), newTable(t)
	night := func(script ...string) {
		t.Helper()
		source.java(script...)
		tb.state = t.TempDir()
		tb.copyFrom(source, bySnapshot).Want(t, 0)
		sameRows(t, "Java", tb.java("read"), source.java("read"))
	}
	night()
	night(`rows [5,"a"]`, "commit", `rows [1,"late"]`, "commit")
	night()
	night(`rows [9,"other"]`, `commit "side"`, `rows [5,"a"]`, "commit")
	source.copyFrom(pairs(t, `[7,"merged"]`), "--append").Want(t, 0) // it merges the manifests
	night(`rows [8,"b"]`, "commit")
	night("expire", `rows [2,"c"]`, "commit")
	wantFailure(t, "snapshot", tb.copyFrom(source, "--incremental=id"))
}

func TestFirstIncrementAppliesDeletesAndTakesAStart(t *testing.T) {
	source := newTable(t, createPairs, `rows [1,"a"], [2,"b"]`, "positions 0, [0]", "commit", `tag "old"`, `rows [3,"c"]`, "commit")
	all, recent := newTable(t), newTable(t)
	all.copyFrom(source, bySnapshot).Want(t, 0)
	all.javaFinds(`[2,"b"]`, `[3,"c"]`)
	recent.copyFrom(source, bySnapshot, "--after=old").Want(t, 0)
	recent.javaFinds(`[3,"c"]`)
}

func TestIncrementRefusesAHistoryWithAGap(t *testing.T) {
	for name, script := range map[string]string{
		"expiry":   `rows [3,"c"]` + "\ncommit\n" + `rows [4,"d"]` + "\ncommit\nunname \"first\"\nexpire",
		"rollback": "rollback \"first\"\n" + `rows [3,"c"]` + "\ncommit",
	} {
		t.Run(name, func(t *testing.T) {
			source, tb := pairs(t, `[1,"a"]`), newTable(t)
			source.java(`tag "first"`, `rows [2,"b"]`, "commit")
			tb.copyFrom(source, bySnapshot).Want(t, 0)
			source.java(script)
			wantFailure(t, "does not lead back", tb.copyFrom(source, bySnapshot))
			tb.javaFinds(`[1,"a"]`, `[2,"b"]`)
		})
	}
}

func TestHintLeadsAnIncrementPastADelete(t *testing.T) {
	source, tb, file := pairs(t, `[1,"a"]`), newTable(t), t.TempDir()+"/job.json"
	tb.copyFrom(source, bySnapshot).Want(t, 0)
	source.java(`rows [2,"b"]`, "commit", "clear", `rows [3,"c"]`, "commit")
	refused := tb.copyFrom(source, bySnapshot)
	wantFailure(t, `of the kind "delete"`, refused)
	hint := regexp.MustCompile(`with (--from \S+ --until \S+)\. Then .* --at (\d+)`).FindStringSubmatch(refused.Stderr)
	if hint == nil {
		t.Fatalf("the hint has no range:\n%s", refused.Stderr)
	}
	tb.copyFrom(source, append(strings.Fields(hint[1]), bySnapshot)...).Want(t, 0)
	rig.New(t, nil, nil, &program).Weft(t, "copy", source.url(), tb.url(), bySnapshot, "--save="+file).Want(t, 0)
	tb.weft("position", "set", file, "--at", hint[2]).Want(t, 0)
	tb.copyFrom(source, bySnapshot).Want(t, 0)
	tb.javaFinds(`[1,"a"]`, `[2,"b"]`, `[3,"c"]`)
}
