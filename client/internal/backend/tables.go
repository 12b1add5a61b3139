package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// tablesAtOnce is how many tables a client visits at the same time.
const tablesAtOnce = 4

// EachTable calls visit for the tables of a list, a few at a time. It ends with the first error, and puts the name of
// the table before it.
func EachTable(ctx context.Context, list []job.Table, visit func(ctx context.Context, i int, t job.Table) error) error {
	err := parallel.Each(ctx, tablesAtOnce, list, func(ctx context.Context, i int, t job.Table) error {
		if err := visit(ctx, i, t); err != nil {
			return fmt.Errorf("table %s: %w", t.Name, err)
		}
		return nil
	})
	if err == ctx.Err() { // no table has failed
		return context.Cause(ctx)
	}
	return err
}

// Pooled returns a copy of a job whose tables share their connections until the session is closed.
func (s *Session) Pooled(open *job.Spec) *job.Spec {
	pooled := *open
	pooled.Pool = s.pool
	return &pooled
}

// ListTables asks the source of a job for its tables, within timeout.call.
func (s *Session) ListTables(ctx context.Context, open *job.Spec) ([]job.Table, error) {
	bound := time.Duration(open.Setting.Timeout.Call)
	listing, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	list, err := tables.List(listing, tables.Options{Spec: s.Pooled(open), Run: "check", Registry: s.Registry, Log: s.Log})
	if err != nil && retry.HasEnded(listing) && ctx.Err() == nil {
		err = errcode.New(errcode.Deadline, fmt.Sprintf("no answer within %v (timeout.call)", bound), err)
	}
	return list, err
}

// StoredTables returns the tables of a run; none if it has no list, or none yet.
func StoredTables(ctx context.Context, folder checkpoint.Folder) ([]job.Table, error) {
	list, err := folder.Tables(ctx)
	if err != nil {
		return nil, IgnoreMissing(err)
	}
	return list.Tables, nil
}

// SelectTables returns the items that the value of --table selects: a name, or a pattern as in a rule. "" selects all.
// It is an error if none is left.
func SelectTables[T any](items []T, pattern string, name func(T) string) ([]T, error) {
	only := func(keep func(name string) bool) []T {
		return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !keep(name(item)) })
	}
	if pattern == "" || pattern == job.MatchAll {
		return items, nil
	}
	if found := only(func(name string) bool { return name == pattern }); len(found) > 0 {
		return found, nil
	}
	matches, err := matcherOf(pattern)
	if err != nil {
		return nil, errcode.New(errcode.Usage, "--table "+pattern, err)
	}
	if found := only(matches); len(found) > 0 {
		return found, nil
	}
	if found := selectInOneSchema(items, matches, name); len(found) > 0 {
		return found, nil
	}
	names := make([]string, len(items))
	for i, item := range items {
		names[i] = name(item)
	}
	problem := errcode.New(errcode.Usage, "--table "+pattern, errors.New("no table has such a name"))
	if problem.Hint = spelling.DidYouMean(pattern, names); problem.Hint == "" {
		problem.Hint = `give a name, a range such as orders_[0-31], a regular expression such as 'orders.*', or '*'`
	}
	return nil, problem
}

// selectInOneSchema returns the tables whose names match without their schema. It returns none if these are of several schemas.
func selectInOneSchema[T any](items []T, matches func(name string) bool, name func(T) string) (found []T) {
	schemas := map[string]bool{}
	for _, item := range items {
		if schema, table, hasSchema := strings.Cut(name(item), "."); hasSchema && matches(table) {
			found, schemas[schema] = append(found, item), true
		}
	}
	if len(schemas) > 1 {
		return nil
	}
	return found
}

func matcherOf(pattern string) (func(name string) bool, error) {
	if naming.IsRegexp(pattern) {
		expression, err := naming.CompileRegexp(pattern)
		return expression.MatchString, err
	}
	names, err := naming.ExpandRanges(strings.ToLower(pattern))
	slices.Sort(names)
	return func(name string) bool {
		_, found := slices.BinarySearch(names, strings.ToLower(name))
		return found
	}, err
}

// ResultOfTable returns the result of one table of a run, from its folder. If it has none, the counts come from its
// journal. Its state is then unfinished, or ACCEPTED if it has not begun.
func ResultOfTable(ctx context.Context, folder checkpoint.Folder, run string, t job.Table, unfinished job.State) *job.Result {
	id := job.TableRun(run, t.Name)
	folder = folder.Table(id)
	result, err := folder.Result(ctx)
	if err == nil {
		return result
	}
	result = &job.Result{RunID: id, State: job.StateAccepted, Outputs: []string{}, Verify: "off"}
	switch _, begunErr := folder.Began(ctx); {
	case t.Refusal != "":
		result.State, result.Reason, result.Cause = job.StateFailed, plugins.ReasonConfig, t.Refusal
		result.Hint, result.Advice = t.Hint, t.Advice
		if t.Question != nil {
			result.Facts.Question = t.Question
			result.Hint, result.Advice = remedy.WithAccept(remedy.Of(t.Hint, t.Advice), run).Fields()
		}
	case !errors.Is(err, fs.ErrNotExist):
		result.State, result.Reason, result.Cause, result.Uncounted = job.StateFailed, job.ReasonCheckpoint, err.Error(), err.Error()
	case begunErr == nil:
		if AddJournalCounts(ctx, folder, result); result.Splits > 0 || result.Uncounted != "" {
			result.State = unfinished
		}
	}
	if result.State.Final() {
		result.ExitCode = job.ExitCode(result.State, result.Reason)
	}
	return result
}

// addTableCounts is AddJournalCounts for a run with many tables.
func addTableCounts(ctx context.Context, folder checkpoint.Folder, list []job.Table, r *job.Result) {
	r.Tables = make([]job.TableResult, len(list))
	var mu sync.Mutex
	err := EachTable(ctx, list, func(ctx context.Context, i int, t job.Table) error {
		one := ResultOfTable(ctx, folder, r.RunID, t, r.State)
		mu.Lock()
		defer mu.Unlock()
		r.Tables[i] = job.TableResultOf(&t, one)
		r.Add(one.Counters)
		r.Divided += one.Divided
		r.Splits, r.Attempts, r.Uncounted = r.Splits+one.Splits, r.Attempts+one.Attempts, cmp.Or(r.Uncounted, one.Uncounted)
		return nil
	})
	if err != nil {
		r.Tables, r.Uncounted = nil, err.Error()
	}
}

// RestoreTargets undoes the settings for the load in the targets of a run, in place of an ApplicationMaster that has
// died. failed is the error of a target, and unknown says why a target could not be asked.
func (s *Session) RestoreTargets(ctx context.Context, folder checkpoint.Folder, run string) (failed, unknown error) {
	open, err := s.StoredSpec(ctx, folder, run)
	if err != nil {
		return nil, err
	}
	if open.Repeats() {
		rounds, err := folder.Rounds(ctx)
		if err != nil || rounds.Number == 0 {
			return nil, err
		}
		folder, run = folder.OfRound(rounds.RunID), rounds.RunID
		if open, err = folder.WithOwnDates(ctx, open); err != nil {
			return nil, err
		}
	}
	var mu sync.Mutex
	restore := func(ctx context.Context, open *job.Spec, run string) error {
		return s.WithTarget(ctx, open, run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
			if restore := plugins.TargetInfoOf(writer).RestoreSettings; restore != nil {
				err := restore(ctx)
				mu.Lock()
				defer mu.Unlock()
				failed = cmp.Or(failed, err)
			}
			return nil
		})
	}
	if !open.HasTables() {
		unknown = restore(ctx, open, run)
		return failed, unknown
	}
	list, err := StoredTables(ctx, folder)
	if err != nil {
		return nil, err
	}
	unknown = EachTable(ctx, list, func(ctx context.Context, _ int, t job.Table) error {
		if ResultOfTable(ctx, folder, run, t, job.StateRunning).State != job.StateRunning {
			return nil // it has not begun, or has restored its target itself
		}
		one, err := s.Pooled(open).ForTable(t)
		if err != nil {
			return err
		}
		return restore(ctx, one, job.TableRun(run, t.Name))
	})
	return failed, unknown
}
