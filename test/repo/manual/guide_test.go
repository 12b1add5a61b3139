package manual

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var nextLink = regexp.MustCompile(`\nNext in the guide: \[[^]]+\]\(([^)]+)\)`)

// chapters returns the pages of the guide in their order, as paths from the root.
func chapters(t *testing.T) []string {
	t.Helper()
	return pagesIn(t, "docs/guide/*.md")
}

func TestEachChapterLeadsToTheNext(t *testing.T) {
	all := chapters(t)
	for i, next := range all[1:] {
		link := nextLink.FindStringSubmatch(readText(t, all[i]))
		if link == nil || path.Join(path.Dir(all[i]), link[1]) != next {
			t.Errorf("%s does not lead to %s", all[i], next)
		}
	}
}

// crontab stands in for the program of that name, so that the test leaves the crontab of its user alone.
const crontab = `#!/bin/sh
if [ "$1" = -l ]; then cat "$0.txt"; else cat "${1:--}" >"$0.txt"; fi
`

// untilReady ends a server after the lines that it prints at its start, as a reader does with Ctrl-C.
const untilReady = `until_ready() { coproc SERVER { exec "${@:2}" 2>&1; }; head -n "$1" <&"${SERVER[0]}"; kill $SERVER_PID; wait; }`

// A reader keeps one terminal and one home folder, so each chapter must work with what the earlier ones have left.
func TestFollowGuide(t *testing.T) {
	source, target, programs := startSource(t), startTarget(t), t.TempDir()
	if err := os.WriteFile(filepath.Join(programs, "crontab"), []byte(crontab), 0o700); err != nil {
		t.Fatal(err)
	}
	term := openEmptyTerminal(t)
	term.must(t, "unset WEFT_SOURCE_PASSWORD WEFT_TARGET_PASSWORD; PATH='"+programs+"':$PATH; touch '"+programs+"/crontab.txt'; "+untilReady)
	term.screen = openScreen(t)
	term.hosts = strings.NewReplacer(append(namesOfSource(source),
		"@pg1/", "@"+target.Addr()+"/",
		" pg1/", " "+target.Addr()+"/",
		"psql -h pg1 -U postgres", psqlAs(target, cluster.DatabaseUser, cluster.DatabasePassword)+" -d postgres",
		"psql -h pg1 -U etl", psqlAs(target, "etl", typedPassword),
		"weft ui\n", "until_ready 3 weft ui\n",
		"weft ui jobs --listen :8443", "until_ready 1 weft ui jobs --listen 127.0.0.1:0",
	)...)
	t.Cleanup(func() { term.paste(t, "weft kill follow; weft kill move; wait") })
	for _, chapter := range chapters(t) {
		t.Run(path.Base(chapter), func(t *testing.T) { term.play(t, chapter) })
	}
}
