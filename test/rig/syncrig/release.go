package syncrig

import (
	"database/sql"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig"
)

// WorkingFolder is how the program names its working folder. Positions and journals contain absolute paths, behind
// digests and checksums. With this name they hold in the folder of any test.
const WorkingFolder = "/proc/self/cwd"

// StoredTarget is a new target, which can take the state in which a release has left another one.
// Its source is t (id INTEGER PRIMARY KEY, v TEXT, at DATETIME).
type StoredTarget struct {
	// Args are its URL and the flags that it needs.
	Args []string
	// Read returns its rows as "id=v". It leaves out those that are marked in deleted_at.
	Read func() []string
	// Save returns what weft has stored about the target, and the rows. Restore puts both into a new target.
	// A target in the working folder needs neither.
	Save    func() (records, rows string)
	Restore func(records, rows string)
	// Fill is that of synctest.Target. Of these cases only TakenOver needs it.
	Fill func()
	// Address is that of its server. Only Unfinished needs it.
	Address string
	// IsReplaced says that each sync replaces all rows.
	IsReplaced bool
}

// StoredCase is something that a release has done, and how today's program must continue from there.
type StoredCase struct {
	name          string
	record, prove func(*storedUser)
}

// NewStarts returns the cases that start a new run beside the killed one of another case. Since 0.8.0, that run may have
// to wait for the end of a lease.
func NewStarts(cases []StoredCase) []StoredCase {
	return slices.DeleteFunc(slices.Clone(cases), func(c StoredCase) bool { return c.record != nil })
}

// WithoutNewStarts returns the other cases.
func WithoutNewStarts(cases []StoredCase) []StoredCase {
	return slices.DeleteFunc(slices.Clone(cases), func(c StoredCase) bool { return c.record == nil })
}

// ContinueRelease is Release040.Continue.
func ContinueRelease(t *testing.T, program *rig.Program, kind string,
	newTarget func(t *testing.T, dir string) StoredTarget, cases ...StoredCase) {
	Release040.Continue(t, program, kind, newTarget, cases...)
}

// Continue runs cases with the data of a kind of target. newTarget gets the working folder.
func (r Release) Continue(t *testing.T, program *rig.Program, kind string,
	newTarget func(t *testing.T, dir string) StoredTarget, cases ...StoredCase) {
	for _, c := range cases {
		newUser := func(t *testing.T) *storedUser {
			f := r.NewFolder(t, program, kind, c.name)
			return &storedUser{StoredTarget: newTarget(t, f.Dir), StoredFolder: f}
		}
		if r.Records() && c.record != nil {
			t.Run("record "+c.name, func(t *testing.T) {
				u := newUser(t)
				u.exec(firstRows)
				c.record(u)
				u.save()
			})
		}
		t.Run(c.name, func(t *testing.T) {
			u := newUser(t)
			u.restore()
			c.prove(u)
		})
	}
}

// storedUser has the source and the state folder in its working folder.
type storedUser struct {
	StoredTarget
	*StoredFolder
}

// The data of a case are <case>.zip with the working folder, and <case>.txt with the records that a server had.
const rowsFile = "rows.txt" // in the working folder; it has the rows that the server had

func (u *storedUser) save() {
	if u.Save != nil {
		records, rows := u.Save()
		u.writeFile(u.data+".txt", records)
		u.writeFile(filepath.Join(u.Dir, rowsFile), rows)
	}
	if u.Address != "" {
		u.EditJSON(strings.NewReplacer(u.Address, "{address}").Replace)
	}
	u.Pack()
}

func (u *storedUser) restore() {
	u.Unpack()
	u.EditJSON(strings.NewReplacer("{address}", u.Address).Replace)
	if u.Restore != nil {
		u.Restore(u.readFile(u.data+".txt"), u.readFile(filepath.Join(u.Dir, rowsFile)))
	}
}

func (u *storedUser) exec(statements string) {
	u.t.Helper()
	source, err := sql.Open("sqlite", filepath.Join(u.Dir, "source.db"))
	u.must(err)
	defer source.Close()
	_, err = source.Exec(statements)
	u.must(err)
}

// command returns the arguments of weft sync or weft copy.
func (u *storedUser) command(verb string, flags ...string) []string {
	return slices.Concat([]string{verb, "-o", "json", "sqlite:" + WorkingFolder + "/source.db/t"}, u.Args, flags)
}

// sync runs today's program with a new state folder.
func (u *storedUser) sync(flags ...string) rig.Ran { return u.Run(u.command("sync", flags...)...) }

// oldSync runs the release, and expects an exit code.
func (u *storedUser) oldSync(code int, flags ...string) {
	u.RunOld(code, u.command("sync", flags...)...)
}

func (u *storedUser) killOldSync(at Moment, flags ...string) {
	u.KillOld(at, u.command("sync", flags...))
}

// wantChanges expects success with the numbers of inserted, updated, deleted and unchanged rows.
func (u *storedUser) wantChanges(ran rig.Ran, want string) {
	u.t.Helper()
	ran.Want(u.t, 0)
	got := gjson.Get(ran.Stdout, "changes.[inserted,updated,deleted,unchanged]").Raw
	if got != want {
		u.t.Fatalf("the changes are %s, want %s\n%s%s", got, want, ran.Stdout, ran.Stderr)
	}
}

// byWay chooses the changes that fit the way of the target.
func (u *storedUser) byWay(compared, replaced string) string {
	if u.IsReplaced {
		return replaced
	}
	return compared
}

func (u *storedUser) fails(text string, flags ...string) {
	u.t.Helper()
	ran := u.sync(flags...)
	ran.Want(u.t, max(ran.Code, 1), text)
}

func (u *storedUser) has(want string) {
	u.t.Helper()
	got := strings.Join(slices.Sorted(slices.Values(u.Read())), " ")
	if got != want {
		u.t.Fatalf("the target has %.300s, want %s", got, want)
	}
}
