package start

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
)

// This file compares a job with the runs of other jobs, by the rules of samerows.go.

// turnOfTarget returns the name under which all followers into one database take turns.
func turnOfTarget(open *job.Spec) string {
	at, _ := placeOf(open.Writer)
	return fmt.Sprintf("target-%.8x", sha256.Sum256([]byte(route.NightlyNumbers().ReplaceAllString(at.host+"/"+at.database, "*"))))
}

// openOf returns the job of another run with its secrets in clear, which must reach no message. It is nil without a key.
func openOf(ctx context.Context, folder checkpoint.Folder, stored *job.Spec) *job.Spec {
	key, err := folder.Key(ctx)
	if err != nil {
		return nil
	}
	open, _, err := job.Decrypt(stored, key)
	if err != nil {
		return nil
	}
	return open
}

// listedMoves asks the source if the job has many tables.
func listedMoves(ctx context.Context, op *operation.Op, open *job.Spec) (_ moves, err error) {
	var tables []job.Table
	if open.HasTables() {
		tables, err = op.ListTables(ctx, open)
	}
	return movesOf(open, tables), err
}

// storedMoves returns the tables that a run has listed. For a follower it reads the last round that has ended.
func storedMoves(ctx context.Context, folder checkpoint.Folder, open *job.Spec) (moves, error) {
	if open.Repeats() {
		if rounds, err := folder.Rounds(ctx); err == nil && rounds.Last != nil {
			folder = folder.OfRound(rounds.Last.RunID)
		}
	}
	tables, err := backend.StoredTables(ctx, folder)
	return movesOf(open, tables), err
}

// harmsFollower reports whether the start would write the rows of an active follower, whatever job that is.
func (s *starter) harmsFollower(ctx context.Context, folder checkpoint.Folder, stored *job.Spec) (table string, harms bool, _ error) {
	follower := openOf(ctx, folder, stored)
	if follower == nil {
		return "", false, nil
	}
	now := time.Now()
	follower, err := jobfile.WithDatesAt(follower, now)
	if err != nil {
		return "", false, err
	}
	next, err := jobfile.WithDatesAt(s.Spec, now)
	if err != nil || !hasSamePlaces(follower, next) {
		return "", false, err
	}
	own, err := listedMoves(ctx, s.op, next)
	if err != nil {
		return "", false, err
	}
	followed, err := listedMoves(ctx, s.op, follower) // it may have begun a moment ago, and have no list yet
	if err != nil {                                   // its password may be an old one
		if followed, err = storedMoves(ctx, folder, follower); err != nil {
			return "", false, err
		}
	}
	isHarm := undoesFollower
	if next.Repeats() {
		isHarm = doublesFollower
	}
	table, harms = own.find(followed, isHarm)
	return table, harms, nil
}

// RunsWithSameRows says for each of some runs of a back end whether it has moved rows of the job into the job's target.
// None has if the job cannot read its source; its start reports that.
func RunsWithSameRows(ctx context.Context, env *operation.Env, j *jobload.Job, on operation.Backend, ids []string) (_ []bool, err error) {
	op := env.Begin("")
	defer op.End(&err)
	found := make([]bool, len(ids))
	next, err := jobload.Use(op, j)
	if err == nil {
		next, err = op.ResolveSecrets(ctx, next)
	}
	if err != nil {
		return found, ctx.Err()
	}
	ownMoves := sync.OnceValue(func() moves {
		own, _ := listedMoves(ctx, op, next) // see above
		return own
	})
	return found, op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		return parallel.Each(ctx, operation.SpecsAtOnce, ids, func(ctx context.Context, i int, id string) error {
			folder := root.Run(id)
			stored, err := folder.Spec(ctx)
			if err != nil { // the folder may belong to another user
				return ctx.Err()
			}
			earlier := openOf(ctx, folder, stored)
			if earlier == nil || !hasSamePlaces(earlier, next) {
				return ctx.Err()
			}
			if moved, err := storedMoves(ctx, folder, earlier); err == nil {
				_, found[i] = ownMoves().find(moved, rows.mayShare)
			}
			return ctx.Err()
		})
	})
}
