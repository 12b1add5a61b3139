//go:build long

package hive

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// One property shows the owner and has the number of rows, so one case tests both. Its name depends on the partition.
func TestSyncContinuesRelease040(t *testing.T) {
	t.Run("table", func(t *testing.T) {
		syncrig.ContinueRelease(t, &program, "acid-table", storedACID("", ""), syncrig.Large)
	})
	t.Run("partition", func(t *testing.T) {
		target := storedACID("PARTITIONED BY (p string)", "PARTITION (p='a')", "--partition", "p=a")
		syncrig.ContinueRelease(t, &program, "acid-partition", target, syncrig.Large)
	})
}

func storedACID(partitionedBy, partition string, flags ...string) func(*testing.T, string) syncrig.StoredTarget {
	return func(t *testing.T, _ string) syncrig.StoredTarget {
		w := newWorld(t, cluster.Hive4)
		w.query("CREATE TABLE t (id bigint, v string) " + partitionedBy + " STORED AS ORC TBLPROPERTIES ('transactional'='true')")
		url := "hive://" + w.hive.MetastoreAddr + "/" + w.database + "/t"
		read := func() []string { return w.query("SELECT concat(id, '=', v) FROM t") }
		return syncrig.StoredTarget{
			Args:       append([]string{url, "--drop", "at", "--writer", "jdbcUrl=" + w.hive.JDBCURL()}, flags...),
			IsReplaced: true,
			Read:       read,
			Save: func() (properties, rows string) {
				for _, property := range w.query("SHOW TBLPROPERTIES t") {
					name, value, _ := strings.Cut(property, "|")
					if strings.HasPrefix(name, "weft") {
						properties += fmt.Sprintf("'%s'='%s'\n", name, value)
					}
				}
				return properties, strings.Join(read(), ",")
			},
			Restore: func(properties, rows string) {
				w.query("INSERT INTO t " + partition + " SELECT cast(id AS bigint), v FROM " +
					"(SELECT explode(str_to_map('" + rows + "', ',', '=')) AS (id, v)) pairs")
				for property := range strings.Lines(properties) {
					w.query("ALTER TABLE t SET TBLPROPERTIES (" + strings.TrimSpace(property) + ")")
				}
			},
		}
	}
}

// The name of the hidden file depends on the partition, and on whether that is static.
func TestSyncContinuesRelease040InPartitionFolders(t *testing.T) {
	for kind, flags := range map[string][]string{
		"static-partition":  {"--partition", "p=a"},
		"dynamic-partition": {"--partition", "p", "--column", "p='a'"},
	} {
		t.Run(kind, func(t *testing.T) { syncrig.ContinueRelease(t, &program, kind, storedExternal(flags), syncrig.Large) })
	}
}

func storedExternal(flags []string) func(*testing.T, string) syncrig.StoredTarget {
	return func(t *testing.T, dir string) syncrig.StoredTarget {
		w := newWorld(t, cluster.Hive4)
		w.query("CREATE EXTERNAL TABLE t (id bigint, v string) PARTITIONED BY (p string) LOCATION 'file:"+dir+"/t'",
			"ALTER TABLE t ADD PARTITION (p='a')")
		return syncrig.StoredTarget{
			Args:       append([]string{"hive://" + w.hive.MetastoreAddr + "/" + w.database + "/t", "--drop", "at"}, flags...),
			IsReplaced: true,
			Read:       func() []string { return w.query("SELECT concat(id, '=', v) FROM t") },
		}
	}
}
