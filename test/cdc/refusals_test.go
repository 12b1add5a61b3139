//go:build long

package cdc

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestFollowerOutlivesTheLengthOfAKey(t *testing.T) {
	source, target := dbrig.NewLoggedPostgres(t), dbrig.NewLoggedMariaDB(t)
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, link text CONSTRAINT once UNIQUE)", "INSERT INTO t VALUES (1, 'short')")
	f := follow(source, target, "--with=schema")
	f.awaitStream()
	source.Exec("INSERT INTO t VALUES (2, repeat('x', 1000)), (3, 'short too')")
	target.AwaitTrue("(SELECT count(*) FROM t) = 3")
	f.awaitStream()
	if out := f.stop().Stderr; strings.Contains(out, "FAILED") || !strings.Contains(out, `column "link" becomes longtext`) {
		t.Errorf("want a warning, and no failed round:\n%s", out)
	}
	source.Exec("UPDATE t SET link = 'other' WHERE id = 1").SyncSays(target, 0, "1 updated", dbrig.ByLog("--with=schema")...) // its record gets the new type
	source.Exec("INSERT INTO t VALUES (4, repeat('y', 2000))").Streams(target, "1 inserted", "--with=schema")
	source.Equals(target, "SELECT id, link FROM t ORDER BY id")
	move{f.User, source, target}.cutOver(4, "once")
}

func TestFollowerShowsOnlyTheKeyOfADirtyRow(t *testing.T) {
	const secret = "pbkdf2-hash"
	for name, newTarget := range map[string]func(*testing.T) *dbrig.Database{"mariadb": dbrig.NewMariaDB, "postgresql": dbrig.NewPostgres} {
		t.Run(name, func(t *testing.T) {
			source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, password varchar(20))")
			target := newTarget(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int, password varchar(20), CONSTRAINT small CHECK (n < 9), CONSTRAINT once UNIQUE (password))")
			f := follow(source, target)
			f.awaitStream()
			source.Exec("INSERT INTO t VALUES (7, 10, '" + secret + "')")
			f.AwaitMessage(t, `constraint (small): the row with the key id="7"`)
			shown := f.Says(0, "", "status", f.Loop, "-o", "json")
			source.Exec("UPDATE t SET n = 1")
			target.AwaitTrue("(SELECT count(*) FROM t) = 1")
			source.Exec("INSERT INTO t VALUES (8, 1, '" + secret + "')") // only the commit meets the other row
			f.AwaitMessage(t, "once")
			source.Exec("UPDATE t SET n = 10, password = password || '!' WHERE id = 8")
			f.AwaitMessage(t, `the key id="8"`)
			shown += f.stop().Stderr + f.Says(0, "round ended", "logs", f.Loop)
			if strings.Contains(shown, secret) {
				t.Errorf("the follower shows a value:\n%s", shown)
			}
		})
	}
}
