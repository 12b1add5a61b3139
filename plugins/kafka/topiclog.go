package kafka

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// position is a cdc.Position in all topics of a job. Its text is like "1767225600 5f0c1e22=14,9 a41b07d3=0".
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

func (p position) text() cdc.Position {
	parts := []string{strconv.FormatInt(p.taken.Unix(), 10)}
	for _, digest := range slices.Sorted(maps.Keys(p.next)) {
		parts = append(parts, digest+"="+strings.Trim(jsonOf(p.next[digest]), "[]"))
	}
	return cdc.Position(strings.Join(parts, " "))
}

// parsePosition returns a position without topics for that of another source.
func parsePosition(text cdc.Position) position {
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

// topicLog is the cdc.Log of the topics of one job.
type topicLog struct {
	cdc.Defaults
	lead *reader
	// digests has the topics that Inspect has found, by their names.
	digests map[string]string
	// catalog is the last result of Probe, which may list the topics again after nextListing.
	catalog     string
	nextListing time.Time
}

var _ cdc.Log = (*topicLog)(nil)

// readerOf shares the connections of the lead, so nobody closes it.
func (l *topicLog) readerOf(t cdc.Table) *reader {
	config := *l.lead.config
	config.Topic, config.SourceTable = t.Name, t.Schema
	r := newReader(&config, l.lead.setup)
	r.client, r.admin = l.lead.client, l.lead.admin
	return r
}

// Inspect implements cdc.Log. The run of a table says what is wrong with its topic.
func (l *topicLog) Inspect(ctx context.Context, tables []cdc.Table) ([]cdc.TableState, error) {
	all, err := l.lead.admin.ListTopics(ctx)
	if err != nil {
		return nil, l.lead.failure("describe", err)
	}
	states := make([]cdc.TableState, len(tables))
	l.digests = map[string]string{}
	for i, t := range tables {
		if all.Has(t.Name) {
			id := all[t.Name].ID
			l.digests[t.Name] = digestOf(t.Name, offsets{topicID: hex.EncodeToString(id[:])})
		} else {
			states[i].Unlogged = "the topic does not exist"
		}
	}
	return states, nil
}

// End implements cdc.Log. It has the topics of Inspect.
func (l *topicLog) End(ctx context.Context) (cdc.Position, error) {
	p := position{taken: time.Now(), next: map[string][]int64{}}
	if len(l.digests) == 0 {
		return p.text(), nil
	}
	topics, err := l.describeTopics(ctx)
	if err != nil {
		return "", err
	}
	ends, err := l.lead.listOffsetsOf(ctx, topics, latest, readCommitted)
	for name, end := range ends {
		p.next[digestOf(name, end)] = end.next
	}
	return p.text(), err
}

// describeTopics asks anew, because a topic may have got further partitions.
func (l *topicLog) describeTopics(ctx context.Context) (map[string]kmsg.MetadataResponseTopic, error) {
	var request kmsg.MetadataRequest
	for name := range l.digests {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	answer, err := request.RequestWith(ctx, l.lead.client)
	if err != nil {
		return nil, l.lead.failure("describe", err)
	}
	topics := map[string]kmsg.MetadataResponseTopic{}
	for _, topic := range answer.Topics {
		if err := kerr.ErrorForCode(topic.ErrorCode); err != nil {
			return nil, l.readerOf(cdc.Table{Name: *topic.Topic}).failure("describe", err)
		}
		topics[*topic.Topic] = topic
	}
	return topics, nil
}

// OffsetOf implements cdc.Log. It counts the records of the inspected topics. Two positions with the same sum may still
// differ, so Read commits only at ends of the log, which follow the positions of all tables.
func (l *topicLog) OffsetOf(p, _ cdc.Position) (sum cdc.Offset, ok bool) {
	parsed := parsePosition(p)
	for _, digest := range l.digests {
		for _, next := range parsed.next[digest] {
			sum += cdc.Offset(next)
		}
	}
	return sum, true
}

// listingPause is the time between two listings of all topics, which are large in some clusters.
const listingPause = 10 * time.Second

// Probe implements cdc.Log. It lets a follower notice new topics, and leaves the offsets to End.
func (l *topicLog) Probe(ctx context.Context) (cdc.Probe, error) {
	if time.Now().After(l.nextListing) {
		all, err := l.lead.admin.ListTopics(ctx)
		if err != nil {
			return cdc.Probe{}, l.lead.failure("describe", err)
		}
		l.catalog = fmt.Sprintf("%.12x", sha256.Sum256([]byte(jsonOf(all.Names()))))
		l.nextListing = time.Now().Add(listingPause)
	}
	return cdc.Probe{Catalogue: l.catalog}, nil
}

// longestPoll keeps the replication lag of a follower with a long interval known.
const longestPoll = time.Second

// Read implements cdc.Log. Topics have no common transactions, and a later record may show that the earlier ones must not
// be applied. So all records up to an end of the log count as one transaction. A read without end takes one end after the other.
func (l *topicLog) Read(ctx context.Context, r cdc.Request, sink cdc.Sink) (err error) {
	r.Tables = slices.Clone(r.Tables)
	for {
		if err := l.passUpToEnd(ctx, r, sink); err != nil || r.Until != "" {
			return err
		}
		for i := range r.Tables {
			r.Tables[i].From = r.End
		}
		if err := retry.Sleep(ctx, min(r.Interval/2, longestPoll)); err != nil {
			return err
		}
		if r.End, err = l.End(ctx); err != nil {
			return err
		}
	}
}

func (l *topicLog) passUpToEnd(ctx context.Context, r cdc.Request, sink cdc.Sink) error {
	end, starts := parsePosition(r.End), map[cdc.Position]position{}
	for i, t := range r.Tables {
		if _, isParsed := starts[t.From]; !isParsed {
			starts[t.From] = parsePosition(t.From)
		}
		digest := l.digests[t.Name]
		if from := starts[t.From].next[digest]; from != nil && slices.Equal(from, end.next[digest]) {
			continue
		}
		topic := l.readerOf(t.Table)
		topic.marksShapes = r.IsStream
		lost, err := topic.readChanges(ctx, t, r.End, func(c *cdc.Change) error { return sink.Add(i, c) })
		if err != nil {
			return err
		}
		if lost != "" {
			sink.Gap(i, lost)
		}
	}
	at, _ := l.OffsetOf(r.End, r.End) // each position has one
	return sink.Commit(at, func() cdc.Position { return r.End })
}

// readChanges says why changes are lost, if they are.
func (r *reader) readChanges(ctx context.Context, t cdc.TableRequest, end cdc.Position, add func(*cdc.Change) error) (lost string, _ error) {
	first, err := r.offsetsAt(ctx, earliest)
	if err != nil {
		return "", err
	}
	digest, stored := digestOf(r.Topic, first), parsePosition(t.From)
	from, until := offsets{first.topicID, stored.next[digest]}, offsets{first.topicID, parsePosition(end).next[digest]}
	if t.From == changelog.Oldest {
		return r.replay(ctx, t.Seen, first, until, add)
	}
	if lost := whyLost(first, from, until); lost != "" || slices.Equal(from.next, until.next) {
		return lost, nil
	}
	parser := r.newParser(len(until.next))
	watch, err := r.watchCompaction(ctx, parser, from, stored.taken)
	if err != nil {
		return "", err
	}
	return r.passChanges(ctx, parser, watch, from, until, add)
}

// replay is readChanges for all changes that the topic has. stored is "" if the target has no position.
func (r *reader) replay(ctx context.Context, stored cdc.Position, first, until offsets, add func(*cdc.Change) error) (lost string, _ error) {
	from, err := r.startOfChanges(ctx, first, parsePosition(stored).next[digestOf(r.Topic, first)], until)
	if err != nil {
		return "", err
	}
	if lost := whyLost(first, from, until); lost != "" {
		return lost, nil
	}
	parser := r.newParser(len(until.next))
	if stored != "" { // the run has accepted the gaps since then, or it would have failed
		_, after, err := r.lastGap(ctx, until)
		if err != nil {
			return "", err
		}
		for i := range from.next {
			from.next[i] = max(from.next[i], after.of(i))
		}
		unread := offsets{next: parsePosition(stored).next[digestOf(r.Topic, first)]}
		watch, err := r.watchCompaction(ctx, parser, unread, time.Now())
		if err != nil {
			return "", err
		}
		watch.debezium = nil // only placeholders need the watch
		return r.passChanges(ctx, parser, watch, from, until, add)
	}
	watch, err := r.watchCompaction(ctx, parser, from, time.Now())
	if err == nil {
		lost, err = r.passChanges(ctx, parser, watch, from, until, add)
	}
	if err == nil && lost != "" {
		err = r.refuseGap(lost)
	}
	return "", err
}

// passChanges says why changes are lost, if they are. It passes a truncate last, and only without a gap, because the sync
// then makes the target equal to the topic.
func (r *reader) passChanges(ctx context.Context, parser *changeParser, watch *compactionWatch, from, until offsets,
	add func(*cdc.Change) error) (lost string, _ error) {
	var truncate *cdc.Change
	addRow := func(c *cdc.Change) error {
		if c.Op != cdc.Truncate {
			return add(c)
		}
		truncate = &cdc.Change{Op: c.Op, Committed: c.Committed}
		return nil
	}
	r.keepsMarkers = true
	err := r.eachMerged(ctx, from, until, func(record *kgo.Record) error {
		watch.note(record.Partition, record.Offset, record.Timestamp)
		if record.Attrs.IsControl() {
			return nil
		}
		watch.checkKey(record)
		parser.lacksRecords = watch.lacksRecords
		return parser.pass(record, addRow)
	})
	for partition, end := range until.next {
		watch.note(int32(partition), end, time.Time{})
	}
	if lost = cmp.Or(parser.gap, watch.lost); lost != "" || err != nil || truncate == nil {
		return lost, err
	}
	if lost, _, err = r.lastGap(ctx, until); lost != "" || err != nil { // older records may show further tables
		return lost, err
	}
	return "", add(truncate)
}

// lastGap describes the last record of the topic that has changed rows without sending them, and returns the offsets after
// it. The changes before it could bring back rows that it has removed. Both results are zero if there is none.
func (r *reader) lastGap(ctx context.Context, until offsets) (why string, after offsets, _ error) {
	parser := r.newParser(len(until.next))
	if parser.changeFormat == nil {
		return "", after, nil
	}
	first, err := r.offsetsAt(ctx, earliest)
	if err != nil {
		return "", after, err
	}
	next := make([]int64, len(until.next))
	r.keepsMarkers = false
	err = r.eachMerged(ctx, first, until, func(record *kgo.Record) error {
		next[record.Partition] = record.Offset + 1
		err := parser.pass(record, func(*cdc.Change) error { return nil })
		if parser.gapRecord == record {
			after.next = slices.Clone(next)
		}
		return err
	})
	if parser.gap == "" {
		return "", offsets{}, err
	}
	return parser.gap, after, err
}

// refuseGap fails a run that has no position from which --on-gap skip could go on.
func (r *reader) refuseGap(why string) error {
	hint := remedy.Hint("load the target from the database, unless you have done so since. "+
		"Then sync with %s %s, where TIME is when that load began, such as 2026-03-01 08:00:00",
		remedy.TakeOver, remedy.Reader("startLocation", "TIME"))
	return fault.Fatal(plugins.ReasonPosition, hint, "%s does not tell the rows of its table: %s", r.subject(), why)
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

// AwaitVisible implements cdc.Log. A later read has each earlier record.
func (l *topicLog) AwaitVisible(context.Context, cdc.Position) error { return nil }
