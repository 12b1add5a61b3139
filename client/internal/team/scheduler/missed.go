package scheduler

import "time"

// lateStart is how long after its time a run still counts as on time. It lets a run of 23:59 start after midnight.
const lateStart = 10 * time.Minute

// skips reports whether a planned time that has passed gets no run because of SkipMissed.
func (s *Schedule) skips(planned, now time.Time) bool {
	isOfEarlierDay := dayOf(s.In(planned)) != dayOf(s.In(now)) && now.Sub(planned) > lateStart
	return s.SkipMissed && (isOfEarlierDay || !s.Next(planned).After(now))
}

// Missed counts the planned times from LoadedUntil up to now. runs is the number of runs that the end of the first pause
// starts for them, and skipped the number of times that stay without a run.
func (s *Schedule) Missed(hasWindow bool, now time.Time) (runs, skipped int) {
	if s.LoadedUntil.IsZero() {
		return 0, 0
	}
	if last := s.Last(now); hasWindow && last.After(s.LoadedUntil) && !s.skips(last, now) {
		return 1, 0
	} else if hasWindow { // the next window has all these times
		return 0, 0
	}
	for planned := s.Next(s.LoadedUntil); !planned.After(now); planned = s.Next(planned) {
		if s.skips(planned, now) {
			skipped++
		} else {
			runs++
		}
	}
	return runs, skipped
}
