//go:build long

package sqlserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster/tds"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestColumnOfAKeyGetsItsLengthBack(t *testing.T) {
	source := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, link text UNIQUE)", "INSERT INTO t VALUES (1, 'short')")
	target := newSchema(t)
	into := target.expand(fmt.Sprintf("sqlserver://%s@%s/%s/~.t", tds.User, server.Addr(), tds.Database))
	sync := func(want string) {
		t.Helper()
		cmd := (&copying{schema: target, home: t.TempDir()}).command("sync", source.URL()+"/t", into, "--with", "indexes")
		cmd.Env = append(cmd.Env, "WEFT_TARGET_PASSWORD="+tds.Password)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("the sync has ended with %v, want %q:\n%s", err, want, out)
		}
	}
	sync("1 inserted")
	source.Exec("INSERT INTO t VALUES (2, '" + strings.Repeat("x", 1000) + "')")
	sync(`column "link" becomes nvarchar(max), without its unique and foreign keys`)
	sync(dbrig.NoChanges)
	target.equal(target.stored("SELECT length(link) FROM ~.t ORDER BY id"), "5", "1000")
}
