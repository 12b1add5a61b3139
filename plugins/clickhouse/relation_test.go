//go:build long

package clickhouse_test

import "testing"

func TestOwnSourceBehindOtherEngines(t *testing.T) {
	d := newDatabase(t, current, numbered, "CREATE TABLE b AS a", "CREATE TABLE inbox AS a",
		"CREATE VIEW v AS SELECT * FROM a", "CREATE VIEW outer_v AS SELECT id, s FROM v WHERE id > 1",
		"CREATE TABLE merged AS a ENGINE = Merge(currentDatabase(), '^a$')", "CREATE MATERIALIZED VIEW feeds TO a AS SELECT * FROM inbox",
		"CREATE VIEW news AS SELECT * FROM a WHERE id NOT IN (SELECT id FROM b)")
	for _, pair := range [][2]string{{"outer_v", "a"}, {"merged", "a"}, {"feeds", "a"}, {"a", "inbox"}} {
		d.copy(pair[0], pair[1], "--append", direct).Want(t, 2, "which is where it writes")
	}
	d.copy("news", "b", "--append").Want(t, 0)
	d.want("SELECT count() FROM b", "1000")
}
