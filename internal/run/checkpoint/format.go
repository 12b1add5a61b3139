package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The versions of the run folder layout. A folder gets the oldest one that can hold its job, so that an older weft
// can continue it. Add one for each change that an older weft would misread.
const (
	firstFormat = 1
	// tablesFormat adds many tables and transforms.
	tablesFormat = 2
	// objectFormat is needed by a folder on an object store, whose journal is an objectJournal.
	objectFormat = 3
	// dividedFormat is needed by a run whose journal has a Division.
	dividedFormat = 3
	// blocksFormat is needed by a run whose journal has an image with blocks; see recordLog.
	blocksFormat = 3
	// syncFormat is needed by a sync whose position is in job.Plan.Sync. weft 0.4.0 would take its recent rows for all.
	syncFormat = 4
	// logFormat is needed by a run that has stored changes from a log, or has dropped an outdated plan. weft 0.5.0
	// cannot append from a spool or look up its keys, and it would leave the output of that plan in the target.
	logFormat = 5
	// checksumsFormat is needed by a sync that reads only some key ranges. weft 0.5.0 would delete the rows of the others.
	checksumsFormat = 5
	// laterKeyFormat is needed by a run that builds the key of its table after the rows. weft 0.5.0 would not know its staging table.
	laterKeyFormat = 5
	// keepFormat is needed by a transform that lists its columns. weft 0.7.0 would pass all of them.
	keepFormat = 6
	// newFilesFormat is needed by a job that loads only new files. weft 0.7.0 would neither choose nor list them.
	newFilesFormat = 6
	// partitionFormat is needed by a folder with partitions. weft 0.7.0 would put their files into the folder itself.
	partitionFormat = 6
	// partFormat is needed by a job that loads one part of its target. weft 0.8.0 would replace all of a table in ClickHouse.
	partFormat = 7
	// wholeFilesFormat is needed by a run that stages files or leaves bad ones out. weft 0.8.0 would not know its staging table,
	// and would report a success.
	wholeFilesFormat = 7
	// inboxFormat is needed by an inbox whose files wait for an age, or replace their rows. weft 0.8.0 would ignore both.
	inboxFormat = 7
	// snakeCaseFormat is needed by a job that spells names in snake_case. weft 0.8.0 would keep the names of the source.
	snakeCaseFormat = 7
	// leanTablesFormat is needed by tables without table.json, whose journals have records in names or in shared files. weft 0.8.0 would miss those.
	leanTablesFormat = 7
	// Format is the newest one.
	Format = partFormat
)

// formatOf returns the oldest format in which no weft ignores a part of the job.
func formatOf(s *job.Spec) int {
	if s.HasPartSteps() {
		return partFormat
	}
	if s.Setting.MinFileAge > 0 || s.Setting.LoadedFiles == job.ReplaceLoadedFiles {
		return inboxFormat
	}
	if s.HasSnakeCase() {
		return snakeCaseFormat
	}
	if s.Setting.NewFiles {
		return newFilesFormat
	}
	if writer := gjson.ParseBytes(s.Writer.Config); s.Dialect == plugins.DialectNative && writer.Get("path").Exists() && writer.Get("partition").Exists() {
		return partitionFormat
	}
	if s.ListsColumns() {
		return keepFormat
	}
	if len(s.Setting.Rebuild) > 0 || s.Setting.Prune {
		return syncFormat
	}
	if s.HasTables() || len(s.Transforms) > 0 || s.Setting.RequireEmptyTarget {
		return tablesFormat
	}
	return firstFormat
}

// oldestFormat returns the format of a new folder.
func (f Folder) oldestFormat() int {
	if f.IsOnObjectStore() {
		return objectFormat
	}
	return firstFormat
}

// raiseFormat must precede the storing of a spec.
func (f Folder) raiseFormat(ctx context.Context, s *job.Spec) error {
	return f.raiseFormatTo(ctx, formatOf(s))
}

// raiseFormatTo never lowers the format.
func (f Folder) raiseFormatTo(ctx context.Context, n int) error {
	if n <= f.oldestFormat() {
		return nil
	}
	found, err := get[format](ctx, f, formatName)
	if err == nil && found.Format >= n || ignoreAbsent(err) != nil {
		return err
	}
	return f.put(ctx, formatName, &format{Format: n})
}

// formatName is the file that holds the version. A folder without it is older than 1.
const formatName = "format.json"

// format is the content of formatName.
type format struct {
	Format int `json:"format"`
	// Removing says that Remove has begun.
	Removing bool `json:"removing,omitempty"`
}

// Errors of CheckFormat; test with errors.Is.
var (
	// ErrNewer: a newer weft made the run folder.
	ErrNewer error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonVersion, Err: errors.New("made by a newer weft")}).
			WithAdvice(remedy.Hint("%s; continue with the version of weft that made it, or submit the job with a new %s",
			remedy.NothingChanged, remedy.RunID))
	// ErrOlder: an older weft made the run folder.
	ErrOlder error = (&plugins.Error{Class: plugins.Fatal, Reason: job.ReasonVersion, Err: errors.New("made by an older weft")}).
			WithAdvice(remedy.Hint("%s; continue with the version of weft that made it, or submit the job with a new %s",
			remedy.NothingChanged, remedy.RunID))
)

// CheckFormat returns ErrNewer or ErrOlder if the run folder has an unknown format. A new
// folder without a spec is accepted, and so is that of a table, whose parent has been checked.
func (f Folder) CheckFormat(ctx context.Context) error {
	if _, isTable := f.Parent(); isTable {
		return nil
	}
	found, err := get[format](ctx, f, formatName)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err != nil {
			return ignoreAbsent(err)
		}
		if found, err = get[format](ctx, f, formatName); errors.Is(err, fs.ErrNotExist) { // another client may just have written both
			found, err = &format{}, nil
		}
	}
	switch {
	case err != nil:
		return err
	case found.Removing:
		return fmt.Errorf("run folder %s: %w", f.Dir, ErrRemoving)
	case found.Format > Format:
		return fmt.Errorf("run folder %s has format %d, this weft knows %d: %w", f.Dir, found.Format, Format, ErrNewer)
	case found.Format < firstFormat:
		return fmt.Errorf("run folder %s has format %d, this weft knows %d: %w", f.Dir, found.Format, Format, ErrOlder)
	}
	return nil
}

// putFormat writes the format file, unless the folder already has a spec.
func (f Folder) putFormat(ctx context.Context) error {
	if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err == nil {
		return f.refuseRemoving(ctx)
	}
	err := f.putNew(ctx, formatName, &format{Format: f.oldestFormat()})
	if errors.Is(err, fs.ErrExist) {
		return f.refuseRemoving(ctx)
	}
	return err
}

// RaiseFormatForSync must precede the storing of a sync's plan.
func (f Folder) RaiseFormatForSync(ctx context.Context) error {
	return f.raiseFormatTo(ctx, syncFormat)
}

// AllowTableRuns must precede the run of the first table. f is the folder of the whole run.
func (f Folder) AllowTableRuns(ctx context.Context) error {
	if f.IsOnObjectStore() {
		return nil
	}
	return f.raiseFormatTo(ctx, leanTablesFormat)
}

// AllowChecksums must precede the storing of a plan that reads only the key ranges whose checksums differ.
func (f Folder) AllowChecksums(ctx context.Context) error {
	run, _ := f.Parent()
	return run.raiseFormatTo(ctx, checksumsFormat)
}

// AllowLaterKey must precede the storing of a plan that builds the key of its table after the rows.
func (f Folder) AllowLaterKey(ctx context.Context) error {
	run, _ := f.Parent()
	return run.raiseFormatTo(ctx, laterKeyFormat)
}

// AllowWholeFiles must precede the storing of a plan that stages files, or leaves bad ones out.
func (f Folder) AllowWholeFiles(ctx context.Context) error {
	run, _ := f.Parent()
	return run.raiseFormatTo(ctx, wholeFilesFormat)
}
