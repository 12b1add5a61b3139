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

// Format is the version of the run folder layout. This program reads and writes no other.
// Increase it with every incompatible change.
const Format = 1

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

// CheckFormat returns ErrNewer or ErrOlder if the run folder has another format. A new
// folder without a spec is accepted.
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
	case found.Format < Format:
		return fmt.Errorf("run folder %s has format %d, this weft knows %d: %w", f.Dir, found.Format, Format, ErrOlder)
	}
	return nil
}

// putFormat writes the format file, unless the folder already has a spec.
func (f Folder) putFormat(ctx context.Context) error {
	if _, err := f.FS.Stat(ctx, path.Join(f.Dir, specName)); err == nil {
		return nil
	}
	err := f.putNew(ctx, formatName, &format{Format: Format})
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
