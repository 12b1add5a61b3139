package hive

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

func TestParseQuery(t *testing.T) {
	for text, want := range map[string]query{
		"select ');' -- )\n; /* ; */":                         {body: "select ');' -- )\n"},
		`(SELECT "\")") UNION ALL SELECT 1`:                   {body: `(SELECT "\")") UNION ALL SELECT 1`},
		"with `from` AS (SELECT 1), selected AS (x) SELECT 2": {with: "with `from` AS (SELECT 1), selected AS (x) ", body: "SELECT 2"},
	} {
		if got, err := parseQuery(text); got != want || err != nil {
			t.Errorf("%s: %q, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{"SELECT 1) a, (SELECT 2": "unmatched )", "SELECT (1": "unmatched (", "SELECT 'a": "unmatched '",
		"SELECT 1; DROP TABLE t": "several", "DROP TABLE t": "no SELECT", " ": "no SELECT"} {
		if _, err := parseQuery(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestFilterInHiveQL(t *testing.T) {
	rel := &relation{columns: []metastore.Column{{Name: "s", Type: "string"}, {Name: "n", Type: "bigint"}, {Name: "d", Type: "date"}}}
	got, err := filterInHiveQL("not (`S` like 'a\\'; ${x}' or n in ('03', .50)) and d between date '2026-03-01' and '2026-03-02'", rel.tested, keyIn(rel.columns))
	want := "NOT ( `s` LIKE 'a\\'\\073 \\044{x}' OR `n` IN ( 3 , 0.5 ) ) AND `d` BETWEEN CAST('2026-03-01' AS DATE) AND CAST('2026-03-02' AS DATE)"
	if got != want || err != nil {
		t.Errorf("%s, %v", got, err)
	}
}

// Hive would take all that follows the = for the value, and skip the TRUNCATE.
func TestSeveralStatementsInOneText(t *testing.T) {
	for text, want := range map[string]bool{"SET a=b; TRUNCATE TABLE t": true, "SET a=b;\n-- next\nSET c=d;": true,
		"SET a=b;": false, "SELECT ';', `;` -- ; x\n;; -- end": false} {
		for _, c := range []WriterConfig{{PreSQL: []string{"USE d", text}}, {PostSQL: []string{text}}} {
			if err := (&writer{warehouse: warehouse{Address: &c.Address}, config: &c}).refuseScripts(); (err != nil) != want {
				t.Errorf("%q: %v", text, err)
			}
		}
	}
}
