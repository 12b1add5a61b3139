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
	if text := exceeded(m.config.Limit, sum, m.allDone()); text != "" {
		// finish adds the reasons, because attempts still report some while they drain.
		m.stopRun(job.StateFailed, Failure{Reason: job.ReasonErrorLimit, Cause: text}, m.config.DrainDeadline)
	}
}

// exceeded returns a text that names the exceeded limit, or "".
//
// The percentage is checked from minSample rows on and at the end. Percentage 0 is exceeded by
// the first dirty row. DataX jobs check the percentage only at the end.
func exceeded(limit job.ErrorLimit, c plugins.Counters, end bool) string {
	if limit.Record >= 0 && c.RowsDirty > limit.Record {
		return fmt.Sprintf("%s, more than errorLimit.record %d", phrase.Plural(int(c.RowsDirty), "dirty row"), limit.Record)
	}
	if limit.Percentage < 0 || c.RowsDirty == 0 {
		return ""
	}
	enough := end || c.RowsRead >= minSample || limit.Percentage == 0
	if limit.Dialect == plugins.DialectDataX {
		enough = end
	}
	share := 100 * float64(c.RowsDirty) / float64(max(c.RowsRead, 1))
	if !enough || share <= limit.Percentage {
		return ""
	}
	return fmt.Sprintf("%d of %d rows are dirty (%.4g %%), more than errorLimit.percentage %g",
		c.RowsDirty, c.RowsRead, share, limit.Percentage)
}

// reasons has the number of dirty rows by code, and one example.
type reasons struct {
	codes  map[plugins.RowCode]int64
	sample string
}

func (r *reasons) add(codes map[plugins.RowCode]int64, sample string) {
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
	return all.codes, all.sample
}

// DiscardedDirty returns the dirty files of the units that were discarded when the run stopped.
func (m *Machine) DiscardedDirty() []job.DirtyFile { return m.discarded }

// String returns the five most frequent codes: "; overflow 3, null 1; for example ...".
func (r *reasons) String() string {
	if len(r.codes) == 0 {
		return ""
	}
	codes := slices.SortedFunc(maps.Keys(r.codes), func(a, b plugins.RowCode) int {
		return cmp.Or(cmp.Compare(r.codes[b], r.codes[a]), cmp.Compare(a, b))
	})
	var parts []string
	for _, code := range codes[:min(len(codes), 5)] {
		parts = append(parts, fmt.Sprintf("%s %d", code, r.codes[code]))
	}
	text := "; " + strings.Join(parts, ", ")
	if r.sample != "" {
		text += "; for example " + r.sample
	}
	return text
}
