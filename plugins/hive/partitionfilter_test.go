package hive

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

var filterKeys = keyIn([]metastore.Column{{Name: "dt", Type: "date"}, {Name: "region", Type: "string"}, {Name: "n", Type: "int"}})

func TestFilter(t *testing.T) {
	partitions := [][]string{{"2026-02-28", "cn", "9"}, {"2026-03-01", "us", "10"}, {"2026-03-02", "it's", "-1"},
		{"2026-03-03", metastore.DefaultPartition, "0"}, {"2026-03-04", "07", "1"}}
	for condition, want := range map[string]string{
		"": "01234",
		"dt >= '2026-03-01' and region in ('cn','us')":      "1",
		"n > 9\u3000and\u3000n<10.5":                        "1",
		`region <> 'cn\' or n = 0 -- /*\\'`:                 "0124",
		"n > 9":                                             "1",
		"n<='9' AND n!=0":                                   "024",
		"region = 7":                                        "4",
		"region = '7'":                                      "",
		"region <> 'cn'":                                    "124",
		"not (region = 'cn' or n = -1)":                     "14",
		"region not in ('cn') or n = 0":                     "1234",
		"n = 9 or n = 10 and region == \"cn\"":              "0",
		"`Region` IS NULL":                                  "3",
		"region is not null and region like '_s'":           "1",
		`region like '%\'%'`:                                "2",
		"dt not between date '2026-03-01' and '2026-03-03'": "04",
	} {
		passes, err := parseFilter(condition, filterKeys)
		must(t, err)
		got := ""
		for i, values := range partitions {
			if passes(values) == yes {
				got += fmt.Sprint(i)
			}
		}
		if got != want {
			t.Errorf("%s: partitions %q, want %q", condition, got, want)
		}
	}
}

func TestFilterErrors(t *testing.T) {
	for condition, want := range map[string]string{
		"dt = 2026-03-01":          "a text in quotes",
		"dt = '2026-13-01'":        `partition column "dt"`,
		"n = 'x'":                  "is a number",
		"region = 'cn":             "closing quote",
		"region in ()":             "a number or a text",
		"(n = 1":                   ") at its end",
		"n = 1 -- or n = 2":        "AND or OR",
		"n = /* 2 */ 1":            "a number or a text",
		"region = 'it''s'":         "a backslash",
		"region = `cn`":            "a number or a text",
		"'region' = 'cn'":          "a partition column",
		"n = 1; drop":              "AND or OR",
		"amount > 1":               "the table has dt, region, n",
		strings.Repeat("(", 1000):  "nested",
		strings.Repeat("(", 1<<20): "the limit is",
	} {
		if _, err := parseFilter(condition, filterKeys); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %q", condition, err, want)
		}
	}
}

func FuzzFilter(f *testing.F) {
	f.Add(`not (dt between '2026-03-01' and '2026-03-02') or region like 'a\%' and n in (1, -2.5)`)
	f.Fuzz(func(_ *testing.T, condition string) {
		if passes, err := parseFilter(condition, filterKeys); err == nil {
			passes([]string{"2026-03-01", metastore.DefaultPartition, "1"})
		}
	})
}
