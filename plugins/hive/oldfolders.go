package hive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// DROP and RENAME leave the folders of an external table where they are. A new table or partition would show their files.
//
//	the folder                              the run
//	is that of another table                chooses another one for a new table, unless the job names it. Else it is refused
//	is that of another partition            is refused
//	has files of an unfinished commit       goes on, because that commit would add the partition too
//	has other files                         replaces them if it overwrites. Else it is refused
//
// Only a person knows whether files without a table are still wanted, so an append neither shows nor moves them.

// freeFolder returns the usual folder of a new table. If another table uses that, it adds -2, -3 and so on, which no name
// of a table can have.
func (w *writer) freeFolder(ctx context.Context, client *metastore.Client, d *definition, usual string) (string, error) {
	folder := usual
	for number := 2; ; number++ {
		user, err := w.findTableAt(ctx, client, folder)
		if user == "" || err != nil {
			return folder, err
		}
		if folder == usual {
			d.report(plugins.Warn, "location", "", "%s gets another folder than %s, which %s uses", w.fullName(), usual, user)
		}
		folder = fmt.Sprint(usual, "-", number)
	}
}

// findTableAt names another table that uses a folder; "" if there is none. A folder without files is worth only a search
// in the job's database.
func (w *writer) findTableAt(ctx context.Context, client *metastore.Client, folder string) (string, error) {
	exists, isFilled, err := w.folderAt(folder).Look(ctx, folder)
	if !exists || err != nil {
		return "", err
	}
	tables, err := w.neighbors(ctx, client, isFilled)
	return findTableIn(tables, folder), err
}

// checkFolderOfNewTable refuses to create a table that would show, or replace, the rows of another one.
func (w *writer) checkFolderOfNewTable(ctx context.Context) error {
	d := w.planned
	if !d.IsNew || d.IsStaged {
		return nil
	}
	return w.withMetastore(func(client *metastore.Client) error {
		if isMissing, err := w.isMissing(ctx, client); !isMissing || err != nil {
			return err
		}
		user, err := w.findTableAt(ctx, client, d.Location)
		if err != nil {
			return err
		}
		if user != "" {
			return w.fatalWith(plugins.ReasonExists, remedy.JobHint("choose another folder with %s", remedy.Writer("location", "PATH")),
				"it would be created in %s, which %s uses", d.Location, user)
		}
		if len(d.Keys) > 0 { // each new partition is checked by itself
			w.warnOfOldPartitions(ctx)
			return nil
		}
		if w.config.mode == filetarget.Overwrite {
			return nil
		}
		old, err := w.folder.FindOldFiles(ctx, d.Location)
		if len(old) == 0 || err != nil {
			return err
		}
		if w.config.Location != "" && !old.HasAnyOfWeft() {
			w.setup.Log.Warn("the new table also shows the files that its location has", "table", w.fullName(), "files", describeFiles(old))
			return nil
		}
		return w.oldFilesError("it", d.Location, old, remedy.Hint("create the table with the DDL that %s prints", remedy.Command("plan")))
	})
}

// warnOfOldPartitions says that a new table lacks the partitions which a dropped one has left in its folder. It ignores
// errors, because the run needs only the folders of its own partitions.
func (w *writer) warnOfOldPartitions(ctx context.Context) {
	d := w.planned
	all, _ := w.folder.FindOldFiles(ctx, d.Location)
	if !all.HasAnyOfWeft() || w.folder.Versioned {
		return
	}
	if !d.isDynamic() {
		own, _ := w.folder.FindOldFiles(ctx, w.locationOf(d.staticName(), nil))
		if len(own) == len(all) {
			return
		}
	}
	w.setup.Log.Warn("the table is created anew, and gets only the partitions of this run. Its folder has the files of a dropped table",
		"table", w.fullName(), "hint", "if the old partitions have the same columns, this adds them in Hive: MSCK REPAIR TABLE "+w.quotedName())
}

// checkFoldersOfNewPartitions refuses to add a partition that would show old rows, or change those of another partition.
// It returns the partitions that it has found without a folder. A switch gives each partition a new folder.
func (w *writer) checkFoldersOfNewPartitions(ctx context.Context, names []string) (isMissing map[string]bool, err error) {
	if w.folder.Versioned || len(w.planned.Keys) == 0 {
		return nil, nil
	}
	isMissing, found := map[string]bool{}, map[string]filetarget.OldFiles{}
	for _, name := range names {
		folder := w.locationOf(name, nil)
		if w.folder.IsMissing(ctx, folder) {
			isMissing[name] = true
			continue
		}
		if found[name], err = w.folder.FindOldFiles(ctx, folder); err != nil {
			return nil, err
		}
	}
	return isMissing, w.checkOldFolders(ctx, found)
}

// checkOldFolders checks the new partitions whose folders exist. found has their files by the names of the partitions.
func (w *writer) checkOldFolders(ctx context.Context, found map[string]filetarget.OldFiles) error {
	if len(found) == 0 {
		return nil
	}
	// Another commit may be under way. It renames its files, adds the partition, and then ends its entry in the ledger.
	// So the opposite order of ledger and metastore finds it in one of them.
	commits, err := w.unfinishedCommits(ctx)
	if err != nil {
		return err
	}
	return w.withMetastore(func(client *metastore.Client) error {
		t, stored, err := w.tableOrPlanned(ctx, client)
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(found)) {
			if stored[name] != nil {
				continue
			}
			old := found[name]
			for _, commit := range commits {
				old = old.Without(commit.Run, commit.Planned)
			}
			if err := w.checkNewPartition(ctx, client, t, stored, name, old); err != nil {
				return err
			}
		}
		return nil
	})
}

// unfinishedCommits returns the loads of the table's ledger whose commit has begun.
func (w *writer) unfinishedCommits(ctx context.Context) ([]ledger.Load, error) {
	home, err := w.LedgerHome(ctx)
	var head *ledger.Head
	if home != nil && err == nil {
		head, err = ledger.Ledger{Store: home.Store, Table: home.Table}.Read(ctx)
	}
	if errors.Is(err, ledger.ErrUnusable) {
		return nil, nil
	}
	if head == nil {
		return nil, err
	}
	return slices.DeleteFunc(head.Loads, func(l ledger.Load) bool { return l.State != ledger.Committing }), nil
}

// tableOrPlanned returns the table with its partitions, or else the table that the run is going to create.
func (w *writer) tableOrPlanned(ctx context.Context, client *metastore.Client) (*metastore.Table, map[string]*metastore.Partition, error) {
	t, err := client.Table(ctx, w.database, w.name)
	if errors.Is(err, metastore.ErrNotFound) && w.planned.IsNew {
		return w.newTable(w.planned), nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	stored, err := allPartitions(ctx, client, t)
	return t, stored, err
}

func (w *writer) checkNewPartition(ctx context.Context, client *metastore.Client, t *metastore.Table,
	stored map[string]*metastore.Partition, name string, old filetarget.OldFiles) error {
	folder := w.locationOf(name, nil)
	user, err := w.findUserOf(ctx, client, t, stored, name, old)
	add := "ALTER TABLE " + w.quotedName() + " ADD PARTITION (" + partitionSpec(t.PartitionKeys, name) + ")"
	switch {
	case err != nil:
		return err
	case user != "" && stored == nil:
		return w.fatalWith(plugins.ReasonExists, remedy.JobHint("choose another folder for the table with %s", remedy.Writer("location", "PATH")),
			"its new partition %s would get the folder %s, which %s uses", name, folder, user)
	case user != "":
		other := fmt.Sprint(w.planned.Location, "/_", time.Now().Unix(), "/", name) // MSCK REPAIR skips hidden folders
		return w.fatalWith(plugins.ReasonExists, remedy.Hint("give it another folder in Hive: %s", remedy.SQL(add+" LOCATION "+quoteText(other))),
			"its new partition %s would get the folder %s, which %s uses", name, folder, user)
	case len(old) == 0, w.config.mode == filetarget.Overwrite:
		return nil
	}
	keep := remedy.Hint("run in Hive: %s", remedy.SQL(add))
	if stored == nil {
		keep = remedy.Hint("create the table with the DDL that %s prints, and %s", remedy.Command("plan"), keep)
	}
	return w.oldFilesError("its new partition "+name, folder, old, keep)
}

// findUserOf names a partition or a table that has its rows in the folder of a new partition; "" if there is none.
func (w *writer) findUserOf(ctx context.Context, client *metastore.Client, t *metastore.Table,
	stored map[string]*metastore.Partition, name string, old filetarget.OldFiles) (string, error) {
	folder := w.locationOf(name, nil)
	for _, other := range slices.Sorted(maps.Keys(stored)) {
		if liesIn(stored[other].Storage.Location, folder) {
			return "partition " + other, nil
		}
	}
	// Files from before the table were written for another one. SET LOCATION moves a table without its partitions.
	oldest, newest := old.Span()
	areOlder := len(old) > 0 && (stored == nil || oldest.Unix() <= t.Created())
	tables, err := w.neighbors(ctx, client, areOlder)
	if user := findTableIn(tables, folder); user != "" || err != nil {
		return user, err
	}
	for _, n := range tables {
		mayOwnFiles := areOlder && !n.created.After(newest) && n.resembles(t)
		if !slices.Equal(n.keys, namesOf(t.PartitionKeys)) || !mayOwnFiles && !liesIn(n.folder, w.planned.Location) {
			continue
		}
		p, err := client.Partition(ctx, n.database, n.name, metastore.ValuesOf(name)...)
		if err != nil && !metastore.IsUnseen(err) {
			return "", err
		}
		if p != nil && liesIn(p.Storage.Location, folder) {
			return "table " + n.String(), nil
		}
	}
	return "", nil
}

// oldFilesError refuses files that belong to no table. keep says how Hive can be made to show them.
func (w *writer) oldFilesError(who, folder string, old filetarget.OldFiles, keep plugins.Advice) error {
	if w.config.mode != filetarget.Append {
		keep = remedy.Hint("%s, and %s with %s", keep, remedy.Repeat, remedy.Append)
	}
	hint := remedy.Hint("if this run loads their rows again, or they are not wanted, move that folder away. To keep them beside the new rows, %s", keep)
	return w.fatalWith(plugins.ReasonExists, hint,
		"%s would show old files, as DROP leaves them behind: %s has %s", who, folder, describeFiles(old))
}

func describeFiles(old filetarget.OldFiles) string {
	const named = 3
	var names []string
	for _, f := range old[:min(named, len(old))] {
		names = append(names, f.Name)
	}
	if len(old) > named {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), len(old)-named)
	}
	return strings.Join(names, ", ")
}

// partitionSpec returns the HiveQL for the name of a partition: `dt`='2026-03-01'.
func partitionSpec(keys []metastore.Column, name string) string {
	var terms []string
	for i, value := range metastore.ValuesOf(name) {
		terms = append(terms, quoteName(keys[i].Name)+"="+quoteText(value))
	}
	return strings.Join(terms, ", ")
}
