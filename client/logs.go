package client

import (
	"context"
	"io"
	"time"

	"github.com/weft-hadoop/weft/client/internal/runlog"
)

// LogOptions select logs and lines. The zero value selects all output of the run's processes.
type LogOptions struct {
	// Container, if set, is the only container.
	Container string
	// Failed selects only logs with an error, and of these the end.
	Failed bool
	// Grep selects the lines that contain this text.
	Grep string
	// All adds the files that YARN puts beside the logs.
	All bool
	// NoValues removes from the errors in the logs what [WithoutValues] removes.
	NoValues bool
	// Wait is how long to wait for YARN's log aggregation, which takes a moment after the end of a run.
	Wait time.Duration
}

// Logs writes the logs of a run to w, each under a heading. It masks the secrets of the run if the user may read
// its folder.
func (r *Run) Logs(ctx context.Context, w io.Writer, o LogOptions) error {
	return exported(runlog.Write(ctx, r.handle, w, runlog.Options(o)))
}
