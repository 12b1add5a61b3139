//go:build long

package kafka

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/test/rig"
)

const week, year = "604800000", "31536000000"

func (p testTopic) set(key, value string) testTopic {
	_, err := admin.AlterTopicConfigs(p.t.Context(), []kadm.AlterConfig{{Name: key, Value: &value}}, p.name)
	must(p.t, err)
	return p.wantSetting(key, value)
}

// wantSetting waits until the topic itself has a setting.
func (p testTopic) wantSetting(key, value string) testTopic {
	p.t.Helper()
	p.await(key+"="+value, func(ctx context.Context, c *kadm.Client) bool {
		described, err := c.DescribeTopicConfigs(ctx, p.name)
		return err == nil && slices.ContainsFunc(described[0].Configs, func(c kadm.Config) bool {
			return c.Key == key && c.MaybeValue() == value && c.Source == kmsg.ConfigSourceDynamicTopicConfig
		})
	})
	return p
}

func (p testTopic) addMonthOld() testTopic {
	return p.send(&kgo.Record{Key: []byte("k"), Value: []byte("old"), Timestamp: time.Now().AddDate(0, -1, 0)})
}

func TestCreatedTopicKeepsOldRecords(t *testing.T) {
	u := newUser(t)
	copyOf := func(source, warning string, flags ...string) testTopic {
		target := testTopic{t, newName()}
		u.says(0, warning, append([]string{"copy", source, target.url(), "--writer=partitions=1"}, flags...)...)
		target.want("old")
		return target
	}
	compacted := newTopic(t, 1).set(policyKey, "compact").set(lifetimeKey, week).addMonthOld().url()
	copyOf(compacted, "").wantSetting(policyKey, "compact")
	copyOf(compacted, "", "--drop=_key").wantSetting(policyKey, "delete").wantSetting(lifetimeKey, forever)
	copyOf(newTopic(t, 1).set(lifetimeKey, year).addMonthOld().url(), "").wantSetting(lifetimeKey, year)
	file := rig.File(t, "old.csv", "_value,_timestamp\nold,2020-01-01T00:00:00Z\n")
	copyOf(file, "keeps its records for ever").wantSetting(lifetimeKey, forever)
}

func TestTopicThatWouldDeleteRecordsIsRefused(t *testing.T) {
	u, source := newUser(t), newTopic(t, 1).add(0, "new").addMonthOld()
	refusedTarget := func() testTopic {
		target := newTopic(t, 1).set(lifetimeKey, week)
		u.says(2, "would delete a record", "copy", source.url(), target.url(), "--run-id", target.name)
		target.want()
		return target
	}
	copyTo := func(target testTopic, flags ...string) {
		u.does(append([]string{"copy", source.url(), target.url()}, flags...)...)
		target.want("new", "old")
	}
	copyTo(refusedTarget().set(lifetimeKey, year))
	resumed := refusedTarget().set(lifetimeKey, forever)
	u.does("resume", resumed.name)
	resumed.want("new", "old")
	copyTo(refusedTarget(), "--drop=_timestamp")
	copyTo(newTopic(t, 1).set(lifetimeKey, week).set("message.timestamp.type", "LogAppendTime"))
	source.set(lifetimeKey, week) // the new record keeps their segment alive
	copyTo(newTopic(t, 1).set(lifetimeKey, week))
}
