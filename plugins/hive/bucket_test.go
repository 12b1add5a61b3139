//go:build long

package hive

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// For each row, Hive takes the same bucket from the name of weft's file as it computes from the values.
func TestBuckets(t *testing.T) {
	const (
		keys    = "tiny, small, whole, big, ok, d, s, v, c, unset"
		columns = "tiny tinyint, small smallint, whole int, big bigint, ok boolean, d date, s string, v varchar(9), c char(9)"
	)
	random := rand.New(rand.NewPCG(1, 2))
	var rows []string
	for i := range 200 {
		x, word := random.Uint64(), string([]rune("a中 bü文c")[:i%8])
		values := strings.Split(fmt.Sprintf("%d|%d|%d|%d|%t|%d-03-01|%s|%[7]s|%[7]s|%d", int8(x), int16(x), int32(x), int64(x), x%3 == 0, 1900+i, word, i%2), "|")
		values[random.IntN(9)] = "NULL"
		rows = append(rows, strings.Join(values, "|"))
	}
	inBothHives(t, func(t *testing.T, w *world) {
		for version, tt := range map[int]struct{ hash, more, format string }{
			1: {"hash", ", p int)", "TEXTFILE"},
			2: {"murmur_hash", ") PARTITIONED BY (p int)", "ORC"},
		} {
			table := fmt.Sprint("t", version)
			w.query(fmt.Sprintf("CREATE TABLE %s (%s, unset int%s CLUSTERED BY (%s) INTO 7 BUCKETS STORED AS %s TBLPROPERTIES ('bucketing_version'='%d')",
				table, columns, tt.more, keys, tt.format, version))
			w.move(w.lines(columns+", p int", rows[:100]...), w.side(table, params{"writeMode": "overwrite"}))
			w.move(w.lines(columns+", p int", rows[100:]...), w.side(table, params{"commit": "switch"}), "--run-id", table)
			w.Weft(t, "verify", table, "--state-dir", w.state).Want(t, 0)
			got := w.query("SELECT reflect('org.apache.hadoop.hive.ql.exec.Utilities', 'getBucketIdFromFile', regexp_extract(INPUT__FILE__NAME, '[^/]*$', 0)), " +
				"(" + tt.hash + "(" + keys + ") & 2147483647) % 7, * FROM " + table)
			for _, row := range got {
				if values := strings.Split(row, "|"); values[0] != values[1] {
					t.Fatalf("%s: the bucket of the file, that of the row, and the row: %s", table, row)
				}
			}
			if len(got) != len(rows) {
				t.Errorf("%s has %d rows, want %d", table, len(got), len(rows))
			}
		}
	})
}

func TestBucketsOfAStaticPartition(t *testing.T) {
	w := newWorld(t, cluster.Hive3)
	w.query("CREATE TABLE t (id int) PARTITIONED BY (p string) CLUSTERED BY (id) INTO 2 BUCKETS")
	source := w.lines("id int", "1", "2", "3")
	w.move(source, w.side("t", params{"partition": "p=a"}))
	w.query("ALTER TABLE t CLUSTERED BY (id) INTO 3 BUCKETS")
	w.refused(w.try(w.lines("id int", "4"), w.side("t", params{"partition": "p=a"})), "other buckets")
	w.move(source, w.side("t", params{"partition": "p=a", "writeMode": "overwrite"}))
	w.want(w.read("t", nil), "1|a", "2|a", "3|a")
	if buckets := w.partitions("t")["p=a"].Storage.Buckets; buckets != 3 {
		t.Errorf("the partition has %d buckets, want 3", buckets)
	}
}
