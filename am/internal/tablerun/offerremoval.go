package tablerun

import (
	"context"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/ledger/jobledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// proofDeadline limits the reading of the rows that an unfinished run has left.
const proofDeadline = 10 * time.Minute

// offerRemoval adds the answer "remove" to a question about an unfinished run. If the target cannot prove which rows are
// those of that run, the hint says why.
func (r *Run) offerRemoval(ctx context.Context, why *sched.Failure) {
	q := why.Facts.Question
	if q == nil || q.Kind != question.UnfinishedRun && q.Kind != question.StoppedCommit || !r.Spec.TakesAnswers(r.Registry) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, proofDeadline)
	defer cancel()
	count, noProof := int64(0), error(ledger.NoProof("the target has no ledger"))
	o := jobledger.Options{Spec: r.Spec, Registry: r.Registry, Run: r.ID, Root: r.Root, Log: r.Log}
	err := jobledger.With(ctx, o, func(t *jobledger.Target) error {
		if q.Kind == question.StoppedCommit {
			count, noProof = t.FindFilesOf(ctx, q.Subject)
		} else {
			count, noProof = t.FindRowsOf(ctx, q.Subject)
		}
		return nil
	})
	if err != nil {
		noProof = err
	}
	if noProof != nil {
		q.Count = max(q.Count, count)
		why.Facts.Question = q.Asked()
		why.Hint, why.Advice = remedy.Hint("%s. weft cannot remove the rows of run %s, because %s", why.Remedies(), q.Subject, noProof.Error()).Fields()
		return
	}
	q.Count, q.CanRemove = count, true
	why.Facts.Question = q.Asked()
	removal := remedy.Hint("to start again, %s remove deletes exactly the %s of run %s",
		remedy.Accept.To(job.WithoutTableRuns(r.ID)), phrase.Plural(int(count), strings.TrimSuffix(q.Kind.Unit(), "s")), q.Subject)
	why.Hint, why.Advice = remedy.Join("; ", removal, why.Remedies()).Fields()
}
