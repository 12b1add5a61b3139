package increment

import (
	"cmp"
	"context"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// A position may lack its history, or the partition of its target. The folder of its last run tells a part of that.

// historyOf returns the history of a position. If that is unknown, one entry stands for all
// its runs. withLastRun adds the last of them from its run folder, unless that was cleaned.
func (s *search) historyOf(ctx context.Context, p checkpoint.Position, withLastRun bool) []job.Increment {
	if p.Recorded || p.Location == "" || p.Stream == nil {
		return p.History
	}
	earlier := job.Increment{Number: 1, Kind: job.EarlierRuns, Run: p.Run, Until: p.Location, Source: historyFields(p.Stream.Source), Target: p.Stream.Target}
	last, found := earlier, withLastRun
	if len(p.Stream.Earlier) > 0 || p.Stream.Shared != "" {
		earlier.Source.Query, earlier.Source.Condition = "", ""
	}
	if found {
		found = s.readLastRun(ctx, p, &last)
	}
	switch earlier.Until = last.From; {
	case !found:
		earlier.Until = p.Location
		return []job.Increment{earlier}
	case last.From == "":
		return []job.Increment{last}
	}
	return []job.Increment{earlier, last}
}

// readLastRun completes the entry of the run that has set a position, from the folder of that run.
func (s *search) readLastRun(ctx context.Context, p checkpoint.Position, n *job.Increment) bool {
	folder := s.Root.Run(p.Run)
	made, err1 := folder.Plan(ctx)
	commit, err2 := folder.Commit(ctx)
	spec, err3 := folder.Spec(ctx)
	if err := cmp.Or(err1, err2, err3); err != nil || made.Until != p.Location {
		s.Log.Debug("the last run of an earlier weft is unknown", "run", p.Run, "err", err)
		return false
	}
	err := spec.WithWriter(s.Registry, p.Run, s.Log, func(writer plugins.Writer) error {
		n.Number, n.Kind, n.Planned, n.From = 2, job.NewRows, made.Created, made.StartLocation
		n.Rows, n.Removal = commit.Counters.RowsWritten, plugins.RemovalOf(writer)
		return nil
	})
	return err == nil
}

// partitionOf returns the static partition that a run wrote. It returns "" if the run folder was cleaned,
// or if weft refuses its job.
func (s *search) partitionOf(ctx context.Context, run string) (string, error) {
	var writer plugins.Writer
	spec, err := s.Root.Run(run).Spec(ctx)
	if err == nil {
		writer, err = spec.NewWriter(s.Registry, run, nil, s.Log)
	}
	if err != nil {
		s.Log.Debug("the partition of an earlier run is unknown", "run", run, "err", err)
		return "", nil
	}
	target, err := targetOf(ctx, writer)
	return target.Partition, cmp.Or(err, writer.Close())
}
