package kafka

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/changelog"
	"github.com/weft-hadoop/weft/plugins"
)

// position is a changelog.Position in all topics of a job. Its text is like "1767225600 5f0c1e22=14,9 a41b07d3=0".
type position struct {
	// taken is the time before which all earlier records were written.
	taken time.Time
	// next has the offsets of each topic, by a digest of its name and its id.
	next map[string][]int64
}

func digestOf(topic string, o offsets) string {
	sum := sha256.Sum256([]byte(topic + " " + o.topicID))
	return fmt.Sprintf("%x", sum[:5])
}

func (p position) text() changelog.Position {
	parts := []string{strconv.FormatInt(p.taken.Unix(), 10)}
	for _, digest := range slices.Sorted(maps.Keys(p.next)) {
		parts = append(parts, digest+"="+strings.Trim(jsonOf(p.next[digest]), "[]"))
	}
	return changelog.Position(strings.Join(parts, " "))
}

// parsePosition returns a position without topics for that of another source.
func parsePosition(text changelog.Position) position {
	parts := strings.Split(string(text), " ")
	seconds, _ := strconv.ParseInt(parts[0], 10, 64)
	p := position{taken: time.Unix(seconds, 0), next: map[string][]int64{}}
	for _, part := range parts[1:] {
		digest, list, _ := strings.Cut(part, "=")
		var next []int64
		if json.Unmarshal([]byte("["+list+"]"), &next) == nil {
			p.next[digest] = next
		}
	}
	return p
}

// topicLog is the changelog.Log of the topics of one job.
type topicLog struct {
	lead *reader
	// topics are those that Inspect has found.
	topics []changelog.Table
}

var _ changelog.Log = (*topicLog)(nil)

// readerOf shares the connections of the lead, so nobody closes it.
func (l *topicLog) readerOf(t changelog.Table) *reader {
	config := *l.lead.config
	config.Topic, config.SourceTable = t.Name, t.Schema
	r := newReader(&config, l.lead.setup)
	r.client, r.admin = l.lead.client, l.lead.admin
	return r
}

// Check implements changelog.Log. A topic needs no setting.
func (l *topicLog) Check(context.Context, []changelog.Table) []plugins.Finding { return nil }

// Inspect implements changelog.Log. The run of a table says what is wrong with its topic.
func (l *topicLog) Inspect(ctx context.Context, tables []changelog.Table) ([]changelog.TableState, error) {
	all, err := l.lead.admin.ListTopics(ctx)
	if err != nil {
		return nil, l.lead.failure("describe", err)
	}
	states := make([]changelog.TableState, len(tables))
	l.topics = nil
	for i, t := range tables {
		if all.Has(t.Name) {
			l.topics = append(l.topics, t)
		} else {
			states[i].Unlogged = "the topic does not exist"
		}
	}
	return states, nil
}

// End implements changelog.Log. It has the topics of Inspect.
func (l *topicLog) End(ctx context.Context) (changelog.Position, error) {
	p := position{taken: time.Now(), next: map[string][]int64{}}
	for _, t := range l.topics {
		end, err := l.readerOf(t).offsetsAt(ctx, latest)
		if err != nil {
			return "", err
		}
		p.next[digestOf(t.Name, end)] = end.next
	}
	return p.text(), nil
}

// Read implements changelog.Log.
func (l *topicLog) Read(ctx context.Context, span changelog.Span, tables []changelog.Table, sink changelog.Sink) error {
	for i, t := range tables {
		sink.Begin()
		lost, err := l.readerOf(t).readChanges(ctx, span, func(c *changelog.Change) error { return sink.Add(i, c) })
		if err != nil {
			return err
		}
		if lost != "" {
			sink.Gap(i, lost)
		}
	}
	return nil
}

// readChanges says why changes are lost, if they are.
func (r *reader) readChanges(ctx context.Context, span changelog.Span, add func(*changelog.Change) error) (lost string, _ error) {
	first, err := r.offsetsAt(ctx, earliest)
	if err != nil {
		return "", err
	}
	digest, stored := digestOf(r.Topic, first), parsePosition(span.From)
	from, until := offsets{first.topicID, stored.next[digest]}, offsets{first.topicID, parsePosition(span.End).next[digest]}
	if span.From == changelog.Oldest {
		if from, err = r.startOfChanges(ctx, first, parsePosition(span.Seen).next[digest], until); err != nil {
			return "", err
		}
	}
	if lost := whyLost(first, from, until); lost != "" || slices.Equal(from.next, until.next) {
		return lost, nil
	}
	watch := tombstoneWatch{expected: from, since: stored.taken}
	if span.From != changelog.Oldest {
		if err := watch.begin(ctx, r, len(until.next)); err != nil {
			return "", err
		}
	}
	parser := r.newParser(len(until.next))
	r.keepsMarkers = true
	err = r.eachMerged(ctx, from, until, func(record *kgo.Record) error {
		watch.note(record.Partition, record.Offset, record.Timestamp)
		if record.Attrs.IsControl() {
			return nil
		}
		return parser.pass(record, add)
	})
	for partition, end := range until.next {
		watch.note(int32(partition), end, time.Time{})
	}
	return watch.lost, err
}

// startOfChanges returns the offsets of startLocation, or else the first ones. They are not after stored, which may be nil.
func (r *reader) startOfChanges(ctx context.Context, first offsets, stored []int64, until offsets) (offsets, error) {
	location, err := r.Locate(ctx, cmp.Or(r.config.StartLocation, first.String()))
	wanted, _ := parseOffsets(location) // Locate has made it
	start := offsets{topicID: first.topicID}
	for i, end := range until.next {
		offset := min(wanted.of(i), end)
		if stored != nil {
			offset = min(offset, offsets{next: stored}.of(i))
		}
		start.next = append(start.next, max(offset, first.of(i)))
	}
	return start, err
}

func whyLost(first, from, until offsets) string {
	if from.next == nil || until.next == nil || len(from.next) > len(until.next) {
		return "the stored offsets are those of another topic, or the topic was created again"
	}
	deleted := int64(0)
	for i, end := range until.next {
		if from.of(i) > end {
			return fmt.Sprintf("partition %d ends at %d, before the stored offset %d", i, end, from.of(i))
		}
		deleted += max(0, first.of(i)-from.of(i))
	}
	if deleted > 0 {
		return fmt.Sprintf("the topic has deleted up to %d records that the sync has not read", deleted)
	}
	return ""
}

// tombstoneWatch notices the missing offsets of a compacted topic that may have been tombstones. A broker removes one
// only after delete.retention.ms, and it is younger than the position and than the record before it.
type tombstoneWatch struct {
	expected offsets
	since    time.Time
	// expired is the time up to which tombstones may be gone. previous is nil if there is nothing to watch.
	expired  time.Time
	previous []time.Time
	lost     string
}

func (w *tombstoneWatch) begin(ctx context.Context, r *reader, partitions int) error {
	settings, err := r.retention(ctx)
	millis, malformed := strconv.ParseInt(settings["delete.retention.ms"], 10, 64)
	if err != nil || malformed != nil || !settings.compacts() {
		return err
	}
	w.expired = time.UnixMilli(time.Now().UnixMilli() - millis)
	if w.since.Before(w.expired) {
		w.previous = make([]time.Time, partitions)
		w.expected.next = append(slices.Clone(w.expected.next), make([]int64, partitions-len(w.expected.next))...)
	}
	return nil
}

func (w *tombstoneWatch) note(partition int32, offset int64, written time.Time) {
	if w.previous == nil {
		return
	}
	if offset > w.expected.next[partition] && w.previous[partition].Before(w.expired) {
		w.lost = "the last sync is older than delete.retention.ms, and compaction has removed unread records, which may have been tombstones"
	}
	w.expected.next[partition], w.previous[partition] = offset+1, written
}

// AwaitVisible implements changelog.Log. A later read has each earlier record.
func (l *topicLog) AwaitVisible(context.Context, changelog.Position) error { return nil }

// Confirm implements changelog.Log. A topic keeps its records by its own settings.
func (l *topicLog) Confirm(context.Context, changelog.Position) error { return nil }

// Retention implements changelog.Log. Each topic has its own.
func (l *topicLog) Retention(context.Context) (changelog.Retention, error) {
	return changelog.Retention{}, nil
}

// Close implements changelog.Log. The reader owns the connections.
func (l *topicLog) Close() error { return nil }
