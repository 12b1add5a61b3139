package jobledger

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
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
	return fault.Fatal(plugins.ReasonConfig, "load a table or a folder; docs/reference/ledger.md says which targets have a ledger, and what they need", "%s", text)
}

func fileOf(f filesource.File) ledger.File {
	return ledger.File{Path: f.Path(), Size: f.Size, ModTime: f.ModTime}
}

// ChooseNewFiles finds the files of a listing that the target has not got. Outside of a run Options.Root is zero, and the
// setting loadedFiles then leaves the ledger as it is.
func ChooseNewFiles(ctx context.Context, o Options, listed *filesource.FileList) (chosen *job.NewFiles, _ error) {
	err := With(ctx, o, func(t *Target) (err error) {
		if info := plugins.TargetInfoOf(t.writer); info.Sync.IsOn || info.Removal.Extent != "" && !info.Removal.OnlyOld {
			return fault.Fatal(plugins.ReasonConfig, remedy.Hint("choose %s or %s", remedy.Append, remedy.Upsert),
				"the job reads only new files, but would remove the rows of the earlier ones")
		}
		for {
			chosen, err = t.chooseNewFiles(ctx, listed)
			if !errors.Is(err, ledger.ErrChanged) {
				return err
			}
		}
	})
	if chosen == nil && err == nil {
		err = noLedgerForFiles(nil)
	}
	return chosen, err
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

func (t *Target) chooseNewFiles(ctx context.Context, listed *filesource.FileList) (*job.NewFiles, error) {
	list := t.Ledger().LoadedFiles()
	isFirst, err := list.IsEmpty(ctx)
	if err != nil {
		return nil, err
	}
	files, err := sortFiles(ctx, list, listed)
	if err != nil {
		return nil, err
	}
	if err := t.settleDoubts(ctx, list, &files); err != nil {
		return nil, err
	}
	paths := filesource.FileSet{}
	chosen := &job.NewFiles{FileCounts: job.FileCounts{New: len(files.unknown), Loaded: len(files.loaded)}, IsFirst: isFirst, IsNew: paths.Has}
	for _, f := range files.unknown {
		paths.Add(f.Path)
	}
	if t.Root.FS == nil {
		return chosen, nil
	}
	return chosen, list.Save(ctx)
}

// settleDoubts applies the setting loadedFiles. Each file is then either unknown or loaded.
func (t *Target) settleDoubts(ctx context.Context, list ledger.LoadedFiles, files *sortedFiles) (err error) {
	policy := t.Spec.Setting.LoadedFiles
	doubtful := slices.Concat(files.changed, files.moved)
	if policy == job.SkipLoadedFiles {
		files.loaded = append(files.loaded, doubtful...)
		return eachFile(ctx, doubtful, list.Add)
	}
	isEmptied := false
	if len(files.loaded) > 0 {
		if isEmptied, err = t.hasLostRowsOfFiles(ctx); err != nil {
			return err
		}
	}
	if policy != job.ReloadLoadedFiles {
		return refuseDoubts(files, isEmptied)
	}
	if isEmptied {
		doubtful = append(doubtful, files.loaded...)
		files.loaded = nil
	}
	files.unknown = append(files.unknown, doubtful...)
	return eachFile(ctx, doubtful, list.Forget)
}

func eachFile(ctx context.Context, files []ledger.File, do func(context.Context, ledger.File) error) error {
	for _, f := range files {
		if err := do(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// hasLostRowsOfFiles reports whether the target is empty, although new files have given it rows.
func (t *Target) hasLostRowsOfFiles(ctx context.Context) (bool, error) {
	head, err := t.Read(ctx)
	if err != nil {
		return false, err
	}
	hadRows := slices.ContainsFunc(head.Loads, func(l ledger.Load) bool { return l.TakesNewFiles && l.HasRows && l.Part == t.Part })
	if !hadRows {
		return false, nil
	}
	return t.IsEmpty(ctx)
}

func refuseDoubts(files *sortedFiles, isEmptied bool) error {
	skip := remedy.Setting("loadedFiles", job.SkipLoadedFiles)
	reload := remedy.Setting("loadedFiles", job.ReloadLoadedFiles)
	var err error
	switch {
	case isEmptied:
		err = fault.Fatal(plugins.ReasonGone,
			remedy.Hint("%s; add %s once to load the files again. If their rows were moved elsewhere on purpose, add %s", remedy.NothingChanged, reload, skip),
			"the target has been emptied or dropped since it got the rows of %s", namesOf(files.loaded))
	case files.changed != nil:
		err = fault.Fatal(plugins.ReasonChanged,
			remedy.Hint("%s; if the target has the right rows, add %s once. Otherwise delete the rows of that file from the target, and add %s once",
				remedy.NothingChanged, skip, reload),
			"a file has another size or time than when it was loaded: %s", namesOf(files.changed))
	case files.moved != nil:
		err = fault.Fatal(plugins.ReasonChanged,
			remedy.Hint("%s; if it is the same file, add %s once. If it has other rows, add %s once", remedy.NothingChanged, skip, reload),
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

// plannedFiles returns the files that the run reads. A file comes once for each of its pieces.
func (t *Target) plannedFiles(ctx context.Context) (files []ledger.File, _ error) {
	_, splits, err := t.Root.Run(t.Run).PackedPlan(ctx)
	if err != nil {
		return nil, err
	}
	for id := range splits.Len() {
		pieces, err := filesource.ParseFiles(splits.At(id).Data)
		if err != nil {
			return nil, err
		}
		for _, piece := range pieces {
			files = append(files, fileOf(piece))
		}
	}
	return files, nil
}

// hasLoadedFiles answers the question ledger.HasLoadedFiles.
func (t *Target) hasLoadedFiles(ctx context.Context) (bool, error) {
	files, err := t.plannedFiles(ctx)
	if err != nil {
		return false, err
	}
	list := t.Ledger().LoadedFiles()
	for _, f := range files {
		if isLoaded, _, err := list.Find(ctx, f); isLoaded || err != nil {
			return isLoaded, err
		}
	}
	return false, nil
}

// RecordFiles adds the new files of the plan to the list of loaded files. It follows the last step of the commit.
func (t *Target) RecordFiles(ctx context.Context) error {
	if t.Plan.NewFiles == nil {
		return nil
	}
	files, err := t.plannedFiles(ctx)
	if err != nil {
		return err
	}
	for {
		list := t.Ledger().LoadedFiles()
		if err := eachFile(ctx, files, list.Add); err != nil {
			return err
		}
		if err := list.Save(ctx); !errors.Is(err, ledger.ErrChanged) {
			return err
		}
	}
}

// FindStoppedFiles returns the load of new files that must be completed before this run can begin; nil if there is none.
// isSameJob says that it has the settings of this run.
func (t *Target) FindStoppedFiles(ctx context.Context) (stopped *ledger.Load, isSameJob bool, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return nil, false, err
	}
	i := slices.IndexFunc(head.Loads, func(l ledger.Load) bool { return l.TakesNewFiles && l.IsUnfinished() && l.AddsRows() && l.Run != t.Run })
	if i < 0 {
		return nil, false, nil
	}
	stopped = &head.Loads[i]
	hasRows := stopped.State == ledger.Committing
	if !hasRows && stopped.IsDirect {
		hasRows, err = t.hasVisibleRows(ctx, stopped)
	}
	if !hasRows || err != nil {
		return nil, false, err
	}
	if isRunning, err := t.Watch().IsRunning(ctx, stopped); isRunning || err != nil {
		return nil, false, err
	}
	return stopped, stopped.HasJobOf(t.jobDigests()), nil
}
