package checkpoint

import (
	"context"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// Successes is what the metrics of a job keep from one run to the next. Only monitored runs store it.
type Successes struct {
	// Launched is job.Monitoring.Launched of the newest execution that has begun.
	Launched time.Time `json:"launched,omitzero"`
	// Job is the end of the last run that has succeeded. Tables has the same for each table.
	Job    time.Time            `json:"job,omitzero"`
	Tables map[string]time.Time `json:"tables,omitempty"`
}

// Successes returns what PutSuccesses has stored last for a job, or the zero value.
func (r Root) Successes(ctx context.Context, name string) (Successes, error) {
	f, file := r.entryOf(successStore, name)
	s, err := getUnlessDamaged[Successes](ctx, f, file)
	if err != nil {
		return Successes{}, ignoreAbsent(err)
	}
	return *s, nil
}

// PutSuccesses replaces the Successes of a job.
func (r Root) PutSuccesses(ctx context.Context, name string, s Successes) error {
	f, file := r.entryOf(successStore, name)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, &s)
}
