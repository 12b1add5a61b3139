//go:build long

package cdc

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestWayBackTakesTheZerosOfAMirrorForNoChange(t *testing.T) {
	m := newMove(t, dbrig.NewLoggedPostgres(t), dbrig.NewLoggedMariaDB(t))
	m.source.Exec("CREATE TABLE prices (id numeric PRIMARY KEY, amount numeric)", "INSERT INTO prices VALUES (1.50, 9.50), (2, 100), (3, 1), (4, 1)")
	m.sync(0, "SUCCEEDED")
	m.cutOver(0, "way back", "--accept-missing", "--reverse")
	m.target.Exec("UPDATE prices SET amount = 7 WHERE id = 3", "DELETE FROM prices WHERE id = 4")
	m.Says(0, "SUCCEEDED", "sync", m.target.URL(), m.source.URL(), "--by=log", "--with=schema")
	m.Says(0, "0 inserted, 0 updated, 0 deleted", "sync", m.target.URL(), m.source.URL(), "--with=schema")
	m.source.Expect("SELECT id, amount FROM prices WHERE id < 3 ORDER BY id", "1.50|9.50", "2|100")
	m.source.Expect("SELECT amount = 7 FROM prices WHERE id >= 3", "t")
}
