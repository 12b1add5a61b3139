package main

import (
	"context"
	"fmt"
	"slices"
)

// With the flag -old, each suite is set up twice. The old binary gets servers and a state folder of its own, so neither binary
// finds the work of the other. The rounds of both alternate.

// oldSuffix ends the name of a case of the old binary.
const oldSuffix = "-old"

// withOldCases puts the cases of the old binary before those of a suite, and compares each case of weft with its old one.
func (p *place) withOldCases(ctx context.Context, suiteName string, cases []testCase) ([]testCase, error) {
	var names []string
	for i, c := range cases {
		if p.runsWeft(c) {
			names = append(names, c.name)
			cases[i].against = append(slices.Clone(c.against), c.name+oldSuffix)
		}
	}
	if names == nil {
		return cases, nil
	}
	old, err := suites[suiteName](ctx, p.oldPlace)
	if err != nil {
		return nil, fmt.Errorf("with the old binary: %w", err)
	}
	for i := range old {
		old[i].against = nil
	}
	old, err = selectCases(old, names)
	for i := range old {
		c := &old[i]
		c.place = p.oldPlace
		c.name += oldSuffix
		c.title += ", old binary"
		if c.start != "" {
			c.start += oldSuffix
		}
	}
	return append(old, cases...), err
}

// runsWeft reports whether a case measures a job or a command of weft.
func (p *place) runsWeft(c testCase) bool {
	if c.args != nil {
		return slices.Contains(c.args, p.weft)
	}
	return c.request == nil && c.observe == nil
}
