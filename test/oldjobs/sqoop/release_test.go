//go:build long

package sqoop

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// The release has saved each job and has run it once. Today's program shows its last value, and appends only the later rows.
func TestSavedJobsContinueRelease060(t *testing.T) {
	for _, c := range []struct {
		name    string
		options []string
		// position is that of the release.
		position string
	}{
		{"append", []string{"--incremental", "append", "--check-column", "id", "--last-value", "1"}, "3"},
		{"lastmodified", []string{"--incremental", "lastmodified", "--append", "--check-column", "at", "--last-value", "2020-01-02 00:00:00"}, "2020-01-03 00:00:00"},
	} {
		open := func(t *testing.T) (*syncrig.StoredFolder, *trial) {
			f := syncrig.Release060.NewFolder(t, &dbrig.Program, "saved-jobs", c.name)
			source := syncrig.NamedMariaDB(t, dbrig.Shared.MariaDB(t), "released").Exec("CREATE TABLE t (id int PRIMARY KEY, v text, at datetime)",
				"INSERT INTO t VALUES (1, 'a', '2020-01-01'), (2, 'a', '2020-01-02'), (3, NULL, '2020-01-03')")
			return f, &trial{Database: source, dir: f.Dir}
		}
		job := func(args ...string) []string {
			return append([]string{"sqoop", "job", "--local", syncrig.StateFlag}, args...)
		}
		if syncrig.Release060.Records() {
			t.Run("record "+c.name, func(t *testing.T) {
				f, r := open(t)
				stop := syncrig.Relay(f.Dir, r.Database)
				f.RunOld(0, append(job("--create", "nightly", "--", "import", "--connect", "jdbc:mysql://localhost/released?useSSL=false&socket="+syncrig.Socket,
					"--username", "test", "--password-file", "file://"+syncrig.PasswordFile, "--table", "t", "-m", "1",
					"--target-dir", syncrig.WorkingFolder+"/out"), c.options...)...)
				f.RunOld(0, job("--exec", "nightly")...)
				stop()
				f.Pack()
			})
		}
		t.Run(c.name, func(t *testing.T) {
			f, r := open(t)
			f.Unpack()
			syncrig.Relay(f.Dir, r.Database)
			f.Run(job("--list")...).Want(t, 0, "nightly")
			f.Run(job("--show", "nightly", "-o", "json")...).Want(t, 0, `"position":"`+c.position)

			r.Exec("UPDATE t SET v = 'b'", "INSERT INTO t VALUES (4, 'b', '2020-01-04')")
			for range 2 {
				f.Run(job("--exec", "nightly")...).Want(t, 0, "SUCCEEDED")
				dbrig.Same(t, "the lines", []string{"2,a,2020-01-02 00:00:00.0", "3,null,2020-01-03 00:00:00.0", "4,b,2020-01-04 00:00:00.0"}, r.lines("out"))
			}
		})
	}
}
