package sched

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// checkLimit stops the run if there are too many dirty rows, with those of units in
// progress.
func (m *Machine) checkLimit() {
	if m.phase != running {
		return
	}
	sum := m.accepted
	sum.Add(m.live)
	sum.RowsRead += m.unreadRows
	sum.RowsWritten += m.unreadRows
	if kind := exceeded(m.config.Limit, sum, m.allDone()); kind != "" {
		// finish adds the reasons, because attempts still report some while they drain.
		why := Failure{Reason: job.ReasonErrorLimit, Cause: m.describeExcess(kind, sum), Facts: job.Facts{Limit: kind}}
		m.stopRun(job.StateFailed, why, m.config.DrainDeadline)
	}
}

// exceeded returns the exceeded limit, or "".
//
// The percentage is checked from minSample rows on and at the end. Percentage 0 is exceeded by
// the first dirty row. DataX jobs check the percentage only at the end. A job without any limit
// tolerates dirty rows, but it does not succeed if it has lost all its rows.
func exceeded(limit job.ErrorLimit, c plugins.Counters, end bool) job.LimitKind {
	if limit.Record >= 0 && c.RowsDirty > limit.Record {
		return job.LimitRecord
	}
	if end && !limit.IsStated() && c.RowsDirty > 0 && c.RowsWritten == 0 {
		return job.LimitRecord
	}
	if limit.Percentage < 0 || c.RowsDirty == 0 {
		return ""
	}
	enough := end || c.RowsRead >= minSample || limit.Percentage == 0
	if limit.Dialect == plugins.DialectDataX {
		enough = end
	}
	if !enough || dirtyPercent(c) <= limit.Percentage {
		return ""
	}
	return job.LimitPercentage
}

func dirtyPercent(c plugins.Counters) float64 {
	return 100 * float64(c.RowsDirty) / float64(max(c.RowsRead, 1))
}

// describeExcess says how the dirty rows exceed a limit. It names the key of the limit only if the user has a job file.
func (m *Machine) describeExcess(kind job.LimitKind, c plugins.Counters) string {
	name, unit := "errorLimit."+string(kind), ""
	if m.config.HasNoJobFile {
		name, unit = "the error limit of", " %"
	}
	if !m.config.Limit.IsStated() {
		return phrase.Plural(int(c.RowsDirty), "dirty row") + " and no other, and the job has no errorLimit that allows that"
	}
	if kind == job.LimitRecord {
		return fmt.Sprintf("%s, more than %s %d", phrase.Plural(int(c.RowsDirty), "dirty row"), name, m.config.Limit.Record)
	}
	return fmt.Sprintf("%d of %d rows are dirty (%.4g %%), more than %s %g%s",
		c.RowsDirty, c.RowsRead, dirtyPercent(c), name, m.config.Limit.Percentage, unit)
}

// reasons has the number of dirty rows by code, and one example.
type reasons struct {
	codes  map[plugins.RowCode]int64
	sample example
}

// example describes one dirty row, and names the constraint that has refused it.
type example struct{ text, constraint string }

func (r *reasons) add(codes map[plugins.RowCode]int64, sample example) {
	if len(codes) > 0 && r.codes == nil {
		r.codes = map[plugins.RowCode]int64{}
	}
	for code, n := range codes {
		r.codes[code] += n
	}
	r.sample = cmp.Or(r.sample, sample)
}

// reasons returns the sum over ended and running attempts.
func (m *Machine) reasons() *reasons {
	all := &reasons{}
	all.add(m.endedDirty.codes, m.endedDirty.sample)
	for _, s := range m.inOrder(m.moving) {
		all.add(s.attempt.dirty, s.attempt.sample)
	}
	return all
}

// Dirty returns the number of dirty rows of this generation by code, and the description of
// one. Rows of repeated units are counted each time.
func (m *Machine) Dirty() (map[plugins.RowCode]int64, string) {
	all := m.reasons()
	return all.codes, all.sample.text
}

// DiscardedDirty returns the dirty files of the units that were discarded when the run stopped.
func (m *Machine) DiscardedDirty() []job.DirtyFile { return m.discarded }

// FrequentCodes returns up to five codes of dirty rows, the most frequent first.
func FrequentCodes(rows map[plugins.RowCode]int64) (frequent []string) {
	codes := slices.SortedFunc(maps.Keys(rows), func(a, b plugins.RowCode) int {
		return cmp.Or(cmp.Compare(rows[b], rows[a]), cmp.Compare(a, b))
	})
	for _, code := range codes[:min(len(codes), 5)] {
		frequent = append(frequent, string(code))
	}
	return frequent
}

// String returns the most frequent codes: "; overflow 3, null 1; for example ...".
func (r *reasons) String() string {
	if len(r.codes) == 0 {
		return ""
	}
	var parts []string
	for _, code := range FrequentCodes(r.codes) {
		parts = append(parts, fmt.Sprintf("%s %d", code, r.codes[plugins.RowCode(code)]))
	}
	return "; " + strings.Join(parts, ", ") + r.example()
}

// example returns the end of String.
func (r *reasons) example() string {
	if r.sample.text == "" {
		return ""
	}
	return "; for example " + r.sample.text
}
