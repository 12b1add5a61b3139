package am

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// tableSummary adds up the results of the tables of a run.
type tableSummary struct {
	tables  []job.TableResult // in the order of the list
	weights []int64           // the estimated work of each, in rows
	// total is the weight of all tables, and ended the weight of those with a result.
	total, ended      int64
	succeeded, failed int
	sum               job.Result
	hash              uint64
}

// tableWeight is the work of a table beside its rows, in rows.
const tableWeight = 5000

func newTableSummary(run string, list []job.Table) tableSummary {
	s := tableSummary{tables: make([]job.TableResult, len(list)), weights: make([]int64, len(list))}
	for i, t := range list {
		s.tables[i] = job.TableResult{Table: t.Name, Target: t.Target, RunID: job.TableRun(run, t.Name), State: job.StateAccepted}
		rows := t.Rows()
		if rows < 0 { // files have only a size
			const bytesPerRow = 100
			for _, source := range t.Sources {
				rows += max(source.Bytes, 0) / bytesPerRow
			}
		}
		s.weights[i] = tableWeight + rows
		s.total += s.weights[i]
	}
	return s
}

// The levels of a result, from the weakest.
var (
	guarantees    = []string{string(plugins.AtLeastOnce), string(plugins.EffectivelyOnce), string(plugins.ExactlyOnce), ""}
	verifications = []string{"off", "conserved", "checksum", ""}
)

func weakest(levels []string, a, b string) string {
	if slices.Index(levels, b) < slices.Index(levels, a) {
		return b
	}
	return a
}

// takeBackIdle undoes add for an idle table that needs a run after all. Its result has counted no rows.
func (s *tableSummary) takeBackIdle(index int) {
	s.tables[index].State = job.StateAccepted
	s.ended -= s.weights[index]
	s.succeeded--
}

// add adds the result of one table.
func (s *tableSummary) add(index int, r *job.Result) {
	t, sum := &s.tables[index], &s.sum
	r.RunID = t.RunID // a table that has had no run has no id in its result
	*t = job.TableResultOf(&job.Table{Name: t.Table, Target: t.Target}, r)
	s.ended += s.weights[index]
	if r.State == job.StateSucceeded {
		s.succeeded++
	} else if r.State == job.StateFailed {
		s.failed++
	}
	hash, _ := strconv.ParseUint(r.Hash, 16, 64) // it is empty without verification
	s.hash += hash
	sum.Add(r.Counters)
	sum.Changes = sum.Changes.Plus(r.Changes)
	for _, way := range r.Weaker {
		sum.Weaker.AddWithMessage(way.Code, way.Message, t.Table)
	}
	sum.Divided += r.Divided
	sum.RecentTables += r.RecentTables
	if asOf := r.CurrentAsOf; !asOf.IsZero() && (sum.CurrentAsOf.IsZero() || asOf.Before(sum.CurrentAsOf)) {
		sum.CurrentAsOf = asOf
	}
	sum.Splits, sum.Attempts, sum.AdjustedValues = sum.Splits+r.Splits, sum.Attempts+r.Attempts, sum.AdjustedValues+r.AdjustedValues
	sum.Guarantee, sum.Verify = weakest(guarantees, sum.Guarantee, r.Guarantee), weakest(verifications, sum.Verify, r.Verify)
	if sum.Ledger != job.LedgerInStateFolder { // the weaker promise counts
		sum.Ledger = cmp.Or(r.Ledger, sum.Ledger)
	}
	sum.Outputs, sum.Dirty = append(sum.Outputs, r.Outputs...), cmp.Or(sum.Dirty, r.Dirty)
	inTable := func(text string) string { return "table " + t.Table + ": " + text }
	if sum.VerifyNote == "" && r.VerifyNote != "" {
		sum.VerifyNote = inTable(r.VerifyNote)
	}
	if sum.DirtySample == "" && r.DirtySample != "" {
		sum.DirtySample = inTable(r.DirtySample)
	}
	for code, rows := range r.DirtyReasons {
		if sum.DirtyReasons == nil {
			sum.DirtyReasons, sum.DirtyExamples = map[plugins.RowCode]int64{}, map[plugins.RowCode]string{}
		}
		sum.DirtyReasons[code] += rows
		if example := r.DirtyExamples[code]; example != "" && sum.DirtyExamples[code] == "" {
			sum.DirtyExamples[code] = inTable(example)
		}
	}
}

// someNames joins the first names, and counts the others.
func someNames(names []string) string {
	const shown = 10
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}

// failure says which tables of a run have not succeeded. It has their reason if that is the same for all.
func (runs *tableRuns) failure(run string, spec *job.Spec) sched.Failure {
	s := &runs.summary
	failed := slices.DeleteFunc(slices.Clone(s.tables), func(t job.TableResult) bool {
		return t.State == job.StateSucceeded || t.State == job.StateAccepted
	})
	var why sched.Failure
	var names []string
	for i, t := range failed {
		names = append(names, t.Table)
		switch first := failed[0]; {
		case i == 0:
			why.Reason = t.Reason
		case job.ExitCode(t.State, t.Reason) != job.ExitCode(first.State, first.Reason):
			why.Reason = plugins.ReasonUnknown
		case t.Reason != first.Reason: // no guard speaks for another cause
			why.Reason = why.Reason.General()
		}
	}
	why.Facts.Obstacle = job.ObstacleOfTables(failed)
	why.Cause = fmt.Sprintf("%d of %s failed: %s", len(names), phrase.Plural(len(s.tables), "table"), someNames(names))
	if waiting := len(runs.waiting) + len(runs.order.held); waiting > 0 {
		why.Cause += fmt.Sprintf("; %d did not begin, because %s", waiting, cmp.Or(runs.halted, "their foreign keys refer to these"))
	}
	why.Hint, why.Advice = hintOfTables(run, spec, why.Reason, failed).Fields()
	return why
}

// hintOfTables returns the hint of a run whose tables have failed. reason is the one that they share.
func hintOfTables(run string, spec *job.Spec, reason plugins.Reason, failed []job.TableResult) plugins.Advice {
	shared := sharedHint(job.WithOwnCause(failed))
	namesNextRun := remedy.Offers(shared, remedy.Rebuild, remedy.Again, remedy.Resubmit, remedy.GiveUp) ||
		remedy.Has(shared, func(r remedy.Remedy) bool { return r.Run != "" })
	isOvertaken := len(failed) > 0 && !slices.ContainsFunc(failed, func(t job.TableResult) bool { return !t.Failure().IsOvertaken })
	switch {
	case reason == job.ReasonErrorLimit: // the client knows the flags
		return remedy.None
	case reason == plugins.ReasonAuth: // weft resume would use the stored password
		return remedy.Hint("correct the login, then %s with %s: it repeats only these tables", remedy.Repeat, remedy.RunID.To(run))
	case shared != remedy.None && (spec.OnlySyncs() || namesNextRun):
		return shared
	case strings.HasPrefix(spec.Arguments, job.SyncArgument):
		return remedy.Hint("correct the causes, then sync again")
	case isOvertaken:
		return failed[0].Remedies()
	}
	// Only a resumed run spares the tables that have succeeded.
	hint := remedy.Hint("correct the causes, then %s repeats only these tables", remedy.Resume.Of(run))
	if shared != remedy.None {
		hint = remedy.Hint("%s. After a correction, %s repeats only these tables", shared, remedy.Resume.Of(run))
	}
	isAboutJob := func(t job.TableResult) bool {
		return slices.Contains([]plugins.Reason{plugins.ReasonConfig, plugins.ReasonSchema, plugins.ReasonExists}, t.Reason.General())
	}
	if slices.ContainsFunc(failed, isAboutJob) {
		hint = remedy.Hint("%s. It keeps the job as it was: with other flags or settings, %s of these tables", hint, remedy.NewRun)
	}
	if i := slices.IndexFunc(failed, func(t job.TableResult) bool { return t.Reason == job.ReasonErrorLimit }); i >= 0 {
		hint = remedy.Hint("%s. A resumed table keeps its dirty rows: %s reads corrected rows again", hint, remedy.FromScratch.Of(run).For(failed[i].Table))
	}
	return hint
}

// sharedHint returns the hint that all failed tables have; none if they differ. Hints that differ only in the table that
// their last remedy rebuilds become one.
func sharedHint(failed []job.TableResult) plugins.Advice {
	var hints []plugins.Advice
	for _, t := range failed {
		hints = append(hints, t.Remedies())
	}
	hints = slices.CompactFunc(hints, func(a, b plugins.Advice) bool { return a.String() == b.String() })
	if len(hints) == 0 {
		return remedy.None
	}
	shared := hints[0]
	common, _, endsInRebuild := cutRebuild(shared)
	for _, hint := range hints[1:] {
		own, rebuild, ok := cutRebuild(hint)
		if !endsInRebuild || !ok || own != common {
			return remedy.None
		}
		shared = remedy.Hint("%s %s", shared, rebuild)
	}
	return remedy.Withdraw(shared, "") // other tables may have been written
}

// cutRebuild splits a hint whose last part rebuilds a table.
func cutRebuild(hint plugins.Advice) (before, rebuild plugins.Advice, ok bool) {
	parts := hint.Parts()
	last := len(parts) - 1
	if last < 0 || !remedy.Remedy(parts[last].Remedy).Is(remedy.Rebuild) {
		return remedy.None, remedy.None, false
	}
	return plugins.NewAdvice(parts[:last]...), plugins.NewAdvice(parts[last]), true
}
