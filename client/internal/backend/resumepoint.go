package backend

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync/atomic"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// ReportResumePoint says where a run starts or continues, and why. Unreadable state is an error.
func (s *Session) ReportResumePoint(ctx context.Context, l *Launch) (err error) {
	text := "starts from scratch: it is new"
	if !l.Fresh {
		if text, err = resumePoint(ctx, l.Folder, l.Run); err != nil {
			return err
		}
	}
	s.notify(Event{Kind: EventStep, Warning: job.Warning{Message: s.Mask.Text("run " + l.Run + " " + text)}, IsNewRun: l.Fresh})
	return nil
}

// maxNamedSplits limits how many partly done splits are listed.
const maxNamedSplits = 3

// resumePoint describes where a run continues, from its stored state.
func resumePoint(ctx context.Context, folder checkpoint.Folder, run string) (string, error) {
	if rounds, err := folder.Rounds(ctx); err == nil && rounds.Number > 0 {
		return fmt.Sprintf("continues: its newest round is number %d", rounds.Number), nil
	}
	state, err := checkpoint.ReadState(ctx, folder)
	if err != nil {
		return "", err
	}
	if list, err := StoredTables(ctx, folder); err != nil {
		return "", err
	} else if len(list) > 0 {
		return tablesSoFar(ctx, folder, run, list)
	}
	plan, err := folder.Plan(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return "starts from scratch: it had no plan yet", nil
	}
	if err != nil {
		return "", err
	}
	switch _, err := folder.Commit(ctx); {
	case err == nil:
		return "continues its unfinished commit", nil
	case !errors.Is(err, fs.ErrNotExist):
		return "", err
	}
	return acceptedSoFar(plan, state), nil
}

// tablesSoFar says how far a run with many tables had got.
func tablesSoFar(ctx context.Context, folder checkpoint.Folder, run string, list []job.Table) (string, error) {
	var done, rows atomic.Int64
	err := EachTable(ctx, list, func(ctx context.Context, _ int, t job.Table) error {
		if r := ResultOfTable(ctx, folder, run, t, job.StateRunning); r.State == job.StateSucceeded {
			done.Add(1)
		} else {
			rows.Add(r.RowsRead)
		}
		return nil
	})
	if done.Load()+rows.Load() == 0 {
		return "starts from scratch: no table is done, and no rows had been accepted", err
	}
	return fmt.Sprintf("resumes: %d of %s done, %d rows of the others accepted", done.Load(), phrase.Plural(len(list), "table"), rows.Load()), err
}

// acceptedSoFar says how far the run had got.
func acceptedSoFar(plan *job.Plan, state *checkpoint.State) string {
	if state.UnitCount() == 0 {
		return "starts from scratch: no rows had been accepted"
	}
	var rows plugins.Counters
	for _, split := range state.KnownSplits() {
		rows.Add(split.Counters)
	}
	var done, begun int
	var places []string
	splits := state.AllSplits(plan)
	for _, split := range splits {
		known := state.Split(split.ID)
		switch {
		case known.Units == 0:
		case known.Done():
			done++
		default:
			begun++
			places = append(places, splitResumePoint(split.ID, known))
		}
	}
	text := fmt.Sprintf("resumes: %d of %s done, %s with %d rows accepted", done, phrase.Plural(len(splits), "split"),
		phrase.Plural(state.UnitCount(), "unit"), rows.RowsRead)
	if begun > maxNamedSplits {
		places = append(places[:maxNamedSplits], fmt.Sprintf("and %d more splits", begun-maxNamedSplits))
	}
	return strings.Join(append([]string{text}, places...), "; ")
}

// splitResumePoint names the next unit of a split and its start position.
func splitResumePoint(split int, known checkpoint.SplitState) string {
	text := fmt.Sprintf("split %d from unit %d", split, known.Units)
	if known.Position != "" && !transform.IsEncrypted(known.Position) {
		text += " after " + string(known.Position)
	}
	return text
}
