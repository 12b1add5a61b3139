//go:build long

package cli

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

// TestRandomOperators with the partitions of a Hive table as the target. Hive says which rows it has.
func TestRandomOperatorsOfHive(t *testing.T) {
	hive := servers.Hive(t, cluster.Hive3)
	operate(t, func(t *testing.T, seed uint64) *operator {
		table := fmt.Sprint("orders", seed)
		query := func(statement string) (ids []string) {
			rows, err := hive.Query(t.Context(), statement)
			if err != nil {
				t.Fatal(err)
			}
			for _, row := range rows {
				ids = append(ids, row[0])
			}
			return ids
		}
		kind := func(partition, mode string) jobKind {
			return jobKind{writers: []string{side("hive", fmt.Sprintf(`"metastore": %q, "table": "default.%s", "partition": [%q], "writeMode": %q`,
				hive.MetastoreURI(), table, partition, mode))}}
		}
		kinds := []jobKind{kind("day=${d}", "overwrite"), kind("dt", "overwrite"), kind("day=${d}", "append"), kind("dt", "append")}
		columns := "(id int, dt string) PARTITIONED BY (day string)"
		if isDynamic := seed%2 == 1; isDynamic {
			columns = "(id int) PARTITIONED BY (dt string)"
		}
		query("CREATE TABLE " + table + " " + columns)
		o := newOperator(t, seed, kinds)
		o.remote = func() []string { return query("SELECT id FROM " + table) }
		return o
	})
}
