//go:build long

package clickhouse_test

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func wantRefusal(t *testing.T, got rig.Ran, words string) {
	t.Helper()
	if got.Code == 0 || !strings.Contains(got.Stdout+got.Stderr, words) {
		t.Fatalf("want a refusal with %q, got the exit code %d:\n%s%s", words, got.Code, got.Stdout, got.Stderr)
	}
}

func TestIncrementReadsEachRowOnce(t *testing.T) {
	for typeName, values := range map[string][3]string{
		"UInt64":                      {"1", "9007199254740993", "18446744073709551615"},
		"Nullable(Int32)":             {"-7", "-2", "10"},
		"Date":                        {"'2025-01-01'", "'2025-01-02'", "'2025-02-01'"},
		"DateTime('Europe/Berlin')":   {"1761438600", "1761442200", "1761442201"}, // the first two show the same clock
		"DateTime64(3, 'Asia/Tokyo')": {"'2025-01-01 00:00:00.001'", "'2025-01-01 00:00:00.002'", "'2025-01-01 00:00:01'"},
	} {
		t.Run(typeName, func(t *testing.T) {
			d := newDatabase(t, current, "CREATE TABLE a (id Int32, v "+typeName+") ENGINE = MergeTree ORDER BY id")
			night := func() rig.Ran { return d.copy("a", "b", "--incremental=v", "--slots=2") }
			night().Want(t, 0)
			for i, value := range values {
				d.run("INSERT INTO a VALUES (" + strings.Repeat("1", i+1) + ", " + value + "), (" + strings.Repeat("2", i+1) + ", " + value + ")")
				night().Want(t, 0)
			}
			night().Want(t, 0)
			d.want("SELECT id FROM b ORDER BY id", "1\n2\n11\n22\n111\n222")

			d.run("INSERT INTO a VALUES (3, " + values[1] + ")")
			wantRefusal(t, night(), "has missed 1 row")
			d.want("SELECT count() FROM b", "6")
		})
	}
}

func TestIncrementRefusesRowsThatItWouldNeverRead(t *testing.T) {
	d := newDatabase(t, current, "CREATE TABLE a (id Int32, v Nullable(Int32), s String) ENGINE = ReplacingMergeTree ORDER BY id",
		"INSERT INTO a VALUES (1, 5, 'early'), (2, 20, 'old'), (3, NULL, '')", "INSERT INTO a VALUES (2, 20, 'new')")
	wantRefusal(t, d.copy("a", "b", "--incremental=s"), "cannot follow")
	wantRefusal(t, d.copy("a", "b", "--incremental=v"), "is NULL")
	night := func() rig.Ran { return d.copy("a", "b", "--incremental=v", "--after=10", "--where=v IS NOT NULL") }
	night().Want(t, 0)
	night().Want(t, 0)
	d.want("SELECT * FROM b", "2\t20\tnew")
	d.run("TRUNCATE TABLE a", "INSERT INTO a VALUES (1, 1, 'again')")
	wantRefusal(t, night(), "below the position 20")
}
