package sqldb

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/plugins"
)

// fencedError returns the error for an attempt that may no longer write.
func fencedError(format string, args ...any) error {
	return &plugins.Error{Class: plugins.Permanent, Reason: plugins.ReasonFenced, Err: fmt.Errorf(format, args...)}
}

// Fence assigns the run's checkpoints to the generation. Earlier attempts fail at their next Claim
// or Advance, unless they are adopted. Fence waits for a running Advance, whose unit stays valid.
// It does nothing if the run has no row, because no attempt can open then.
func (c Checkpoints) Fence(ctx context.Context, conn Conn, generation int64, adopted []plugins.Attempt) error {
	return WithTransaction(ctx, conn, func() error {
		run, err := c.read(ctx, conn, runSplit, true)
		if err != nil || run == nil {
			return err
		}
		if run.Generation > generation {
			return fencedError("fence generation %d: generation %d of run %s holds %s", generation, run.Generation, c.Run, c.Table)
		}
		except, args := "", []any{generation, c.Run, generation}
		for _, a := range adopted {
			if err := c.adopt(ctx, conn, a); err != nil {
				return err
			}
			except += " AND NOT ({split} = ? AND {generation} = ? AND {attempt} = ?)"
			args = append(args, a.Split.ID, a.Generation, a.Number)
		}
		// Attempt numbers restart, because some of the old numbers are unknown.
		_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {generation} = ?, {attempt} = 0 WHERE {run} = ? AND {generation} < ?"+except), args...)
		if err != nil {
			return fmt.Errorf("fence generation %d: %w", generation, err)
		}
		return nil
	})
}

// Lock waits for a running Advance, and keeps all attempts of the run from committing until the open transaction ends.
func (c Checkpoints) Lock(ctx context.Context, conn Conn) error {
	if _, err := c.read(ctx, conn, runSplit, true); err != nil { // no attempt can claim a new split
		return err
	}
	_, err := conn.Exec(ctx, c.expand("UPDATE {} SET {attempt} = {attempt} WHERE {run} = ?"), c.Run)
	return err
}

// adopt assigns the split's row to an adopted attempt, which may not have opened its writer yet.
func (c Checkpoints) adopt(ctx context.Context, conn Conn, a plugins.Attempt) error {
	r, err := c.read(ctx, conn, a.Split.ID, true)
	switch {
	case err != nil:
		return err
	case r == nil:
		return c.insert(ctx, conn, a.Split.ID, CheckpointRow{Generation: a.Generation, attempt: a.Number, sequence: -1})
	case r.replacedBy(a) && !r.ownedBy(a):
		return c.takeOver(ctx, conn, a)
	}
	return nil
}

func (c Checkpoints) takeOver(ctx context.Context, conn Conn, a plugins.Attempt) error {
	_, err := conn.Exec(ctx, c.expand("UPDATE {} SET {generation} = ?, {attempt} = ? WHERE {run} = ? AND {split} = ?"),
		a.Generation, a.Number, c.Run, a.Split.ID)
	if err != nil {
		return fmt.Errorf("take over checkpoint of split %d: %w", a.Split.ID, err)
	}
	return nil
}

// Claim gives the split's row to the attempt and returns the newest unit that
// the target holds of the split, and a sample of its rows; nil if there are none. The error has
// ReasonFenced if the split belongs to a later attempt, or the run has ended.
func (c Checkpoints) Claim(ctx context.Context, conn Conn, a plugins.Attempt) (newest *plugins.Manifest, stored Progress, err error) {
	err = WithTransaction(ctx, conn, func() error {
		run, err := c.read(ctx, conn, runSplit, true)
		if err != nil {
			return err
		}
		if run == nil {
			return fencedError("claim split %d: run %s has no row in %s: it has ended, or its checkpoints were removed", a.Split.ID, c.Run, c.Table)
		}
		r, err := c.read(ctx, conn, a.Split.ID, true)
		if err != nil {
			return err
		}
		if err := c.checkClaim(run, r, a); err != nil {
			return err
		}
		if r == nil {
			return c.insert(ctx, conn, a.Split.ID, CheckpointRow{Generation: a.Generation, attempt: a.Number, sequence: -1})
		}
		stored = r.progress()
		if newest, err = r.NewestUnit(); err != nil || r.ownedBy(a) {
			return err
		}
		return c.takeOver(ctx, conn, a)
	})
	if err != nil {
		return nil, Progress{}, err
	}
	return newest, stored, nil
}

// Superseded reports, without waiting for locks, whether an attempt before a owns the split's row.
// That attempt may hang in a transaction, so the caller may end its session.
func (c Checkpoints) Superseded(ctx context.Context, conn Conn, a plugins.Attempt) (bool, error) {
	run, err := c.read(ctx, conn, runSplit, false)
	if err != nil || run == nil {
		return false, err
	}
	r, err := c.read(ctx, conn, a.Split.ID, false)
	if err != nil || r == nil {
		return false, err
	}
	return c.checkClaim(run, r, a) == nil && !r.ownedBy(a), nil
}

// checkClaim returns an error if a may not claim the split. r is the split's row, or nil.
func (c Checkpoints) checkClaim(run, r *CheckpointRow, a plugins.Attempt) error {
	switch {
	case r != nil && r.ownedBy(a): // of an earlier generation too: adopted
		return nil
	case run.Generation > a.Generation:
		return fencedError("claim split %d for attempt %d of generation %d: generation %d holds the run", a.Split.ID, a.Number, a.Generation, run.Generation)
	case r != nil && !r.replacedBy(a):
		return fencedError("claim split %d for attempt %d of generation %d: attempt %d of generation %d has it",
			a.Split.ID, a.Number, a.Generation, r.attempt, r.Generation)
	}
	return nil
}

// Advance moves the split's row to the unit that m describes, with a sample of the
// split's rows. It is the last
// statement before COMMIT, in the transaction of the unit's rows; after an error
// that transaction must be rolled back.
func (c Checkpoints) Advance(ctx context.Context, conn Conn, a plugins.Attempt, m plugins.Manifest, stored Progress) error {
	text, err := json.Marshal(storedManifest{m, stored})
	if err != nil {
		return fmt.Errorf("advance split %d: %w", a.Split.ID, err)
	}
	n, err := conn.Exec(ctx, c.expand("UPDATE {} SET {sequence} = ?, {manifest} = ?, {changed} = CURRENT_TIMESTAMP "+
		"WHERE {run} = ? AND {split} = ? AND {generation} = ? AND {attempt} = ? AND {sequence} = ?"),
		m.Sequence, string(text), c.Run, a.Split.ID, a.Generation, a.Number, m.Sequence-1)
	if err != nil {
		return fmt.Errorf("advance split %d to unit %d: %w", a.Split.ID, m.Sequence, err)
	}
	if n == 1 {
		return nil
	}
	r, err := c.read(ctx, conn, a.Split.ID, true)
	if err != nil {
		return err
	}
	return fmt.Errorf("advance split %d to unit %d: %w", a.Split.ID, m.Sequence, c.explain(r, a, m))
}

// StoreSample replaces the sample that is stored with unit m.
func (c Checkpoints) StoreSample(ctx context.Context, conn Conn, a plugins.Attempt, m plugins.Manifest, s Progress) error {
	text, err := json.Marshal(storedManifest{m, s})
	if err == nil {
		_, err = conn.Exec(ctx, c.expand("UPDATE {} SET {manifest} = ? WHERE {run} = ? AND {split} = ? AND {generation} = ? AND {attempt} = ? AND {sequence} = ?"),
			string(text), c.Run, a.Split.ID, a.Generation, a.Number, m.Sequence)
	}
	return err
}

// explain returns why attempt a cannot advance row r to m.
func (c Checkpoints) explain(r *CheckpointRow, a plugins.Attempt, m plugins.Manifest) error {
	switch {
	case r == nil:
		return fencedError("run %s has no row for it in %s: the run has ended, or its checkpoints were removed", c.Run, c.Table)
	case !r.ownedBy(a):
		return fencedError("attempt %d of generation %d has it", r.attempt, r.Generation)
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged,
		Err:  fmt.Errorf("%s holds unit %d of it, where unit %d was to follow unit %d", c.Table, r.sequence, m.Sequence, m.Sequence-1),
		Hint: "the target was restored or its checkpoints were changed while the run was away; start the run again after checking the target"}
}

// Committed reports whether m was committed, after the answer to COMMIT was lost. conn is a new
// connection. The call waits until the old transaction has ended.
func (c Checkpoints) Committed(ctx context.Context, conn Conn, a plugins.Attempt, m plugins.Manifest) (committed bool, err error) {
	err = WithTransaction(ctx, conn, func() error {
		r, err := c.read(ctx, conn, a.Split.ID, true)
		if err != nil {
			return err
		}
		if r == nil || !r.ownedBy(a) || r.sequence != m.Sequence && r.sequence != m.Sequence-1 {
			return c.explain(r, a, m)
		}
		committed = r.sequence == m.Sequence
		return nil
	})
	return committed, err
}
