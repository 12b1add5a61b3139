package cdctest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins/cdc"
)

type testCase struct {
	name string
	run  func(ctx context.Context) error
}

// cases returns those that apply, in the order in which they must run.
func (s *system) cases() []testCase {
	cases := []testCase{
		{"whole transactions in their order", s.checkOrder},
		{"nothing between equal positions", s.checkIdle},
		{"nothing after Until", s.checkUntil},
		{"resumes from each position", s.checkResume},
		{"other tables are left out", s.checkOtherTables},
		{"each table has its own start", s.checkOwnStarts},
		{"an error of the sink ends the read", s.checkSinkError},
		{"a read without end waits and can be cancelled", s.checkEndless},
		{"a confirmed position stays readable", s.checkConfirm},
	}
	if s.Rollback != nil {
		cases = append(cases, testCase{"nothing of a rolled back transaction", s.checkRollback})
	}
	if s.FailOver != nil {
		cases = append(cases, testCase{"continues after a failover", s.checkFailover})
	}
	return append(cases, testCase{"a lost position is reported", s.checkLost})
}

// transactions is a part of a log.
type transactions [][]Write

// mixed returns transactions of each kind of write, some with several tables, and one with many rows.
func (s *system) mixed() transactions {
	a, b := s.newID(), s.newID()
	var many []Write
	for range 200 {
		many = append(many, Write{1, cdc.Insert, s.newID(), "many"})
	}
	return transactions{
		{{0, cdc.Insert, a, "first"}},
		{{1, cdc.Insert, a, "other"}, {0, cdc.Insert, b, "second"}, {2, cdc.Insert, a, "third"}, {0, cdc.Update, a, "changed"}},
		many,
		{{2, cdc.Update, a, "alone"}},
		{{0, cdc.Delete, a, ""}, {0, cdc.Insert, a, "again"}, {1, cdc.Delete, a, ""}},
	}
}

// inserts returns one transaction with a new row in each table.
func (s *system) inserts(value string) transactions {
	id := s.newID()
	return transactions{{{0, cdc.Insert, id, value}, {1, cdc.Insert, id, value}, {2, cdc.Insert, id, value}}}
}

// of leaves the writes of some tables.
func (all transactions) of(tables ...int) (some transactions) {
	for _, writes := range all {
		some = append(some, slices.DeleteFunc(slices.Clone(writes), func(w Write) bool { return !slices.Contains(tables, w.Table) }))
	}
	return some
}

// after leaves out the transactions with the first n writes.
func (all transactions) after(n int) transactions {
	for n > 0 {
		n, all = n-len(all[0]), all[1:]
	}
	return all
}

// write commits each part, and returns the ends of the log before the first part and after each.
func (s *system) write(ctx context.Context, parts ...transactions) (ends []cdc.Position, _ error) {
	for _, part := range append([]transactions{nil}, parts...) {
		for _, writes := range part {
			if err := s.Commit(writes); err != nil {
				return nil, fmt.Errorf("commit: %w", err)
			}
		}
		end, err := s.end(ctx)
		if err != nil {
			return nil, err
		}
		ends = append(ends, end)
	}
	return ends, nil
}

// expect reads up to an end, as a stream and otherwise. It returns what the stream has passed.
func (s *system) expect(ctx context.Context, r read, want transactions) (got *recorder, err error) {
	for _, r.isStream = range []bool{false, true} {
		var readErr error
		if got, readErr, err = s.run(ctx, r); err == nil && readErr == nil {
			err = s.compare(ctx, got, want)
		}
		if err = errors.Join(err, readErr); err != nil {
			return nil, fmt.Errorf("read from %q until %q, with IsStream %t: %w", r.from, r.end, r.isStream, err)
		}
	}
	return got, nil
}

// compare lets a log pass several transactions as one. Within one commit, only the order in each table counts.
func (s *system) compare(ctx context.Context, got *recorder, want transactions) error {
	if len(got.gaps) > 0 {
		return fmt.Errorf("the log has reported gaps: %v", got.gaps)
	}
	if open := len(got.changes) - got.lastCommit().changes; open > 0 {
		return fmt.Errorf("no commit follows the last %d changes", open)
	}
	writes, err := s.decode(ctx, got.changes)
	if err != nil {
		return err
	}
	byTable := func(a, b Write) int { return a.Table - b.Table }
	done := 0
	for _, c := range got.commits {
		var wanted []Write
		for len(want) > 0 && len(wanted) < c.changes-done {
			wanted, want = append(wanted, want[0]...), want[1:]
		}
		passed := writes[done:c.changes]
		slices.SortStableFunc(passed, byTable)
		slices.SortStableFunc(wanted, byTable)
		if !slices.EqualFunc(passed, wanted, isSameWrite) {
			return fmt.Errorf("a commit has the changes\n%.300s\nbut the next whole transactions have\n%.300s", describe(passed), describe(wanted))
		}
		done = c.changes
	}
	if missing := slices.Concat(want...); len(missing) > 0 {
		return fmt.Errorf("these changes are missing:\n%.300s", describe(missing))
	}
	return nil
}

// isSameWrite takes an insert for an update, because some logs know only that a row was written.
func isSameWrite(got, want Write) bool {
	return got.Table == want.Table && got.ID == want.ID && (got.Op == want.Op || got.Op == cdc.Update && want.Op == cdc.Insert) &&
		(got.Value == want.Value || got.Value == unknownValue)
}

func describe(writes []Write) (text string) {
	for _, w := range writes {
		text += fmt.Sprintf("[table %d: %c %d %s]", w.Table, w.Op, w.ID, w.Value)
	}
	return text
}

func (s *system) checkOrder(ctx context.Context) error {
	all := s.mixed()
	ends, err := s.write(ctx, all)
	if err != nil {
		return err
	}
	_, err = s.expect(ctx, read{from: fromAll(ends[0]), end: ends[1]}, all)
	return err
}

func (s *system) checkIdle(ctx context.Context) error {
	ends, err := s.write(ctx, nil)
	for i := 0; i < len(ends) && err == nil; i++ {
		_, err = s.expect(ctx, read{from: fromAll(ends[0]), end: ends[i]}, nil)
	}
	return err
}

func (s *system) checkUntil(ctx context.Context) error {
	before, after := s.inserts("before"), s.inserts("after")
	ends, err := s.write(ctx, before, after)
	if err == nil {
		_, err = s.expect(ctx, read{from: fromAll(ends[0]), end: ends[1]}, before)
	}
	if err == nil {
		_, err = s.expect(ctx, read{from: fromAll(ends[1]), end: ends[2]}, after)
	}
	return err
}

func (s *system) checkResume(ctx context.Context) error {
	all, later := s.mixed(), s.inserts("later")
	ends, err := s.write(ctx, all, later)
	if err != nil {
		return err
	}
	got, err := s.expect(ctx, read{from: fromAll(ends[0]), end: ends[1]}, all)
	if err != nil {
		return err
	}
	return s.resume(ctx, got, slices.Concat(all, later), ends[2])
}

// resume reads from the first and the last position that a read has offered after each of its transactions.
func (s *system) resume(ctx context.Context, got *recorder, all transactions, end cdc.Position) error {
	offered := slices.DeleteFunc(slices.Clone(got.commits), func(c commit) bool { return c.position == "" })
	if len(offered) == 0 {
		return errors.New("no commit has offered a position")
	}
	var tried cdc.Position
	for i, c := range offered {
		isInner := i > 0 && i+1 < len(offered) && offered[i-1].changes == offered[i+1].changes
		if isInner || c.position == tried {
			continue
		}
		tried = c.position
		if _, err := s.expect(ctx, read{from: fromAll(c.position), seen: c.position, end: end}, all.after(c.changes)); err != nil {
			return err
		}
	}
	return nil
}

func (s *system) checkOtherTables(ctx context.Context) error {
	all := s.mixed()
	ends, err := s.write(ctx, all)
	if err == nil {
		_, err = s.expect(ctx, read{from: [Tables]cdc.Position{0: ends[0], 2: ends[0]}, end: ends[1]}, all.of(0, 2))
	}
	if err == nil {
		_, err = s.expect(ctx, read{from: [Tables]cdc.Position{1: ends[0]}, end: ends[1]}, all.of(1))
	}
	return err
}

func (s *system) checkOwnStarts(ctx context.Context) error {
	first, second := s.inserts("first"), s.inserts("second")
	ends, err := s.write(ctx, first, second)
	if err != nil {
		return err
	}
	_, err = s.expect(ctx, read{from: [Tables]cdc.Position{ends[1], ends[0], ends[2]}, end: ends[2]}, slices.Concat(first.of(1), second.of(0, 1)))
	return err
}

func (s *system) checkSinkError(ctx context.Context) error {
	all := s.mixed()
	ends, err := s.write(ctx, all)
	if err != nil {
		return err
	}
	refusal := errors.New("the sink refuses")
	refuse := func(r *recorder) error {
		if len(r.changes) == 0 {
			return nil
		}
		return refusal
	}
	for _, r := range []read{{onAdd: refuse}, {onAdd: refuse, isStream: true}, {onCommit: refuse}, {onCommit: refuse, isStream: true}} {
		r.from, r.end = fromAll(ends[0]), ends[1]
		got, readErr, err := s.run(ctx, r)
		switch {
		case err != nil:
			return err
		case !errors.Is(readErr, refusal):
			return fmt.Errorf("the read has returned %v, and not the error of its sink", readErr)
		case r.onAdd != nil && len(got.changes) > 1:
			return fmt.Errorf("the read has passed %d changes, although the sink has refused the first", len(got.changes))
		}
	}
	_, err = s.expect(ctx, read{from: fromAll(ends[0]), end: ends[1]}, all)
	return err
}

// checkEndless commits each further transaction when the read has passed the one before. Those have one table each.
func (s *system) checkEndless(ctx context.Context) error {
	all := s.inserts("before")
	ends, err := s.write(ctx, all)
	if err != nil {
		return err
	}
	id := s.newID()
	live := transactions{{{0, cdc.Insert, id, "live"}, {0, cdc.Update, id, "changed"}}, {{1, cdc.Insert, id, "live"}}, {{0, cdc.Delete, id, ""}}}
	reading, cancel := context.WithCancel(ctx)
	defer cancel()
	got, readErr, err := s.run(reading, read{from: fromAll(ends[0]), end: ends[1], isStream: true, isEndless: true, onCommit: func(r *recorder) error {
		switch {
		case len(r.changes) < len(slices.Concat(all...)) || r.lastCommit().position == "":
			return nil
		case len(live) == 0:
			cancel()
			return nil
		}
		all, live = append(all, live[0]), live[1:]
		return s.Commit(all[len(all)-1])
	}})
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return fmt.Errorf("the read has not passed and committed all changes in time; it has %d", len(got.changes))
	case reading.Err() == nil || readErr == nil:
		return fmt.Errorf("a read without end must last until it is cancelled, and then return an error; it has returned %v", readErr)
	}
	if err := s.compare(ctx, got, all); err != nil {
		return err
	}
	end, err := s.end(ctx)
	if err != nil {
		return err
	}
	return s.resume(ctx, got, all, end)
}

func (s *system) checkConfirm(ctx context.Context) error {
	before, after := s.inserts("before"), s.inserts("after")
	ends, err := s.write(ctx, before, after)
	if err != nil {
		return err
	}
	if err := s.withLog(ctx, func(log cdc.Log, _ []cdc.Table) error { return log.Confirm(ctx, ends[1]) }); err != nil {
		return err
	}
	_, err = s.expect(ctx, read{from: fromAll(ends[1]), end: ends[2]}, after)
	return err
}

func (s *system) checkRollback(ctx context.Context) error {
	before, after := s.inserts("before"), s.inserts("after")
	earlier, err := s.write(ctx, before)
	if err != nil {
		return err
	}
	if err := s.Rollback(slices.Concat(s.mixed()...)); err != nil {
		return fmt.Errorf("roll back: %w", err)
	}
	later, err := s.write(ctx, after)
	if err != nil {
		return err
	}
	_, err = s.expect(ctx, read{from: fromAll(earlier[0]), end: later[1]}, slices.Concat(before, after))
	return err
}

// checkFailover has two tables with different positions of the old primary, and then one more with a position of the new one.
func (s *system) checkFailover(ctx context.Context) error {
	first, second, third, fourth := s.inserts("first"), s.inserts("second"), s.inserts("third"), s.inserts("fourth")
	old, err := s.write(ctx, first, second)
	if err != nil {
		return err
	}
	if err := s.FailOver(); err != nil {
		return fmt.Errorf("fail over: %w", err)
	}
	now, err := s.write(ctx, third, fourth)
	if err != nil {
		return err
	}
	r := read{from: [Tables]cdc.Position{old[1], old[0], now[1]}, seen: old[2], end: now[2]}
	if _, err := s.expect(ctx, r, slices.Concat(first.of(1), second.of(0, 1), third.of(0, 1), fourth)); err != nil {
		return err
	}
	got, err := s.expect(ctx, read{from: fromAll(old[0]), seen: old[2], end: now[1]}, slices.Concat(first, second, third))
	if err != nil {
		return err
	}
	got.commits = got.commits[len(got.commits)-1:] // weft stores no position before the end of a read that crosses a failover
	if err := s.resume(ctx, got, slices.Concat(first, second, third, fourth), now[2]); err != nil {
		return err
	}
	return s.expectLoss(ctx, read{from: fromAll(old[0]), end: now[2]}, "without Seen, nothing proves that the new primary has all that the target has")
}

func (s *system) checkLost(ctx context.Context) error {
	ends, err := s.write(ctx, s.inserts("lost"))
	if err != nil {
		return err
	}
	if err := s.Lose(); err != nil {
		return fmt.Errorf("lose the log: %w", err)
	}
	later, err := s.write(ctx, s.inserts("later"))
	if err != nil {
		return err
	}
	if err := s.expectLoss(ctx, read{from: fromAll(ends[0]), end: later[1]}, "the log has lost changes"); err != nil {
		return err
	}
	return s.expectLoss(ctx, read{from: fromAll("0 of another system"), end: later[1]}, "the position is from another system")
}

// expectLoss wants a *cdc.LostError, or a gap in each table.
func (s *system) expectLoss(ctx context.Context, r read, why string) error {
	for _, r.isStream = range []bool{false, true} {
		got, readErr, err := s.run(ctx, r)
		if _, isLost := errors.AsType[*cdc.LostError](readErr); err == nil && !isLost && (readErr != nil || len(got.gaps) < Tables) {
			err = fmt.Errorf("%s, but the read has returned %v, with the gaps %v", why, readErr, got.gaps)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
