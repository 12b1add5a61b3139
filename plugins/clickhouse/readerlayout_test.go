//go:build long

package clickhouse_test

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesAreInNoOtherColumn(t *testing.T) {
	d := newDatabase(t, current, "CREATE TABLE u (id Int64, mail String, low String ALIAS lower(mail)) ENGINE = MergeTree ORDER BY id",
		"INSERT INTO u VALUES (1, 'canary')", "CREATE VIEW v AS SELECT id, mail, lower(mail) AS low FROM u")
	for _, table := range []string{"u", "v"} {
		rig.New(t, nil, nil, &program).WantGuarded(t, rig.SharedValue{Source: []string{d.url(table)}, Hidden: "mail", Other: "low"})
	}
}
