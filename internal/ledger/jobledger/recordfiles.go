package jobledger

import (
	"cmp"
	"context"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
)

// This file takes a planned load of new files through the ledger, and lists its files at the end.

// plannedFiles returns the files that the run reads. A file comes once for each of its pieces.
func (t *Target) plannedFiles(ctx context.Context) (files []ledger.File, _ error) {
	_, splits, err := t.Root.Run(t.Run).PackedPlan(ctx)
	if err != nil {
		return nil, err
	}
	for id := range splits.Len() {
		pieces, err := filesource.ParseFiles(splits.At(id).Data)
		if err != nil {
			return nil, err
		}
		for _, piece := range pieces {
			files = append(files, fileOf(piece))
		}
	}
	return files, nil
}

// hasLoadedFiles answers the question ledger.HasLoadedFiles.
func (t *Target) hasLoadedFiles(ctx context.Context) (bool, error) {
	list := t.Ledger().LoadedFiles()
	if planned := t.Plan.NewFiles; planned.ReplacesPart || len(planned.Replaced) > 0 { // it could remove rows that have come since
		last, err := list.LastNumber(ctx)
		return last > planned.Seen, err
	}
	files, err := t.plannedFiles(ctx)
	if err != nil {
		return false, err
	}
	for _, f := range files {
		if isLoaded, _, err := list.Find(ctx, f); isLoaded || err != nil {
			return isLoaded, err
		}
	}
	return false, nil
}

// RecordFiles adds the files of the plan to the list of loaded files. It follows the last step of the commit, and may be
// repeated. hasRows is ledger.Load.HasRows.
func (t *Target) RecordFiles(ctx context.Context, hasRows bool) error {
	if t.Plan.NewFiles == nil {
		return nil
	}
	files, err := t.plannedFiles(ctx)
	if err != nil {
		return err
	}
	head, err := t.Read(ctx)
	if err != nil {
		return err
	}
	arrival := ledger.Arrival{Part: t.Part, LogicalDate: t.Spec.Start.OrderingDate(), Run: t.Run, Planned: t.Plan.Created, Number: head.Number + 1}
	return ledger.UntilStored(func() error {
		list := t.Ledger().LoadedFiles()
		for _, f := range files {
			if err := cmp.Or(list.Add(ctx, f), list.SetArrival(ctx, f.PathKey(), arrival),
				t.recordContent(ctx, list, f, t.Plan.NewFiles.Contents[contentKey(f)])); err != nil {
				return err
			}
		}
		if err := t.notePart(ctx, list, head, arrival.Number, hasRows); err != nil {
			return err
		}
		if err := t.noteNewestDay(ctx, list, !t.Plan.NewFiles.IsOldDay); err != nil {
			return err
		}
		if err := list.SetLastNumber(ctx, arrival.Number); err != nil {
			return err
		}
		return list.Save(ctx)
	})
}

// notePart notes that the own part has got files with this ledger.Arrival.Number.
func (t *Target) notePart(ctx context.Context, list ledger.LoadedFiles, head *ledger.Head, number int64, hasRows bool) error {
	note, err := t.noteOfPart(ctx, list, head)
	if err != nil {
		return err
	}
	if t.Plan.NewFiles.ReplacesPart {
		note = ledger.PartNote{}
	}
	note.Since = cmp.Or(note.Since, number)
	own := ledger.Newest(head.Loads, t.idOf(t.Run))
	if hasWritten := own != nil && own.Counters.RowsWritten > 0; hasRows || hasWritten { // postSql may have moved all rows
		note.HasRows = hasRows
	}
	return list.SetNoteOfPart(ctx, t.Part, note)
}

// noteOfPart returns the note of the own part. If none is stored, only the head tells of its loads.
func (t *Target) noteOfPart(ctx context.Context, list ledger.LoadedFiles, head *ledger.Head) (ledger.PartNote, error) {
	note, err := list.NoteOfPart(ctx, t.Part)
	if note.Since == 0 {
		note.HasOlderFiles = slices.ContainsFunc(head.Loads, func(l ledger.Load) bool { return l.TakesNewFiles && l.HasRows && l.Part == t.Part })
		note.HasRows = note.HasOlderFiles
	}
	return note, err
}

// FindStoppedFiles returns the load of new files that must be completed before this run can begin; nil if there is none.
// isSameJob says that it has the settings of this run.
func (t *Target) FindStoppedFiles(ctx context.Context) (stopped *ledger.Load, isSameJob bool, _ error) {
	head, err := t.Read(ctx)
	if err != nil {
		return nil, false, err
	}
	i := slices.IndexFunc(head.Loads, func(l ledger.Load) bool {
		return l.TakesNewFiles && l.IsUnfinished() && l.Mode != ledger.Upsert && l.Run != t.Run
	})
	if i < 0 {
		return nil, false, nil
	}
	stopped = &head.Loads[i]
	hasRows := stopped.State == ledger.Committing
	if !hasRows && stopped.IsDirect {
		hasRows, err = t.hasVisibleRows(ctx, stopped)
	}
	if !hasRows || err != nil {
		return nil, false, err
	}
	if isRunning, err := t.Watch().IsRunning(ctx, stopped); isRunning || err != nil {
		return nil, false, err
	}
	return stopped, stopped.HasJobOf(t.jobDigests()), nil
}
