package main

import (
	"math"
	"slices"
	"time"
)

// reason says why a suite has its place in a run of CI.
type reason string

const (
	always     reason = "always"
	changed    reason = "changed"
	inRotation reason = "in rotation"
)

// changedShare is the most that changed suites get of the time that the core leaves. The rest is kept for the rotation.
// Otherwise a row of large changes would keep the suites of unchanged packages from ever running.
const changedShare = 0.75

// orderForCI puts the core, the race detector and a turn of fuzzing first. The suites with changed tests follow, then those of changed packages, and then all others.
// The rotation orders the suites within each of the last three groups.
func (o options) orderForCI(suites []suite, g graph, h history) []suite {
	var ordered, others []suite
	fuzzTargets, suites := o.fuzzTargetsOf(suites, h.commits)
	timeLeft := time.Until(o.deadline).Seconds() * float64(o.lanes)
	for _, s := range slices.Concat(suites, fuzzTargets) {
		if s.key.part != core && !s.repeatsTests() {
			others = append(others, s)
			continue
		}
		s.why = always
		ordered = append(ordered, s)
		timeLeft -= s.expected.Seconds()
	}

	timeForChanged := timeLeft * changedShare
	others = rotate(others, h.commits)
	effects := g.effects(h.changed)
	for _, nearness := range []effect{ownTests, inside} {
		for i, s := range others {
			fits := o.deadline.IsZero() || s.expected.Seconds() <= timeForChanged
			if fits && h.changed.effectOn(s, effects) == nearness {
				others[i].why = changed
				ordered = append(ordered, others[i])
				timeForChanged -= s.expected.Seconds()
			}
		}
	}

	for _, s := range others {
		if s.why != changed {
			s.why = inRotation
			ordered = append(ordered, s)
		}
	}
	return ordered
}

// rotate sorts the suites by name, and begins the list at a place that the number of commits decides.
//
// Each commit moves the beginning by 62 % of the list, which is the golden ratio. So two commits in a row run different suites,
// and a row of commits spreads its beginnings evenly over a list of any length.
func rotate(suites []suite, commits int) []suite {
	slices.SortFunc(suites, func(a, b suite) int { return a.key.compare(b.key) })
	_, share := math.Modf(float64(commits) / math.Phi)
	first := int(share * float64(len(suites)))
	return slices.Concat(suites[first:], suites[:first])
}
