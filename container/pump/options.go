package pump

import (
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/container/speedlimit"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure Run. Fields without a default are required.
type Options struct {
	// Task is the attempt, where it starts, and the number of its next unit.
	Task job.Task
	// SplitSnapshot and IgnoresNewColumns are those of the umbilical.Assignment.
	SplitSnapshot     string
	IgnoresNewColumns bool
	// Container names the container in every message.
	Container string
	// Plugins are the slot's reader and writer.
	Plugins *PluginPair
	// Link is the connection to the ApplicationMaster.
	Link umbilical.Link
	// Dirty stores the dirty rows.
	Dirty *dirty.Files
	// Limiter is the speed limit of the slot. The ApplicationMaster changes its rate.
	Limiter *speedlimit.Limiter
	// A unit is sealed when it has UnitBytes or is UnitInterval old.
	UnitBytes    int64
	UnitInterval time.Duration
	// Checksum asks for the hash of each unit's rows.
	Checksum bool
	// Reread asks to read each unit back from the target and to compare it before it is
	// offered, if the writer can do that. It needs Checksum.
	Reread bool
	// MaxDirty is the number of dirty rows after which the attempt drains; -1 is no limit.
	MaxDirty int64

	// KeyOf is set in a round of a repeated run. It returns the columns that identify the rows, or nil. The log and the
	// status then show no other value of a row.
	KeyOf func() []string

	// Batches is the number of batches that circulate; default 3.
	Batches int
	// BatchRows and BatchBytes limit a batch; the defaults are those of package plugins.
	BatchRows, BatchBytes int
	// BudgetBytes limits the source bytes that are read and not yet written; default 16 MiB.
	BudgetBytes int64
	// ReportEvery is the time between reports; default 1 s.
	ReportEvery time.Duration
	// Lease is how long the attempt continues without an answer of the ApplicationMaster;
	// default umbilical.DefaultLease.
	Lease time.Duration
	// RetryPause is the pause after a transient error; default 200 ms. It doubles with each
	// further error, up to 64 times, with jitter. After Retries errors without progress the
	// attempt fails; default 6.
	RetryPause time.Duration
	Retries    int
	// StallAfter is the time without progress after which the calls of the plugins are
	// cancelled and the unit is moved again; default 20 min. A reader of a database may wait
	// almost as long for the first row of a query.
	StallAfter time.Duration
	// Log gets retries and panics; default none.
	Log *slog.Logger
}

// failures returns a counter of transient errors in a row.
func (o *Options) failures() retry.Failures {
	return retry.Failures{Backoff: retry.Backoff{First: o.RetryPause, Most: o.RetryPause << 6, Tries: o.Retries + 1}}
}

// withDefaults returns the options with all defaults set.
func (o Options) withDefaults() Options {
	setInt := func(v *int, d int) {
		if *v <= 0 {
			*v = d
		}
	}
	setTime := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	setInt(&o.Batches, 3)
	setInt(&o.BatchRows, plugins.DefaultBatchRows)
	setInt(&o.BatchBytes, plugins.DefaultBatchBytes)
	setInt(&o.Retries, 6)
	setTime(&o.ReportEvery, time.Second)
	setTime(&o.Lease, umbilical.DefaultLease)
	setTime(&o.RetryPause, 200*time.Millisecond)
	setTime(&o.StallAfter, 20*time.Minute)
	if o.BudgetBytes <= 0 {
		o.BudgetBytes = 16 << 20
	}
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	return o
}
