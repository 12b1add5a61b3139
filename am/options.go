package am

import (
	"context"
	"log/slog"
	"time"

	"github.com/weft-hadoop/weft/am/dirtytable"
	"github.com/weft-hadoop/weft/am/internal/feed"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure a Master. Fields without a default are required.
type Options struct {
	// Run is the run id, Spec the job.
	Run  string
	Spec *job.Spec
	// Registry finds the plugins.
	Registry *plugins.Registry
	// Root is the folder of all runs; the run's own must exist.
	Root checkpoint.Root
	// Inbox takes the containers' calls.
	Inbox *umbilical.Inbox
	// Resources grants containers, and Launcher starts them.
	Resources Resources
	Launcher  Launcher
	// Registration is passed to Resources.Register.
	Registration Registration
	// Owner is stored in the generation's claim, for diagnosis.
	Owner string
	// SlotsPerContainer is the number of slots of one container; default yarn.slots.
	SlotsPerContainer int
	// Application and TrackingURL go into the result.
	Application, TrackingURL string
	// Room returns why no running node can hold a container of this run, or "". Default: no check.
	Room func(context.Context) (string, error)
	// Dirty is required for jobs with setting.dirty.
	Dirty Dirty
	// Gather limits the wait for all slots before a snapshot of the source is taken; default 60 s.
	Gather time.Duration
	// Sched overrides timers, for tests; its Run, Generation, Slots and Limit
	// are set here.
	Sched sched.Config
	// Tick is the interval at which timeouts are checked; default 250 ms, or 1 s with more than 100 slots.
	Tick time.Duration
	// Log receives lifecycle events; default none.
	Log *slog.Logger
	// Mask replaces secrets in the failures that are stored and reported. Default: it changes nothing.
	Mask func(string) string
	// SaveHistory replaces the file of the timeline. Default: the run has no timeline.
	SaveHistory func(ctx context.Context, text []byte) error
	// Warnings go into the status and the result. The caller fills it from Log, and the master adds
	// those of containers. Default: an empty list.
	Warnings *job.Warnings
	// Observer hears of plans and of the ends of tables. Default: none.
	Observer Observer
	// LastSearch is shared by the rounds of a repeated run; nil in any other.
	LastSearch *LastSearch
	// Following keeps the state of the stream between the rounds of a repeated run; nil in any other.
	Following *Following
}

// Dirty provides access to the destinations of setting.dirty.
type Dirty struct {
	// Open finds file systems.
	Open dirtytable.Open
	// Metastore returns a client of a metastore, see dirtytable.Options.
	Metastore func(uris string) (*metastore.Client, error)
	// Mask replaces secrets in a text; nil changes nothing.
	Mask func(string) string
}

// Following is what the rounds of a repeated run know of their stream. One round uses it at a time.
type Following struct {
	// RetryPause is how long the round lasts if a table fails.
	RetryPause time.Duration

	state *feed.Following
	lacks *lastComparison
}

// NewFollowing returns the state before the first round of a job with this interval.
func NewFollowing(every time.Duration) *Following {
	return &Following{state: feed.NewFollowing(every), lacks: newLastComparison()}
}

// HasCounters reports whether AdvanceCounters has work. It may be called during a round.
func (f *Following) HasCounters() bool { return f.state.HasCounters() }

// AdvanceCounters sets the sequences and auto-increments of the target after the last round. It warns if it cannot.
func (f *Following) AdvanceCounters(ctx context.Context) { f.state.AdvanceCounters(ctx) }

// Observer follows a run for metrics and lineage. Several goroutines call it, and it must not block.
type Observer interface {
	// Planned tells the plan of the run, or of one of its tables, before rows are moved.
	Planned(spec *job.Spec, plan *job.Plan)
	// TableEnded tells the result of a table that has ended in this generation.
	TableEnded(result job.TableResult)
	// NeedsPlans reports whether it wants Planned for the tables of a stream too. A slot must then send their plans.
	NeedsPlans() bool
}
