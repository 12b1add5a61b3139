package am

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// linkDeadline is long, because the server checks all rows of the table.
const linkDeadline = 24 * time.Hour

// commitTables ends a run whose tables have ended. If all have succeeded, it adds their foreign keys.
func (m *Master) commitTables(ctx context.Context) {
	if s := &m.tables.summary; s.succeeded < len(s.tables) {
		m.linkSucceeded(ctx)
		m.finishWindowPartly(ctx, m.linkFollowers(ctx))
		m.events.put(sched.CommitFailed{Failure: m.tablesFailure()})
		return
	}
	var failed, causes []string
	var why sched.Failure
	for table, err := range m.linkTables(ctx) {
		f := failureOf(err)
		if f.Reason == plugins.ReasonFenced || f.Reason == plugins.ReasonUnreachable || ctx.Err() != nil {
			m.events.put(sched.CommitFailed{Failure: f})
			return
		}
		if len(failed) == 0 {
			why = f
		}
		failed = append(failed, table.Name)
		causes = append(causes, f.Cause)
	}
	m.findLacks(ctx)
	if len(failed) == 0 {
		err := m.finishWindow(ctx)
		if err == nil {
			err = m.pruneVanished(ctx)
		}
		if err != nil {
			m.events.put(sched.CommitFailed{Failure: failureOf(err)})
		} else {
			m.events.put(sched.Committed{})
		}
		return
	}
	slices.Sort(failed)
	slices.Sort(causes)
	why.Cause = fmt.Sprintf("all rows are copied, but foreign keys are missing or do not hold in %s (%s): %s",
		phrase.Plural(len(failed), "table"), someNames(failed), strings.Join(slices.Compact(causes), "; "))
	why.Hint = "correct the cause, then weft resume " + m.o.Run + " adds and checks them"
	if m.tables.summary.sum.Changes != nil {
		why.Hint += ". If the source has changed meanwhile, sync again"
	}
	if m.tables.summary.sum.RecentTables > 0 || m.window != nil {
		why.Hint = tablesync.CompareHint
	}
	m.events.put(sched.CommitFailed{Failure: why})
}

// linkTables yields the tables whose foreign keys fail. All suspended keys come first, or they would look missing to linkTable.
func (m *Master) linkTables(ctx context.Context) iter.Seq2[job.Table, error] {
	return func(yield func(job.Table, error) bool) {
		var linking []job.Table
		for _, table := range m.activeTables() {
			err := m.withLinkerOf(table, func(target plugins.TableLinker) error {
				err := tablesync.LinksFailed(ctx, target, m.validateKeys(ctx, target))
				if err == nil && target.Links() {
					linking = append(linking, table)
				}
				return err
			})
			if err != nil && !yield(table, err) {
				return
			}
		}
		for _, table := range linking {
			if err := m.linkTable(ctx, table); err != nil && !yield(table, err) {
				return
			}
		}
	}
}

// withLinkerOf is withLinker for one table of the run, without its plan.
func (m *Master) withLinkerOf(table job.Table, do func(plugins.TableLinker) error) error {
	one, err := m.tableMaster(table, &loan{lender: m})
	if err != nil {
		return err
	}
	return one.withLinker(do)
}

// linkTable adds the foreign keys that the writer of one table asks for.
func (m *Master) linkTable(ctx context.Context, table job.Table) error {
	one, err := m.tableMaster(table, &loan{lender: m})
	if err != nil {
		return err
	}
	if one.plan, err = one.folder.Plan(ctx); err != nil {
		return err
	}
	return one.withLinker(func(target plugins.TableLinker) error {
		return retry.Insist(ctx, one.o.Log, linkDeadline, "add foreign keys", func(ctx context.Context) error {
			if err := m.confirmCurrent(ctx); err != nil {
				return err
			}
			return one.syncRun.Link(ctx, func() error { return target.Link(ctx, m.tables.writerOf) })
		})
	})
}

func (m *Master) withLinker(do func(plugins.TableLinker) error) (err error) {
	writer, err := m.newWriter()
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	if m.syncRun, err = m.attachSync(writer); err != nil {
		return err
	}
	if target, ok := plugins.As[plugins.TableLinker](writer); ok {
		return do(target)
	}
	return nil
}
