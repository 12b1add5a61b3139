package rounds

import (
	"context"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// openRound chooses the next round, and prepares its folder.
func (l *Loop) openRound(ctx context.Context) error {
	if err := l.journal.CheckGeneration(ctx); err != nil {
		return err
	}
	if err := l.publishAddress(ctx); err != nil {
		return err
	}
	state, err := l.folder.Rounds(ctx)
	if err != nil {
		return err
	}
	resumes, err := l.mustResume(ctx, state)
	if err != nil {
		return err
	}
	if l.state.Last != nil { // it may be a failure that no folder has
		state.Last = l.state.Last
	}
	if resumes {
		err = l.folder.OfRound(state.RunID).RemoveFailure(ctx)
	} else {
		state.Number++
		state.RunID = job.NewRoundID(l.o.Master.Run, state.Number)
		err = l.create(ctx, state)
	}
	l.change(func() { l.state = state })
	return err
}

// publishAddress lets containers and clients find this master, also after a frozen predecessor has written its own address.
func (l *Loop) publishAddress(ctx context.Context) error {
	here := checkpoint.Master{Generation: l.generation, Address: l.o.Master.Registration.Address}
	if here.Address == "" {
		return nil
	}
	if found, err := l.folder.Master(ctx); err == nil && found.Generation >= here.Generation {
		return nil
	}
	return l.folder.PutMaster(ctx, here)
}

// mustResume applies the table of the package comment to the newest round.
func (l *Loop) mustResume(ctx context.Context, state job.Rounds) (bool, error) {
	if state.Number == 0 {
		return false, nil
	}
	round := l.folder.OfRound(state.RunID)
	if state.Last == nil || state.Last.Number < state.Number {
		_, err := round.Spec(ctx) // without it the round has not begun
		return err == nil, backend.IgnoreMissing(err)
	}
	if state.Last.State == job.StateSucceeded || state.Last.Log.HasStoppedTables() || l.o.Master.Spec.OnlySyncs() {
		return false, nil
	}
	if state.Last.Facts.BadFile != "" && l.o.Master.Spec.Setting.NewFiles {
		return false, nil
	}
	if isOver, err := lacksOnlyRefusedTables(ctx, round, state.RunID); isOver || err != nil {
		return false, err
	}
	return round.IsPlanned(ctx)
}

// lacksOnlyRefusedTables reports whether the list of a round refuses a table, and all others have succeeded. A resumed
// round keeps its list, so only a new one can get further.
func lacksOnlyRefusedTables(ctx context.Context, round checkpoint.Folder, run string) (bool, error) {
	list, err := backend.StoredTables(ctx, round)
	if err != nil || !slices.ContainsFunc(list, func(t job.Table) bool { return t.Refusal != "" }) {
		return false, err
	}
	logRange, err := round.LogRange(ctx) // a table without changes in the log has no result
	if backend.IgnoreMissing(err) != nil {
		return false, err
	}
	return !slices.ContainsFunc(list, func(t job.Table) bool {
		return t.Refusal == "" && !logRange.IsIdle(t.Name) &&
			backend.ResultOfTable(ctx, round, run, t, job.StateRunning).State != job.StateSucceeded
	}), nil
}

// specOf returns the job of a round. What the user has deleted concerns only the first load, and so does a rebuild.
func (l *Loop) specOf(state job.Rounds) *job.Spec {
	spec := *l.o.Master.Spec
	spec.AcceptDeleted = spec.AcceptDeleted && state.LastSuccess.IsZero()
	if !state.LastSuccess.IsZero() {
		spec.Setting.Rebuild = nil
	}
	return &spec
}

// create claims a round and writes its folder. Its stored job does not repeat, so all commands treat it as any other run.
func (l *Loop) create(ctx context.Context, state job.Rounds) error {
	key, err := l.folder.Key(ctx)
	if err != nil {
		return err
	}
	once, err := jobfile.WithDatesAt(l.specOf(state), time.Now())
	if err != nil {
		return err
	}
	once.Setting.Every = 0
	encrypted, err := job.Encrypt(once, key)
	if err != nil {
		return err
	}
	if err := l.folder.ClaimRound(ctx, state); err != nil {
		return err
	}
	round := l.folder.OfRound(state.RunID)
	if err := round.Create(ctx); err != nil {
		return err
	}
	if err := round.PutKey(ctx, key); err != nil {
		return err
	}
	return round.PutSpec(ctx, encrypted)
}
