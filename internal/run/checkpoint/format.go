package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// newestFormat is the version of the layout that weft writes. A run folder gets it when it is created or continued, and an
// earlier weft then refuses that folder. Raise it for a change that the last release would misread.
const newestFormat = 8

// formatName is the file that holds the version. No release has made a run folder without it.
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
	_, err := f.hasEarlierFormat(ctx)
	return err
}

// hasEarlierFormat is CheckFormat, and also reports whether the folder has a known format that is not the newest.
func (f Folder) hasEarlierFormat(ctx context.Context) (bool, error) {
	if _, isTable := f.Parent(); isTable {
		return false, nil
	}
	found, err := get[format](ctx, f, formatName)
	if errors.Is(err, fs.ErrNotExist) {
		if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err != nil {
			return false, ignoreAbsent(err)
		}
		if found, err = get[format](ctx, f, formatName); errors.Is(err, fs.ErrNotExist) { // another client may just have written both
			found, err = &format{}, nil
		}
	}
	switch {
	case err != nil:
		return false, err
	case found.Removing:
		return false, fmt.Errorf("run folder %s: %w", f.Dir, ErrRemoving)
	case found.Format > newestFormat:
		return false, fmt.Errorf("run folder %s has format %d, this weft knows %d: %w", f.Dir, found.Format, newestFormat, ErrNewer)
	case found.Format <= 0:
		return false, fmt.Errorf("run folder %s has format %d, this weft knows %d: %w", f.Dir, found.Format, newestFormat, ErrOlder)
	}
	return found.Format < newestFormat, nil
}

// raiseFormat is CheckFormat for a caller that is about to change the run. It gives the folder the newest format.
func (f Folder) raiseFormat(ctx context.Context) error {
	if isEarlier, err := f.hasEarlierFormat(ctx); !isEarlier {
		return err
	}
	return f.put(ctx, formatName, &format{Format: newestFormat})
}

// putFormat writes the format file, unless the folder already has a spec.
func (f Folder) putFormat(ctx context.Context) error {
	if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err == nil {
		return f.refuseRemoving(ctx)
	}
	err := f.putNew(ctx, formatName, &format{Format: newestFormat})
	if errors.Is(err, fs.ErrExist) { // an earlier weft may have created the folder, and stopped before the spec
		return f.raiseFormat(ctx)
	}
	return err
}
