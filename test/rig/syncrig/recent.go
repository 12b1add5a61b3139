package syncrig

import (
	"database/sql"
	"slices"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// UseLoggedSource moves the empty table t to a server with a binary log.
func (u *User) UseLoggedSource() *User {
	var servers cluster.Shared
	u.t.Cleanup(func() { servers.Close() })
	server := servers.LoggedMariaDB(u.t)
	schema, err := server.NewSchema(u.t.Context())
	if err == nil {
		u.source, err = sql.Open("mysql", server.DSN(schema)+"&multiStatements=true")
	}
	if err != nil {
		u.t.Fatal(err)
	}
	u.t.Cleanup(func() { u.source.Close() })
	u.command[3] = "mysql://" + cluster.DatabaseUser + "@" + server.Addr() + "/" + schema + "/t"
	u.command = append(u.command, "--reader", "password=file:"+rig.File(u.t, "password", cluster.DatabasePassword))
	u.Exec("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)")
	return u
}

// ProveRecent is Prove for syncs by log. It needs UseLoggedSource.
func (u *User) ProveRecent(read func() []string) {
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_1200")
	u.command = append(u.command, "--by=log", "--on-gap=fail")
	u.Changes(1200, 0, 0, 0)
	u.Exec("DELETE FROM t WHERE id > 3")
	u.Fails("would delete 1197 of the 1200")
	// This setting changes the job. So the next sync takes no stream, and has a commit at which it can be killed.
	u.Changes(0, 0, 1197, 0, "--writer=sync.allowMassDelete=true")
	u.Exec("UPDATE t SET id = 4 WHERE id = 2")
	u.KillAt("sync.*.commit.after", 0)
	u.Exec("UPDATE t SET id = 5 WHERE id = 4; UPDATE t SET v = NULL WHERE id = 1; INSERT INTO t VALUES (6, ''); DELETE FROM t WHERE id = 6")
	u.Changes(1, 1, 2, 0)
	u.Changes(0, 0, 0, 0)
	u.SyncAndVerify()

	u.Sync("--deletes=mark", "--on-gap=compare").Want(u.t, 0)
	u.Exec("DELETE FROM t WHERE id = 3")
	u.Changes(0, 0, 1, 0, "--deletes=mark")
	u.Exec("INSERT INTO t VALUES (3, ''); DELETE FROM t WHERE id = 3")
	u.Changes(0, 0, 0, 0, "--deletes=mark")
	if got, want := slices.Sorted(slices.Values(read())), []string{"1=", "3=a", "5=a"}; !slices.Equal(got, want) {
		u.t.Fatalf("the target has %.20q, want %s", got, want)
	}
}
