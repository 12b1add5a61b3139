//go:build long

package kafka

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// awaitOffsets waits until the topic has so many records and markers, committed or not.
func (p testTopic) awaitOffsets(n int64) {
	p.await("records", func(ctx context.Context, c *kadm.Client) bool {
		var sum int64
		ends, err := c.ListEndOffsets(ctx, p.name)
		ends.Each(func(o kadm.ListedOffset) { sum += o.Offset })
		return err == nil && sum >= n
	})
}

func groupsOf(t *testing.T, run string) (list []string) {
	groups, err := admin.ListGroups(t.Context())
	must(t, err)
	for _, group := range groups.Groups() {
		if strings.Contains(group, "."+run+".") {
			list = append(list, group)
		}
	}
	return list
}

func TestRandomKills(t *testing.T) {
	u, values, run := newUser(t), numbered(`{"n":%d}`, 60_000), newName()
	source, target := newTopic(t, 2).add(0, values[:30_000]...).add(1, values[30_000:]...), newTopic(t, 3)
	command := []string{"copy", source.url(), target.url(), fields("n:int"), "--key=n", "--run-id", run, "--slots=2",
		"--setting=unitBytes=65536", "--setting=speed.record=20000", "--setting=verify=checksum"}
	random := rand.New(rand.NewPCG(1, 1))
	u.Hold(t)
	for round := range int64(5) {
		weft := u.start(command...)
		target.awaitOffsets(round*10_000 + 1 + random.Int64N(10_000))
		weft.Kill(t)
	}
	u.Release(t)
	u.says(0, "checksum", command...)
	target.want(values...)
	wantSame(t, target.java(cluster.KafkaConsumer, "", "--from-beginning", "--isolation-level=read_committed",
		"--timeout-ms=60000", "--max-messages", fmt.Sprint(len(values)), "--command-property=group.protocol=consumer"), values)
	wantSame(t, groupsOf(t, run), nil)
}

// heldCopy is a run whose last unit is an open transaction.
type heldCopy struct {
	user
	weft            *rig.Running
	target          testTopic
	run             string
	command, values []string
}

// holdCopy starts one. A unit has less than 10,000 rows.
func holdCopy(t *testing.T, rows int, flags ...string) heldCopy {
	c := heldCopy{user: newUser(t), target: newTopic(t, 1), run: newName(), values: numbered("%020d", rows)}
	c.command = append([]string{"copy", newTopic(t, 1).add(0, c.values...).url(), c.target.url(), "--append", "--setting=unitBytes=65536"}, flags...)
	c.Hold(t)
	c.weft = c.start(append(c.command, "--run-id", c.run)...)
	c.target.awaitOffsets(int64(rows))
	return c
}

func killCopy(t *testing.T, rows int) heldCopy {
	c := holdCopy(t, rows)
	c.weft.Kill(t)
	c.Release(t)
	return c
}

func TestKilledRunStopsOtherRuns(t *testing.T) {
	for _, rows := range []int{10, 10_000} {
		c := killCopy(t, rows)
		c.says(1, "weft resume "+c.run, c.command...)
		newUser(t).says(1, "weft resume "+c.run, c.command...)
		c.does("resume", c.run)
		c.target.want(c.values...)
	}
}

func TestAcceptGivesUpAKilledRun(t *testing.T) {
	c := killCopy(t, 10_000)
	next := append(c.command, "--run-id", newName())
	c.says(1, "weft accept ", next...)
	c.does("accept", next[len(next)-1], "give-up")
	c.does(next...)
	wantSame(t, groupsOf(t, c.run), nil)
}

func TestGiveUpEndsTheTransactions(t *testing.T) {
	c := killCopy(t, 10_000)
	c.does(append(c.command, "--give-up", c.run)...)
	c.says(1, "", "resume", c.run)
	kept := max(1, len(c.target.values())-len(c.values))
	c.target.want(slices.Concat(c.values[:kept], c.values)...)
	wantSame(t, groupsOf(t, c.run), nil)
}

func TestFromScratch(t *testing.T) {
	c := killCopy(t, 10)
	c.does("resume", c.run, "--from-scratch")
	c.target.want(c.values...)

	c = killCopy(t, 10_000)
	c.says(1, "its records", "resume", c.run, "--from-scratch")
	c.does("resume", c.run)
	c.target.want(c.values...)
}

func TestExpiredCheckpointsAreRefused(t *testing.T) {
	c := killCopy(t, 10_000)
	deleted, err := admin.DeleteGroups(t.Context(), groupsOf(t, c.run)...)
	must(t, err)
	must(t, deleted.Error())
	c.says(1, "expired", "resume", c.run)
}

func TestTimedOutTransactionIsWrittenAgain(t *testing.T) {
	c := holdCopy(t, 10, "--writer=transactionTimeout=3")
	c.target.awaitOffsets(11) // the marker of the abort
	c.Release(t)
	c.weft.Wait(t).Want(t, 0)
	c.target.want(c.values...)
}

// A scheduler's next run comes before anybody resumes the killed one.
func TestKillAtEachPoint(t *testing.T) {
	source, points := newTopic(t, 1).add(0, "a"), program.PointsFor(t)
	for skip := 0; ; skip++ {
		u, target := newUser(t), newTopic(t, 1)
		points.Kill(t, "copy.*.after", skip)
		u.start(increment(source, target, "--run-id=first")...).Wait(t)
		if !points.Hit("copy.*.after") {
			if points.Disarm(t); skip < 5 {
				t.Errorf("a run has only %d points", skip)
			}
			return
		}
		t.Logf("killed after %d points", skip)
		if next := u.start(increment(source, target)...).Wait(t); next.Code != 0 {
			next.Want(t, next.Code, "weft resume")
			u.does("resume", "first")
		}
		u.does(increment(source, target)...)
		target.want("a")
	}
}

func TestKilledIncrementOfManyTopics(t *testing.T) {
	u, values, topics := newUser(t), numbered("%020d", 10_000), "kafka://"+broker.Addr
	source := newTopic(t, 1).add(0, values...)
	target := testTopic{t, source.name + ".copy"}.create(1)
	command := []string{"copy", topics, topics, "-t", source.name, "--as={table}.copy", "--incremental=offset", "--append", "--setting=unitBytes=65536"}
	u.Hold(t)
	weft := u.start(append(command, "--run-id=many")...)
	target.awaitOffsets(10_000)
	weft.Kill(t)
	u.Release(t)
	source.add(0, "later")
	u.says(0, "the unfinished run many is complete now", command...)
	target.want(append(values, "later")...)
}

func TestSignalLeavesNoOpenTransaction(t *testing.T) {
	c := holdCopy(t, 10_000)
	c.weft.Signal(t, syscall.SIGTERM)
	c.weft.Wait(t).Want(t, 143)
	c.Release(t)
	if !slices.Contains(c.target.add(0, "other").values(), "other") {
		t.Error("consumers are held back")
	}
	c.does("resume", c.run)
	c.target.want(append(c.values, "other")...)
}
