package cli

import (
	"io"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/plugins"
)

// onTerminal runs the program with a terminal of 20 columns, and returns what that has got.
func onTerminal(t *testing.T, home string, args ...string) string {
	t.Helper()
	screen, terminal := openTerminal(t)
	if err := unix.IoctlSetWinsize(int(terminal.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 24, Col: 20}); err != nil {
		t.Fatal(err)
	}
	shown := make(chan []byte)
	go func() {
		text, _ := io.ReadAll(screen) // ends with EIO when the other side is closed
		shown <- text
	}()
	(&env{stdout: terminal, stderr: terminal, environ: []string{"HOME=" + home, "WEFT_CONF_DIR=" + confDir(t, "{}")}}).main(t.Context(), args)
	if err := terminal.Close(); err != nil {
		t.Error(err)
	}
	return strings.ReplaceAll(string(<-shown), "\r\n", "\n")
}

func TestTerminalGetsPlainTexts(t *testing.T) {
	dir := t.TempDir()
	source, target := write(t, filepath.Join(dir, "orders.csv"), lookedAt), "sqlite:"+filepath.Join(dir, "shop.db")+"/orders"
	sync := []string{"sync", source, target, "--key", "id", "--progress", "none"}
	for _, want := range []string{"3 rows inserted, 0 updated, 0 deleted, 0 unchanged.", "no changes, 3 rows read."} {
		want = "Synced from " + source + " to orders: " + want + "\nA rerun is safe: it brings the target up to date."
		if got := onTerminal(t, dir, sync...); !regexp.MustCompile(`^SUCCEEDED  \S+ in \S+\n` + regexp.QuoteMeta(want) + "\n$").MatchString(got) {
			t.Errorf("got\n%s\nwant %s", got, want)
		}
	}
	details := []string{"starts from scratch", "splits     1 in 1 attempt", "verify     conserved"}
	ran{stdout: onTerminal(t, dir, append(sync, "-v")...)}.want(t, 0, details...)
	weftAt(t, dir, nil, sync...).want(t, 0, details...)
	ran{stdout: onTerminal(t, dir, "head", source, "-n", "1")}.want(t, 0, "row 1\n  id      1\n  name    张三\n")

	write(t, source, strings.Replace(lookedAt, "张三", "Lee", 1))
	diff := []string{"diff", source, target, "--key", "id"}
	ran{stdout: onTerminal(t, dir, diff...)}.want(t, 0, `name: "Lee" in the source, "张三" in the target`)
	weftAt(t, dir, nil, diff...).want(t, 4, `name: "Lee" -> "张三"`)
}

func TestPlainSummaryKeepsWhatIsSpecial(t *testing.T) {
	r := &job.Result{RunID: "r", State: job.StateSucceeded, Guarantee: string(plugins.AtLeastOnce), Verify: "conserved", Outputs: []string{"a"}}
	r.Counters = plugins.Counters{RowsRead: 1_002_006, RowsWritten: 1_002_003, RowsDirty: 1, RowsFiltered: 2}
	const rest = "Filtered out 2 rows.\nRejected 1 row as dirty.\nguarantee  at-least-once\ndirty      weft dirty r\n"
	if got, want := plainSummary(r, plainJob{}), "SUCCEEDED  r in 0s\nCopied 1,002,003 rows to a.\n"+rest; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	r.State, r.Outputs = job.StateFailed, nil
	if got, want := plainSummary(r, plainJob{}), "FAILED  r in 0s\nStopped after reading 1,002,006 rows.\n"+rest; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	r.Tables = []job.TableResult{{Table: "rows", State: job.StateFailed, Cause: "it is locked"}}
	ran{stdout: plainSummary(r, plainJob{})}.want(t, 0, "tables     1: 1 failed\n", "\nrows   failed", "it is locked")
}

func TestPlainProgressLine(t *testing.T) {
	s := tracker.Snapshot{State: "RUNNING", Phase: "moving", Percent: 65.5, Splits: 4, SplitsRunning: 4, RowsPerSecond: 49_900, ETASeconds: 3, LimitedBy: timeline.Target}
	s.RowsRead = 262_000
	if got, want := plainProgressLine(s), "RUNNING 65.5%  262,000 rows  49.9k rows/s  3s left  limited by the target"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLogGetsTheSentenceAsItsSecondLine(t *testing.T) {
	dir := t.TempDir()
	source, target := write(t, filepath.Join(dir, "orders.csv"), lookedAt), "sqlite:"+filepath.Join(dir, "shop.db")
	from := " from " + regexp.QuoteMeta(source)
	copied := `^SUCCEEDED  r in \S+\nCopied 3 rows` + from + ` to orders\.\nrows       3 read, 3 written, 0 dirty, 0 filtered\nbytes `
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"copy", source, target + "/orders", "--run-id=r"}, copied},
		{[]string{"status", "r"}, copied},
		{[]string{"resume", "r"}, copied},
		{[]string{"copy", source, target + "/orders"}, `^FAILED  \S+ in \S+\nStopped before reading a row` + from + `\.\n$`},
		{[]string{"sync", source, target + "/synced", "--key=id"}, `^SUCCEEDED  \S+ in \S+\nSynced` + from + ` to synced: 3 rows inserted, .*\nrows `},
		{[]string{"copy", target, target + "2", "--run-id=all"}, `^SUCCEEDED  all in \S+\nCopied 6 rows from \S+ to 2 tables\.\ntables `},
		{[]string{"status", "all", "--table=orders"}, `^table .*\nSUCCEEDED  .*\nCopied 3 rows to orders\.\nrows `},
	} {
		if got := weftAt(t, dir, nil, c.args...); !regexp.MustCompile(c.want).MatchString(got.stdout) {
			t.Errorf("%q prints\n%s%s\nwant %s", c.args, got.stdout, got.stderr, c.want)
		}
	}
}

func TestSentenceNamesNoLogin(t *testing.T) {
	for config, want := range map[string]string{
		`{"url": "mysql://etl:sesame@db1/shop?user=etl&password=sesame", "table": "t"}`: "db1/shop/t",
		`{"url": "jdbc:sqlserver://db1;user=etl;password=sesame;databaseName=shop"}`:    "db1/shop",
		`{"url": "jdbc:oracle:thin:etl/sesame@//db1/shop"}`:                             "db1/shop",
		`{"url": "mysql://db1/shop", "customSql": "SELECT 'private'"}`:                  "db1/shop",
		`{"path": "https://etl:sesame@files/a.csv?token=sesame"}`:                       "files/a.csv",
	} {
		if got := sourceText(&job.Spec{Reader: job.Side{Plugin: "any", Config: []byte(config)}}); got != want {
			t.Errorf("%s is named %q, want %q", config, got, want)
		}
	}
}
