package manual

import (
	"regexp"
	"strings"
	"testing"
)

// varying matches what differs between two runs of the same command. Numbers of rows are not among it.
var varying = regexp.MustCompile(strings.Join([]string{
	`\b(\d+h)?(\d+m)?[\d.]+m?s\b`,         // durations
	`application_\d+_\d+`,                 // ids of YARN
	`\d{8}-\d{6}\.\d{3}-\w{8}`,            // generated run ids
	`auto-[0-9a-f]{8}`,                    // positions
	`[-\d]{10} [:\d]{8}Z`,                 // when a run was planned
	`(localhost|127\.0\.0\.1):\d+`,        // ports
	`/user/[\w.-]+/\.weft`,                // the user's staging folder
	`[\d.]+ ?[kM]? rows/s, [\d.]+ ?\w+/s`, // speed
}, "|"))

// shows reports whether output is what a page shows. "..." stands for any lines, or within a line for any text.
func shows(shown []string, output string) bool {
	var pattern, lines strings.Builder
	for _, line := range shown {
		if line = steady(line); line == "..." {
			pattern.WriteString(`(.*\n)*`)
		} else if line != "" {
			pattern.WriteString(strings.ReplaceAll(regexp.QuoteMeta(line), `\.\.\.`, ".*") + `\n`)
		}
	}
	for line := range strings.Lines(output) {
		if line = steady(line); line != "" {
			lines.WriteString(line + "\n")
		}
	}
	return regexp.MustCompile(`\A` + pattern.String() + `\z`).MatchString(lines.String())
}

// steady removes from a line what varies, and the alignment that depends on it.
func steady(line string) string {
	return strings.Join(strings.Fields(varying.ReplaceAllString(line, "_")), " ")
}

func TestShows(t *testing.T) {
	const output = "SUCCEEDED  a in 1m2.5s\nrows       10 read, 10 written\n\noutput     hdfs://localhost:4711/a\n"
	for shown, want := range map[string]bool{
		"SUCCEEDED  a in 80ms\nrows 10 read, 10 written\noutput hdfs://localhost:9000/a": true,
		"...\nrows       10 read, ...\n...":                                              true,
		"...\nrows       10 read, 11 written\n...":                                       false,
		"SUCCEEDED  a in 80ms\nrows       10 read, 10 written":                           false,
		"rows       10 read, 10 written\n...":                                            false,
		"SUCCEEDED ... written\n...":                                                     false,
		"":                                                                               false,
	} {
		if got := shows(strings.Split(shown, "\n"), output); got != want {
			t.Errorf("%q: got %v", shown, got)
		}
	}
}
