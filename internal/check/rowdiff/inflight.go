package rowdiff

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/retry"
)

// The sides are read at different moments, so a row that changes meanwhile looks different. Such a row is a suspect, and
// is tested in rounds. Each round waits until the target has what the source has shown so far, and reads the suspects again.
//
// A suspect is in flight as soon as the sides agree, or the target changes it. Otherwise the target has caught up and has
// kept a value that the source has not shown, which is a difference. A change of the source alone proves nothing.
//
// A row that changes and changes back could pass one such test. So the test is repeated, and the sides are also read
// during the wait. The row would have to show one value in each read of the target, and never in a read of the source.

// Follower tells how far a target has the changes in the log of its source.
type Follower interface {
	// Begin starts a wait for all changes that the source has shown so far. It returns false if the target follows no log.
	Begin(ctx context.Context) (isFollowing bool, _ error)
	// Poll returns the state of that wait.
	Poll(ctx context.Context) (Progress, error)
}

// Progress is the state of a wait for a Follower.
type Progress int

const (
	// Waiting says that changes may still arrive.
	Waiting Progress = iota
	// Current says that the target has the changes.
	Current
	// Idle says that there is nothing to wait for.
	Idle
	// Behind says that the wait has reached its limit.
	Behind
)

const (
	// maxSuspectBytes limits the memory.
	maxSuspectBytes = 32 << 20
	// maxRounds limits the test. It ends earlier when rounds pass in which no suspect moves: one, or two beside a follower.
	maxRounds = 4
	// minLooks is how often a wait reads the suspects, and lookPause the shortest time between these reads.
	minLooks  = 8
	lookPause = 50 * time.Millisecond
)

// suspect has the newest sorted rows of a key, for each side.
type suspect [2][]string

// differs reports whether the rows of a key make a difference.
func (c *comparison) differs(s suspect) bool {
	if c.IgnoresExtra && len(s[Source]) == 0 {
		return false
	}
	return !slices.EqualFunc(s[Source], s[Target], func(s, t string) bool { return s[1:] == t[1:] })
}

// addSuspect copies the rows of a key, because they share their memory with all rows of their part of the spill.
func (c *comparison) addSuspect(ctx context.Context, key string, s suspect) error {
	if c.isBehind {
		c.counts.Pending++
		return nil
	}
	const entryBytes = 96
	kept := new(suspect)
	for side, rows := range s {
		c.hasRespelledKeys = c.hasRespelledKeys || len(rows) > 1 // SQLite may have a key as a text and as a blob
		for _, row := range rows {
			kept[side] = append(kept[side], strings.Clone(row))
			c.suspectBytes += len(key) + len(row) + entryBytes
		}
	}
	c.suspects[strings.Clone(key)] = kept
	if c.suspectBytes > maxSuspectBytes {
		return c.makeRoom(ctx)
	}
	return nil
}

// makeRoom settles the suspects so far. Only a lagging follower explains so many of them. Without one, or if most of them
// are true differences, all later suspects count as differences without a test.
func (c *comparison) makeRoom(ctx context.Context) error {
	isFollowing, err := c.beginWait(ctx)
	if err != nil {
		return err
	}
	tested := len(c.suspects)
	if isFollowing {
		if err := c.testSuspects(ctx); err != nil {
			return err
		}
	}
	areMostlyTrue := 2*len(c.suspects) > tested
	if err := c.reportSuspects(); err != nil {
		return err
	}
	if areMostlyTrue {
		c.suspects = nil
	}
	return nil
}

func (c *comparison) beginWait(ctx context.Context) (isFollowing bool, _ error) {
	if c.Follower == nil {
		return false, nil
	}
	return c.Follower.Begin(ctx)
}

// testSuspects counts and removes the suspects that are no known difference.
func (c *comparison) testSuspects(ctx context.Context) error {
	calmRounds := 0
	for round := 0; round < maxRounds && len(c.suspects) > 0; round++ {
		isFollowing, err := c.beginWait(ctx)
		if err != nil {
			return err
		}
		c.isCatchingUp, c.hasMoved = isFollowing && round == 0, false
		if err := c.runRound(ctx, isFollowing); err != nil {
			return err
		}
		calmRounds++
		if c.hasMoved {
			calmRounds = 0
		}
		if calmRounds == 2 || calmRounds == 1 && !isFollowing {
			break
		}
	}
	return nil
}

func (c *comparison) runRound(ctx context.Context, isFollowing bool) (err error) {
	progress := Idle
	if isFollowing {
		if progress, err = c.awaitFollower(ctx); err != nil {
			return err
		}
	}
	for side := range Roles {
		if err := c.look(ctx, side, c.reread); err != nil {
			return err
		}
	}
	if progress == Behind && len(c.suspects) > 0 {
		c.isBehind = true
		c.counts.Pending += int64(len(c.suspects))
		clear(c.suspects)
	}
	return nil
}

// awaitFollower keeps reading the suspects in the sides that can look them up. That takes at most half of the time.
func (c *comparison) awaitFollower(ctx context.Context) (Progress, error) {
	progress := Waiting
	for looks := 0; len(c.suspects) > 0 && (progress == Waiting || looks < minLooks); looks++ {
		began := time.Now()
		for side := range Roles {
			if err := c.look(ctx, side, c.lookUp); err != nil {
				return progress, err
			}
		}
		err := retry.Sleep(ctx, max(lookPause, time.Since(began)))
		if err == nil && progress == Waiting {
			progress, err = c.Follower.Poll(ctx)
		}
		if err != nil || progress == Idle || progress == Behind {
			return progress, err
		}
	}
	return progress, nil
}

// look reads the suspects in one side, and removes those that are in flight.
func (c *comparison) look(ctx context.Context, side int, read func(context.Context, int) (rowsByKey, error)) error {
	if len(c.suspects) == 0 {
		return nil
	}
	found, err := read(ctx, side)
	if err != nil || found == nil {
		return err
	}
	for key, s := range c.suspects {
		rows := found[key]
		slices.Sort(rows)
		hasTargetChanged := side == Target && !slices.Equal(rows, s[Target])
		s[side] = rows
		isInFlight := !c.differs(*s) || hasTargetChanged && !c.isCatchingUp
		c.hasMoved = c.hasMoved || isInFlight || hasTargetChanged
		if isInFlight {
			c.counts.InFlight++
			delete(c.suspects, key)
		}
	}
	return nil
}

// reportSuspects takes the suspects for true differences.
func (c *comparison) reportSuspects() error {
	for _, key := range slices.Sorted(maps.Keys(c.suspects)) {
		if err := c.compareGroup(key, *c.suspects[key]); err != nil {
			return err
		}
	}
	clear(c.suspects)
	c.suspectBytes = 0
	return nil
}
