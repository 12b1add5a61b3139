package ledger

import (
	"context"
	"errors"
	"io/fs"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

const tableDir, ledgerDir = "/db/t", "/db/.weft-ledger-t"

// ownedFS adds rights to a file system in memory. The caller is bob, and belongs only to the group etl.
type ownedFS struct {
	fsys.FS
	rights map[string]fsys.Rights
	// lacksACLs refuses named entries, as Hadoop 2 does by default. ignoresChanges shows the same rights after each change.
	lacksACLs, ignoresChanges bool
	changes, listings         int
}

func newOwnedLedger(t *testing.T, table, ledger fsys.Rights) (*ownedFS, Folder) {
	files := &ownedFS{FS: mem.New(mem.Options{}), rights: map[string]fsys.Rights{tableDir: table, ledgerDir: ledger, ledgerDir + "/head": ledger}}
	must(t, fsys.MkdirAll(t.Context(), files.FS, ledgerDir+"/head", fs.ModePerm))
	return files, Folder{FS: files, Dir: ledgerDir, Table: fsys.Path{Name: tableDir}}
}

func (f *ownedFS) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	f.listings++
	return f.FS.List(ctx, dir)
}

func (f *ownedFS) Rights(_ context.Context, name string) (fsys.Rights, error) {
	return f.rights[name], nil
}

func (f *ownedFS) SetOwner(_ context.Context, name, owner, group string) error {
	f.changes++
	r := f.rights[name]
	if r.Owner != "bob" || owner != "" || group != "etl" {
		return fs.ErrPermission
	}
	r.Group = group
	f.rights[name] = r
	return nil
}

func (f *ownedFS) SetRights(_ context.Context, name string, want fsys.Rights) error {
	f.changes++
	r := f.rights[name]
	switch {
	case f.ignoresChanges:
		return nil
	case r.Owner != "bob":
		return fs.ErrPermission
	case f.lacksACLs && len(want.Named) > 0:
		return errors.New("the ACL operation has been rejected")
	}
	r.Mode, r.Named = want.Mode, want.Named
	f.rights[name] = r
	return nil
}

func TestLedgerWithoutACLsIsAdjustedOnce(t *testing.T) {
	files, folder := newOwnedLedger(t, fsys.Rights{Owner: "alice", Group: "etl", Mode: 0o770}, fsys.Rights{Owner: "bob", Group: "bob", Mode: 0o755})
	files.lacksACLs = true
	folder.FollowTable(t.Context())
	if got := files.rights[ledgerDir+"/head"]; got.Mode != 0o770 || got.Group != "etl" {
		t.Errorf("the first night leaves the rights %+v", got)
	}
	files.changes, files.listings = 0, 0
	folder.FollowTable(t.Context())
	if files.changes > 1 || files.listings > 0 {
		t.Errorf("the second night tries %d changes, and lists %d folders", files.changes, files.listings)
	}
	files.lacksACLs = false
	folder.FollowTable(t.Context())
	for _, dir := range []string{ledgerDir, ledgerDir + "/head"} {
		if got := files.rights[dir]; got.Mode != 0o770 || len(got.Named) != 1 || got.Named[0].Name != "alice" {
			t.Errorf("with ACLs %s has the rights %+v", dir, got)
		}
	}
}

// Sentry shows the owner hive, the mode 771 and its own ACL for each path of a database.
func TestLedgerUnderSentry(t *testing.T) {
	shown := fsys.Rights{Owner: "hive", Group: "hive", Mode: 0o701, Named: []fsys.NamedRight{{IsGroup: true, Name: "etl", Bits: 7}}}
	for _, mayChange := range []bool{false, true} {
		files, folder := newOwnedLedger(t, shown, shown)
		files.ignoresChanges = mayChange
		if got := folder.FollowTable(t.Context()); got.Command != "" || files.listings > 0 {
			t.Errorf("may change %t: the advice is %q, after %d listings", mayChange, got.Command, files.listings)
		}
	}
}

func TestLedgerThatIsMoreOpenThanItsTableIsReported(t *testing.T) {
	for table, ledger := range map[fs.FileMode]fs.FileMode{0o770: 0o771, 0o771: 0o775} {
		_, folder := newOwnedLedger(t, fsys.Rights{Owner: "hive", Group: "etl", Mode: table}, fsys.Rights{Owner: "hive", Group: "etl", Mode: ledger})
		if folder.FollowTable(t.Context()).Command == "" {
			t.Errorf("no advice for a ledger with %o beside a table with %o", ledger, table)
		}
	}
}
