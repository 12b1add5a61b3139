package checkpoint

import (
	"context"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/support/question"
)

const refusedStartName = "refused-start.json"

// RefusedStart keeps the question of a command that was refused because of what this run folder has. Such a command leaves
// the result of the run as it is.
type RefusedStart struct {
	// Cause is the message of the refusal. Question is nil after its answer.
	Cause    string             `json:"cause"`
	Question *question.Question `json:"question,omitempty"`
	// Choices are the answers so far, and Given is the time of the last one.
	Choices []question.Choice `json:"choices,omitempty"`
	Given   time.Time         `json:"given,omitzero"`
}

// PutRefusedStart replaces the stored one.
func (f Folder) PutRefusedStart(ctx context.Context, r *RefusedStart) error {
	return f.put(ctx, refusedStartName, r)
}

// RefusedStart returns fs.ErrNotExist if the last start has not asked.
func (f Folder) RefusedStart(ctx context.Context) (*RefusedStart, error) {
	return get[RefusedStart](ctx, f, refusedStartName)
}

// RemoveRefusedStart ends the question and its answers.
func (f Folder) RemoveRefusedStart(ctx context.Context) error {
	return ignoreAbsent(f.FS.Remove(ctx, path.Join(f.Dir, refusedStartName)))
}
