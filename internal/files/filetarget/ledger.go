package filetarget

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// The ledger of a folder is beside it, because a pattern such as dir/* also matches hidden names. The folders of partitions
// and days share the ledger of their table:
//
//	/data/orders/dt=2026-03-01/   the target
//	/data/2026-03-01/orders/      or this one
//	/data/.weft-ledger-orders/    its ledger

const ledgerPrefix = runFolderPrefix + "ledger-"

// partitionFolders matches the end of a path that names a partition or a day.
var partitionFolders = lazyregexp.New(`(/[^/]+=[^/]*|/(19|20|21)\d\d([-_.T]?\d\d){0,5}(/\d\d?){0,4})+$`)

var _ ledger.Keeper = (*Target)(nil)

// LedgerHome implements ledger.Keeper. Single files and file servers have no ledger, because others take their files away.
func (t *Target) LedgerHome(ctx context.Context) (*ledger.Home, error) {
	if err := t.openFS(ctx); err != nil || t.Single.Name != "" || t.isFileServer() {
		return nil, err
	}
	table := partitionFolders().ReplaceAllString(t.at.Name, "")
	if table == "" {
		table = t.at.Name
	}
	allParts, parent := table, path.Dir(table)
	if aboveDays := partitionFolders().ReplaceAllString(parent, ""); aboveDays != parent && aboveDays != "" {
		allParts = aboveDays
		table = path.Join(aboveDays, path.Base(table))
	}
	home := t.ledgerBeside(table, allParts)
	home.IsPlainFolder = true
	home.Part = strings.TrimPrefix(strings.TrimPrefix(t.at.Name, allParts), "/")
	if t.Scope != "" || t.ScopeExtension != "" {
		home.Part = path.Join(home.Part, t.Scope+"*"+t.ScopeExtension)
	}
	return home, nil
}

// LedgerHome returns the ledger of the whole table. The caller sets the part.
func (t Table) LedgerHome(ctx context.Context) (*ledger.Home, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	return t.ledgerBeside(t.at.Name, t.at.Name), nil
}

// ledgerBeside returns the ledger of a table. The folder allParts holds all its partitions or days.
func (t *Target) ledgerBeside(table, allParts string) *ledger.Home {
	dir := path.Join(path.Dir(table), ledgerPrefix+path.Base(table))
	store := &ledgerFolder{Folder: ledger.Folder{FS: t.fs, Dir: dir, Perm: dirPerm, Classify: filesource.Classed}, table: table}
	return &ledger.Home{Store: store, IsRemoved: func(ctx context.Context) (bool, error) {
		exists, err := fsys.Exists(ctx, t.fs, allParts)
		return !exists, filesource.Classed("look at target", err)
	}}
}

// ledgerFolder is a ledger.Folder that finds out before its first read whether this account may use it.
type ledgerFolder struct {
	ledger.Folder
	table     string
	isChecked bool
}

// Get implements ledger.Store.
func (f *ledgerFolder) Get(ctx context.Context, name string) (string, int64, error) {
	if !f.isChecked {
		if err := f.check(ctx); err != nil {
			return "", 0, f.Explain("open", err)
		}
		f.isChecked = true
	}
	return f.Folder.Get(ctx, name)
}

func (f *ledgerFolder) check(ctx context.Context) error {
	if f.table == "/" {
		return fmt.Errorf("%w: it has no parent folder", ledger.ErrUnusable)
	}
	if _, isStore := fsys.AsObjectStore(f.FS); isStore {
		return nil
	}
	if err := fsys.CheckOneMount(f.FS, f.table, f.Dir); err != nil {
		return fmt.Errorf("%w: %w", ledger.ErrUnusable, err)
	}
	if err := mayWrite(ctx, f.FS, f.Dir); err != nil {
		return err
	}
	return f.refusePlanted(ctx)
}

// refusePlanted refuses a ledger that another user has made in a folder such as /tmp, where everybody can. weft carries out
// the commits in a ledger, so its authors must be trusted as far as the owner of the target.
func (f *ledgerFolder) refusePlanted(ctx context.Context) error {
	const othersMayWrite = 0o002
	parent, err := f.FS.Stat(ctx, path.Dir(f.Dir))
	if err != nil || parent.Perm&othersMayWrite == 0 {
		return ignoreMissing(err)
	}
	found, err := f.FS.Stat(ctx, f.Dir)
	if err != nil {
		return ignoreMissing(err)
	}
	if table, err := f.FS.Stat(ctx, f.table); err == nil && table.Owner == found.Owner {
		return nil
	}
	trial := path.Join(f.Dir, ".trial-"+rand.Text())
	if err := mkdir(ctx, f.FS, trial); err != nil {
		return err
	}
	own, err := f.FS.Stat(ctx, trial)
	if err := errors.Join(err, f.FS.Remove(ctx, trial)); err != nil || own.Owner == found.Owner {
		return err
	}
	return fmt.Errorf("%w: %s belongs to another user", ledger.ErrUnusable, f.Dir)
}
