// Package syncrig has the tests of weft sync that package synctest cannot offer to other modules. They need fault points,
// a server with a log, the stored targets of a release, or a plugin that can read its target.
package syncrig

import (
	"database/sql"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
	_ "modernc.org/sqlite" // the driver of the source

	"github.com/weft-hadoop/weft/test/rig"
)

// User syncs the table t (id INTEGER PRIMARY KEY, v TEXT).
type User struct {
	t       *testing.T
	program *rig.Program
	rig     *rig.Rig
	source  *sql.DB
	command []string
	// DiffFlags let weft diff read the columns id, v and deleted_at of the target.
	DiffFlags []string
}

// New creates the empty source. target is a URL and the flags that it needs. The program must have its Points.
func New(t *testing.T, program *rig.Program, target ...string) *User {
	file := filepath.Join(t.TempDir(), "source.db")
	source, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { source.Close() })
	u := &User{t, program, rig.New(t, nil, nil, program), source, append([]string{"sync", "-o", "json", "sqlite:" + file + "/t"}, target...), nil}
	u.Exec("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)")
	return u
}

// UseAllTables makes the whole database the source.
func (u *User) UseAllTables() { u.command[3] = strings.TrimSuffix(u.command[3], "/t") }

// Exec changes the source.
func (u *User) Exec(statements string) {
	u.t.Helper()
	if _, err := u.source.Exec(statements); err != nil {
		u.t.Fatal(err)
	}
}

// Sync runs with a new state folder, unless the flags name one.
func (u *User) Sync(flags ...string) rig.Ran {
	return u.rig.Weft(u.t, slices.Concat(u.command, []string{"--state-dir", u.t.TempDir()}, flags)...)
}

func (u *User) diff(flags ...string) rig.Ran {
	return u.rig.Weft(u.t, slices.Concat([]string{"diff"}, u.command[3:5], u.DiffFlags, flags)...)
}

// Changes expects a successful sync with these counts.
func (u *User) Changes(inserted, updated, deleted, unchanged int64, flags ...string) rig.Ran {
	u.t.Helper()
	ran := u.Sync(flags...)
	ran.Want(u.t, 0)
	for name, want := range map[string]int64{"inserted": inserted, "updated": updated, "deleted": deleted, "unchanged": unchanged} {
		if gjson.Get(ran.Stdout, "changes."+name).Int() != want {
			u.t.Fatalf("want %d %s rows: %s", want, name, ran.Stdout)
		}
	}
	if hasWritten := gjson.Get(ran.Stdout, "bytes_written").Int() > 0; hasWritten != (inserted+updated > 0) {
		u.t.Fatalf("the written bytes do not fit the changes: %s", ran.Stdout)
	}
	return ran
}

// Fails expects a sync that fails with a text.
func (u *User) Fails(text string, flags ...string) {
	u.t.Helper()
	u.wantFailure(u.Sync(flags...), text)
}

func (u *User) wantFailure(ran rig.Ran, text string) {
	u.t.Helper()
	if ran.Code == 0 || !strings.Contains(ran.Stdout+ran.Stderr, text) {
		u.t.Fatalf("want a failure with %q: %s%s", text, ran.Stdout, ran.Stderr)
	}
}

// KillAt returns a function that resumes the killed sync.
func (u *User) KillAt(point string, skip int, flags ...string) func() rig.Ran {
	u.t.Helper()
	points, state := u.program.PointsFor(u.t), u.t.TempDir()
	points.Kill(u.t, point, skip)
	if ran := u.Sync(append(flags, "--state-dir", state, "--run-id", "killed")...); !points.Hit(point) {
		u.t.Fatalf("not killed at %s: %s%s", point, ran.Stdout, ran.Stderr)
	}
	return func() rig.Ran { return u.rig.Weft(u.t, "resume", "killed", "--state-dir", state) }
}

// Prove kills and resumes syncs into a keyed store, and runs weft diff on it.
// The target is empty, and read returns its rows as "id=v".
func (u *User) Prove(read func() []string) {
	has := func(want ...string) {
		u.t.Helper()
		if got := slices.Sorted(slices.Values(read())); !slices.Equal(got, want) {
			u.t.Fatalf("the target has %.300s, want %s", strings.Join(got, " "), want)
		}
	}
	u.Exec("INSERT INTO t VALUES (1, 'a'), (2, 'a'), (3, 'a')")
	u.Changes(3, 0, 0, 0)
	u.Exec("UPDATE t SET v = NULL WHERE id = 1; UPDATE t SET id = 4 WHERE id = 2")
	u.Changes(1, 1, 0, 1, "--deletes", "keep")
	has("1=", "2=a", "3=a", "4=a")
	const inCommit = "sync.*.commit.after"
	u.KillAt(inCommit, 0, "--deletes=apply")().Want(u.t, 0)
	has("1=", "3=a", "4=a")

	for point, skip := range map[string]int{"sync.create.journal.before": 2, inCommit: 0} {
		resume := u.KillAt(point, skip)
		u.Exec("UPDATE t SET id = 5 WHERE id = 4")
		u.Changes(1, 0, 1, 2)
		u.Exec("UPDATE t SET id = 4 WHERE id = 5")
		u.wantFailure(resume(), "has taken")
		has("1=", "3=a", "5=a")
		u.Changes(1, 0, 1, 2)
	}
	u.diff().Want(u.t, 0)

	const mark = "--deletes=mark"
	u.Sync(mark).Want(u.t, 0)
	u.Changes(0, 0, 2, 1, mark, "--where", "id = 1")
	has("1=", "3=a", "4=a")
	u.diff(mark, "--where", "id = 1").Want(u.t, 0)
	u.diff(mark).Want(u.t, 4)
	u.diffJob(mark).Want(u.t, 4, `missing  id="3"`)
	u.SyncAndVerify(mark, "--where", "id = 1")
	u.Changes(0, 2, 0, 1, mark)
}

// Call runs another command, such as copy, with the source, the target and the flags of the sync.
func (u *User) Call(command string, flags ...string) rig.Ran {
	if command != "diff" {
		flags = append(flags, "--state-dir", u.t.TempDir())
	}
	return u.rig.Weft(u.t, slices.Concat([]string{command}, u.command[3:], flags)...)
}

// Source returns the URL of the source.
func (u *User) Source() string { return u.command[3] }
