package kafka

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A retry with another state folder has no journal. It takes the progress of a run from its checkpoints.

var _ ledger.Checkpoints = (*writer)(nil)

// CommittedUnits implements ledger.Checkpoints. It aborts the open transactions of the run, whose master has ended.
func (w *writer) CommittedUnits(ctx context.Context) (units []plugins.Manifest, isComplete bool, _ error) {
	groups, err := w.groups(ctx, isOwn)
	if err != nil {
		return nil, false, err
	}
	for _, g := range groups {
		if !g.isSplit() {
			continue
		}
		if err := w.abortTransaction(ctx, g.id); err != nil {
			return nil, false, err
		}
		newest, err := w.loadCheckpoint(ctx, g.id)
		if err != nil || newest != nil && newest.Before == nil {
			return nil, false, err
		}
		if newest != nil {
			units = append(units, ledger.UnitsUpTo(newest.Manifest, newest.Before.Counters, newest.Before.Hash)...)
		}
	}
	slices.SortStableFunc(units, func(a, b plugins.Manifest) int { return cmp.Compare(a.Split, b.Split) })
	begun, err := w.load(ctx, w.group(begunGroup)) // it expires first
	return units, begun != "", err
}

var _ ledger.CommitFinder = (*writer)(nil)

// FindStoppedCommit implements ledger.CommitFinder. It finds a try of this run id that the ledger does not know. Prepare would
// find it too late, because the entry of the refused try would hide the ledger in the state folder of the first one.
func (w *writer) FindStoppedCommit(ctx context.Context, step ledger.Step) (*ledger.StoppedCommit, error) {
	if step != ledger.AtBegin {
		return nil, nil
	}
	own, _, _ := strings.Cut(w.setup.Run, "~")
	run, err := w.unfinishedRun(ctx, func(g runGroup) bool { return g.run == own && !g.isOwn })
	if run == "" {
		return nil, err
	}
	undo := remedy.Hint("take a new %s, and add %s. The records of that try stay in the topic", remedy.RunID, remedy.GiveUp.To(own))
	return &ledger.StoppedCommit{Run: w.setup.Run, Target: w.subject(), Undo: undo.String(),
		WhyByHand: "Kafka cannot delete single records"}, nil
}

func (g runGroup) isSplit() bool {
	_, err := strconv.Atoi(g.name)
	return err == nil
}

// Brokers delete old groups, and a run whose checkpoints are gone looks like one that has written nothing. So the text
// begunText of the ledger lists the group "begun" of each unfinished run.
const (
	begunText    = "begun"
	maxBegunRuns = 200
)

// begunRuns returns that list. It is empty if the topic has no ledger that the account can use.
func (w *writer) begunRuns(ctx context.Context) (ids []string, revision int64, hasLedger bool, err error) {
	store := w.ledgerStore()
	if hasLedger, err = store.catchUp(ctx, 0); hasLedger && err == nil {
		revision, err = ledger.Get(ctx, store, begunText, &ids)
	}
	if errors.Is(err, ledger.ErrUnusable) {
		return nil, 0, false, nil
	}
	return ids, revision, hasLedger, err
}

// changeBegunRuns lets change add or remove some. It creates no ledger.
func (w *writer) changeBegunRuns(ctx context.Context, change func(ids []string) []string) error {
	for {
		ids, revision, hasLedger, err := w.begunRuns(ctx)
		next := change(slices.Clone(ids))
		if !hasLedger || err != nil || slices.Equal(next, ids) {
			return err
		}
		err = ledger.Put(ctx, w.ledgerStore(), begunText, next[max(0, len(next)-maxBegunRuns):], revision)
		if errors.Is(err, ledger.ErrUnusable) {
			return nil
		} else if !errors.Is(err, ledger.ErrChanged) {
			return err
		}
	}
}

// hasLostCheckpoints reports whether the run has begun, and its groups are missing. They also are if its job had another name.
func (w *writer) hasLostCheckpoints(ctx context.Context) (bool, error) {
	own := w.group(begunGroup)
	ids, _, _, err := w.begunRuns(ctx)
	isOfPlan := func(id string) bool { return strings.HasSuffix(id, "."+strings.TrimPrefix(own, w.jobPrefix())) }
	if !slices.ContainsFunc(ids, isOfPlan) {
		return false, err
	}
	begun, err := w.load(ctx, own)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound { // the records have gone with their topic
		return false, nil
	}
	return begun == "" && err == nil, err
}
