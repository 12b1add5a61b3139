package sched

import (
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
)

// Config has the settings of a Machine. Zero means the default.
type Config struct {
	// Run and Generation must be those of every message.
	Run        string
	Generation int64
	// Slots is the number of splits that all containers together move at the same time.
	// SlotsPerContainer is the number of slots of one container.
	Slots, SlotsPerContainer int
	// Borrows says that the machine has one table of a run, and gets its slots from the machine of that run.
	Borrows bool
	// MaxAttempts is the number of failures of one split that ends the run; default 4.
	MaxAttempts int
	// Limit is the limit of dirty rows.
	Limit job.ErrorLimit
	// HasNoJobFile says that the user knows no key of Limit, so that a message names none.
	HasNoJobFile bool
	// Lease is the time without a message after which an attempt is lost; default 30 s.
	Lease time.Duration
	// CommitWindow is the time since the last answer of the ResourceManager after which no
	// unit is accepted and no commit begins; default 10 s.
	CommitWindow time.Duration
	// RetryPause is the pause after the first failure of a split; default 500 ms. It doubles
	// after each failure, up to 30 s.
	RetryPause time.Duration
	// FatalErrorDelay is how long a container must stay alive after it has reported a fatal
	// error, before the error ends the run. It is 0 if the containers are in the process of
	// the ApplicationMaster.
	FatalErrorDelay time.Duration
	// StartDeadline is the time between the grant of a container and its first call; default
	// 10 min. The cluster copies the files to the node in this time.
	StartDeadline time.Duration
	// ClusterTimeout is how long a run without containers waits if no node or queue can hold
	// one, or if the nodes cannot fetch their files; default 10 min. See Tick.
	ClusterTimeout time.Duration
	// DrainDeadline is the time in which attempts must seal their units when the run fails;
	// default 60 s.
	DrainDeadline time.Duration
	// AdoptTimeout is how long the machine waits for the containers of an earlier app attempt;
	// default 8 s. They look for the new ApplicationMaster every second, or every five
	// seconds if their connection hangs.
	AdoptTimeout time.Duration
	// MinGain is the least time that the division of a split must save, and the least work of a part; default 5 s.
	MinGain time.Duration
	// RequestTimeout is how long a call of Next waits for a task; default 10 s.
	RequestTimeout time.Duration
}

// CommitWindow is the default of Config.CommitWindow.
const CommitWindow = 10 * time.Second

// Limits without a setting.
const (
	// lostPerFailure lost attempts in a row count as one failed attempt.
	lostPerFailure = 5
	// A node is excluded after nodeFailures failed containers. At most maxExcluded nodes are
	// excluded.
	nodeFailures = 3
	maxExcluded  = 8
	// maxFailedInARow failed containers end the run, if no other container works and no unit is
	// accepted between the failures.
	maxFailedInARow = 8
	// minSample is the number of rows from which the percentage of dirty rows is checked.
	minSample = 10_000
	maxPause  = 30 * time.Second
)

// pauseAfter returns the pause after a number of failures, which is at least 1.
func (c Config) pauseAfter(failures int) time.Duration {
	return min(c.RetryPause<<min(failures-1, 10), maxPause)
}

func (c Config) withDefaults() Config {
	set := func(v *time.Duration, d time.Duration) {
		if *v <= 0 {
			*v = d
		}
	}
	set(&c.Lease, 30*time.Second)
	set(&c.CommitWindow, CommitWindow)
	set(&c.RetryPause, 500*time.Millisecond)
	set(&c.StartDeadline, 10*time.Minute)
	set(&c.ClusterTimeout, 10*time.Minute)
	set(&c.DrainDeadline, time.Minute)
	set(&c.AdoptTimeout, 8*time.Second)
	set(&c.MinGain, 5*time.Second)
	set(&c.RequestTimeout, 10*time.Second)
	c.Slots = max(c.Slots, 1)
	c.SlotsPerContainer = max(c.SlotsPerContainer, 1)
	if c.MaxAttempts <= 0 {
		c.MaxAttempts = 4
	}
	return c
}
