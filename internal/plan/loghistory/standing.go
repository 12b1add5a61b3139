package loghistory

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// The rows of a history cannot show that its newest run has failed. So the state folder notes which job writes each
// mergeable table, and the job that merges it asks that position.

// datasetOf names the table of a reader or a writer alike; "" if it has none.
func datasetOf(plugin any) string {
	resources := plugins.ResourcesOf(plugin)
	if len(resources) != 1 || resources[0].Dataset.Name == "" {
		return ""
	}
	return resources[0].Dataset.Namespace + "/" + resources[0].Dataset.Name
}

// announce notes that this history writes the target of a table, unless it has done so before.
func (h *History) announce(ctx context.Context, t table, writer plugins.Writer, known string) (dataset string, _ error) {
	dataset = datasetOf(writer)
	if dataset == "" || dataset == known && !h.isFromLedger {
		return dataset, nil
	}
	return dataset, h.o.Root.PutHistoryWriter(ctx, dataset, checkpoint.HistoryWriter{Job: h.o.Spec.Name, SourceKey: h.SourceKey(), Table: t.name})
}

// Standings tells how current some histories are. It loads each position once. Its zero value is ready.
type Standings struct {
	mu     sync.Mutex
	loaded map[checkpoint.HistoryWriter]standing
}

type standing struct {
	position *checkpoint.LogPosition
	// failed is the result of its last run; nil unless that has failed.
	failed *job.Result
}

// AsOf returns the time up to which the history that a reader has is complete; zero if the state folder does not know it.
// It refuses a history that has failed.
func (s *Standings) AsOf(ctx context.Context, root checkpoint.Root, reader plugins.Reader) (time.Time, error) {
	writer, isKnown, err := root.HistoryWriter(ctx, datasetOf(reader))
	if !isKnown {
		return time.Time{}, err
	}
	now, err := s.load(ctx, root, writer)
	if err != nil {
		return time.Time{}, err
	}
	mark := now.position.Marks[writer.Table]
	hint := "merge again when job " + writer.Job + " has succeeded for this table"
	hasSucceeded := func(t job.TableResult) bool { return t.Table == writer.Table && t.State == job.StateSucceeded }
	switch {
	case now.failed != nil && slices.ContainsFunc(now.failed.Tables, hasSucceeded):
		return now.position.ClaimedAsOf, nil
	case now.failed != nil:
		return time.Time{}, refusal(plugins.ReasonPosition, hint, "the history is outdated, because its last run %s has failed", now.failed.RunID)
	case mark.Gap != "":
		return time.Time{}, refusal(plugins.ReasonPosition, hint, "the history has stopped at a gap: %s", mark.Gap)
	}
	return mark.AsOf, nil
}

func (s *Standings) load(ctx context.Context, root checkpoint.Root, writer checkpoint.HistoryWriter) (now standing, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	writer.Table, root.Table = "", "" // a history has one position for all its tables
	if known, ok := s.loaded[writer]; ok {
		return known, nil
	}
	if now.position, err = root.LogPosition(ctx, writer.Job, writer.SourceKey); checkpoint.IgnoreDamage(err) != nil {
		return now, err
	}
	if run := now.position.Begun; run != "" {
		result, err := root.Run(run).Result(ctx)
		if err == nil && result.State == job.StateFailed {
			now.failed = result
		} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return now, err
		}
	}
	if s.loaded == nil {
		s.loaded = map[checkpoint.HistoryWriter]standing{}
	}
	s.loaded[writer] = now
	return now, nil
}
