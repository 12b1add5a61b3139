package tablesync

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// The record of a target lies with its rows. It names the last run that each incremental job or history has added there. A commit
// takes these steps, so that a kill between any two leaves nothing that looks like a restore:
//
//	the position learns of the run
//	the record gets the run, as unfinished        unless the target commits the record with the rows
//	the rows become visible
//	the record gets the run
//	the position notes that the target has it     checkpoint.StoredPosition
//
// So a run that the position does not know shows a lost or restored ledger. A record that is older than the noted one shows a
// restored target.

// maxAppends limits the positions in a record. A job whose condition selects one day adds one each day.
const maxAppends = 100

// Appends reads and writes the positions of incremental jobs and histories in the record of one target. A nil Appends
// stores nothing.
type Appends struct {
	target Target
	// days, if not nil, is a second record that the folders of all days share. It answers where their own has nothing.
	days  *Target
	place string // the digest in checkpoint.StoredPosition
	log   *slog.Logger
}

// AppendsOf returns nil if the target has no record, and for a sync. A job of FlinkX or DataX leaves nothing but its rows,
// and so does one that writes a single file.
func AppendsOf(ctx context.Context, spec *job.Spec, writer plugins.Writer, log *slog.Logger) (_ *Appends, err error) {
	info := plugins.TargetInfoOf(writer)
	target, hasRecord := TargetOf(writer)
	if !hasRecord || info.Sync.IsOn || info.KeepsOrder || spec.Dialect != plugins.DialectNative {
		return nil, nil
	}
	if info.Folder != nil && spec.FrontEnd() == remedy.Sqoop { // its script may read the folder with dir/*, which matches hidden files
		return nil, nil
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	a, place := &Appends{target: target, log: log}, info.Target
	isFolder := place.Name == "" && info.Folder != nil
	if isFolder {
		if place.Name, err = info.Folder(ctx); err != nil {
			return nil, a.tolerate(err)
		}
	}
	if recorder := abilities.OfWriter(writer).TableRecorder; recorder != nil {
		shared, err := recorder.TableRecord(ctx)
		if err != nil {
			return nil, a.tolerate(err)
		}
		if shared != nil && isFolder {
			a.days = &Target{writer: target.writer, plugin: shared}
		} else if shared != nil {
			a.target.plugin, place.Partition = shared, ""
		}
	}
	a.place = checkpoint.Digest(place)
	return a, nil
}

// tolerate returns only an error that may pass, and the refusal of a newer record. These jobs need no privilege but that for
// their rows.
func (a *Appends) tolerate(err error) error {
	if err == nil || plugins.ClassOf(err) == plugins.Transient || errors.Is(err, upgrade.ErrNewerRecord) {
		return err
	}
	a.log.Info("a restore would not be noticed, because the record of the target cannot be used", "why", err)
	return nil
}

// AppendsFound is what the record of a target says.
type AppendsFound struct {
	Positions []checkpoint.TargetPosition
	// Own is the position that was asked for; nil if the record lacks it.
	Own *checkpoint.TargetPosition
	// Lost is a later state of that position, which the target has had; nil unless the target was restored.
	Lost *checkpoint.TargetPosition
}

// Find looks for the position with the key of own. It finds nothing if the record cannot be read. stored may be nil. The caller
// must have read it before this call, because a commit writes it last.
func (a *Appends) Find(ctx context.Context, own checkpoint.TargetPosition, stored *checkpoint.StoredPosition) (found AppendsFound, _ error) {
	if a == nil {
		return found, nil
	}
	now, err := a.target.load(ctx)
	if err != nil {
		return found, a.tolerate(err)
	}
	found.add(now.Appends, own)
	if stored != nil && stored.Target == a.place && stored.HasKeyOf(own) {
		isRestored, err := a.isRestored(ctx, now, found.Own, stored.TargetPosition)
		if isRestored {
			found.Lost = &stored.TargetPosition
		}
		if isRestored || err != nil {
			return found, err
		}
	}
	if a.days == nil {
		return found, nil
	}
	ofDays, err := a.days.load(ctx)
	found.add(ofDays.Appends, own)
	return found, a.tolerate(err)
}

// add takes those positions of a record whose keys are new.
func (f *AppendsFound) add(list []checkpoint.TargetPosition, own checkpoint.TargetPosition) {
	for _, p := range list {
		if slices.ContainsFunc(f.Positions, p.HasKeyOf) {
			continue
		}
		f.Positions = append(f.Positions, p)
		if p.HasKeyOf(own) {
			f.Own = &p
		}
	}
}

// isRestored reports whether the target has gone back to a time before it accepted a position.
func (a *Appends) isRestored(ctx context.Context, now loadedRecord, own *checkpoint.TargetPosition, accepted checkpoint.TargetPosition) (bool, error) {
	// Only SQL databases lock the record. Elsewhere a job that commits at the same moment may overwrite this position.
	isLocked := a.target.writer.RecordLister != nil
	ofOthers := slices.DeleteFunc(slices.Clone(now.Appends), accepted.HasKeyOf)
	mayBeOverwritten := !isLocked && newestNumber(ofOthers) >= accepted.Number
	switch {
	case own != nil:
		// An older table that is renamed back has numbered its record by itself.
		isOlder := own.Number < accepted.Number || !own.HasRunOf(accepted) && !own.IsUnfinished
		return isOlder && !own.Planned.After(accepted.Planned) && !mayBeOverwritten, nil
	case isLocked && len(now.Appends) < maxAppends, a.target.info().ListFiles != nil && now.stored.Text == "":
		return a.HasRows(ctx)
	}
	return false, nil // the record of other targets is gone after healthy changes too, such as the rollover of an index
}

// HasRows reports whether the table, partition or folder has rows. It is false if the account may not look.
func (a *Appends) HasRows(ctx context.Context) (bool, error) {
	hasRows, err := a.target.hasRows(ctx)
	return hasRows, a.tolerate(err)
}

// MayHaveRows is HasRows, but also true for a partition, because earlier runs may have written other ones.
func (a *Appends) MayHaveRows(ctx context.Context) (bool, error) {
	if partition := plugins.TargetInfoOf(a.target.writer).Target.Partition; partition != "" && partition != "/" || a.days != nil {
		return true, nil
	}
	return a.HasRows(ctx)
}

func newestNumber(list []checkpoint.TargetPosition) (newest int64) {
	for _, p := range list {
		newest = max(newest, p.Number)
	}
	return newest
}

// put moves a position to the end of the list, and returns it with its number. It returns nil after a later run.
func (r *loadedRecord) put(p checkpoint.TargetPosition) *checkpoint.TargetPosition {
	if at := slices.IndexFunc(r.Appends, p.HasKeyOf); at >= 0 {
		old := r.Appends[at]
		if old.HasRunOf(p) && !old.IsUnfinished {
			return &old
		}
		if old.Planned.After(p.Planned) && old.Planned.Before(time.Now()) { // a wrong clock must not lock the position
			return nil
		}
	}
	p.Number = newestNumber(r.Appends) + 1
	list := append(slices.DeleteFunc(slices.Clone(r.Appends), p.HasKeyOf), p)
	r.Appends = list[max(0, len(list)-maxAppends):]
	r.hasOnlyAppends = !r.exists && !r.stored.IsCreated
	return &p
}

// AddTo gives the last operation of a commit the position, if the target commits its record with the rows.
func (a *Appends) AddTo(ctx context.Context, ops []plugins.Op, p checkpoint.TargetPosition) error {
	if a == nil || len(ops) == 0 || !a.target.info().CommitsRecord || a.target.info().ListFiles != nil {
		return nil
	}
	last := &ops[len(ops)-1]
	next, err := a.target.load(ctx)
	if err != nil {
		return a.tolerate(err)
	}
	old := next.stored.Text
	if last.Record != nil {
		if next, err = parseRecord(plugins.SyncRecord{Text: last.Record.New}); err != nil {
			return err
		}
	}
	if next.exists && !next.IsCopy { // the next sync must see that these rows came after its record
		return nil
	}
	next.put(p)
	last.Record = &plugins.RecordChange{Old: old, New: next.text()}
	return nil
}

// Announce precedes the rows of a run that adds them at once. p has the stamp of a ledger that knows the run. So the rows of a
// killed run are noticed even if that ledger is lost. The record of a table that weft has just created belongs to its copy.
func (a *Appends) Announce(ctx context.Context, p checkpoint.TargetPosition) error {
	if a == nil {
		return nil
	}
	p.IsUnfinished = true
	return a.tolerate(a.target.update(ctx, func(now *loadedRecord) error {
		if now.exists || !now.stored.IsCreated {
			now.put(p)
		}
		return nil
	}))
}

// Begin precedes the operations of a commit. It leaves a target without a record alone, because that may not exist yet.
// A position with the stamp of a ledger needs no such step.
func (a *Appends) Begin(ctx context.Context, ops []plugins.Op, p checkpoint.TargetPosition) error {
	if a == nil || len(ops) == 0 || ops[len(ops)-1].Record != nil || p.Ledger != "" {
		return nil
	}
	p.IsUnfinished = true
	return a.tolerate(a.target.update(ctx, func(now *loadedRecord) error {
		if now.stored.Text != "" {
			now.put(p)
		}
		return nil
	}))
}

// Finish follows Run.Finish. It may be repeated. It returns nil unless the record has accepted the position.
func (a *Appends) Finish(ctx context.Context, p checkpoint.TargetPosition) (*checkpoint.StoredPosition, error) {
	var accepted *checkpoint.TargetPosition
	err := a.target.update(ctx, func(now *loadedRecord) error {
		accepted = now.put(p)
		return nil
	})
	if err != nil || accepted == nil {
		return nil, a.tolerate(err)
	}
	if a.days != nil {
		err = a.days.update(ctx, func(now *loadedRecord) error {
			now.put(p)
			return nil
		})
		if err := a.tolerate(err); err != nil {
			return nil, err
		}
	}

	return &checkpoint.StoredPosition{TargetPosition: *accepted, Target: a.place}, nil
}
