package kafka

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// offsets is a point in a topic: the next offset of each partition.
type offsets struct {
	topicID string
	next    []int64
}

// String returns the location of an incremental job. It begins with the sum, so that later places sort after earlier ones.
func (o offsets) String() string {
	var sum int64
	texts := make([]string, len(o.next))
	for i, offset := range o.next {
		sum, texts[i] = sum+offset, strconv.FormatInt(offset, 10)
	}
	return fmt.Sprintf("%019d:%s:%s", sum, o.topicID, strings.Join(texts, ","))
}

func parseOffsets(location string) (o offsets, ok bool) {
	parts := append(strings.Split(location, ":"), "", "")
	o.topicID = parts[1]
	return o, json.Unmarshal([]byte("["+parts[2]+"]"), &o.next) == nil && o.String() == location
}

// of returns 0 for a partition that was added later.
func (o offsets) of(partition int) int64 {
	if partition < len(o.next) {
		return o.next[partition]
	}
	return 0
}

// The times that ListOffsets takes for the ends of a partition.
const latest, earliest = -1, -2

// offsetsAt returns the first offsets from a time in milliseconds on. The latest ones stop before an open transaction.
func (s *session) offsetsAt(ctx context.Context, millis int64) (offsets, error) {
	return s.listOffsets(ctx, millis, readCommitted)
}

// bounds returns the first offsets, and those after the last committed records.
func (s *session) bounds(ctx context.Context) (first, end offsets, err error) {
	if first, err = s.offsetsAt(ctx, earliest); err == nil {
		end, err = s.offsetsAt(ctx, latest)
	}
	return first, end, err
}

// The isolation levels of requests.
const readUncommitted, readCommitted = 0, 1

func (s *session) listOffsets(ctx context.Context, millis int64, isolation int8) (offsets, error) {
	topic, err := s.topic(ctx)
	if err != nil {
		return offsets{}, err
	}
	found, err := s.listOffsetsOf(ctx, map[string]kmsg.MetadataResponseTopic{s.Topic: topic}, millis, isolation)
	return found[s.Topic], err
}

// listOffsetsOf asks each broker once for some topics. Both maps go by their names.
func (s *session) listOffsetsOf(ctx context.Context, topics map[string]kmsg.MetadataResponseTopic, millis int64, isolation int8) (map[string]offsets, error) {
	found, partitions := map[string]offsets{}, 0
	request := kmsg.NewPtrListOffsetsRequest()
	request.IsolationLevel = isolation
	for name, topic := range topics {
		found[name] = offsets{hex.EncodeToString(topic.TopicID[:]), make([]int64, len(topic.Partitions))}
		asked := kmsg.ListOffsetsRequestTopic{Topic: name}
		for i := range topic.Partitions {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = int32(i), millis
			asked.Partitions = append(asked.Partitions, p)
		}
		request.Topics, partitions = append(request.Topics, asked), partitions+len(asked.Partitions)
	}
	err := insist(ctx, func() error {
		answer, err := request.RequestWith(ctx, s.client)
		if err != nil {
			return err
		}
		missing := partitions
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				found[t.Topic].next[p.Partition], missing, err = p.Offset, missing-1, cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
			}
		}
		if missing != 0 {
			return kerr.LeaderNotAvailable
		}
		return err
	})
	return found, s.failure("list the offsets of", err)
}

// Locate takes earliest, latest, a time, or a location.
func (r *reader) Locate(ctx context.Context, value string) (string, error) {
	if _, ok := parseOffsets(value); ok {
		return value, nil
	}
	end, err := r.offsetsAt(ctx, latest)
	if value == "latest" || err != nil {
		return end.String(), err
	}
	millis := int64(earliest)
	if value != "earliest" {
		at, err := time.ParseInLocation(time.DateTime[:min(max(len(value), len(time.DateOnly)), len(time.DateTime))], value, r.setup.Zone)
		if err != nil {
			return "", fault.Fatal(plugins.ReasonConfig, "write earliest, latest, or a time such as 2026-03-01 08:00:00", "%q is no place in a topic", value)
		}
		millis = max(at.UnixMilli(), 0)
	}
	o, err := r.offsetsAt(ctx, millis)
	for i, offset := range o.next {
		if offset < 0 { // the partition has no later record
			o.next[i] = end.of(i)
		}
	}
	return o.String(), err
}

// Grows implements plugins.IncrementalReader.
func (r *reader) Grows() string {
	if r.config.IncreColumn == "" {
		return ""
	}
	return "the offsets of " + r.subject()
}

// Until implements plugins.IncrementalReader.
func (r *reader) Until(ctx context.Context) (location string, ok bool, err error) {
	if r.Grows() == "" {
		return "", false, nil
	}
	err = r.findRange(ctx)
	return r.until.String(), true, err
}

// Stream, Relate, Shares and Compare answer internal/plan/increment. A job has no condition, so all jobs select the same records.
func (r *reader) Stream() plugins.Stream {
	return plugins.Stream{Name: r.config.PositionName, Servers: [][]string{r.Brokers}, Column: "offset", Tables: []string{r.Topic},
		Start: &r.config.StartLocation, Reread: r.config.Reread}
}

var _ plugins.IncrementComparer = (*reader)(nil)

func (r *reader) Relate(context.Context, plugins.Stream, string, string) (plugins.Relation, error) {
	return plugins.Same, nil
}

var _ plugins.RangeReader = (*reader)(nil)

func (r *reader) Shares(context.Context, plugins.Stream, string, string) (bool, error) {
	return true, nil
}

func (r *reader) Compare(_, _ plugins.Stream) plugins.Relation { return plugins.Same }

// findRange sets from and until once. It refuses a start whose records are gone.
func (r *reader) findRange(ctx context.Context) error {
	if r.until.next != nil {
		return nil
	}
	first, err := r.offsetsAt(ctx, earliest)
	if err != nil {
		return err
	}
	start, err := r.Locate(ctx, cmp.Or(r.setup.StartLocation, r.config.StartLocation, first.String()))
	if err != nil {
		return err
	}
	from, _ := parseOffsets(start)
	until, err := r.offsetsAt(ctx, latest)
	if err != nil {
		return err
	}
	anew := remedy.Hint("to read it from its beginning, call %s", remedy.Command("position set", remedy.AnyJob, "--at", "earliest"))
	if from.topicID != until.topicID || len(from.next) > len(until.next) {
		return fault.Fatal(plugins.ReasonPosition, anew, "%s was created again since the last run", r.subject())
	}
	kept, lost := offsets{topicID: from.topicID}, int64(0)
	for i, end := range until.next {
		if from.of(i) > end {
			return fault.Fatal(plugins.ReasonPosition, anew, "partition %d of %s ends at %d, before the stored offset %d", i, r.subject(), end, from.of(i))
		}
		kept.next, lost = append(kept.next, max(from.of(i), first.of(i))), lost+max(0, first.of(i)-from.of(i))
		if r.setup.Until != nil {
			limit, _ := parseOffsets(*r.setup.Until)
			until.next[i] = max(from.of(i), min(end, limit.of(i)))
		}
	}
	if lost > 0 {
		skip := remedy.Command("position set", remedy.AnyJob, "--at", remedy.ShellWord(kept.String()))
		return fault.Fatal(plugins.ReasonPosition, remedy.Hint("to go on without them, call %s", skip),
			"%s has deleted up to %d records that the job has not read", r.subject(), lost)
	}
	r.from, r.until = from, until
	return nil
}

// transactionWait limits the wait for the open transactions of a topic. Those of a stream processor last far less.
const transactionWait = 10 * time.Second

// awaitOpenTransactions returns when all records that the topic has now can be read. Where nobody can be asked, it only
// names the unread ones. The next run of an incremental job reads them.
func (r *reader) awaitOpenTransactions(ctx context.Context) error {
	if r.Grows() != "" || r.IsAnswered(question.OpenTransaction) {
		return nil
	}
	written, err := r.listOffsets(ctx, latest, readUncommitted)
	if err != nil {
		return err
	}
	const hint = "copy again when its producer has ended it; kafka-transactions.sh lists it"
	for deadline := time.Now().Add(transactionWait); ; {
		committed, err := r.offsetsAt(ctx, latest)
		unread := unreadRecords(committed, written)
		if unread == 0 || err != nil {
			return err
		}
		text := fmt.Sprintf("up to %d records of %s cannot be read, because they follow an open transaction", unread, r.subject())
		if !r.MustAsk(question.OpenTransaction) {
			if r.setup.Log != nil {
				r.setup.Log.Warn(text, "subject", "reader", "hint", hint)
			}
			return nil
		}
		if time.Now().After(deadline) {
			return question.OpenTransaction.About("").Mark(fault.Fatal(plugins.ReasonChanged, hint, "%s", text))
		}
		select {
		case <-time.After(transactionWait / 100):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func unreadRecords(committed, written offsets) (unread int64) {
	for i, end := range written.next {
		unread += max(0, end-committed.of(i))
	}
	return unread
}
