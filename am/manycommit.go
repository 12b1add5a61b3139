package am

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/am/internal/group"
	"github.com/weft-hadoop/weft/am/internal/step"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// commit adds the foreign keys and the objects that need the tables, confirms the log range, and drops the targets of
// vanished tables.
func (l *manyTables) commit(ctx context.Context) sched.Event {
	l.snapshot.release()
	m, runs := l.m, &l.m.tables
	keys := group.ForeignKeys{Spec: m.o.Spec, Registry: m.o.Registry, Log: m.o.Log, Host: host{m}, TableOf: l.tableOf}
	if runs.summary.succeeded < len(runs.summary.tables) {
		if runs.halted == "" {
			l.commitSucceeded(ctx, keys)
		}
		return sched.CommitFailed{Failure: runs.failure(m.o.Run, m.o.Spec)}
	}
	changed := slices.DeleteFunc(slices.Clone(runs.list.Tables), func(t job.Table) bool {
		return m.feed.IsIdle(t.Name) || l.isUnchanged[t.Name] || l.isDropped[t.Name]
	})
	var failed, outdated []string
	var failures []sched.Failure
	for table, err := range keys.AddAll(ctx, changed) {
		why := step.FailureOf(err)
		if why.Reason == plugins.ReasonFenced || why.Reason == plugins.ReasonUnreachable || ctx.Err() != nil {
			return sched.CommitFailed{Failure: why}
		}
		if keys.IsOutdated(ctx, table, err) { // its rows are committed, so it cannot be planned again
			m.o.Log.Warn("the keys of the source have changed during the run, so the next sync brings the foreign keys: "+why.Cause, "table", table.Name)
			outdated = append(outdated, table.Name)
			continue
		}
		failed, failures = append(failed, table.Name), append(failures, why)
	}
	complete := slices.DeleteFunc(slices.Clone(runs.list.Tables), func(t job.Table) bool {
		return m.feed.IsIdle(t.Name) || slices.Contains(failed, t.Name) || slices.Contains(outdated, t.Name)
	})
	if err := l.endObjects(ctx, complete); err != nil {
		return sched.CommitFailed{Failure: step.FailureOf(err)}
	}
	planOf := func(table string) *job.Plan {
		plan, _ := m.folder.Table(job.TableRun(m.o.Run, table)).Plan(ctx) // without it, columns are compared by their names
		return plan
	}
	tables.WarnOfUnusedTypes(m.o.Log, m.o.Spec, runs.list.Tables, func(i int) *job.Plan { return planOf(runs.list.Tables[i].Name) })
	m.findLacks(ctx, func() (copies []catalogues.Copy) {
		for _, one := range m.o.Spec.ForTables(runs.list.Tables) {
			copies = append(copies, catalogues.Copy{Spec: one, Plan: func() *job.Plan { return planOf(one.Table.Name) }})
		}
		return copies
	})
	if len(failed) > 0 {
		return sched.CommitFailed{Failure: l.foreignKeyFailure(failed, failures)}
	}
	var err error
	if len(outdated) > 0 && m.feed.IsSync() && !l.hasOldDay() {
		m.feed.FinishWithout(ctx, nil, outdated) // they get a run in the next sync, even without a change in the log
	} else {
		err = m.feed.Finish(ctx, l.hasOldDay())
	}
	if err == nil {
		err = l.vanished.prune(ctx, runs.list.Tables)
	}
	if err == nil && len(l.vanished.staleTargets().DroppedTables) > 0 { // they no longer hold their types and schemas
		err = l.copyObjects(ctx, sqlschema.AfterRows)
	}
	if err == nil {
		err = retry.Insist(ctx, m.o.Log, step.PrepareDeadline, "record the success in the ledger", l.recordSuccess)
	}
	if err != nil {
		return sched.CommitFailed{Failure: step.FailureOf(err)}
	}
	return sched.Committed{}
}

// hasOldDay reports whether a table has stayed as it is, because the sync has written a later day.
func (l *manyTables) hasOldDay() bool {
	return slices.ContainsFunc(l.m.tables.summary.tables, func(t job.TableResult) bool { return t.IsOldDay })
}

// commitSucceeded does the work of commit for the tables that have succeeded, in a run that fails.
func (l *manyTables) commitSucceeded(ctx context.Context, keys group.ForeignKeys) {
	m := l.m
	var succeeded, changed, failed []job.Table
	var failedNames []string
	for i, table := range m.tables.list.Tables {
		if m.tables.summary.tables[i].State != job.StateSucceeded {
			failed, failedNames = append(failed, table), append(failedNames, table.Name)
			continue
		}
		succeeded = append(succeeded, table)
		if !m.feed.IsIdle(table.Name) && !l.isDropped[table.Name] {
			changed = append(changed, table)
		}
	}
	keys.AddBetween(ctx, changed, succeeded)
	_ = l.endObjects(ctx, changed) // the run reports the failure of its tables
	if !m.feed.IsSync() {
		return
	}
	if unlinked := keys.AddForStream(ctx, changed, failed); !l.hasOldDay() {
		m.feed.FinishWithout(ctx, failedNames, unlinked)
	}
}

// foreignKeyFailure describes the tables whose foreign keys have failed. It has the reason of the first.
func (l *manyTables) foreignKeyFailure(names []string, failures []sched.Failure) sched.Failure {
	why, sum := failures[0], &l.m.tables.summary.sum
	var causes []string
	for _, f := range failures {
		causes = append(causes, f.Cause)
	}
	slices.Sort(names)
	slices.Sort(causes)
	why.Cause = fmt.Sprintf("all rows are copied, but foreign keys are missing or do not hold in %s (%s): %s",
		phrase.Plural(len(names), "table"), someNames(names), strings.Join(slices.Compact(causes), "; "))
	why.Facts.Step = job.StepForeignKeys
	hint := remedy.Hint("correct the cause, then %s adds and checks them", remedy.Resume.Of(l.m.o.Run))
	switch {
	case sum.RecentTables > 0 || l.m.feed.Range() != nil:
		hint = remedy.Hint(tablesync.CompareHint)
	case sum.Changes != nil:
		hint = remedy.Hint("%s. If the source has changed meanwhile, sync again", hint)
	default:
		hint = remedy.Hint("%s. After a run with %s, you can also correct the source and %s with %s, which replaces the linked tables again",
			hint, remedy.Replace.Named("mode").To("staging"), remedy.Repeat, remedy.RunID.To(l.m.o.Run))
	}
	why.Hint, why.Advice = remedy.Join(". ", hint, schemachange.WithoutKeysIn(failures[0].Remedies())).Fields()
	return why
}
