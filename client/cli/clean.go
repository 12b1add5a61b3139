package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
)

func newCleanCommand(e *env) *cobra.Command {
	var yes bool
	var stateDir string
	cmd := &cobra.Command{
		Use:   "clean",
		Short: "Remove what old runs have left behind",
		Long: `Lists what can be removed from your staging folder; with --yes it removes it:

  - the folders of runs that ended longer ago than clean.runs, with what these runs
    left in their targets: unfinished output, and files that an overwrite replaced
  - the rows that Hive has exported for these runs
  - uploaded weft programs older than clean.binaries that no run needs

Active runs and runs with an unfinished commit are never touched. A run cannot be
resumed after its folder is removed. --state-dir cleans up after weft run, whose state
is in ~/.weft, instead of the cluster.`,
		Example: "  weft clean\n  weft clean --yes -D clean.runs=48h\n  weft clean --state-dir ~/.weft --yes",
		GroupID: groupRun,
		Args:    args(noArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			c := &cleaner{env: e, site: e.site.Clean, yes: yes, now: time.Now()}
			if cmd.Flags().Changed("state-dir") {
				return e.cleanLocal(cmd.Context(), c, stateDir)
			}
			return e.withCluster(cmd.Context(), func(ctx context.Context, s *session) error { return s.clean(ctx, c) })
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "remove what is listed")
	cmd.Flags().StringVar(&stateDir, "state-dir", "", "state folder of weft run to clean, instead of the cluster")
	return cmd
}

// noArgs is cobra.NoArgs with a hint for users who pass a run id.
func noArgs(_ *cobra.Command, list []string) error {
	if len(list) > 0 {
		return fmt.Errorf("unexpected argument %q: -D clean.runs=... selects the runs by age", list[0])
	}
	return nil
}

func (s *session) clean(ctx context.Context, c *cleaner) error {
	_, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, c.env.site.YARN.Staging)
	if err != nil {
		return err
	}
	c.root, c.forget = root, c.env.forgetKeytabs
	c.activeOwner = func(ctx context.Context, _ checkpoint.Folder, run string) (string, io.Closer, error) {
		report, err := s.applicationOf(ctx, run, rm.LiveStates())
		if report == nil || err != nil {
			return "", nil, err
		}
		return report.ID.String(), nil, nil
	}
	c.left = &targetCleaner{env: c.env, yes: c.yes}
	return c.clean(ctx)
}

func (e *env) cleanLocal(ctx context.Context, c *cleaner, dir string) error {
	root, err := e.stateRoot(dir)
	if err != nil {
		return err
	}
	c.root, c.activeOwner = root, lockedBy
	c.left = &targetCleaner{env: e, yes: c.yes}
	return c.clean(ctx)
}

// cleanReport is what `weft clean -o json` prints.
type cleanReport struct {
	DryRun bool `json:"dry_run"`
	// Removed lists what was removed, or would be. Kept lists what is old enough but must stay.
	Removed []cleanItem `json:"removed"`
	Kept    []cleanItem `json:"kept"`
	// Young counts runs and programs that are not old enough.
	Young int   `json:"young"`
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// cleanItem is one thing that is removed or kept.
type cleanItem struct {
	// What is the kind of the item: "run", "output", "replaced", "export" or "program".
	What string `json:"what"`
	// Run is the run id, of all but programs.
	Run   string `json:"run,omitempty"`
	Path  string `json:"path"`
	Files int    `json:"files"`
	Bytes int64  `json:"bytes"`
	// Age is the time since it was last changed, in seconds.
	AgeSeconds int64 `json:"age_seconds"`
	// Why is the reason for keeping it, or a remark.
	Why string `json:"why,omitempty"`
}

func (r *cleanReport) removed(c cleanItem) {
	r.Removed = append(r.Removed, c)
	r.Files += c.Files
	r.Bytes += c.Bytes
}

func (r *cleanReport) kept(c cleanItem, why string) {
	c.Why = why
	r.Kept = append(r.Kept, c)
}

func (r *cleanReport) print(w io.Writer) error {
	var b strings.Builder
	verb, tail := "removed", ""
	if r.DryRun {
		verb, tail = "would remove", "; nothing was changed: repeat with --yes to remove it"
	}
	for _, c := range r.Removed {
		fmt.Fprintf(&b, "%s  %s\n", verb, c)
	}
	for _, c := range r.Kept {
		fmt.Fprintf(&b, "kept  %s\n", c)
	}
	if r.Young > 0 {
		fmt.Fprintf(&b, "%d not old enough\n", r.Young)
	}
	fmt.Fprintf(&b, "%s %d files, %s%s\n", verb, r.Files, shortBytes(r.Bytes), tail)
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("print what was cleaned: %w", err)
	}
	return nil
}

// String returns the item as one line.
func (c cleanItem) String() string {
	name := c.Path
	if c.Run != "" {
		name = c.Run + " " + c.Path
	}
	text := c.What + " " + name
	if c.Files > 0 {
		text += fmt.Sprintf(" (%d files, %s, %s old)", c.Files, shortBytes(c.Bytes), time.Duration(c.AgeSeconds)*time.Second)
	}
	if c.Why != "" {
		text += ": " + c.Why
	}
	return text
}

// cleaner reports the old contents of a staging folder, and removes them if yes is set.
type cleaner struct {
	env  *env
	root checkpoint.Root
	site job.Clean
	yes  bool
	now  time.Time
	// activeOwner names the process or application that runs a run; "" if there is none. Closing free, if it
	// is not nil, unlocks the run.
	activeOwner func(ctx context.Context, folder checkpoint.Folder, run string) (who string, free io.Closer, err error)
	// left knows what runs leave in their targets.
	left leftovers
	// forget, if not nil, removes what this machine has noted about a run.
	forget func(run string) error

	report cleanReport
}

// leftovers finds, and removes if it is allowed to, what an ended run has left
// outside its folder. refused says why the run must stay as it is.
type leftovers interface {
	clean(ctx context.Context, r *oldRun) (found []cleanItem, refused string, err error)
}

// oldRun is a run that has ended long ago.
type oldRun struct {
	id     string
	folder checkpoint.Folder
	result *job.Result // nil if it has left none
}

func (c *cleaner) clean(ctx context.Context) error {
	c.report = cleanReport{DryRun: !c.yes, Removed: []cleanItem{}, Kept: []cleanItem{}}
	if err := c.cleanRuns(ctx); err != nil {
		return err
	}
	if err := c.cleanBinaries(ctx); err != nil {
		return err
	}
	if c.env.output == "json" {
		return c.env.printJSON(c.report)
	}
	return c.report.print(c.env.mask.Writer(c.env.stdout))
}

// cleanRuns removes the folders of runs that are old and over.
func (c *cleaner) cleanRuns(ctx context.Context) error {
	entries, err := listIfExists(ctx, c.root.FS, path.Join(c.root.Dir, "runs"))
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if !entry.Dir || job.ID(entry.Name) != entry.Name {
			continue // nothing that weft made
		}
		if err := c.cleanRun(ctx, &oldRun{id: entry.Name, folder: c.root.Run(entry.Name)}); err != nil {
			return fmt.Errorf("clean run %s: %w", entry.Name, err)
		}
	}
	return nil
}

func (c *cleaner) cleanRun(ctx context.Context, r *oldRun) error {
	size, err := fsys.Measure(ctx, r.folder.FS, r.folder.Dir)
	if err != nil {
		return err
	}
	it := newCleanItem(c.now, "run", r.id, r.folder.Dir, size)
	if c.now.Sub(size.Changed) < time.Duration(c.site.Runs) {
		c.report.Young++
		return nil
	}
	who, free, err := c.activeOwner(ctx, r.folder, r.id)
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
	if r.result, err = r.folder.Result(ctx); err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.report.kept(it, err.Error())
		return nil
	}
	found, refused, err := c.left.clean(ctx, r)
	if err != nil {
		refused = err.Error()
	}
	for _, f := range found {
		c.report.removed(f)
	}
	if refused != "" {
		c.report.kept(it, refused)
		return nil
	}
	if r.result != nil {
		it.Why = string(r.result.State)
	}
	if c.yes && c.forget != nil {
		if err := c.forget(r.id); err != nil {
			return err
		}
	}
	return c.remove(ctx, it)
}

// remove removes a folder of the staging folder.
func (c *cleaner) remove(ctx context.Context, it cleanItem) error {
	if c.yes {
		if err := c.root.FS.RemoveAll(ctx, it.Path); err != nil {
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
	programs, err := listIfExists(ctx, c.root.FS, path.Join(c.root.Dir, "bin"))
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
	entries, err := listIfExists(ctx, c.root.FS, path.Join(c.root.Dir, "runs"))
	by = make(map[string]string)
	for _, entry := range entries {
		folder := c.root.Run(entry.Name)
		if !entry.Dir || gone[folder.Dir] {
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

// listIfExists is FS.List; a folder that is not there is empty.
func listIfExists(ctx context.Context, f fsys.FS, dir string) ([]fsys.Info, error) {
	entries, err := f.List(ctx, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}

// newCleanItem describes a folder with its size and age.
func newCleanItem(now time.Time, what, run, dir string, u fsys.Usage) cleanItem {
	return cleanItem{What: what, Run: run, Path: dir, Files: u.Files, Bytes: u.Bytes,
		AgeSeconds: max(int64(now.Sub(u.Changed).Seconds()), 0)}
}

// lockedBy reports whether weft run holds the lock of a run folder. If not, it takes the lock, so
// that the run cannot start.
func lockedBy(ctx context.Context, folder checkpoint.Folder, _ string) (string, io.Closer, error) {
	held, _, err := fsys.Lock(ctx, folder.FS, folder.Dir)
	if errors.Is(err, fsys.ErrLocked) {
		return "weft run holds its lock", nil, nil
	}
	return "", held, err
}

// targetCleaner removes what ended runs have left in their targets.
//
//	no commit plan                the writer's own Abort: what attempts left
//	commit plan, SUCCEEDED        files that an overwrite moved away
//	commit plan, anything else    nothing: the commit has to be rolled forward
//
// It only searches where the run's spec and commit plan point, and only removes what has the run's
// name.
type targetCleaner struct {
	env *env
	yes bool
}

var _ leftovers = (*targetCleaner)(nil)

func (t *targetCleaner) clean(ctx context.Context, r *oldRun) (found []cleanItem, refused string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, targetDeadline, fmt.Errorf("the target did not answer within %s", targetDeadline))
	defer cancel()
	commit, err := r.folder.Commit(ctx)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		found, err = t.abort(ctx, r)
	case err != nil:
		return nil, "", err
	case r.result == nil || r.result.State != job.StateSucceeded:
		return nil, "its commit has begun and not ended; submitting it again with this --run-id ends it", nil
	default:
		found, err = t.replaced(ctx, r, commit)
	}
	exports, exportErr := t.exports(ctx, r)
	return append(found, exports...), "", errors.Join(err, exportErr)
}

// abort lets the writer remove what attempts of the run left.
func (t *targetCleaner) abort(ctx context.Context, r *oldRun) ([]cleanItem, error) {
	committer, closing, why, err := t.committer(ctx, r)
	if err != nil {
		return nil, err
	}
	if committer == nil {
		t.env.log.Info("what the run left in its target is not looked for", "run", r.id, "why", why)
		return nil, nil
	}
	defer func() { _ = closing() }() // nothing was written through it
	if t.yes {
		if err := committer.Abort(ctx); err != nil {
			return nil, fmt.Errorf("remove what it left in its target: %w", err)
		}
	}
	return []cleanItem{{What: "output", Run: r.id, Path: "in its target", Why: "not committed"}}, nil
}

// leavesNothing is why there is nothing to look for in a target.
const leavesNothing = "its writer leaves nothing"

// committer creates the writer of a run that has a plan. If it cannot, it returns nil and the
// reason.
func (t *targetCleaner) committer(ctx context.Context, r *oldRun) (plugins.Committer, func() error, string, error) {
	plan, err := r.folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, "it has no plan: it had not begun", nil
	}
	if err != nil {
		return nil, nil, "", err
	}
	spec, why := t.spec(ctx, r.folder)
	if why != "" {
		return nil, nil, why, nil
	}
	writer, err := spec.NewWriter(t.env.registry, r.id, plan, t.env.log)
	if err != nil {
		return nil, nil, "", err
	}
	committer, ok := plugins.As[plugins.Committer](writer)
	if !ok {
		return nil, nil, leavesNothing, writer.Close()
	}
	return committer, writer.Close, "", nil
}

// spec returns the run's spec with its secrets in clear, or why that failed.
func (t *targetCleaner) spec(ctx context.Context, folder checkpoint.Folder) (spec *job.Spec, why string) {
	spec, err := t.env.storedSpec(ctx, folder, path.Base(folder.Dir))
	if err != nil {
		return nil, err.Error()
	}
	return spec, ""
}

// replaced removes the files that an overwrite moved away.
func (t *targetCleaner) replaced(ctx context.Context, r *oldRun, commit *checkpoint.Commit) (items []cleanItem, err error) {
	committer, closing, why, err := t.committer(ctx, r)
	if err != nil {
		return nil, err
	}
	if committer == nil {
		if why != leavesNothing {
			err = fmt.Errorf("look for replaced files: %s", why)
		}
		return nil, err
	}
	defer func() { err = errors.Join(err, closing()) }()
	target, ok := plugins.As[plugins.Cleaner](committer)
	if !ok {
		return nil, nil
	}
	found, err := target.Leftovers(ctx, commit.Ops)
	if err != nil {
		return nil, fmt.Errorf("look for replaced files: %w", err)
	}
	if t.yes {
		if err := target.Clean(ctx, commit.Ops); err != nil {
			return nil, fmt.Errorf("remove replaced files: %w", err)
		}
	}
	for _, l := range found {
		items = append(items, newCleanItem(time.Now(), "replaced", r.id, l.Path, fsys.Usage{Files: l.Files, Bytes: l.Bytes, Changed: l.Changed}))
	}
	return items, nil
}
