package hive

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestTargetsOfManyTables(t *testing.T) {
	for _, writer := range []string{`{}`, `{"database": "ods"}`, `{"table": "{schema}.ods_{table}"}`} {
		plugintest.Run(t, plugintest.Suite{Tables: &plugintest.Tables{Plugin: Plugin(nil, nil, nil), Dialect: plugins.DialectNative, Writer: writer}})
	}
}

func TestAllTablesOfADatabase(t *testing.T) {
	inBothHives(t, func(t *testing.T, w *world) {
		w.move(w.lines("id int", "1"), w.side("a", nil))
		w.move(w.lines("id int", "2"), w.side("b", nil))
		w.query("CREATE VIEW v AS SELECT * FROM a", "CREATE EXTERNAL TABLE weft_0123456789abcdef (id int)")
		job := jobOf(rig.Side{Name: "hive", Parameter: params{"database": w.database, "metastore": w.hive.MetastoreURI()}}, w.side("copy_{table}", nil))
		job.Content = params{"tables": []params{{"match": "*"}}}
		w.Run(t, w.call(job)).Want(t, 0)
		w.want(w.query("SHOW TABLES LIKE 'copy*'"), "copy_a", "copy_b")
		w.want(append(w.query("SELECT 'a', id FROM copy_a"), w.query("SELECT 'b', id FROM copy_b")...), "a|1", "b|2")
	})
}
