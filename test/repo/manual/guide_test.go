package manual

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var (
	chapterLink = regexp.MustCompile(`(?m)^\d+\. \[[^]]+\]\(([^)]+)\)`)
	nextLink    = regexp.MustCompile(`\nNext in the guide: \[[^]]+\]\(([^)]+)\)`)
)

// chapters returns the pages of the guide in their order, as paths from the root.
func chapters(t *testing.T) (paths []string) {
	t.Helper()
	_, guide, _ := strings.Cut(readText(t, "docs/README.md"), "\n## Guide\n")
	guide, _, _ = strings.Cut(guide, "\n## ")
	for _, link := range chapterLink.FindAllStringSubmatch(guide, -1) {
		paths = append(paths, "docs/"+link[1])
	}
	if len(paths) < 14 {
		t.Fatalf("the guide has only the chapters %q", paths)
	}
	return paths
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

// aroundChapters has shell commands that run between those of a chapter.
var aroundChapters = map[string]struct {
	before map[string]string
	after  string // has to succeed
}{
	"load-csv-and-excel.md": {after: `weft copy sqlite:shop.db/orders - | grep -x '1,Miller,01067,1234.50,2026-03-01'`},
	"copy-a-database.md":    {after: "weft diff shop dwh"},
	"follow-a-log.md": {before: map[string]string{
		"amount = 98": awaitStatus("follow", "streaming"),
		"weft status": awaitStatus("follow", "follows the log.* 1 updated"),
	}},
	"migrate-a-database.md": {before: map[string]string{"weft status": awaitStatus("move", "follows the log")}},
	"scheduling.md": { // cron has none of the reader's variables
		before: map[string]string{"--remove": `env -i HOME="$HOME" sh -c "$(crontab -l | grep -F -e --scheduled | cut -d ' ' -f 6-)"`},
	},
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
	psql := func(user, password string) string {
		return fmt.Sprintf("PGPASSWORD=%s psql -X -h %s -p %d -U %s", password, target.Host, target.Port, user)
	}
	term.hosts = strings.NewReplacer(append(namesOfSource(source),
		"@pg1/", "@"+target.Addr()+"/",
		"psql -h pg1 -U postgres", psql(cluster.DatabaseUser, cluster.DatabasePassword)+" -d postgres",
		"psql -h pg1 -U etl", psql("etl", typedPassword),
		"weft ui\n", "until_ready 3 weft ui\n",
		"weft ui jobs --listen :8443", "until_ready 1 weft ui jobs --listen 127.0.0.1:0",
	)...)
	t.Cleanup(func() { term.paste(t, "weft kill follow; weft kill move; wait") })
	for _, chapter := range chapters(t) {
		around := aroundChapters[path.Base(chapter)]
		t.Run(path.Base(chapter), func(t *testing.T) {
			term.followAll(t, readPage(t, chapter).steps(t), around.before)
			term.must(t, around.after)
		})
	}
}
