package jobledger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/checksum"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// A loaded file that has changed, and a file that only resembles a loaded one, need an answer or the setting loadedFiles.

// The answers to a doubt about loaded files.
var (
	skipFiles    = remedy.Setting("loadedFiles", job.SkipLoadedFiles)
	reloadFiles  = remedy.Setting("loadedFiles", job.ReloadLoadedFiles)
	replaceFiles = remedy.Setting("loadedFiles", job.ReplaceLoadedFiles)
)

func (files *sortedFiles) doubtful() []ledger.File {
	return slices.Concat(files.changed, files.moved, files.resembling)
}

func (files *sortedFiles) endDoubts() { files.changed, files.moved, files.resembling = nil, nil, nil }

// takeRepacked lets a.csv.gz count as a changed file if a.csv was loaded with another content, and the other way round.
func (c *fileChoice) takeRepacked(ctx context.Context, f ledger.File) (bool, error) {
	own, err := c.list.RecordOf(ctx, f.Path)
	if err != nil || own.Path != "" && !own.IsCopy { // an earlier run was to load the file again
		return false, err
	}
	other := filesource.PlainName(f.Path)
	if other == f.Path {
		other += ".gz"
	}
	r, err := c.list.LoadedRecordOf(ctx, other)
	if r.Path == "" || err != nil {
		return false, err
	}
	for _, changed := range c.changed {
		if changed.Path == other && c.inbox.contents[changed].Equals(c.inbox.contents[f]) { // the answer about that file holds for both
			c.skipped = append(c.skipped, job.NamedFile{Path: f.Path, Twin: other})
			return true, nil
		}
	}
	_, isGone, err := c.isSameFile(ctx, r.File, f)
	if err != nil {
		return false, err
	}
	if !isGone {
		beginning, err := c.inbox.read(ctx, f, r.Bytes)
		if r.Digest == "" || beginning.Digest != r.Digest || err != nil {
			return false, err
		}
	}
	// The list gets the old content under the new path, with a time that the file does not have.
	moved := r
	moved.Path, moved.Origin, moved.ModTime = f.Path, cmp.Or(r.Origin, r.Path), min(r.ModTime, f.ModTime-1)
	c.changed = append(c.changed, f)
	return true, cmp.Or(c.moveArrivalFrom(ctx, r.PathKey(), f), c.list.Add(ctx, moved.File), c.list.Retire(ctx, r), c.list.SetRecord(ctx, moved))
}

// skipDoubts lets the doubtful files count as loaded, if the setting loadedFiles says so.
func (c *fileChoice) skipDoubts(ctx context.Context) error {
	if c.Spec.Setting.LoadedFiles != job.SkipLoadedFiles {
		return nil
	}
	if err := eachFile(ctx, c.moved, c.moveArrival); err != nil {
		return err
	}
	doubtful := c.doubtful()
	c.loaded = append(c.loaded, doubtful...)
	c.endDoubts()
	return eachFile(ctx, doubtful, func(ctx context.Context, f ledger.File) error {
		r, err := c.list.LoadedRecordOf(ctx, f.Path) // the rows stay those of the old content
		r.File, r.Content = f, c.inbox.contents[f]
		return cmp.Or(err, c.list.Add(ctx, f), c.list.SetRecord(ctx, r))
	})
}

// moveArrival lets a moved file keep its day.
func (c *fileChoice) moveArrival(ctx context.Context, f ledger.File) error {
	twin, err := c.list.FindTwin(ctx, f)
	if err != nil {
		return err
	}
	return c.moveArrivalFrom(ctx, twin, f)
}

// moveArrivalFrom takes a PathKey.
func (c *fileChoice) moveArrivalFrom(ctx context.Context, twin string, f ledger.File) error {
	arrival, err := c.list.ArrivalOf(ctx, twin)
	if err != nil {
		return err
	}
	return cmp.Or(c.list.SetArrival(ctx, f.PathKey(), arrival), c.list.SetArrival(ctx, twin, ledger.Arrival{}))
}

// loadOrRefuseDoubts lets the run read the doubtful files, if the setting loadedFiles says so.
func (c *fileChoice) loadOrRefuseDoubts(ctx context.Context) error {
	doubtful, policy := c.doubtful(), c.Spec.Setting.LoadedFiles
	if len(doubtful) == 0 {
		return nil
	}
	if policy == job.ReloadLoadedFiles || policy == job.ReplaceLoadedFiles && c.isUpsert() {
		c.unknown = append(c.unknown, doubtful...)
		return eachFile(ctx, doubtful, c.forgetDay)
	}
	old, rows, err := c.findOldRows(ctx)
	noProof, lacksProof := errors.AsType[ledger.NoProof](err)
	if err != nil && !lacksProof {
		return err
	}
	if policy == job.ReplaceLoadedFiles && !lacksProof {
		c.unknown, c.plan.Replaced = append(c.unknown, doubtful...), old
		return nil
	}
	err = c.refuseChangedDay(ctx, !lacksProof)
	if err == nil {
		err = c.refuseDoubts(ctx, rows, noProof)
	}
	if plugins.ReasonOf(err) != plugins.ReasonChanged {
		return err
	}
	q := question.ChangedFiles.About("", doubtful).Counting(int64(len(doubtful)), 0)
	q.CanRemove = !lacksProof
	return q.Mark(err)
}

// refuseDoubts takes the results of findOldRows.
func (c *fileChoice) refuseDoubts(ctx context.Context, rows int64, noProof ledger.NoProof) error {
	if c.changed == nil {
		hint := remedy.Hint("%s; if it is the same file, add %s once. If it has other rows, add %s once", remedy.NothingChanged, skipFiles, reloadFiles)
		what := "has the name, the size and the time of one that was loaded from another folder or address"
		if c.moved == nil {
			what = "seems to be a loaded one under another name, but weft does not know all the content of that one"
		}
		return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonChanged, hint, "a file %s: %s", what, namesOf(c.doubtful())))
	}
	how := remedy.Hint("%s deletes the %s of the old content, and loads the new one", replaceFiles,
		pick.If(rows == 1, "row", fmt.Sprint(rows, " rows")))
	switch {
	case c.isUpsert():
		how = remedy.Hint("Otherwise add %s once. The file then overwrites the rows of its keys, also those of later files", reloadFiles)
	case noProof != "":
		how = remedy.Hint("Otherwise delete the rows of that file from the target, and add %s once. weft cannot replace them, because %s", reloadFiles, string(noProof))
	}
	what, err := c.describeChange(ctx)
	if err != nil {
		return err
	}
	return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonChanged,
		remedy.Hint("%s; if the target has the right rows, add %s once. %s", remedy.NothingChanged, skipFiles, how),
		"a file %s: %s", what, namesOf(c.doubtful())))
}

// describeChange says what weft knows about the change of a single file.
func (c *fileChoice) describeChange(ctx context.Context) (string, error) {
	f := c.changed[0]
	r, err := c.list.LoadedRecordOf(ctx, f.Path)
	if !r.IsWhole || len(c.doubtful()) > 1 || err != nil {
		return "has another size or time than when it was loaded", err
	}
	beginning, err := c.inbox.read(ctx, f, r.Bytes)
	if beginning.Digest == r.Digest {
		return "has grown since it was loaded, and still begins with the loaded rows", err
	}
	return "has another content than when it was loaded", err
}

// findOldRows counts the rows that the changed files have given the target. It fails with a ledger.NoProof unless a column
// tells these rows from all others.
func (c *fileChoice) findOldRows(ctx context.Context) (old map[string]job.FileRows, rows int64, _ error) {
	column := transform.Steps(c.Spec.Transforms).FileColumn()
	switch {
	case c.isUpsert():
		return nil, 0, ledger.NoProof("an upsert deletes no rows")
	case len(c.changed) < len(c.doubtful()):
		return nil, 0, ledger.NoProof("a file may have been loaded under another name")
	case c.writer.RowRemover == nil:
		return nil, 0, ledger.NoProof("it finds the rows of a file only in SQL databases")
	case column == "":
		return nil, 0, ledger.NoProof("the job has no column with source_file()")
	}
	old = map[string]job.FileRows{}
	for _, f := range c.changed {
		r, err := c.list.LoadedRecordOf(ctx, f.Path)
		if err != nil {
			return nil, 0, err
		}
		of := ledger.FileRows{Column: column, Path: cmp.Or(r.Origin, f.Path)}
		if err := c.refuseSharedRows(ctx, f, r); err != nil {
			return nil, 0, err
		}
		count, err := c.writer.RowRemover.FindFileRows(ctx, of)
		if err != nil {
			return nil, 0, err
		}
		if count == 0 && r.Column != column {
			return nil, 0, ledger.NoProof(fmt.Sprintf("no row has %s in column %s", of.Path, column))
		}
		old[f.Path], rows = job.FileRows(of), rows+count
	}
	return old, rows, nil
}

// refuseSharedRows fails if the rows with the path of a file may be those of another file or day. r is its record, if it has one.
func (c *fileChoice) refuseSharedRows(ctx context.Context, f ledger.File, r ledger.FileRecord) error {
	arrival, err := c.list.ArrivalOf(ctx, f.PathKey())
	if err != nil {
		return err
	}
	if c.NamesPart() && !c.isOwn(arrival) {
		return ledger.NoProof("they may be in another partition")
	}
	if r.Origin != "" {
		first, err := c.list.RecordOf(ctx, r.Origin)
		if err != nil {
			return err
		}
		r.IsShared = r.IsShared || first.Content != r.Content
	}
	origin := cmp.Or(r.Origin, f.Path)
	for other := range c.inbox.listed.All() { // a database may compare texts without their case
		r.IsShared = r.IsShared || other.Path() != origin && strings.EqualFold(other.Path(), origin)
	}
	if r.IsShared {
		return ledger.NoProof("several files have been loaded as " + origin)
	}
	return nil
}

// markShared notes that a file is loaded again, although the rows of its old content may stay. Its record also keeps the next
// run from taking it for the twin of another file.
func (c *fileChoice) markShared(ctx context.Context, f ledger.File) error {
	hasOldRows, _, err := c.list.Find(ctx, f)
	return cmp.Or(err, c.list.SetRecord(ctx, ledger.FileRecord{File: f, Content: c.inbox.contents[f], IsShared: hasOldRows}))
}

// RemoveReplacedRows removes the old rows of the changed files, unless the run stages its rows and leaves that to its commit.
// It precedes the first new row, and may be repeated. The files count as changed until the commit, so no failure lets a later
// run forget their rows.
func (t *Target) RemoveReplacedRows(ctx context.Context) error {
	if t.Plan.NewFiles == nil || len(t.Plan.NewFiles.Replaced) == 0 || t.Plan.FileStaging != "" {
		return nil
	}
	var all []ledger.FileRows
	for _, old := range t.Plan.NewFiles.Replaced {
		all = append(all, ledger.FileRows(old))
	}
	return t.withWriter(t.Run, nil, func(writer *abilities.Writer) error {
		rows, err := writer.RowRemover.RemoveFileRows(ctx, all)
		if err == nil {
			t.Log.Info("the old rows of changed files are removed", "files", len(all), "rows", rows)
		}
		return err
	})
}

// recordContent follows the load of a file.
func (t *Target) recordContent(ctx context.Context, list ledger.LoadedFiles, f ledger.File, content checksum.Content) error {
	old, err := list.RecordOf(ctx, f.Path)
	if err != nil {
		return err
	}
	if content.Head == "" && old.File == f { // the same bytes were loaded again
		content = old.Content
	}
	return list.SetRecord(ctx, ledger.FileRecord{File: f, Content: content, IsShared: old.IsShared,
		Column: transform.Steps(t.Spec.Transforms).FileColumn()})
}
