package start

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/openrun"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// moveDamagedRunAside lets a command whose run folder is damaged go on as it would on a new machine.
func (s *starter) moveDamagedRunAside(ctx context.Context) (err error) {
	if s.isNew || s.resume != nil || s.findDamageOf(ctx, s.Run) == nil {
		return nil
	}
	who, release, err := s.op.Hold(ctx, s.backend, s.at.Backend, s.root, s.Run)
	if who != "" || err != nil { // the decision about the run says more
		return nil
	}
	if release != nil {
		defer func() { err = errors.Join(err, release.Close()) }()
	}
	damage := s.findDamageOf(ctx, s.Run)
	if damage == nil {
		return nil
	}
	if err := s.refuseUnrecordedRows(ctx, damage); err != nil {
		return err
	}
	aside, err := s.Folder.MoveAside(ctx)
	if err != nil {
		return fmt.Errorf("move the damaged files of run %s aside: %w", s.Run, err)
	}
	s.op.Step("the folder of run %s is damaged, so the run goes on from what its target knows; its files were moved to %s (%v)", s.Run, aside, damage)
	return nil
}

// findDamageOf also notices a key that does not open the secrets of a run.
func (s *starter) findDamageOf(ctx context.Context, run string) error {
	folder := s.root.Run(run)
	stored, err := folder.Spec(ctx)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if damage := folder.FindDamage(ctx, run); damage != nil || err != nil {
		return damage
	}
	key, err := folder.Key(ctx)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil // the start reports it
	}
	if len(bytes.TrimSpace(key)) == 0 {
		return errors.New("its key is missing")
	}
	_, _, err = job.Decrypt(stored, key)
	return err
}

// refuseUnrecordedRows refuses an append whose damaged folder is the only record of its rows.
func (s *starter) refuseUnrecordedRows(ctx context.Context, damage error) error {
	whole := s.runWith(s.Spec)
	if !jobload.MayAppend(s.op.Env, s.Spec) || !whole.MayHaveAttempts(ctx) {
		return nil
	}
	l, err := openrun.TablesOfJob(ctx, s.op, s.Spec)
	if err != nil {
		return err
	}
	l.Whole = whole
	var isRecorded atomic.Bool
	err = l.Each(ctx, func(ctx context.Context, _ int, t *openrun.Run) error {
		if t.SpecErr != nil || isRecorded.Load() {
			return nil
		}
		return t.WithLedger(ctx, nil, func(ctx context.Context, target *jobledger.Target) error {
			head, err := target.Read(ctx)
			if err != nil {
				return err
			}
			entry, err := target.Entry(ctx, head, t.ID)
			isRecorded.CompareAndSwap(false, entry != nil)
			return err
		})
	})
	if isRecorded.Load() || err != nil {
		return err
	}
	return job.NeedsPerson.Mark(fault.Fatal(job.ReasonCheckpoint,
		remedy.Hint("%s; if the target has the rows of this run, it is not needed. Otherwise remove those that it has, and take a new %s", remedy.NothingChanged, remedy.RunID),
		"run %s may have added rows, but no ledger knows it, and its folder is damaged: %v", s.Run, damage))
}
