package feed

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/logsync"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Host is the master, as the feed sees it.
type Host interface {
	// Post runs f in the loop of the master. Go runs f in a goroutine that ends with the run. Neither blocks.
	Post(f func())
	Go(f func())
	// BeginSlots lets the run ask for containers and lend their slots, although its tables are not prepared yet. It is
	// called in the loop.
	BeginSlots()
	// ReturnSlot gives back the slot of the stream. It is called in the loop.
	ReturnSlot(job.SlotID)
	// HoldPosition makes the run the only one that reads from this position, until it ends.
	HoldPosition(ctx context.Context, sourceKey string) error
}

// Options configure a Feed.
type Options struct {
	Host Host
	// Run is the run id, and Spec the job of the whole run.
	Run      string
	Spec     *job.Spec
	Registry *plugins.Registry
	Root     checkpoint.Root
	Folder   checkpoint.Folder
	Log      *slog.Logger
	// Interrupted is closed when the endless stream of a follower must end. It may be nil.
	Interrupted <-chan struct{}
	// Generation is the number of this master, and Began the time of its start.
	Generation int64
	Began      time.Time
	// Lease is the time without a message after which the stream is lost; default umbilical.DefaultLease.
	Lease time.Duration
	// SendsPlans makes the stream report the plan of each table that it changes.
	SendsPlans bool
	// Following is nil unless the run is a round of a repeated run. RetryPause is how long that lasts if a table fails.
	Following  *Following
	RetryPause time.Duration
}

// Feed has the log range and the stream of one generation of a run.
type Feed struct {
	o Options

	// Set by Open, if the run reads a log. sync is nil unless the consumer is a sync.
	consumer consumer
	sync     *logsync.Sync
	logRange *changelog.LogRange

	// Owned by the loop. followsLog says that the run is a sync by log, and wentOn that its stream may have gone beyond
	// the log range.
	followsLog, wentOn bool
	stream             streamSlot
	comparisons        *comparisons
	audits             audits

	isEnding atomic.Bool // the run drains
}

// New returns a Feed that has read nothing.
func New(o Options) *Feed {
	if o.Lease <= 0 {
		o.Lease = umbilical.DefaultLease
	}
	f := &Feed{o: o, stream: streamSlot{sum: map[string]job.StreamedCounts{}, hasMoved: map[string]bool{}}, comparisons: new(comparisons)}
	f.audits = audits{tables: map[string]audit.Table{}, counts: map[string]audit.Counts{}, repaired: map[string]int64{}}
	if o.Following != nil {
		f.comparisons, f.audits.tables = &o.Following.comparisons, o.Following.audits
	}
	return f
}
