package am

import (
	"context"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A run in which nothing moves may be at work, as when the server builds an index. So the master asks source and target
// what it is waiting for, and says so only if they know something.

const (
	// quietStandstill is the time until the first question. It doubles up to rareQuestions.
	quietStandstill = 10 * time.Second
	rareQuestions   = 5 * time.Minute
	// answerLimit is the time that a server has for it.
	answerLimit = 5 * time.Second
)

// standstill is owned by the loop.
type standstill struct {
	seen     progressMark
	nextAsk  time.Time
	interval time.Duration
}

// progressMark changes whenever the run gets on.
type progressMark struct {
	phase               string
	rows                int64
	splits, tablesEnded int
}

// watchStandstill follows publish. A follower stands still whenever its source does.
func (m *Master) watchStandstill(ctx context.Context) {
	s, now, snap := &m.standstill, time.Now(), m.Snapshot()
	mark := progressMark{phase: snap.Phase, rows: snap.RowsRead + snap.RowsWritten, splits: snap.SplitsDone}
	if snap.Tables != nil {
		mark.tablesEnded = snap.Tables.Succeeded + snap.Tables.Failed
	}
	if mark != s.seen || s.nextAsk.IsZero() || snap.Stream != nil {
		*s = standstill{seen: mark, nextAsk: now.Add(quietStandstill), interval: quietStandstill}
	}
	if now.Before(s.nextAsk) {
		return
	}
	s.interval = min(2*s.interval, rareQuestions)
	s.nextAsk = now.Add(s.interval)
	if spec := m.tables.anyTableJob(m.o.Spec); spec != nil { // the answers concern the whole account
		m.goroutines.Go(func() { m.reportWaits(ctx, spec) })
	}
}

// anyTableJob returns the job of any table; nil if the tables are not known yet.
func (t *tableRuns) anyTableJob(spec *job.Spec) *job.Spec {
	if t.found == nil {
		return nil
	}
	for _, table := range t.found.list.Tables {
		if one, err := spec.ForTable(table); err == nil {
			return one
		}
	}
	return nil
}

func (m *Master) reportWaits(ctx context.Context, spec *job.Spec) {
	if reader, err := spec.NewReader(m.o.Registry, m.o.Run, nil, nil); err == nil {
		reportWait(ctx, m.o.Log, "source", reader, slices.Concat(plugins.ResourcesOf(reader), plugins.SourceInfoOf(reader).Queried))
	}
	if writer, err := spec.NewWriter(m.o.Registry, m.o.Run, nil, nil); err == nil {
		reportWait(ctx, m.o.Log, "target", writer, plugins.ResourcesOf(writer))
	}
}

// reportWait closes the plugin.
func reportWait(ctx context.Context, log *slog.Logger, side string, plugin io.Closer, resources []plugins.Resource) {
	defer plugin.Close()
	if len(resources) == 0 || resources[0].FindWait == nil {
		return
	}
	asking, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	what, err := resources[0].FindWait(asking)
	switch {
	case ctx.Err() != nil:
	case what != "":
		log.Warn("the run waits in the "+side+" for "+what, "subject", "wait")
	case asking.Err() != nil || plugins.ReasonOf(err) == plugins.ReasonUnreachable:
		log.Warn("the run waits for the "+side+", which does not answer at "+strings.Join(resources[0].Servers, ", "), "subject", "wait")
	case err != nil:
		log.Debug("ask the "+side+" what the run waits for", "err", err)
	}
}
