package main

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"
)

// shard is one of several machines that share the suites. The zero value takes all.
type shard struct{ number, count int }

// parse reads a text such as 2/8. It takes an empty one for all suites.
func (s *shard) parse(text string) error {
	if text == "" {
		return nil
	}
	first, second, _ := strings.Cut(text, "/")
	number, numberErr := strconv.Atoi(first)
	count, countErr := strconv.Atoi(second)
	if numberErr != nil || countErr != nil || number < 1 || number > count {
		return errors.New("want i/n, with i from 1 to n")
	}
	*s = shard{number, count}
	return nil
}

// of keeps the suites of this shard. The slowest suite that is left goes to the shard with the least time so far, so each
// machine comes to the same result by itself.
func (s shard) of(p plan) plan {
	if s.count == 0 {
		return p
	}
	all := p.suites()
	slices.SortFunc(all, slowestFirst)
	times := make([]time.Duration, min(s.count, len(all)))
	isOwn := map[suiteKey]bool{}
	for _, next := range all {
		least := slices.Index(times, slices.Min(times))
		times[least] += max(next.usual.wall, time.Second)
		isOwn[next.key] = least+1 == s.number
	}
	isOther := func(x suite) bool { return !isOwn[x.key] }
	return plan{short: slices.DeleteFunc(slices.Clone(p.short), isOther), long: slices.DeleteFunc(slices.Clone(p.long), isOther)}
}
