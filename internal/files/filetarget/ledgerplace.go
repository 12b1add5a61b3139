package filetarget

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// ledgerPlace is the ledger.Store of a table. Users with different rights must find the same ledger. So each of them looks
// beside the table and inside it, and only the one who creates the ledger chooses.
type ledgerPlace struct {
	// inside may be nil.
	beside, inside *ledger.TableFolder
	log            *slog.Logger

	// found is the one that exists; nil if there is none, or before find.
	found    *ledger.TableFolder
	adjusted ledger.Adjustment
	// isPlanted says that a stranger has taken the place beside the table.
	isPlanted bool
	// hasTriedStore says that warnOfStore has been called.
	hasTriedStore bool
}

// Place implements ledger.Store.
func (p *ledgerPlace) Place() string { return cmp.Or(p.found, p.beside).Place() }

// Get implements ledger.Store. It returns ledger.ErrUnusable if there is no ledger, and this account cannot create one.
func (p *ledgerPlace) Get(ctx context.Context, name string) (string, int64, error) {
	entries, err := p.find(ctx)
	if err != nil {
		return "", 0, err
	}
	if p.found == nil {
		_, err := p.freePlaces(ctx)
		return "", 0, err
	}
	return p.found.GetListed(ctx, name, entries)
}

// Put implements ledger.Store.
func (p *ledgerPlace) Put(ctx context.Context, name, text string, revision int64) error {
	if _, err := p.find(ctx); err != nil {
		return err
	}
	if p.found == nil && revision > 0 {
		return ledger.ErrChanged
	}
	if p.found == nil {
		return p.create(ctx, name, text)
	}
	if !p.adjusted.HasTable { // the run may have created it by now
		p.adjusted = p.found.FollowTable(ctx)
	}
	p.warnOfStore(ctx)
	err := p.found.Put(ctx, name, text, revision)
	if err == nil && p.adjusted.Command != "" && p.log != nil {
		p.log.Warn("the ledger "+p.found.Location()+" is open to more users than its table", "subject", "writer",
			"hint", "the next run of its owner changes that. That user or a superuser can also call: "+p.adjusted.Command)
		p.adjusted.Command = ""
	}
	return err
}

// find sets p.found, and gives that ledger the rights of its table. If it has listed the ledger, it returns the entries.
func (p *ledgerPlace) find(ctx context.Context) (entries []fsys.Info, _ error) {
	if p.found != nil {
		return nil, nil
	}
	var isInside, isBeside, isParentOpen bool
	var inside, beside []fsys.Info
	var parentOwner string
	var insideErr, besideErr, err error
	p.isPlanted = false
	parallel.Do(
		func() { isInside, inside, insideErr = p.look(ctx, p.inside) },
		func() { isBeside, beside, besideErr = p.look(ctx, p.beside) },
		func() { parentOwner, isParentOpen, err = p.describeParent(ctx) })
	if isParentOpen && insideErr == nil {
		err = p.lookForStranger(ctx, parentOwner, isInside)
	}
	if p.isPlanted {
		isBeside, besideErr = false, nil
	}
	switch err := cmp.Or(insideErr, filesource.Classed("open the ledger", err), besideErr); {
	case err != nil:
		return nil, err
	case isBeside && isInside:
		return nil, fault.Fatal(plugins.ReasonExists,
			"remove the one that does not describe the rows of the table. If both do, remove the first, and repeat none of its run ids",
			"the table has two ledgers, and each lacks the loads of the other: %s and %s", p.beside.Location(), p.inside.Location())
	case isBeside:
		p.found, entries = p.beside, beside
	case isInside:
		p.found, entries = p.inside, inside
	default:
		return nil, nil
	}
	p.adjusted = p.found.FollowTable(ctx)
	return entries, nil
}

// look calls Look for one of the two places. f may be nil.
func (p *ledgerPlace) look(ctx context.Context, f *ledger.TableFolder) (exists bool, entries []fsys.Info, _ error) {
	if f == nil || f == p.beside && p.whyNotBeside() != nil {
		return false, nil, nil
	}
	exists, entries, err := f.Look(ctx)
	return exists, entries, filesource.Classed("open the ledger", err)
}

// whyNotBeside returns nil if the place beside the table counts.
func (p *ledgerPlace) whyNotBeside() error {
	f := p.beside
	switch {
	case f.Table.Name == "/":
		return errors.New("it has no parent folder")
	case p.isPlanted:
		return fmt.Errorf("%s belongs to another user", f.Dir)
	}
	return fsys.CheckOneMount(f.FS, f.Table.Name, f.Dir)
}

// freePlaces returns the places in which this account may create the ledger, the better one first. It returns an error if
// there is none.
func (p *ledgerPlace) freePlaces(ctx context.Context) (places []*ledger.TableFolder, _ error) {
	files := p.beside.FS
	why := p.whyNotBeside()
	if why != nil {
		why = fmt.Errorf("%w: %w", fsys.ErrUnsupported, why)
	} else {
		why = mayWrite(ctx, files, p.beside.Dir)
	}
	if why == nil {
		places = append(places, p.beside)
	} else if !ledger.IsLasting(why) {
		return nil, filesource.Classed("open the ledger", why)
	}
	if p.inside != nil {
		// A missing folder must stay missing until the commit. On an object store, nothing appears by one rename.
		err := fsys.Access(ctx, files, p.inside.Table.Name, fsys.WriteAndEnter)
		if err == nil || errors.Is(err, fsys.ErrUnsupported) && (why != nil || isObjectStore(files)) {
			places = append(places, p.inside)
		} else if !ledger.IsLasting(err) && !errors.Is(err, errNotExist) {
			return nil, filesource.Classed("open the ledger", err)
		}
	}
	if len(places) == 0 {
		return nil, filesource.Classed("open the ledger", fmt.Errorf("%w: %w", ledger.ErrUnusable, why))
	}
	return places, nil
}

func isObjectStore(f fsys.FS) bool {
	_, isStore := fsys.AsObjectStore(f)
	return isStore
}

// create begins the ledger with its first text.
func (p *ledgerPlace) create(ctx context.Context, name, text string) error {
	places, err := p.freePlaces(ctx)
	if len(places) > 1 {
		isSuspect, err := p.wouldBeStranger(ctx)
		if err != nil {
			return filesource.Classed("create the ledger", err)
		}
		if isSuspect {
			places = places[1:]
		}
	}
	for _, f := range places {
		if err = f.CheckStore(ctx); err == nil {
			err = f.Put(ctx, name, text, 0)
		}
		if err == nil {
			return p.keepUnlessSecond(ctx, f)
		}
		if !errors.Is(err, ledger.ErrUnusable) {
			break
		}
	}
	return err
}

// keepUnlessSecond removes a new ledger if a user with other rights has just created one in the other place.
func (p *ledgerPlace) keepUnlessSecond(ctx context.Context, created *ledger.TableFolder) error {
	other := p.beside
	if created == other {
		other = p.inside
	}
	isSecond, _, err := p.look(ctx, other)
	if err != nil {
		return err
	}
	if isSecond {
		return cmp.Or(filesource.Classed("remove a second ledger", created.FS.RemoveAll(ctx, created.Dir)), ledger.ErrChanged)
	}
	p.found = created
	p.hasTriedStore = true
	if created == p.inside && isObjectStore(created.FS) {
		p.warnIfBlind(ctx)
	}
	return nil
}

// warnIfBlind is for an account whose keys reach only the table. It cannot tell whether another one has begun a ledger.
func (p *ledgerPlace) warnIfBlind(ctx context.Context) {
	if _, err := p.beside.FS.List(ctx, p.beside.Dir); errors.Is(err, fs.ErrPermission) && p.log != nil {
		p.log.Warn("this account may not look for a ledger in "+p.beside.Location()+", so it has begun one inside the table", "subject", "writer",
			"hint", "if that ledger exists, let this account use it, and remove "+p.inside.Location())
	}
}

// In a folder such as /tmp, everybody can plant a ledger beside a table. weft carries out the commits in a ledger. So there
// it trusts only one that belongs to the owner of the table or of that folder, or to this account.

// describeParent reports whether everybody may write the parent of the place beside the table.
func (p *ledgerPlace) describeParent(ctx context.Context) (owner string, isOpen bool, _ error) {
	parent, err := fsys.RightsOf(ctx, p.beside.FS, path.Dir(p.beside.Dir))
	return parent.Owner, err == nil && fsys.MayWrite(parent.Mode), ignoreAbsent(err)
}

// ignoreAbsent drops the errors for what is missing, or cannot be asked.
func ignoreAbsent(err error) error {
	if ledger.IsLasting(err) {
		return nil
	}
	return ignoreMissing(err)
}

// lookForStranger is for an open parent. It sets p.isPlanted, and refuses the run if the stranger may have loaded the table.
func (p *ledgerPlace) lookForStranger(ctx context.Context, parentOwner string, isInside bool) error {
	f := p.beside
	found, err := fsys.RightsOf(ctx, f.FS, f.Dir)
	if err != nil || found.Owner == parentOwner {
		return ignoreAbsent(err)
	}
	table, err := fsys.RightsOf(ctx, f.FS, f.Table.Name)
	if ignoreAbsent(err) != nil || table.Owner == found.Owner {
		return ignoreAbsent(err)
	}
	if account, err := p.account(ctx); account == found.Owner || err != nil {
		return err
	}
	p.isPlanted = true
	hint := "if that user loads this table, let a superuser call " + f.Command("chown", table.Owner) + ". Otherwise have the folder removed"
	switch {
	case f.IsForWriters:
		hint = "let all users of the table name one stagingPath that only their group may write, and move the ledger there"
	case isInside || !table.HasOtherWriters():
		return nil
	}
	return fault.Fatal(plugins.ReasonPermission, hint,
		"the ledger %s belongs to user %s, who does not own the table, and everybody could have created it", f.Location(), found.Owner)
}

// wouldBeStranger reports whether other users would not trust a ledger that this account creates beside the table.
func (p *ledgerPlace) wouldBeStranger(ctx context.Context) (bool, error) {
	parentOwner, isOpen, err := p.describeParent(ctx)
	if !isOpen {
		return false, err
	}
	table, err := fsys.RightsOf(ctx, p.beside.FS, p.beside.Table.Name)
	if err != nil {
		return false, ignoreAbsent(err)
	}
	account, err := p.account(ctx)
	return account != table.Owner && account != parentOwner, err
}

// account returns the owner of what this process creates. Only a trial shows the name that a NameNode gives a principal.
func (p *ledgerPlace) account(ctx context.Context) (string, error) {
	files := p.beside.FS
	trial := path.Join(path.Dir(p.beside.Dir), ledgerPrefix+"trial-"+rand.Text())
	if err := files.Mkdir(ctx, trial, 0o700); err != nil {
		return "", err
	}
	own, err := fsys.RightsOf(ctx, files, trial)
	return own.Owner, errors.Join(err, files.Remove(ctx, trial))
}
