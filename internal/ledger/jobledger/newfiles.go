package jobledger

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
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
	return fault.Fatal(plugins.ReasonConfig, "load a table or a folder; docs/reference/ledger.md says which targets have a ledger, and what they need", "%s", text)
}

func fileOf(f filesource.File) ledger.File {
	return ledger.File{Path: f.Path(), Size: f.Size, ModTime: f.ModTime}
}

// ChooseNewFiles finds the files of a listing that the run must read. Outside of a run Options.Root is zero, and the ledger
// then stays as it is.
func ChooseNewFiles(ctx context.Context, o Options, listed *filesource.FileList) (chosen *job.NewFiles, warnings []plugins.Finding, _ error) {
	err := With(ctx, o, func(t *Target) error {
		replacesPart, err := t.replacesPartOfInbox()
		if err != nil {
			return err
		}
		return ledger.UntilStored(func() (err error) {
			if err := t.announceDay(ctx); err != nil {
				return err
			}
			c := &fileChoice{Target: t, list: t.Ledger().LoadedFiles(), plan: &job.NewFiles{ReplacesPart: replacesPart}}
			err = c.choose(ctx, listed)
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
	case removal.Extent == "" || removal.OnlyOld:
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
}

func sortFiles(ctx context.Context, list ledger.LoadedFiles, listed *filesource.FileList) (s sortedFiles, _ error) {
	isListed := map[string]bool{}
	var others []ledger.File
	for found := range listed.All() {
		f := fileOf(found)
		isListed[f.PathKey()] = true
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
		case twin != "" && !isListed[twin]:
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
	list ledger.LoadedFiles
	head *ledger.Head
	// note is what the list knows about the part that this run loads. newest is the last day that has taken new files.
	note   ledger.PartNote
	newest ledger.NewestDay
	// again has the files of the own part that the run reads once more.
	again []ledger.File

	plan     *job.NewFiles
	warnings []plugins.Finding
}

func (c *fileChoice) choose(ctx context.Context, listed *filesource.FileList) (err error) {
	if err := c.readLedger(ctx); err != nil {
		return err
	}
	if c.sortedFiles, err = sortFiles(ctx, c.list, listed); err != nil {
		return err
	}
	steps := []func(context.Context) error{c.skipDoubts, c.findRolledBack, c.findForgotten, c.findReplaced, c.findEmptied,
		c.leaveToNewestDay, c.reloadOrRefuseDoubts}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	paths := filesource.FileSet{}
	for _, f := range slices.Concat(c.unknown, c.again) {
		paths.Add(f.Path)
	}
	c.plan.FileCounts = job.FileCounts{New: len(c.unknown) + len(c.again), Loaded: len(c.loaded)}
	c.plan.IsNew = paths.Has
	c.plan.ReadsAgain = len(c.again) > 0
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

// skipDoubts lets the changed and the moved files count as loaded, if the setting loadedFiles says so.
func (c *fileChoice) skipDoubts(ctx context.Context) error {
	if c.Spec.Setting.LoadedFiles != job.SkipLoadedFiles {
		return nil
	}
	if err := eachFile(ctx, c.moved, c.moveArrival); err != nil {
		return err
	}
	doubtful := slices.Concat(c.changed, c.moved)
	c.loaded, c.changed, c.moved = append(c.loaded, doubtful...), nil, nil
	return eachFile(ctx, doubtful, c.list.Add)
}

// reloadOrRefuseDoubts lets those files count as new, if the setting loadedFiles says so.
func (c *fileChoice) reloadOrRefuseDoubts(ctx context.Context) error {
	doubtful := slices.Concat(c.changed, c.moved)
	if c.Spec.Setting.LoadedFiles != job.ReloadLoadedFiles {
		err := cmp.Or(c.refuseChangedDay(ctx), c.refuseDoubts())
		if plugins.ReasonOf(err) != plugins.ReasonChanged {
			return err
		}
		return question.ChangedFiles.About("", doubtful).Counting(int64(len(doubtful)), 0).Mark(err)
	}
	c.unknown = append(c.unknown, doubtful...)
	return eachFile(ctx, doubtful, c.forgetDay)
}

// moveArrival lets a moved file keep its day.
func (c *fileChoice) moveArrival(ctx context.Context, f ledger.File) error {
	twin, err := c.list.FindTwin(ctx, f)
	if err != nil {
		return err
	}
	arrival, err := c.list.ArrivalOf(ctx, twin)
	if err != nil {
		return err
	}
	return cmp.Or(c.list.SetArrival(ctx, f.PathKey(), arrival), c.list.SetArrival(ctx, twin, ledger.Arrival{}))
}

func eachFile(ctx context.Context, files []ledger.File, do func(context.Context, ledger.File) error) error {
	for _, f := range files {
		if err := do(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// The answers to a doubt about loaded files.
var (
	skipFiles   = remedy.Setting("loadedFiles", job.SkipLoadedFiles)
	reloadFiles = remedy.Setting("loadedFiles", job.ReloadLoadedFiles)
)

func (files *sortedFiles) refuseDoubts() error {
	var err error
	switch {
	case files.changed != nil:
		err = fault.Fatal(plugins.ReasonChanged,
			remedy.Hint("%s; if the target has the right rows, add %s once. Otherwise delete the rows of that file from the target, and add %s once",
				remedy.NothingChanged, skipFiles, reloadFiles),
			"a file has another size or time than when it was loaded: %s", namesOf(files.changed))
	case files.moved != nil:
		err = fault.Fatal(plugins.ReasonChanged,
			remedy.Hint("%s; if it is the same file, add %s once. If it has other rows, add %s once", remedy.NothingChanged, skipFiles, reloadFiles),
			"a file has the name, the size and the time of one that was loaded from another folder or address: %s", namesOf(files.moved))
	default:
		return nil
	}
	return job.NeedsPerson.Mark(err)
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
