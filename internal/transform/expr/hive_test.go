package expr

import (
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// Each line of the file has an expression and Hive's result. A third part is weft's result where
// it differs on purpose. The long test holds the file against Hive, and with -update writes it.
const (
	hiveFile = "testdata/hive.txt"
	arrow    = "  =>  "
)

func hiveLines(t testing.TB) [][]string {
	data, err := os.ReadFile(hiveFile)
	if err != nil {
		t.Fatal(err)
	}
	var lines [][]string
	for line := range strings.SplitSeq(strings.TrimSpace(string(data)), "\n") {
		lines = append(lines, strings.Split(line, arrow))
	}
	return lines
}

func isComment(line []string) bool { return strings.HasPrefix(line[0], "#") }

// sameAsHive compares values, since Hive prints numbers, truth and fractions of a second otherwise.
func sameAsHive(kind plugins.Kind, got, recorded string) bool {
	hive, err := strconv.Unquote(recorded)
	switch {
	case err != nil:
		return got == recorded
	case kind == plugins.KindBool:
		return strings.EqualFold(got, hive)
	case isFloat(kind):
		x, errX := strconv.ParseFloat(got, 64)
		y, errY := strconv.ParseFloat(hive, 64)
		return got == hive || errX == nil && errY == nil && math.Abs(x-y) <= 3e-16*math.Abs(y)
	case isNumber(kind):
		return sameNumber(got, hive)
	case hasFraction(kind) && strings.Contains(got, "."):
		return strings.TrimRight(got, "0") == hive
	}
	return got == hive
}

func TestFunctionsGiveHivesResults(t *testing.T) {
	tb, env := new(table).add(t, "id int", "1"), testEnv()
	var err error
	if env.Zone, err = time.LoadLocation(cluster.HiveZone); err != nil {
		t.Fatal(err)
	}
	called := map[string]bool{}
	for _, line := range slices.DeleteFunc(hiveLines(t), isComment) {
		got, kind := "!refused", untyped
		// Hive's timestamp is a wall-clock time.
		text := strings.ReplaceAll(line[0], "timestamp '", "datetime '")
		if p, err := tb.compile(text, env); err == nil {
			got, kind = tb.run(t, text, p, tb.rows())[0], p.Result().Kind
		}
		switch same := sameAsHive(kind, got, line[1]); {
		case len(line) == 2 && !same:
			t.Errorf("%s: got %s, Hive gives %s", text, got, line[1])
		case len(line) == 3 && (same || got != line[2]):
			t.Errorf("%s: got %s, want %s, which differs from Hive's %s", text, got, line[2], line[1])
		}
		if e, err := Parse(text); err == nil {
			for _, operation := range e.Operations() {
				called[operation.Name] = true
			}
		}
	}
	own := []string{"current_date", "current_timestamp", "from_java_millis", "to_java_millis", "hmac", "ifnull", "interval_micros", "mask_unique", "now", "sha256", "source_file", "source_schema", "source_table", "split_part", "to_timestamp"}
	for _, name := range functionNames() {
		if !called[name] && !slices.Contains(own, name) {
			t.Errorf("%s has no case for %s", hiveFile, name)
		}
	}
}
