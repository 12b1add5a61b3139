package kafka

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A broker counts the age of a record from the time in the record, and not from its arrival. So a record that keeps its
// time may be too old for its new topic.

// retention has the settings of a topic. It is nil if they are unknown.
type retention map[string]string

const policyKey, lifetimeKey, forever = "cleanup.policy", "retention.ms", "-1"

func (r retention) compacts() bool { return strings.Contains(r[policyKey], "compact") }

// lifetime returns the age in milliseconds at which the topic deletes a record.
func (r retention) lifetime() (millis int64, isLimited bool) {
	millis, err := strconv.ParseInt(r[lifetimeKey], 10, 64)
	return millis, err == nil && millis >= 0 && strings.Contains(r[policyKey], "delete")
}

func (s *session) retention(ctx context.Context) (retention, error) {
	return s.settings(ctx, kmsg.ConfigResourceTypeTopic, s.Topic)
}

// sourceRetention returns nil unless the job reads a topic.
func (w *writer) sourceRetention(ctx context.Context) (retention, error) {
	return w.settingsOfSource(ctx, isAnySetting)
}

func (w *writer) settingsOfSource(ctx context.Context, isWanted func(kmsg.DescribeConfigsResponseResourceConfig) bool) (map[string]string, error) {
	config, isTopic := w.setup.Peer.(*ReaderConfig)
	if !isTopic || w.isOld() {
		return nil, nil
	}
	source := session{Connection: &config.Connection}
	defer source.Close()
	return source.someSettings(ctx, kmsg.ConfigResourceTypeTopic, source.Topic, isWanted)
}

// copiedSettings hold for a copy with other partitions, on other brokers.
var copiedSettings = []string{"max.message.bytes", "compression.type", "segment.ms", "segment.bytes", "max.compaction.lag.ms", "min.cleanable.dirty.ratio"}

// isOwnSetting reports whether a topic has set a value itself, and does not take it from its brokers.
func isOwnSetting(c kmsg.DescribeConfigsResponseResourceConfig) bool {
	return c.Source == kmsg.ConfigSourceDynamicTopicConfig
}

// warnOfLackingSettings names those of the source that a new topic does not get.
func (w *writer) warnOfLackingSettings(ctx context.Context) ([]plugins.Finding, error) {
	own, err := w.settingsOfSource(ctx, isOwnSetting)
	var lacking []string
	for _, key := range slices.Sorted(maps.Keys(own)) {
		if w.planned[key] != own[key] {
			lacking = append(lacking, key+"="+own[key])
		}
	}
	if lacking == nil {
		return nil, err
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "partitions", Hint: "kafka-configs.sh adds those that fit the copy",
		Text: "the new " + w.subject() + " lacks these settings of its source: " + strings.Join(lacking, ", ")}}, nil
}

// passes reports whether a column arrives as the reader delivers it.
func (w *writer) passes(column string) bool {
	return indexOf(w.setup.Columns, column) >= 0 && (w.setup.Transform == nil || !w.setup.Transform.Changes(column))
}

func (w *writer) setsTimes() bool { return !w.isOld() && indexOf(w.setup.Columns, timeColumn) >= 0 }

// newRetention returns settings with which a new topic keeps its records as long as the source does.
func (w *writer) newRetention(ctx context.Context) (retention, error) {
	source, err := w.sourceRetention(ctx)
	if err != nil || source == nil && !w.setsTimes() {
		return nil, err
	}
	wanted := retention{lifetimeKey: forever}
	if source == nil {
		return wanted, nil
	}
	wanted[policyKey] = "delete"
	own, err := w.settingsOfSource(ctx, isOwnSetting)
	if err != nil {
		return nil, err
	}
	for _, key := range copiedSettings {
		if value, ok := own[key]; ok {
			wanted[key] = value
		}
	}
	_, isLimited := source.lifetime()
	if isLimited && (!w.setsTimes() || w.passes(timeColumn)) {
		wanted[lifetimeKey] = source[lifetimeKey]
	}
	// With other keys, compaction would delete records that the source keeps.
	keepsKeys := w.passes(keyColumn) && (w.config.Key == nil || slices.Equal(w.config.Key, []string{keyColumn}))
	if source.compacts() && keepsKeys {
		for _, key := range []string{policyKey, "delete.retention.ms", "min.compaction.lag.ms"} {
			if value, ok := source[key]; ok {
				wanted[key] = value
			}
		}
	}
	return wanted, nil
}

// planRetention sets w.planned, and warns of what the user may not expect.
func (w *writer) planRetention(ctx context.Context, exists bool) (_ []plugins.Finding, err error) {
	isHistory := indexOf(w.setup.Columns, "_seq") >= 0
	if w.isOld() || w.setup.Peer == nil && !w.setsTimes() && !isHistory {
		return nil, nil
	}
	if exists {
		w.planned, err = w.retention(ctx)
	} else {
		w.planned, err = w.newRetention(ctx)
	}
	switch {
	case err != nil:
		return nil, err
	case isHistory && w.planned.compacts():
		return []plugins.Finding{{Severity: plugins.Warn, Key: "topic", Hint: "for all changes, write into a topic with cleanup.policy=delete",
			Text: w.subject() + " is compacted, so it keeps only the last change of each key. A truncate has no key, and is a dirty row"}}, nil
	case !exists && w.planned[policyKey] != "":
		return w.warnOfLackingSettings(ctx)
	case !w.setsTimes() || w.planned[policyKey] != "":
		return nil, nil
	}
	if exists {
		return []plugins.Finding{{Severity: plugins.Warn, Key: "topic", Hint: "give the user DescribeConfigs on the topic",
			Text: "the retention of " + w.subject() + " is unknown, so it may delete records with an old _timestamp at once"}}, nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Key: "partitions", Hint: "to limit that, set retention.ms of the topic",
		Text: "the new " + w.subject() + " keeps its records for ever, because their _timestamp may be old"}}, nil
}

var _ plugins.Upserter = (*writer)(nil)

// UpsertKey returns the key of a copy into a compacted topic, which keeps only the last record of each key.
func (w *writer) UpsertKey() (key, caseless []int) {
	e, err := newEncoder(w.config, w.setup.Columns, w.setup.Definition) // Map has reported the error
	if err != nil || w.setup.Peer == nil || !w.planned.compacts() {
		return nil, nil
	}
	return e.key, nil
}

// findMaxAge returns the age in milliseconds from which a record would be lost; -1 if there is none. A record is not
// lost if it has expired in the source too.
func (w *writer) findMaxAge(ctx context.Context, target retention) (int64, error) {
	if !w.setsTimes() {
		return -1, nil
	}
	lifetime, isLimited := target.lifetime()
	if !isLimited || target["message.timestamp.type"] == "LogAppendTime" {
		return -1, nil
	}
	source, err := w.sourceRetention(ctx)
	if before, isLimited := source.lifetime(); isLimited && before <= lifetime && w.passes(timeColumn) {
		return -1, err
	}
	return lifetime, err
}

// refuseExpired fails if the topic would delete one of the records at its next check.
func (w *writer) refuseExpired(records []kgo.Record) error {
	if w.maxAgeMillis < 0 {
		return nil
	}
	now := time.Now().UnixMilli()
	for row := range records {
		at := records[row].Timestamp
		if !w.refused.Has(row) && !at.IsZero() && now-at.UnixMilli() > w.maxAgeMillis {
			hint := remedy.Hint("raise retention.ms of the topic, or set it to -1. With %s the records get the current time", remedy.Drop.To("_timestamp"))
			return fault.Fatal(plugins.ReasonConfig, hint, "%s would delete a record of %s at once, because its retention.ms is %d",
				w.subject(), at.UTC().Format(time.RFC3339), w.maxAgeMillis)
		}
	}
	return nil
}
