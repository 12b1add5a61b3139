package filetarget

import (
	"cmp"
	"context"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger of a folder is beside it. There it outlasts the removal of the folder, and a pattern such as dir/* does not
// match it. It is inside if its creator cannot use that place; see ledgerplace.go. The folders of partitions and days share
// the ledger of their table:
//
//	/data/orders/dt=2026-03-01/        the target
//	/data/2026-03-01/orders/           or this one
//	/data/.weft-ledger-orders/         its ledger
//	/data/orders/.weft-ledger@table/   or this one

const (
	ledgerPrefix = runFolderPrefix + "ledger-"
	// innerLedgerName cannot be the folder of a run, because no run id has an @.
	innerLedgerName = runFolderPrefix + "ledger@table"
)

// partitionFolders matches the end of a path that names a partition or a day.
var partitionFolders = lazyregexp.New(`(/[^/]+=[^/]*|/(19|20|21)\d\d([-_.T]?\d\d){0,5}(/\d\d?){0,4})+$`)

var hasYear, digits = lazyregexp.New(`[/=](19|20|21)\d\d`), lazyregexp.New(`\d+`)

var _ ledger.Keeper = (*Target)(nil)

// LedgerHome implements ledger.Keeper. Single files and file servers have no ledger, because others take their files away.
func (t *Target) LedgerHome(ctx context.Context) (*ledger.Home, error) {
	if err := t.openFS(ctx); err != nil || t.Single.Name != "" || t.isFileServer() {
		return nil, err
	}
	table, allParts := t.foldersOfTable()
	place := t.ledgerPlaceOf(table, table != t.at.Name)
	if allParts != table {
		place.beside.Dir = path.Join(allParts, ledgerPrefix+path.Base(table))
		place.beside.IsFlat = true
		place.inside = nil // the folder of one day cannot hold the ledger of all
	}
	home := t.ledgerHome(place, allParts)
	home.IsPlainFolder = true
	home.Part = strings.TrimPrefix(strings.TrimPrefix(t.at.Name, allParts), "/")
	if t.Scope != "" || t.ScopeExtension != "" {
		home.Part = path.Join(home.Part, t.Scope+"*"+t.ScopeExtension)
	}
	return home, nil
}

// foldersOfTable returns the folder that has the name of the table, and the one that holds all its partitions or days.
func (t *Target) foldersOfTable() (table, allParts string) {
	table = cmp.Or(partitionFolders().ReplaceAllString(t.at.Name, ""), t.at.Name)
	parent := path.Dir(table)
	if aboveDays := partitionFolders().ReplaceAllString(parent, ""); aboveDays != parent && aboveDays != "" {
		return table, aboveDays
	}
	return table, table
}

// TableRecord implements abilities.TableRecorder for the folder of a day. That is new each night, so its own record cannot show
// that the ledger has lost the earlier days.
func (t *Target) TableRecord(ctx context.Context) (plugins.SyncTarget, error) {
	if err := t.openFS(ctx); err != nil || t.Single.Name != "" || t.isFileServer() {
		return nil, err
	}
	_, allParts := t.foldersOfTable()
	part := strings.TrimPrefix(t.at.Name, allParts)
	if !hasYear().MatchString(part) {
		return nil, nil
	}
	days := t.WithRecordOf("days " + digits().ReplaceAllString(part, ""))
	days.fs, days.store, days.at = t.fs, t.store, t.at
	days.at.Name = allParts
	days.RecordsAreFiles = true // the pattern table/*/* would match a file in a folder

	return days, nil
}

// TableKind says what the folder of a Table holds.
type TableKind int

// The kinds of tables.
const (
	// TableOfFiles has no partitions.
	TableOfFiles TableKind = iota
	TableOfPartitions
	// TableElsewhere has no folder that weft may write. The location only gives its ledger a place and a name.
	TableElsewhere
)

// LedgerOf returns the ledger of the whole table. The caller sets the part.
func (t Table) LedgerOf(ctx context.Context, kind TableKind) (*ledger.Home, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	place := t.ledgerPlaceOf(t.at.Name, kind == TableOfPartitions)
	if kind == TableElsewhere {
		place.beside.IsForWriters = true
		place.inside = nil
	}
	return t.ledgerHome(place, t.at.Name), nil
}

// ledgerPlaceOf returns the two places that the ledger of a table can have. The files of a flat ledger are as deep as the
// folders of partitions, which a pattern for rows does not end at.
func (t *Target) ledgerPlaceOf(table string, hasPartitions bool) *ledgerPlace {
	beside := ledger.Folder{FS: t.fs, Dir: path.Join(path.Dir(table), ledgerPrefix+path.Base(table)), Table: t.at, Classify: filesource.Classed}
	beside.Table.Name = table
	inside := beside
	inside.Dir = path.Join(table, innerLedgerName)
	return &ledgerPlace{beside: &ledger.TableFolder{Folder: beside, IsFlat: hasPartitions}, inside: &ledger.TableFolder{Folder: inside}, log: t.Log}
}

// ledgerHome returns the ledger of a table. The folder allParts holds all its partitions or days.
func (t *Target) ledgerHome(place *ledgerPlace, allParts string) *ledger.Home {
	return &ledger.Home{Store: place, TryWrite: place.tryWrite, IsRemoved: func(ctx context.Context) (bool, error) {
		exists, err := fsys.Exists(ctx, t.fs, allParts)
		return !exists, filesource.Classed("look at target", err)
	}}
}
