package clean

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Options say what is cleaned. The site settings clean.runs and clean.binaries say what is old.
type Options struct {
	// Backend is whose runs are cleaned; default Local.
	Backend operation.Backend
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
}

// Clean finds what old runs have left behind: their folders, their leftovers in sources and targets, and uploaded
// programs. It never touches an active run, or one whose unfinished commit must be resumed.
func Clean(ctx context.Context, env *operation.Env, o Options) (*Report, error) {
	return cleanPlace(ctx, env, operation.Place{Backend: o.Backend}, o.Remove, nil)
}

// cleanPlace cleans the runs of one place. own is nil, or selects the runs for the setting clean.auto.
func cleanPlace(ctx context.Context, env *operation.Env, at operation.Place, remove bool, own *ownRuns) (_ *Report, err error) {
	op := env.Begin("")
	defer op.End(&err)
	if own != nil {
		op.OfferKeytabs(own.spec)
	}
	cl := &cleaner{site: op.Site.Clean, yes: remove, own: own, now: time.Now(), left: &TargetCleaner{Op: op, Removes: remove}}
	err = op.WithBackend(at, func(b backend.Backend) (err error) {
		if cl.root, err = b.Root(ctx); err != nil {
			return err
		}
		cl.hold = func(ctx context.Context, run string) (string, io.Closer, error) {
			return op.Hold(ctx, b, at.Backend, cl.root, run)
		}
		cl.forget = func(run string) error { return op.ForgetRun(ctx, b, at.Backend, run) }
		return cl.clean(ctx)
	})
	if err != nil {
		return nil, err
	}
	for i, kept := range cl.report.Kept {
		cl.report.Kept[i].Why = op.Mask.Text(kept.Why)
	}
	return &cl.report, nil
}

// Report says what Clean has found.
type Report struct {
	// DryRun says that nothing was removed.
	DryRun bool `json:"dry_run"`
	// Removed lists what was removed, or would be. Kept lists what is old enough but must stay.
	Removed []Item `json:"removed"`
	Kept    []Item `json:"kept"`
	// Young counts runs and programs that are not old enough.
	Young int `json:"young"`
	// Files and Bytes are the size of what was removed, or would be.
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// Item is one thing that is removed or kept.
type Item struct {
	// What is the kind of the item: "run", "output", "replaced", "export" or "program".
	What string `json:"what"`
	// Run is the run id, of all but programs.
	Run string `json:"run,omitempty"`
	// Table is set for what one table of a run has left.
	Table string `json:"table,omitempty"`
	// Path is where the item is.
	Path string `json:"path"`
	// Files and Bytes are its size.
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
	// Age is the time since it was last changed, in seconds.
	AgeSeconds int64 `json:"age_seconds"`
	// Why is the reason for keeping it, or a remark.
	Why string `json:"why,omitempty"`
}

func (r *Report) removed(c Item) {
	r.Removed = append(r.Removed, c)
	r.Files += c.Files
	r.Bytes += c.Bytes
}

func (r *Report) kept(c Item, why string) {
	c.Why = why
	r.Kept = append(r.Kept, c)
}

// cleaner reports the old contents of a staging folder, and removes them if yes is set.
type cleaner struct {
	root checkpoint.Root
	site siteconf.Clean
	yes  bool
	now  time.Time
	// own is nil if the runs of all jobs are cleaned.
	own *ownRuns
	// hold asks the back end who executes a run. Until release is closed, the run cannot start.
	hold func(ctx context.Context, run string) (who string, release io.Closer, err error)
	// left knows what runs leave in their targets.
	left leftovers
	// forget, if not nil, removes what this machine and the cluster keep of a run.
	forget func(run string) error

	report Report
}

// leftovers finds, and removes if it is allowed to, what an ended run has left
// outside its folder. After an error the run must stay.
type leftovers interface {
	Clean(ctx context.Context, run string, folder checkpoint.Folder) ([]Item, error)
}

func (c *cleaner) clean(ctx context.Context) error {
	c.report = Report{DryRun: !c.yes, Removed: []Item{}, Kept: []Item{}}
	if err := c.cleanRuns(ctx); err != nil {
		return err
	}
	return c.cleanBinaries(ctx)
}

// cleanRuns removes the folders of runs that are old and over.
func (c *cleaner) cleanRuns(ctx context.Context) error {
	runs, err := backend.StoredRuns(ctx, c.root)
	if err != nil {
		return err
	}
	for _, run := range runs {
		if err := c.cleanRun(ctx, run, c.root.Run(run)); err != nil {
			return fmt.Errorf("clean run %s: %w", run, err)
		}
	}
	return nil
}

func (c *cleaner) cleanRun(ctx context.Context, run string, folder checkpoint.Folder) error {
	if err := folder.CheckFormat(ctx); errors.Is(err, checkpoint.ErrRemoving) {
		return c.remove(ctx, Item{What: "run", Run: run, Path: folder.Dir, Why: "its removal was interrupted"})
	}
	touched, err := folder.Touched(ctx)
	if err == nil && c.now.Sub(touched) < time.Duration(c.site.Runs) {
		c.report.Young++ // without a walk through the folders of all its tables
		return nil
	}
	if c.own != nil && !c.own.has(ctx, run, folder) {
		return nil
	}
	size, err := fsys.Measure(ctx, folder.FS, folder.Dir)
	if err != nil {
		return err
	}
	it := newCleanItem(c.now, "run", run, folder.Dir, size)
	if c.now.Sub(size.Changed) < time.Duration(c.site.Runs) {
		c.report.Young++
		return nil
	}
	who, free, err := c.hold(ctx, run)
	if err != nil {
		return err
	}
	if free != nil {
		defer func() { _ = free.Close() }() // a lock of a folder that may be gone
	}
	if who != "" {
		c.report.kept(it, "it is active: "+who)
		return nil
	}
	result, err := folder.Result(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.report.kept(it, err.Error())
		return nil
	}
	isPacked := c.own != nil && result != nil && result.State == job.StateSucceeded
	if c.own != nil && !isPacked && !c.own.spec.OnlySyncs() {
		c.report.kept(it, "it has not succeeded, and can still be resumed; weft clean removes it")
		return nil
	}
	touched, _ = folder.Touched(ctx) // after the hold, which may have written a file
	found, err := c.left.Clean(ctx, run, folder)
	for _, f := range found {
		c.report.removed(f)
	}
	if err != nil {
		c.report.kept(it, err.Error())
		return nil
	}
	if result != nil {
		it.Why = string(result.State)
	}
	if isPacked && c.own.mayBeRepeated(ctx, folder) {
		if err := c.root.PackRun(ctx, run); err != nil {
			return err
		}
	}
	if now, err := folder.Touched(ctx); c.own != nil && (err != nil || now.After(touched)) {
		return nil // a scheduler is starting it again, or another start has removed it
	}
	if c.yes && c.forget != nil {
		if err := c.forget(run); err != nil {
			return err
		}
	}
	return c.remove(ctx, it)
}

// remove removes a folder of the staging folder.
func (c *cleaner) remove(ctx context.Context, it Item) error {
	if c.yes {
		if err := (checkpoint.Folder{FS: c.root.FS, Dir: it.Path}).Remove(ctx); err != nil {
			return fmt.Errorf("remove %s: %w", it.Path, err)
		}
	}
	c.report.removed(it)
	return nil
}

// cleanBinaries removes old uploaded programs that no run folder names. It keeps all of them if an
// unfinished run names no program yet: its submission may be in progress.
func (c *cleaner) cleanBinaries(ctx context.Context) error {
	// List the programs before the runs, to see a run that starts in between.
	programs, err := operation.ListIfExists(ctx, c.root.FS, path.Join(c.root.Dir, "bin"))
	if err != nil {
		return err
	}
	needed, unsure, err := c.needed(ctx)
	if err != nil {
		return err
	}
	for _, entry := range programs {
		dir := path.Join(c.root.Dir, "bin", entry.Name)
		if !entry.Dir || len(entry.Name) != 2*32 { // SHA-256 in hexadecimal
			continue
		}
		size, err := fsys.Measure(ctx, c.root.FS, dir)
		if err != nil {
			return err
		}
		it := newCleanItem(c.now, "program", "", dir, size)
		switch {
		case c.now.Sub(size.Changed) < time.Duration(c.site.Binaries):
			c.report.Young++
		case needed[entry.Name] != "":
			c.report.kept(it, "run "+needed[entry.Name]+" uses it")
		case unsure != "":
			c.report.kept(it, "run "+unsure+" may still use it")
		default:
			if err := c.remove(ctx, it); err != nil {
				return err
			}
		}
	}
	return nil
}

// needed maps the hash of each program to a remaining run that uses it. unsure is a run whose
// program is unknown.
func (c *cleaner) needed(ctx context.Context) (by map[string]string, unsure string, err error) {
	gone := make(map[string]bool)
	for _, it := range c.report.Removed {
		gone[it.Path] = it.What == "run"
	}
	entries, err := operation.ListIfExists(ctx, c.root.FS, path.Join(c.root.Dir, "runs"))
	by = make(map[string]string)
	for _, entry := range entries {
		folder := c.root.Run(entry.Name)
		if !entry.Dir || gone[folder.Dir] || job.IsRoundID(entry.Name) {
			continue
		}
		binary, err := folder.Binary(ctx)
		if err == nil {
			by[path.Base(path.Dir(binary.URI))] = entry.Name
			continue
		}
		if _, err := folder.Result(ctx); err != nil {
			unsure = entry.Name
		}
	}
	return by, unsure, err
}

// newCleanItem describes a folder with its size and age.
func newCleanItem(now time.Time, what, run, dir string, u fsys.Usage) Item {
	return Item{What: what, Run: run, Path: dir, Files: u.Files, Bytes: u.Bytes,
		AgeSeconds: max(int64(now.Sub(u.Changed).Seconds()), 0)}
}
