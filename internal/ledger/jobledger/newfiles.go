package jobledger

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/checksum"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A job with the setting newFiles compares the listing of its source with the list of loaded files in the ledger.

// noLedgerForFiles refuses a target without a ledger. With a state folder in its place, a fresh machine would load all files
// again. why may be nil.
func noLedgerForFiles(why error) error {
	text := "the target has no ledger that could list the loaded files"
	if why != nil {
		text += ": " + why.Error()
	}
	return fault.Fatal(plugins.ReasonConfig, "load a table or a folder; docs/guide/16-guarantees.md says which targets have a ledger, and what they need", "%s", text)
}

func fileOf(f filesource.File) ledger.File {
	return ledger.File{Path: f.Path(), Size: f.Size, ModTime: f.ModTime}
}

// ChooseNewFiles finds the files of a listing that the run must read. Outside of a run Options.Root is zero, and the ledger
// then stays as it is.
func ChooseNewFiles(ctx context.Context, o Options, source filesource.Chooser, listed *filesource.FileList) (chosen *job.NewFiles, warnings []plugins.Finding, _ error) {
	in := &inbox{Chooser: source, listed: listed, readers: min(max(o.Spec.Setting.Channel, 1), maxReaders), contents: map[ledger.File]checksum.Content{}}
	err := With(ctx, o, func(t *Target) error {
		replacesPart, err := t.replacesPartOfInbox()
		if err != nil {
			return err
		}
		return ledger.UntilStored(func() (err error) {
			if err := t.announceDay(ctx); err != nil {
				return err
			}
			c := &fileChoice{Target: t, inbox: in, list: t.Ledger().LoadedFiles(), twins: map[ledger.File]string{}, plan: &job.NewFiles{ReplacesPart: replacesPart}}
			err = c.choose(ctx)
			chosen, warnings = c.plan, c.warnings
			return err
		})
	})
	if chosen == nil && err == nil {
		err = noLedgerForFiles(nil)
	}
	return chosen, warnings, err
}

// replacesPartOfInbox refuses a job that would remove the rows of files that it does not read again.
func (t *Target) replacesPartOfInbox() (bool, error) {
	info := plugins.TargetInfoOf(t.writer)
	switch removal := info.Removal; {
	case info.Sync.IsOn:
	case !ledger.RemovesRecentRows(removal):
		return false, nil
	case removal.Extent == plugins.RemovesAll && t.NamesPart() && !t.FollowsClock:
		return true, nil
	}
	return false, fault.Fatal(plugins.ReasonConfig,
		remedy.Hint("choose %s or %s. To replace one day, give each key of --partition a value", remedy.Append, remedy.Upsert),
		"the job reads only new files, but would remove the rows of the earlier ones")
}

// sortedFiles has the files of a listing by what the ledger knows of them.
type sortedFiles struct {
	unknown, loaded []ledger.File
	// changed have the path of a loaded file. moved have its name, size and time, and the listing lacks that file.
	changed, moved []ledger.File
	// resembling seem to be loaded files under other names, but the list lacks the whole content of those.
	resembling []ledger.File
	// isListed has the PathKey of each file.
	isListed map[string]bool
}

func sortFiles(ctx context.Context, list ledger.LoadedFiles, listed *filesource.FileList) (s sortedFiles, _ error) {
	s.isListed = map[string]bool{}
	var others []ledger.File
	for found := range listed.All() {
		f := fileOf(found)
		s.isListed[f.PathKey()] = true
		isLoaded, hasChanged, err := list.Find(ctx, f)
		switch {
		case err != nil:
			return s, err
		case f.Size == 0: // its sender may have just created it
		case hasChanged:
			s.changed = append(s.changed, f)
		case isLoaded:
			s.loaded = append(s.loaded, f)
		default:
			others = append(others, f)
		}
	}
	for _, f := range others {
		twin, err := list.FindTwin(ctx, f)
		switch {
		case err != nil:
			return s, err
		case twin != "" && !s.isListed[twin]:
			s.moved = append(s.moved, f)
		default:
			s.unknown = append(s.unknown, f)
		}
	}
	return s, nil
}

// fileChoice is one try to choose the files of a run.
type fileChoice struct {
	*Target
	sortedFiles
	inbox *inbox
	list  ledger.LoadedFiles
	head  *ledger.Head
	// note is what the list knows about the part that this run loads. newest is the last day that has taken new files.
	note   ledger.PartNote
	newest ledger.NewestDay
	// again has the files of the own part that the run reads once more.
	again []ledger.File
	// waiting has the files that are left to a later run.
	waiting []ledger.File
	// skipped has the files that this run has found to be loaded ones. copies counts those that lie beside their twins.
	skipped []job.NamedFile
	copies  int
	// twins has the path of a file with the same content, for some new files.
	twins map[ledger.File]string

	plan     *job.NewFiles
	warnings []plugins.Finding
}

func (c *fileChoice) choose(ctx context.Context) (err error) {
	if err := c.readLedger(ctx); err != nil {
		return err
	}
	if c.sortedFiles, err = sortFiles(ctx, c.list, c.inbox.listed); err != nil {
		return err
	}
	steps := []func(context.Context) error{c.leaveWaiting, c.readOldFiles, c.skipTwins,
		c.save, // a refusal must not leave a touched file to the setting that answers it
		c.skipDoubts, c.findRolledBack, c.findForgotten, c.findReplaced, c.findEmptied,
		c.leaveToNewestDay, c.compareNewFiles, c.skipSecondCopies, c.loadOrRefuseDoubts}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	paths := filesource.FileSet{}
	c.plan.Contents = map[string]checksum.Content{}
	for _, f := range slices.Concat(c.unknown, c.again) {
		paths.Add(f.Path)
		if content := c.inbox.contents[f]; content.Head != "" {
			c.plan.Contents[contentKey(f)] = content
		}
	}
	c.plan.New, c.plan.Loaded = len(c.unknown)+len(c.again), len(c.loaded)+c.copies
	c.plan.IsNew = paths.Has
	c.plan.ReadsAgain = len(c.again) > 0
	c.reportTwins(paths.Has)
	return c.save(ctx)
}

// contentKey is the key in job.NewFiles.Contents. It differs if the file has changed between the choice and the splits.
func contentKey(f ledger.File) string { return ledger.Digest(f.Path, fmt.Sprint(f.Size, f.ModTime)) }

// save stores the changes of the list, but only in a run.
func (c *fileChoice) save(ctx context.Context) error {
	if c.Root.FS == nil {
		return nil
	}
	return c.list.Save(ctx)
}

func (c *fileChoice) readLedger(ctx context.Context) (err error) {
	if c.head, err = c.Read(ctx); err != nil {
		return err
	}
	if c.plan.Seen, err = c.list.LastNumber(ctx); err != nil { // first, because a load stores it last
		return err
	}
	if c.plan.IsFirst, err = c.list.IsEmpty(ctx); err != nil {
		return err
	}
	if c.note, err = c.noteOfPart(ctx, c.list, c.head); err != nil {
		return err
	}
	c.newest, err = c.list.NewestDayOf(ctx, c.jobDigests().Reads)
	return err
}

func eachFile(ctx context.Context, files []ledger.File, do func(context.Context, ledger.File) error) error {
	for _, f := range files {
		if err := do(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

func namesOf(files []ledger.File) string {
	const shown = 5
	var names []string
	for _, f := range files[:min(len(files), shown)] {
		names = append(names, f.Path)
	}
	if len(files) > shown {
		names = append(names, fmt.Sprintf("and %d more", len(files)-shown))
	}
	return strings.Join(names, ", ")
}
