package job

import (
	"cmp"
	"reflect"

	"github.com/weft-hadoop/weft/plugins"
)

// Changes are settings that the user changed when resuming a run. The stored spec stays the
// same; every process applies the Changes to it. Zero fields change nothing.
type Changes struct {
	// Limits are those of the job file that continued the run last. Record and Percentage
	// override them.
	Limits *Limits `json:"limits,omitempty"`
	// Record and Percentage replace those of ErrorLimit; -1 is no limit. Setting one of them
	// removes the other limit.
	Record     *int64   `json:"record,omitempty"`
	Percentage *float64 `json:"percentage,omitempty"`
	// ContainerMemoryMiB replaces that of YARN.
	ContainerMemoryMiB int `json:"containerMemoryMiB,omitempty"`
	// Consistency is how the rest of the source is read.
	Consistency plugins.Consistency `json:"consistency,omitempty"`
	// Decisions add to those of the spec.
	Decisions Decisions `json:"decisions,omitzero"`
	// FailOnEmpty sets Spec.FailsOnEmpty.
	FailOnEmpty bool `json:"failOnEmpty,omitempty"`
	// Secrets replace those of the spec, for example after a password change. They are encrypted
	// values by JSON pointer. Spec.Renewed applies them; Over does not.
	Secrets map[string]string `json:"secrets,omitempty"`
	// FollowsReferences says that Secrets were read from the References of the spec, and not given in another way.
	FollowsReferences bool `json:"followsReferences,omitempty"`
}

// Limits are the fields of Setting that a job file can change in an existing run.
type Limits struct {
	BytesPerSecond int64      `json:"bytesPerSecond"`
	RowsPerSecond  int64      `json:"rowsPerSecond"`
	ErrorLimit     ErrorLimit `json:"errorLimit"`
}

// Limits returns the limits of speed and dirty rows.
func (s Setting) Limits() *Limits { return &Limits{s.BytesPerSecond, s.RowsPerSecond, s.ErrorLimit} }

// IsZero reports whether nothing is changed.
func (c Changes) IsZero() bool { return reflect.ValueOf(c).IsZero() }

// Then returns c overridden by later changes.
func (c Changes) Then(younger Changes) Changes {
	if younger.Record != nil || younger.Percentage != nil {
		c.Record, c.Percentage = younger.Record, younger.Percentage
	}
	if younger.ContainerMemoryMiB > 0 {
		c.ContainerMemoryMiB = younger.ContainerMemoryMiB
	}
	c.Decisions = c.Decisions.And(younger.Decisions)
	c.FailOnEmpty = c.FailOnEmpty || younger.FailOnEmpty
	c.Limits = cmp.Or(younger.Limits, c.Limits)
	c.Consistency = cmp.Or(younger.Consistency, c.Consistency)
	if younger.Secrets != nil {
		c.Secrets, c.FollowsReferences = younger.Secrets, younger.FollowsReferences
	}
	return c
}

// Over returns a copy of s with the changes made.
func (c Changes) Over(s *Spec) *Spec {
	changed := *s
	limit := &changed.Setting.ErrorLimit
	if l := c.Limits; l != nil {
		changed.Setting.BytesPerSecond, changed.Setting.RowsPerSecond, *limit = l.BytesPerSecond, l.RowsPerSecond, l.ErrorLimit
	}
	if c.Record != nil || c.Percentage != nil {
		limit.Record, limit.Percentage = -1, -1
	}
	if c.Record != nil {
		limit.Record = *c.Record
	}
	if c.Percentage != nil {
		limit.Percentage = *c.Percentage
	}
	if c.ContainerMemoryMiB > 0 {
		changed.Setting.YARN.ContainerMemoryMiB = c.ContainerMemoryMiB
	}
	changed.Setting.Consistency = cmp.Or(c.Consistency, changed.Setting.Consistency)
	changed.Setting.Decisions = changed.Setting.Decisions.And(c.Decisions)
	changed.FailsOnEmpty = c.FailOnEmpty
	return &changed
}
