package checkpoint

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// TargetPosition names the last run of an incremental job or a history that has added rows to a target. The record of
// the target has one for each position, so that a run notices a state folder or a target that was restored.
type TargetPosition struct {
	// Job is a digest of the job's name and source. Position is the id of an incremental position.
	Job      string `json:"job"`
	Position string `json:"id,omitempty"`
	// Selection is a digest of the positionName, or else of the condition without its digits.
	Selection string `json:"selection,omitempty"`

	Run     string    `json:"run"`
	Planned time.Time `json:"planned"`
	// Location is the newest value that an incremental job has moved. It is empty if a transform hides that column.
	Location string `json:"location,omitempty"`
	// Seq is the first _seq of the run of a history.
	Seq int64 `json:"seq,omitempty"`
	// Ledger and Revision are the ledger.Stamp of a load that has no position, or that adds its rows at once.
	Ledger   string `json:"ledger,omitempty"`
	Revision int64  `json:"revision,omitempty"`
	// IsUnfinished says that the run may have added only some of its rows.
	IsUnfinished bool `json:"unfinished,omitempty"`
	// Number grows with each change of a position in the record.
	Number int64 `json:"number"`
}

// Digest returns a short hash of some values.
func Digest(values ...any) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", values)))
}

// HasKeyOf reports whether both are states of one position.
func (p TargetPosition) HasKeyOf(other TargetPosition) bool {
	return p.Job == other.Job && p.Position == other.Position
}

// HasRunOf reports whether one run has stored both.
func (p TargetPosition) HasRunOf(other TargetPosition) bool {
	return p.Run == other.Run && p.Planned.Equal(other.Planned)
}

// StoredPosition is the last TargetPosition that a target has accepted. A record that is older shows a restore.
type StoredPosition struct {
	TargetPosition
	// Target is a digest of the place of the record.
	Target string `json:"target"`
}

const storedPositionName = "target.json"

// StoredPositionFile is the file with a StoredPosition.
type StoredPositionFile struct{ folder Folder }

// StoredPositionFile returns the file of one table of a history.
func (r Root) StoredPositionFile(name, key string) StoredPositionFile {
	return StoredPositionFile{r.positions(name, key)}
}

// Read returns nil if no target has accepted a position.
func (f StoredPositionFile) Read(ctx context.Context) (*StoredPosition, error) {
	p, err := getUnlessDamaged[StoredPosition](ctx, f.folder, storedPositionName)
	if err != nil {
		return nil, ignoreAbsent(err)
	}
	return p, nil
}

// Write replaces the file.
func (f StoredPositionFile) Write(ctx context.Context, p StoredPosition) error {
	if err := fsys.MkdirAll(ctx, f.folder.FS, f.folder.Dir, dirPerm); err != nil {
		return err
	}
	return f.folder.put(ctx, storedPositionName, &p)
}

// Remove lets the next run accept a target that has an older position.
func (f StoredPositionFile) Remove(ctx context.Context) error {
	return ignoreAbsent(f.folder.FS.Remove(ctx, path.Join(f.folder.Dir, storedPositionName)))
}
