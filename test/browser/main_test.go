//go:build long

package browser

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/visitor"
)

var (
	shared   cluster.Shared
	program  rig.Program
	chromium Chromium
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	chromium.Close()
	if err := program.Close(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// user has a home folder with a job folder, and a MariaDB.
type user struct {
	t          *testing.T
	rig        *rig.Rig
	home, jobs string
	env        []string // has the password of the database as DB_PASSWORD
}

// newUser returns a user of a cluster, or of none if h is nil.
func newUser(t *testing.T, h *cluster.Hadoop) *user {
	u := &user{t: t, rig: rig.New(t, h, shared.MariaDB(t), &program), home: t.TempDir()}
	u.jobs, u.env = filepath.Join(u.home, "jobs"), []string{"HOME=" + u.home, "DB_PASSWORD=" + cluster.DatabasePassword}
	u.must(os.Mkdir(u.jobs, 0o700))
	return u
}

func (u *user) must(err error) {
	u.t.Helper()
	if err != nil {
		u.t.Fatal(err)
	}
}

// write writes a file below the home folder, such as "jobs/a.json" or ".weft/site.json".
func (u *user) write(name, text string) {
	u.t.Helper()
	name = filepath.Join(u.home, name)
	u.must(errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600)))
}

// connection returns a named connection to a schema, for a site file.
func (u *user) connection(schema string) string {
	return fmt.Sprintf(`{"url": "mysql://%s@%s/%s", "password": "${env:DB_PASSWORD}"}`, cluster.DatabaseUser, u.rig.DB.Addr(), schema)
}

// call returns a call of weft in the job folder.
func (u *user) call(args ...string) rig.Call {
	return rig.Call{Args: args, Env: u.env, Dir: u.jobs, Concurrent: true}
}

// weft calls weft in the job folder.
func (u *user) weft(args ...string) rig.Ran {
	u.t.Helper()
	return u.rig.Run(u.t, u.call(args...))
}

// startUI starts weft ui, and returns its link.
func (u *user) startUI(flags ...string) (link string, process *rig.Running) {
	u.t.Helper()
	out, err := os.Create(filepath.Join(u.t.TempDir(), "output"))
	u.must(err)
	defer out.Close()
	call := u.call(append([]string{"ui"}, flags...)...)
	call.Out = out
	process = u.rig.Start(u.t, call)
	link, err = visitor.AwaitLink(u.t.Context(), out.Name())
	u.must(err)
	return link, process
}

// openUI starts weft ui, and opens its link.
func (u *user) openUI(flags ...string) *Page {
	u.t.Helper()
	link, _ := u.startUI(flags...)
	return chromium.Open(u.t, link)
}
