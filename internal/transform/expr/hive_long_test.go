//go:build long

package expr

import (
	"flag"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

var update = flag.Bool("update", false, "write Hive's results to "+hiveFile)

// askHive computes the expressions in one query. If that fails, it looks for the culprit.
func askHive(t *testing.T, hive *cluster.Hive, lines [][]string) []string {
	var list []string
	for k, line := range lines {
		// A backslash escapes in Hive's texts.
		list = append(list, "cast(("+strings.ReplaceAll(line[0], `\`, `\\`)+") as string) c"+strconv.Itoa(k))
	}
	rows, err := hive.Values(t.Context(), "select "+strings.Join(list, ", "))
	if err != nil && len(lines) == 1 {
		t.Logf("%.300v", err)
		return []string{"!error"}
	}
	if err != nil {
		return append(askHive(t, hive, lines[:len(lines)/2]), askHive(t, hive, lines[len(lines)/2:])...)
	}
	var results []string
	for _, value := range rows[0] {
		if value == nil {
			results = append(results, "NULL")
		} else {
			results = append(results, strconv.Quote(*value))
		}
	}
	return results
}

func TestRecordedResultsAreHives(t *testing.T) {
	hive, lines := shared.Hive(t, cluster.Hive4), hiveLines(t)
	var results []string
	for part := range slices.Chunk(slices.DeleteFunc(slices.Clone(lines), isComment), 64) {
		results = append(results, askHive(t, hive, part)...)
	}
	var file strings.Builder
	for _, line := range lines {
		if !isComment(line) {
			if !*update && (len(line) < 2 || line[1] != results[0]) {
				t.Errorf("%s: Hive gives %s", strings.Join(line, arrow), results[0])
			}
			line, results = slices.Concat(line[:1], results[:1], line[min(2, len(line)):]), results[1:]
		}
		file.WriteString(strings.Join(line, arrow) + "\n")
	}
	if *update {
		if err := os.WriteFile(hiveFile, []byte(file.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
