package syncrig

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"

	"github.com/google/go-cmp/cmp"
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
)

// UseStream lets each sync follow the log of the whole database. It needs UseLoggedSource.
func (u *User) UseStream() *User {
	u.UseAllTables()
	u.command = append(u.command, "--by=log", "--on-gap=fail")
	return u
}

// Streams is Changes for a sync in which no table has a run of its own.
func (u *User) Streams(inserted, updated, deleted, unchanged int64, flags ...string) {
	u.t.Helper()
	ran := u.Changes(inserted, updated, deleted, unchanged, flags...)
	if attempts := gjson.Get(ran.Stdout, "attempts").Int(); attempts > 0 {
		u.t.Fatalf("the stream has left the changes to %d attempts: %s%s", attempts, ran.Stdout, ran.Stderr)
	}
}

// Start begins a sync, and does not wait for it.
func (u *User) Start(flags ...string) *rig.Running {
	return u.rig.Start(u.t, rig.Call{Args: slices.Concat(u.command, []string{"--state-dir", u.t.TempDir()}, flags), Concurrent: true})
}

// differs returns an error unless the target has the rows of the source.
func (u *User) differs(read func() []string) error {
	rows, err := u.source.Query("SELECT CONCAT(id, '=', v) FROM t")
	if err != nil {
		return err
	}
	defer rows.Close()
	var want []string
	for rows.Next() {
		var row string
		if err := rows.Scan(&row); err != nil {
			return err
		}
		want = append(want, row)
	}
	slices.Sort(want)
	if diff := cmp.Diff(want, slices.Sorted(slices.Values(read()))); diff != "" {
		return fmt.Errorf("the target differs (-source +target):\n%.2000s", diff)
	}
	return rows.Err()
}

// WantEqual fails unless the target has the rows of the source.
func (u *User) WantEqual(read func() []string) {
	u.t.Helper()
	if err := u.differs(read); err != nil {
		u.t.Fatal(err)
	}
}

// ProveStream changes an empty target by the stream, through its guard and through kills. It needs UseStream.
func (u *User) ProveStream(read func() []string) {
	u.Exec("INSERT INTO t SELECT seq, 'a' FROM seq_1_to_1200")
	u.Changes(1200, 0, 0, 0)
	u.Exec("UPDATE t SET v = 'b' WHERE id < 3; DELETE FROM t WHERE id = 3; UPDATE t SET id = 0 WHERE id = 4; " +
		"INSERT INTO t VALUES (-1, 'c'); DELETE FROM t WHERE id = -1")
	u.Streams(1, 2, 2, 0)
	u.Streams(0, 0, 0, 0)
	u.WantEqual(read)

	u.proveAudit(read)

	// The new rows must not make the deletes look small, also not to the second try.
	u.Exec("UPDATE t SET id = id + 2000")
	u.Fails("would delete 1199 of the 1199")
	u.Fails("would delete 1199 of the 1199")
	u.Sync("--allow-mass-delete").Want(u.t, 0)
	u.Exec("DELETE FROM t")
	u.Sync("--allow-mass-delete").Want(u.t, 0)
	u.Streams(0, 0, 0, 0)

	u.proveAllowedMassDeletes(read)
	u.proveFollower(read)

	const mark = "--deletes=mark"
	u.Exec("DELETE FROM t; INSERT INTO t VALUES (1, 'a'), (2, 'a')")
	u.Sync().Want(u.t, 0)
	u.Sync(mark, "--on-gap=compare").Want(u.t, 0)
	u.Changes(0, 0, 0, 0, mark) // the first sync of a changed job is a run
	u.Exec("DELETE FROM t WHERE id = 1")
	u.Streams(0, 0, 1, 0, mark)
	u.Exec("INSERT INTO t VALUES (1, 'b'); DELETE FROM t WHERE id = 1")
	u.Streams(0, 0, 0, 0, mark)
	if rows := read(); len(rows) != 2 {
		u.t.Fatalf("the target has %s, want a marked row and another one", rows)
	}
}

// proveAudit changes three rows outside of the log, and then changes them back in the same way.
func (u *User) proveAudit(read func() []string) {
	for _, secret := range []string{
		"UPDATE t SET v = 'secret' WHERE id = 5; DELETE FROM t WHERE id = 1100; INSERT INTO t VALUES (-7, 'secret')",
		"UPDATE t SET v = 'a' WHERE id = 5; INSERT INTO t VALUES (1100, 'a'); DELETE FROM t WHERE id = -7",
	} {
		u.Exec("SET sql_log_bin = 0; " + secret + "; SET sql_log_bin = 1")
		u.Streams(1, 1, 1, 0, "--compare-every=1ms")
		u.WantEqual(read)
	}
}

// proveAllowedMassDeletes lifts the guard of an empty table beside its follower, and leaves both as it has found them.
func (u *User) proveAllowedMassDeletes(read func() []string) {
	const fill = "INSERT INTO t SELECT seq, 'a' FROM seq_1_to_1200"
	guard := func(verb string) {
		args := slices.Concat([]string{"mass-delete", verb, "--table=t"}, u.command[3:5])
		for i, flag := range u.command { // those that say where the target is, and how to log in
			if name, _, hasValue := strings.Cut(flag, "="); slices.Contains([]string{"--reader", "--writer", "--as"}, name) {
				args = append(args, flag)
				if !hasValue {
					args = append(args, u.command[i+1])
				}
			}
		}
		u.rig.Start(u.t, rig.Call{Args: args, Concurrent: true}).Wait(u.t).Want(u.t, 0)
	}
	follower := u.Start("--every=100ms")
	follows := func(change string) {
		u.Exec(change)
		follower.Until(u.t, rig.Timeout, "the changes in the target", func(context.Context) error { return u.differs(read) })
	}
	follows(fill)
	guard("allow")
	follows("DELETE FROM t")
	follower.Signal(u.t, syscall.SIGTERM)
	follower.Wait(u.t)
	u.Exec(fill)
	u.Sync().Want(u.t, 0)
	u.Exec("DELETE FROM t")
	u.Streams(0, 0, 1200, 0)

	u.Exec(fill)
	u.Sync().Want(u.t, 0)
	guard("revoke")
	u.Exec("DELETE FROM t")
	u.Fails("weft mass-delete allow")
	u.Sync("--allow-mass-delete").Want(u.t, 0)
}

// proveFollower kills followers while the source changes, and stops the last one.
func (u *User) proveFollower(read func() []string) {
	random := rand.New(rand.NewPCG(44, 1))
	change := func() {
		for range 30 {
			id := random.IntN(40)
			if random.IntN(3) == 0 {
				u.Exec(fmt.Sprintf("DELETE FROM t WHERE id = %d", id))
			} else {
				u.Exec(fmt.Sprintf("REPLACE INTO t VALUES (%d, 'v%d')", id, random.Int32()))
			}
		}
	}
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGKILL, syscall.SIGTERM} {
		follower := u.Start("--every=100ms")
		for range 3 {
			change()
			follower.Until(u.t, rig.Timeout, "the changes in the target", func(context.Context) error { return u.differs(read) })
		}
		change()
		follower.Signal(u.t, signal)
		follower.Wait(u.t)
	}
	u.Sync().Want(u.t, 0)
	u.WantEqual(read)
	u.Streams(0, 0, 0, 0)
}

// ProveLinkedStream streams into an empty SQL database, with foreign keys, identities, a cascade and a table without a key.
// It needs UseStream.
func (u *User) ProveLinkedStream() {
	u.Exec(`CREATE TABLE users (id int AUTO_INCREMENT PRIMARY KEY, name varchar(9));
		CREATE TABLE visits (id int AUTO_INCREMENT PRIMARY KEY, visitor int, began datetime(3), FOREIGN KEY (visitor) REFERENCES users (id) ON DELETE CASCADE);
		CREATE TABLE notes (n int); INSERT INTO notes VALUES (1);
		INSERT INTO users VALUES (1, 'a'), (2, 'b'); INSERT INTO visits VALUES (1, 1, NULL), (2, 2, NULL)`)
	u.command = append(u.command, "--with=all")
	u.Changes(5, 0, 0, 0)
	u.Exec(`INSERT INTO users VALUES (3, 'c'); UPDATE visits SET visitor = 3, began = '2026-03-01 10:00:00.5' WHERE id = 1;
		INSERT INTO visits VALUES (3, 3, NULL); UPDATE users SET name = 'd' WHERE id = 1; DELETE FROM users WHERE id = 2; INSERT INTO notes VALUES (1)`)
	u.Streams(3, 2, 2, 0)
	u.Exec("DELETE FROM notes LIMIT 1")
	u.Sync("--on-gap=compare").Want(u.t, 0)
	u.Sync("--by=compare", "--on-gap=compare").Want(u.t, 0, `"inserted":0,"updated":0,"deleted":0,"unchanged":5`)
}
