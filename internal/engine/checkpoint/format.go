package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The versions of the run folder layout. A folder gets the oldest one that can hold its job, so that an older weft
// can continue it. Add one for each change that an older weft would misread.
const (
	firstFormat = 1
	// Format is the newest one. It adds many tables and transforms.
	Format = 2
)

// formatOf returns the oldest format in which no weft ignores a part of the job.
func formatOf(s *job.Spec) int {
	if s.HasTables() || len(s.Transforms) > 0 || s.Setting.RequireEmptyTarget {
		return Format
	}
	return firstFormat
}

// raiseFormat must precede the storing of a spec.
func (f Folder) raiseFormat(ctx context.Context, s *job.Spec) error {
	if formatOf(s) == firstFormat {
		return nil
	}
	return f.put(ctx, formatName, &format{Format: formatOf(s)}, f.FS.Rename)
}

// formatName is the file that holds the version. A folder without it is older than 1.
const formatName = "format.json"

// format is the content of formatName.
type format struct {
	Format int `json:"format"`
}

// Errors of CheckFormat; test with errors.Is.
var (
	// ErrNewer: a newer weft made the run folder.
	ErrNewer error = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonVersion, Err: errors.New("made by a newer weft"),
		Hint: "nothing was changed; continue with the version of weft that made it, or submit the job with a new --run-id"}
	// ErrOlder: an older weft made the run folder.
	ErrOlder error = &plugins.Error{Class: plugins.Fatal, Reason: job.ReasonVersion, Err: errors.New("made by an older weft"),
		Hint: "nothing was changed; continue with the version of weft that made it, or submit the job with a new --run-id"}
)

// CheckFormat returns ErrNewer or ErrOlder if the run folder has an unknown format. A new
// folder without a spec is accepted, and so is that of a table, whose parent has been checked.
func (f Folder) CheckFormat(ctx context.Context) error {
	found, err := get[format](ctx, f, formatName)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err != nil {
			return ignoreAbsent(err)
		}
		found, err = &format{}, nil
	}
	switch {
	case err != nil:
		return err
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
		return nil
	}
	err := f.putNew(ctx, formatName, &format{Format: firstFormat})
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
