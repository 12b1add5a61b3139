package increment

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// convertOld converts the position of weft 0.1.0, which does not say which rows were read.
// The folder of the run that set it does, unless it was cleaned.
func (s *search) convertOld(ctx context.Context) (err error) {
	if len(s.positions) == 0 || s.positions[0].Stream != nil {
		return nil
	}
	old := s.positions[0]
	s.positions = s.positions[1:]
	folder := s.Root.Run(old.Run)
	spec, err := folder.Spec(ctx)
	if err != nil {
		s.Log.Debug("what an earlier weft has read cannot be told", "run", old.Run, "err", err)
		s.old = &old
		return nil
	}
	was, err := identify(ctx, s.Options, spec)
	if plugins.ClassOf(err) == plugins.Transient {
		return err
	}
	if was == nil || was.Stream == nil { // this version refuses the job
		s.old = &old
		return nil
	}
	defer job.Close("reader", was.reader, &err)
	old.Stream = was.Stream
	if made, err := folder.Plan(ctx); err != nil || made.StartLocation != "" {
		old.Stream.Shared = old.Location // otherwise it was the first run, and no other stream was read
	}
	// That run may have continued after a position that this version had set before.
	for i, p := range s.positions {
		steps, err := was.progressOf(ctx, tablePosition{Position: p, exact: true})
		if err != nil {
			return err
		}
		if p.Stream.ID == old.Stream.ID || slices.ContainsFunc(steps, func(p progress) bool { return p.last && !p.doubtful }) {
			was.continueAfter(ctx, p, p.Stream.ID)
			s.positions = slices.Delete(s.positions, i, i+1)
			break
		}
	}
	s.positions, s.converted = append(s.positions, old), &old
	return err
}

// shared returns a position that continued the one that weft 0.1.0 kept for all streams of
// a job; nil if there is none.
func (s *search) shared() *checkpoint.Position {
	for _, p := range s.positions {
		if p.Stream.Shared != "" {
			return &p
		}
	}
	return nil
}

// claimOld chooses the position of weft 0.1.0 although it is unknown which rows were read.
func (s *search) claimOld() {
	s.Location, s.setBy, s.Stream.Shared = s.old.Location, s.old.Run, s.old.Location
	s.History = []job.Increment{{Number: 1, Kind: job.EarlierRuns, Run: s.old.Run, Until: s.old.Location}}
	s.Why = fmt.Sprintf("position %s: continues after %s, where run %s of an earlier version of weft ended", s.Stream.ID, s.Location, s.old.Run)
}

// historyOf returns the history of a position. Earlier versions of weft kept none, so one entry stands for
// their runs. withLastRun adds the last of them from its run folder, unless that was cleaned.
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

// partitionOf returns the static partition that a run wrote, which earlier versions did not store
// in the position. It returns "" if the run folder was cleaned or this version refuses its job.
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
