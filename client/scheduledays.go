package client

import (
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// doublesDay reports whether a date selects the rows of a job, and two of its next starts would append the same ones.
func (c *Client) doublesDay(file string, entry *scheduler.Schedule) bool {
	first := entry.Next(time.Now())
	second := entry.Next(first)
	before := c.appendsAt(file, entry, first)
	after := c.appendsAt(file, entry, entry.Next(second))
	nextYear := c.appendsAt(file, entry, second.AddDate(1, 1, 1))
	for rule, load := range c.appendsAt(file, entry, second) {
		hasDate := load.reads != nextYear[rule].reads
		if hasDate && (load == before[rule] || load == after[rule]) {
			return true
		}
	}
	return false
}

// plannedAppend has the settings that decide which rows a run reads, and where it writes them.
type plannedAppend struct{ reads, writes string }

// appendsAt returns the appends of a job at a planned time, by the index of their rule. A job of one table has the index 0.
func (c *Client) appendsAt(file string, entry *scheduler.Schedule, planned time.Time) map[int]plannedAppend {
	j, err := c.Load(file, LoadOptions{Params: entry.Params, Dialect: entry.Dialect, Strict: entry.Strict, Now: planned})
	if err != nil { // the run of that time reports it
		return nil
	}
	found := map[int]plannedAppend{}
	for rule := range max(1, len(j.spec.Rules)) {
		var example job.Table
		if j.spec.HasTables() {
			example = j.spec.NewTable(c.registry, rule, "example", []plugins.Table{{Name: "example"}})
		}
		spec, err := j.spec.ForTable(example)
		if err == nil && c.appendsWithoutPosition(spec) {
			reads, writes := spec.LoadSettings()
			found[rule] = plannedAppend{reads, writes}
		}
	}
	return found
}

// appendsWithoutPosition reports whether a second run of a job is known to add the same rows again.
func (c *Client) appendsWithoutPosition(spec *job.Spec) bool {
	if spec.Reader.Has("increColumn") || spec.Setting.NewFiles || spec.Writer.Has("preSql") || spec.Writer.Has("postSql") {
		return false
	}
	writer, err := spec.NewWriter(c.registry, "check", nil, nil)
	if err != nil || writer == nil {
		return false
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	info := plugins.TargetInfoOf(writer)
	return !info.Sync.IsOn && info.Removal.Extent == "" && !info.Delivery.WritesByKey()
}
