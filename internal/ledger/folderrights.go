package ledger

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The folders of a ledger have the mode, the group and the ACL of the table's folder. Its files are readable for all who
// get through these folders. So one owner can adjust the ledger, whoever has written its newest file.

const (
	privatePerm    fs.FileMode = 0o700
	sharedFilePerm fs.FileMode = 0o644
)

func (f Folder) isShared() bool { return f.Table.Name != "" }

// wantedRights returns fs.ErrNotExist while the table has no folder.
func (f Folder) wantedRights(ctx context.Context) (fsys.Rights, error) {
	table, err := f.tableRights(ctx)
	return f.rightsBeside(table), err
}

// tableRights returns the rights of the folder that the ledger follows.
func (f Folder) tableRights(ctx context.Context) (fsys.Rights, error) {
	if f.IsForWriters {
		return fsys.RightsOf(ctx, f.FS, path.Dir(f.Dir))
	}
	return fsys.RightsOf(ctx, f.FS, f.Table.Name)
}

// rightsBeside returns the rights that the ledger of a table shall have.
func (f Folder) rightsBeside(table fsys.Rights) fsys.Rights {
	if f.IsForWriters {
		if !table.IsShared() {
			return fsys.Rights{Owner: table.Owner, Group: table.Group, Mode: privatePerm}
		}
		return table.OnlyWriters()
	}
	const listAndEnter = 5
	table.Mode &^= fs.ModeSticky // each writer removes the older files
	return table.Map(func(bits fs.FileMode) fs.FileMode {
		switch {
		case fsys.MayWrite(bits):
			return 7
		case bits&listAndEnter == listAndEnter:
			return listAndEnter
		}
		return 0
	})
}

// makeFolders creates the folder of the ledger, and those down to dir.
func (f Folder) makeFolders(ctx context.Context, dir string) error {
	if _, isStore := fsys.AsObjectStore(f.FS); isStore {
		return nil
	}
	if !f.isShared() {
		return fsys.MkdirAll(ctx, f.FS, dir, privatePerm)
	}
	if err := f.makeRoot(ctx); err != nil {
		return err
	}
	root, err := fsys.RightsOf(ctx, f.FS, f.Dir)
	if errors.Is(err, fsys.ErrUnsupported) {
		return fsys.MkdirAll(ctx, f.FS, dir, fs.ModePerm)
	}
	root.Mode &^= fs.ModeSticky
	below := f.Dir
	for name := range strings.FieldsFuncSeq(strings.TrimPrefix(dir, f.Dir), func(r rune) bool { return r == '/' }) {
		below = path.Join(below, name)
		if err == nil {
			err = f.makeFolder(ctx, below, root)
		}
	}
	return err
}

func (f Folder) makeRoot(ctx context.Context) error {
	if exists, err := f.Exists(ctx); exists || err != nil {
		return err
	}
	if err := fsys.MkdirAllShared(ctx, f.FS, path.Dir(f.Dir), fs.ModePerm); err != nil {
		return err
	}
	want, err := f.wantedRights(ctx)
	if err == nil {
		return f.makeFolder(ctx, f.Dir, want)
	}
	if !errors.Is(err, fs.ErrNotExist) && !IsLasting(err) {
		return err
	}
	return fsys.MkdirShared(ctx, f.FS, f.Dir, fs.ModePerm) // as the folder of the table will be made
}

func (f Folder) makeFolder(ctx context.Context, dir string, want fsys.Rights) error {
	return fsys.MkdirWith(ctx, f.FS, dir, want.Mode.Perm(), func(has fsys.Rights) fsys.Rights {
		if has.Owner != want.Owner {
			f.handOver(ctx, dir, want.Owner)
		}
		return want
	})
}

// handOver lets the owner of the table adjust a folder that a superuser has made.
func (f Folder) handOver(ctx context.Context, dir, owner string) {
	_ = fsys.SetOwner(ctx, f.FS, dir, owner, "") // only a superuser may do that
}

// createFile creates a whole file, or returns fs.ErrExist. isOpen says that new files in its folder have the right mode at once.
// The first result says that too.
func (f Folder) createFile(ctx context.Context, name string, data []byte, isOpen bool) (bool, error) {
	if _, isStore := fsys.AsObjectStore(f.FS); isStore || !f.isShared() {
		return false, fsys.WriteFileOnce(ctx, f.FS, name, data, 0o600)
	}
	err := fsys.WriteAndRename(ctx, f.FS, name, data, sharedFilePerm, func(ctx context.Context, from, to string) (err error) {
		if !isOpen {
			isOpen, err = f.openFile(ctx, from)
		}
		if errors.Is(err, fsys.ErrUnavailable) || errors.Is(err, fsys.ErrOutcomeUnknown) {
			return err // after another error, the file system has no modes
		}
		return f.FS.RenameNoReplace(ctx, from, to)
	})
	return isOpen, err
}

// openFile undoes the umask. wasOpen says that there was nothing to undo.
func (f Folder) openFile(ctx context.Context, name string) (wasOpen bool, _ error) {
	if has, err := fsys.RightsOf(ctx, f.FS, name); err == nil && has.Mode == sharedFilePerm && len(has.Named) == 0 {
		return true, nil
	}
	return false, fsys.SetRights(ctx, f.FS, name, fsys.Rights{Mode: sharedFilePerm})
}

// Adjustment is the result of FollowTable.
type Adjustment struct {
	// HasTable is false while the table has no folder.
	HasTable bool
	// Command is set if users without access to the table can use the ledger, and only another account can end that.
	Command string
}

// FollowTable gives an existing ledger the rights that its table has now, as far as the account owns the ledger. It reports
// no error, because the next read or write does.
func (f Folder) FollowTable(ctx context.Context) Adjustment {
	var table, has fsys.Rights
	var err, ownErr error
	parallel.Do(func() { table, err = f.tableRights(ctx) }, func() { has, ownErr = fsys.RightsOf(ctx, f.FS, f.Dir) })
	if err != nil {
		return Adjustment{HasTable: !errors.Is(err, fs.ErrNotExist)}
	}
	done, want := Adjustment{HasTable: true}, f.rightsBeside(table)
	if ownErr != nil || has.Equal(want.For(has.Owner, has.Group)) {
		return done
	}
	unfinished := want
	unfinished.Mode |= fs.ModeSticky // after a kill the rights still differ, so the next run goes on
	if f.lacksOnlyRefusedACL(ctx, has, unfinished) {
		return done
	}
	if err := fsys.Grant(ctx, f.FS, f.Dir, unfinished); err != nil {
		const othersEnter = 0o011 // Sentry shows the mode 771 for each folder of a database
		if errors.Is(err, fs.ErrPermission) && has.Mode&^want.Mode&^(table.Mode&othersEnter)&0o077 != 0 {
			done.Command = f.commandFor(want, has)
		}
		return done
	}
	now, err := fsys.RightsOf(ctx, f.FS, f.Dir)
	if err == nil && now.Equal(has) && has.Mode&fs.ModeSticky == 0 { // an authorizer shows its own rights, whatever is set
		return done
	}
	f.grantTree(ctx, f.Dir, want)
	return done
}

// lacksOnlyRefusedACL reports whether the ledger has all rights that it can get on a file system without ACLs. It tries to
// set the ACL, because an administrator may have turned them on.
func (f Folder) lacksOnlyRefusedACL(ctx context.Context, has, unfinished fsys.Rights) bool {
	withACL := unfinished.For(has.Owner, has.Group)
	if len(has.Named) > 0 || has.Mode != withACL.Mode&^fs.ModeSticky {
		return false
	}
	if has.Group != unfinished.Group && fsys.SetOwner(ctx, f.FS, f.Dir, "", unfinished.Group) == nil {
		return false
	}
	return fsys.SetRights(ctx, f.FS, f.Dir, withACL) != nil
}

// grantTree skips what belongs to other users, and follows no link.
func (f Folder) grantTree(ctx context.Context, dir string, want fsys.Rights) {
	entries, err := f.FS.List(ctx, dir)
	if err != nil {
		return
	}
	for _, e := range entries {
		name := path.Join(dir, e.Name)
		if !e.Dir {
			_, _ = f.openFile(ctx, name) // see above
		} else if fsys.Grant(ctx, f.FS, name, want) == nil {
			f.grantTree(ctx, name, want)
		}
	}
	if has, err := fsys.RightsOf(ctx, f.FS, dir); err == nil && has.Owner != want.Owner {
		f.handOver(ctx, dir, want.Owner)
	}
	_ = fsys.Grant(ctx, f.FS, dir, want) // the next run tries again
}

// Command returns the line for a shell that applies a tool such as chmod to the whole ledger.
func (f Folder) Command(tool string, arguments ...string) string {
	words, dir := []string{tool, "-R"}, f.Dir
	if f.Table.Scheme != "file" {
		words = []string{"hdfs", "dfs", "-" + tool, "-R"}
		dir = f.Location()
	}
	for _, word := range append(arguments, dir) {
		words = append(words, remedy.ShellWord(word))
	}
	return strings.Join(words, " ")
}

// Location returns the folder of the ledger with its file system.
func (f Folder) Location() string {
	at := f.Table
	at.Name = f.Dir
	return at.String()
}

// commandFor returns the line for a shell that does what FollowTable would.
func (f Folder) commandFor(want, has fsys.Rights) string {
	var commands, entries []string
	if has.Group != want.Group {
		commands = append(commands, f.Command("chgrp", want.Group))
	}
	commands = append(commands, f.Command("chmod", fmt.Sprintf("%03o", want.Mode.Perm())))
	for _, n := range want.For(has.Owner, want.Group).Named {
		kind := "user"
		if n.IsGroup {
			kind = "group"
		}
		letters := n.Bits.String()
		entries = append(entries, kind+":"+n.Name+":"+letters[len(letters)-3:])
	}
	if len(entries) > 0 {
		commands = append(commands, f.Command("setfacl", "-m", strings.Join(entries, ",")))
	}
	return strings.Join(commands, " && ")
}

// closedError refuses a run that cannot use the existing ledger. Its text has the cause, but no ErrUnusable.
func (f Folder) closedError(ctx context.Context, verb string, cause error) error {
	hint := "the ledger gets the rights of the table. Let this account write the folder " + f.Table.Name +
		", and then let the owner of the ledger run once. Or let this account read and write the ledger and all in it"
	want, wantErr := f.wantedRights(ctx)
	has, hasErr := fsys.RightsOf(ctx, f.FS, f.Dir)
	if wantErr == nil && hasErr == nil && !has.Equal(want.For(has.Owner, has.Group)) {
		hint = fmt.Sprintf("the next run of its owner, user %s, gives it the rights of the table. That user or a superuser can also call: %s",
			has.Owner, f.commandFor(want, has))
	}
	return fault.Fatal(plugins.ReasonPermission, hint,
		"this account cannot %s the ledger %s, without which a run could load rows twice: %v", verb, f.Location(), cause)
}
