package mysql

import (
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
)

// partitionsOf reads "RANGE a:10 b:MAXVALUE" or "LIST a:1,2 b:3".
func partitionsOf(text string) partitioning {
	method, rest, _ := strings.Cut(text, " ")
	var parts []string
	for part := range strings.FieldsSeq(rest) {
		name, values, _ := strings.Cut(part, ":")
		parts = append(parts, "PARTITION "+name+" VALUES "+pick.If(method == "RANGE", "LESS THAN", "IN")+" ("+values+") ENGINE = InnoDB")
	}
	return parsePartitioning(scanShown("/*!50100 PARTITION BY " + method + " (id) (" + strings.Join(parts, ",\n") + ") */"))
}

func TestPartitionsGetRoomForNewRows(t *testing.T) {
	for _, c := range []struct{ have, want, clause string }{
		{"RANGE a:10 b:20", "RANGE b:20 c:30", "ADD PARTITION (PARTITION c VALUES LESS THAN (30))"},
		{"RANGE a:10 b:20", "RANGE b:20 a:30", "ADD PARTITION (PARTITION _weft_2 VALUES LESS THAN (30))"},
		{"RANGE a:10 b:MAXVALUE", "RANGE a:10 c:20 b:MAXVALUE", ""},
		{"RANGE a:10 b:20", "RANGE a:10", ""},
		{"RANGE a:10", "RANGE a:15", removePartitioning},
		{"LIST a:1,2", "LIST a:1 b:2,3 c:4", "ADD PARTITION (PARTITION _weft_1 VALUES IN (3), PARTITION c VALUES IN (4))"},
		{"LIST a:1", "RANGE a:1", removePartitioning},
	} {
		if got := widenPartitions(partitionsOf(c.have), partitionsOf(c.want)); got != c.clause {
			t.Errorf("%s to %s: %q, want %q", c.have, c.want, got, c.clause)
		}
	}
}

// No clause removes a row, and none copies a partition without need.
func TestPartitionsSettle(t *testing.T) {
	for _, c := range []struct{ have, empty, want, clauses string }{
		{"RANGE a:10 b:20", "a b", "RANGE a:10 b:20", ""},
		{"RANGE a:10 b:20 c:30", "a", "RANGE b:20 c:30", "DROP PARTITION `a`"},
		{"RANGE a:10 b:20 c:30", "", "RANGE b:20 c:30", "REORGANIZE PARTITION `a`, `b` INTO (PARTITION b VALUES LESS THAN (20))"},
		{"RANGE a:10 b:20 z:MAXVALUE", "a", "RANGE b:20 c:30 z:MAXVALUE",
			"DROP PARTITION `a`; REORGANIZE PARTITION `z` INTO (PARTITION c VALUES LESS THAN (30), PARTITION z VALUES LESS THAN (MAXVALUE))"},
		{"RANGE a:10 b:20", "", "RANGE a:10", "PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (10))"},
		{"LIST a:1,2 b:3", "", "LIST a:1 c:2 b:3", "REORGANIZE PARTITION `a` INTO (PARTITION a VALUES IN (1), PARTITION c VALUES IN (2))"},
		{"LIST a:1,2 b:3", "", "LIST a:1 b:3", "PARTITION BY LIST (id) (PARTITION a VALUES IN (1), PARTITION b VALUES IN (3))"},
	} {
		got, err := settlePartitions(partitionsOf(c.have), partitionsOf(c.want), func(name string) (bool, error) {
			return slices.Contains(strings.Fields(c.empty), name), nil
		})
		if strings.Join(got, "; ") != c.clauses || err != nil {
			t.Errorf("%s to %s: %q, %v, want %q", c.have, c.want, got, err, c.clauses)
		}
	}
}
