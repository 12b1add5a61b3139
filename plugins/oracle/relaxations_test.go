//go:build long

package oracle

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestHintGivesTheColumnOfAKeyItsLengthBack(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text UNIQUE)", "INSERT INTO t VALUES (1, 'short')")
	target := newSchema(t)
	sync := []string{"sync", source.URL() + "/t", urlOf(target, "T"), "--with", "indexes"}
	weftSays(t, 0, "1 inserted", sync...)
	source.Exec("INSERT INTO t VALUES (2, '" + strings.Repeat("x", 1000) + "')")
	weftSays(t, 3, "with --type link=CLOB rebuilds the table", sync...)
	weftSays(t, 0, "rebuilt", append(sync, "--type", "link=CLOB")...)
	weftSays(t, 0, dbrig.NoChanges, sync...)
	wantRows(t, target.stored(`length("LINK")`, "T"), "1000", "5")
}
