package monitor

import (
	"cmp"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// The target counts all drift that the audit has ever found. A notice has the part of it that its receiver does not know
// yet, so neither a kill nor a receiver that is down loses one.

// newsFor is how long drift counts as news. Without that limit, a job that has lost its state would report old drift again.
const newsFor = audit.DefaultPeriod

// tellDrift completes a notice of drift, and sends it if it has news and is due.
func tellDrift(n Notice, tables []audit.Status, to job.Receiver, told *checkpoint.Notified, send func(Notice) bool) {
	counts := map[string]int64{}
	for _, t := range tables {
		if t.Drifted == 0 {
			continue
		}
		counts[t.Table] = t.Drifted
		news := t.Drifted - told.Drifted[t.Table]
		if news < 0 { // the table was created again
			news = t.Drifted
		}
		if news > 0 && n.Time.Sub(t.LastDrift) < newsFor {
			n.RowsDrifted += news
			n.RowsDiffering += min(t.Differing, news)
			n.Tables = append(n.Tables, validText(t.Table))
		}
	}
	isDue := n.Time.Sub(told.Drift) >= cmp.Or(time.Duration(to.Repeat), defaultRepeat)
	if n.RowsDrifted > 0 && isDue && send(n) {
		told.Drifted, told.Drift = counts, n.Time
	}
}

// driftPoll is how often a monitor looks for drift in a follower.
const driftPoll = time.Second

// watchDrift sends the notices of drift during a round, which may last for months. It tries again at each heartbeat while
// there is recent drift, because a notice may be held back.
func (m *Monitor) watchDrift(progress func() tracker.Snapshot) {
	ticker := time.NewTicker(driftPoll)
	defer ticker.Stop()
	var tried, known time.Time
	for {
		select {
		case <-ticker.C:
		case <-m.ending:
			return
		}
		stream := progress().Stream
		if stream == nil {
			continue
		}
		var newest time.Time
		for _, t := range stream.Log.Audit {
			if t.LastDrift.After(newest) {
				newest = t.LastDrift
			}
		}
		if time.Since(newest) >= newsFor || newest.Equal(known) && time.Since(tried) < heartbeat {
			continue
		}
		tried, known = time.Now(), newest
		n := Notice{Event: job.EventDrift, Job: m.o.Job, Route: m.o.Settings.Route, Time: tried, RunID: m.o.Run}
		m.tellReceivers(func(*checkpoint.Notices) teller {
			return func(to job.Receiver, told *checkpoint.Notified, send func(Notice) bool) {
				tellDrift(n, stream.Log.Audit, to, told, send)
			}
		})
	}
}
