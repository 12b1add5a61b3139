//go:build long

package kafka

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/rig"
)

func increment(source, target testTopic, more ...string) []string {
	return append([]string{"copy", source.url(), target.url(), "--incremental=offset"}, more...)
}

// followsHint lets a copy fail, and calls the command that its hint names.
func (u user) followsHint(cause string, command []string) {
	u.t.Helper()
	ran := u.says(2, cause, command...)
	hint := regexp.MustCompile(`weft (position set .*)`).FindStringSubmatch(ran.Stderr)
	if hint == nil {
		u.t.Fatalf("the hint sets no position:\n%s", ran.Stderr)
	}
	u.does(strings.Fields(hint[1])...)
}

func TestIncrementsWithNewPartitionsAndTargets(t *testing.T) {
	u, source, target, second := newUser(t), newTopic(t, 2), newTopic(t, 1), newTopic(t, 1)
	u.does(increment(source, target)...)
	u.does(increment(source.add(0, "a").add(1, "b"), target)...)
	u.does(increment(source, target)...)
	target.want("a", "b")
	_, err := admin.CreatePartitions(t.Context(), 1, source.name)
	must(t, err)
	source.awaitPartitions(3)
	u.does(increment(source.add(2, "c").add(0, "d"), target)...)
	target.want("a", "b", "c", "d")
	u.does(increment(source, second)...)
	second.want("a", "b", "c", "d")
}

func TestIncrementsStopBeforeOpenTransactions(t *testing.T) {
	u, source, target := newUser(t), newTopic(t, 1).add(0, "a"), newTopic(t, 1)
	endFirst, endSecond := source.begin("aborted"), source.begin("b")
	endFirst(kgo.TryAbort) // the stable part now ends with an aborted record, whose marker is beyond it
	u.does(increment(source.add(0, "c"), target)...)
	target.want("a")
	endSecond(kgo.TryCommit)
	u.does(increment(source, target)...)
	source.begin("aborted")(kgo.TryAbort)
	u.does(increment(source, target)...)
	target.want("a", "b", "c")
}

func TestExpiredOffsetsAreRefused(t *testing.T) {
	u, source, target := newUser(t), newTopic(t, 2).add(0, "a"), newTopic(t, 1)
	u.does(increment(source, target)...)
	source.add(0, "lost", "b").add(1, "c")
	deleted, err := admin.DeleteRecords(t.Context(), kadm.OffsetsList{{Topic: source.name, At: 2}}.Offsets())
	must(t, errors.Join(err, deleted.Error()))
	u.followsHint("deleted up to 1 records", increment(source, target))
	u.does(increment(source, target)...)
	target.want("a", "b", "c")
}

func TestRecreatedTopicIsRefused(t *testing.T) {
	for _, later := range [][]string{{"c"}, {"c", "d", "e"}} {
		u, source, target := newUser(t), newTopic(t, 1).add(0, "a", "b"), newTopic(t, 1)
		u.does(increment(source, target)...)
		_, err := admin.DeleteTopic(t.Context(), source.name)
		must(t, err)
		source.create(2).add(0, later...)
		u.followsHint("created again", increment(source, target))
		u.does(increment(source, target)...)
		u.does(increment(source, target)...)
		target.want(append(later, "a", "b")...)
	}
}

func TestAfter(t *testing.T) {
	for after, want := range map[string]string{"earliest": "old new next", "2020-01-01": "new next", "latest": "next"} {
		source := newTopic(t, 2).send(&kgo.Record{Value: []byte("old"), Timestamp: time.Unix(1, 0)}).add(1, "new")
		u, target := newUser(t), newTopic(t, 1)
		u.does(increment(source, target, "--after", after)...)
		u.does(increment(source.add(0, "next"), target, "--after", after)...)
		target.want(strings.Fields(want)...)
	}
}

func TestEvery(t *testing.T) {
	source, target := newTopic(t, 1), newTopic(t, 1)
	weft := newUser(t).start(increment(source, target, "--every=1s")...)
	for i, value := range []string{"a", "b", "c"} {
		source.add(0, value)
		weft.Until(t, rig.Timeout, "the record", func(context.Context) error {
			if len(target.records()) <= i {
				return errors.New("it is missing")
			}
			return nil
		})
	}
	weft.Signal(t, syscall.SIGTERM)
	weft.Wait(t)
	target.want("a", "b", "c")
}
