package audit

import (
	"fmt"
	"testing"
	"time"
)

const day = 24 * time.Hour

var start = time.Date(2026, 3, 1, 2, 0, 0, 0, time.UTC)

// visit does the work that is due at a time, in ranges of FirstRangeRows. It returns the number of the first row of each range.
func visit(s Schedule, state *State, rows int64, now time.Time) (ranges []int64) {
	for s.IsDue(*state, now) {
		pass := &state.Pass
		if pass.Began = s.Began(*state, now); pass.Done == 0 {
			pass.Started = now
		}
		ranges = append(ranges, pass.Done)
		if pass.Done = min(pass.Done+FirstRangeRows, rows); pass.Done == rows {
			*state = s.Complete(*state, true, now)
		}
	}
	return ranges
}

func TestEachRowIsCheckedOnceInEachPeriod(t *testing.T) {
	for _, every := range []time.Duration{time.Hour, day} {
		for _, rows := range []int64{1, 999, 70_000} {
			for n := range 20 {
				s, state := NewSchedule(fmt.Sprint(n), "", false), State{Repairs: true, Proved: start, Size: rows}
				checked, visits := map[int64]time.Time{}, 0
				for now := start; now.Before(start.Add(70 * day)); now = now.Add(every) {
					ranges := visit(s, &state, rows, now)
					for _, first := range ranges {
						if last, ok := checked[first]; now.Sub(last) > DefaultPeriod && ok || !ok && now.Sub(start) > DefaultPeriod {
							t.Fatalf("every %s, table %d of %d rows: row %d has waited from %s to %s", every, n, rows, first, last, now)
						}
						checked[first] = now
					}
					if visits += len(ranges); len(ranges) > 12 || s.IsLate(state, now) {
						t.Fatalf("every %s, table %d of %d rows: %d ranges at %s leave %+v", every, n, rows, len(ranges), now, state)
					}
				}
				if passes := visits / len(checked); passes < 9 || passes > 11 {
					t.Fatalf("every %s, table %d of %d rows: ten weeks have had %d passes", every, n, rows, passes)
				}
			}
		}
	}
}

func TestPassThatWasInterruptedForLongIsRepeated(t *testing.T) {
	s, state := NewSchedule("t", "24h", false), State{Proved: start, Size: 3000}
	visit(s, &state, 3000, start.Add(12*time.Hour))
	now := start.Add(30 * day)
	if visit(s, &state, 3000, now); !state.Proved.Equal(now) || s.IsLate(state, now) {
		t.Errorf("the state is %+v", state)
	}
}

func TestWrongClockDoesNotStopTheAudit(t *testing.T) {
	s, future := NewSchedule("t", "", false), start.Add(400*day)
	state := State{Repairs: true, Proved: future, Pass: Pass{Began: future}}
	if !s.IsDue(state, start) || s.Turn(State{Repairs: true, Proved: future}, start).After(start) {
		t.Error("nothing is due")
	}
}

func TestShorterPeriodHoldsAtOnce(t *testing.T) {
	state := State{Repairs: true, Proved: start, Pass: Pass{Began: start.Add(5 * day)}}
	if now := start.Add(time.Second); !NewSchedule("t", "1ms", false).MustFinish(state, now) || NewSchedule("t", "", false).IsDue(state, now) {
		t.Error("the period makes no difference")
	}
}
