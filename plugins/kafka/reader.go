package kafka

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// reader fetches one partition at a time. A position is the next offset.
type reader struct {
	session
	question.Answers
	config      *ReaderConfig
	setup       plugins.Setup
	from, until offsets // of the plan

	decoder *decoder
	// rest is what is not fetched yet. fetched are the records that are not read yet.
	rest      part
	fetched   []*kgo.Record
	leaders   map[int32]int32
	topicID   [16]byte
	isolation int8
	// merged has the partitions of a split that has several.
	merged []*cursor
	// keepsMarkers lets fetch deliver the ends of transactions too.
	keepsMarkers bool
	// marksShapes lets the changes name the shape of their records; see shapemark.go.
	marksShapes bool
}

// part is the Data of a split, and the Store of a unit. A split has one span, unless it merges partitions.
type part struct {
	TopicID string `json:"topic_id,omitempty"`
	Spans   []span `json:"spans"`
	// Producer selects the records of a unit.
	Producer *int64 `json:"producer,omitempty"`
}

// span is the offsets from From to To-1 in a partition.
type span struct {
	Partition int32 `json:"p"`
	From      int64 `json:"from"`
	To        int64 `json:"to"`
}

func newReader(config *ReaderConfig, setup plugins.Setup) *reader {
	return &reader{session: session{Connection: &config.Connection}, config: config, setup: setup, isolation: readCommitted}
}

// SourceInfo implements plugins.SourceDescriber.
func (r *reader) SourceInfo() plugins.SourceInfo {
	return plugins.SourceInfo{Name: r.Topic, Resources: r.resources, Bounds: plugins.NoBounds, OrderHint: orderHint.String(), OrderAdvice: orderHint,
		ForgetsRows: true, CheckFields: r.checkFields,
		Layouts: r.columnLayouts, Table: func(plugins.Split) string { return r.Topic }}
}

var _ plugins.SchemalessReader = (*reader)(nil)

// HasNoSchema lets weft diff read the fields that the other side has as columns.
func (r *reader) HasNoSchema() bool { return len(r.config.Column) == 0 && r.Format != formatAvro }

// Describe implements plugins.Describer.
func (r *reader) Describe(ctx context.Context) (known []plugins.Column, err error) {
	if _, err := r.topic(ctx); err != nil {
		return nil, err
	}
	if r.Format == formatAvro {
		if known, err = r.avroColumns(ctx); err != nil {
			return nil, err
		}
	}
	switch {
	case len(r.config.Column) > 0:
		return r.config.columns(known)
	case r.Format == formatAvro && known == nil:
		return nil, fault.Fatal(plugins.ReasonNotFound, "check registry, or list the fields in column", "%s has no Avro record, and the registry no subject %s-value", r.subject(), r.Topic)
	case r.Format == formatAvro:
		return known, nil
	case r.setup.Peer != nil:
		return recordColumns(plugins.KindBytes), nil
	}
	return recordColumns(plugins.KindString), nil
}

// Splits implements plugins.Splitter.
func (r *reader) Splits(ctx context.Context, _ int) (list []plugins.Split, _ error) {
	if err := r.awaitOpenTransactions(ctx); err != nil {
		return nil, err
	}
	if err := r.findRange(ctx); err != nil {
		return nil, err
	}
	if r.config.OrderByTime && len(r.until.next) > 1 {
		return []plugins.Split{r.mergedSplit()}, nil
	}
	for i, end := range r.until.next {
		s := span{int32(i), r.from.of(i), end}
		data, err := json.Marshal(part{TopicID: r.until.topicID, Spans: []span{s}})
		if err != nil {
			return nil, err
		} else if s.From < s.To || list == nil && i == len(r.until.next)-1 {
			label := fmt.Sprintf("partition %d from offset %d", i, s.From)
			list = append(list, plugins.Split{ID: len(list), Label: label, Rows: s.To - s.From, Data: data})
		}
	}
	return list, nil
}

// Open implements plugins.Reader.
func (r *reader) Open(ctx context.Context, split plugins.Split, from plugins.Position) (err error) {
	r.rest, r.fetched, r.isolation = part{}, nil, readCommitted
	r.merged = nil
	err = json.Unmarshal(split.Data, &r.rest)
	if err == nil && r.config.OrderByTime && len(r.rest.Spans) > 1 {
		err = r.openMerged(from)
	} else if err == nil && from != "" {
		r.rest.Spans[0].From, err = strconv.ParseInt(string(from), 10, 64)
	}
	if err != nil {
		return fmt.Errorf("open %s: %w", split, err)
	}
	if r.decoder, err = r.newDecoder(ctx, r.setup.Columns, nil); err != nil {
		return err
	}
	return r.findLeaders(ctx)
}

func (r *reader) findLeaders(ctx context.Context) error {
	topic, err := r.topic(ctx)
	if err == nil && r.rest.TopicID != "" && r.rest.TopicID != hex.EncodeToString(topic.TopicID[:]) {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "%s was created again during the run", r.subject())
	}
	r.topicID, r.leaders = topic.TopicID, map[int32]int32{}
	for _, p := range topic.Partitions {
		r.leaders[p.Partition] = p.Leader
	}
	return err
}

// Read implements plugins.Reader.
func (r *reader) Read(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	garbage.Limit()
	if r.merged != nil {
		return r.readMerged(ctx, b)
	}
	for len(r.fetched) == 0 {
		if len(r.rest.Spans) == 0 {
			return io.EOF
		} else if s := &r.rest.Spans[0]; s.From >= s.To {
			r.rest.Spans = r.rest.Spans[1:]
		} else if err := patience.Do(ctx, retry.MayPass, func() error { return r.fetch(ctx, s) }); err != nil {
			return err
		}
	}
	var last *kgo.Record
	for len(r.fetched) > 0 && !b.Full() {
		last, r.fetched = r.fetched[0], r.fetched[1:]
		if err := r.decoder.decode(ctx, b, last); err != nil {
			return err
		}
	}
	b.Position = plugins.Position(strconv.FormatInt(last.Offset+1, 10))
	return nil
}

// fetch advances a span. It sends the request itself, because a consumer does not tell that it has passed markers,
// aborted records and compacted ones. It would wait for ever if the span ends with those.
func (r *reader) fetch(ctx context.Context, s *span) error {
	const fetchBytes = 1 << 20
	request, wanted := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = s.Partition, s.From, fetchBytes
	request.MaxWaitMillis, request.MinBytes, request.IsolationLevel = 2000, 1, r.isolation
	request.Topics = []kmsg.FetchRequestTopic{{Topic: r.Topic, TopicID: r.topicID, Partitions: []kmsg.FetchRequestTopicPartition{wanted}}}
	answer, err := request.RequestWith(ctx, r.client.Broker(int(r.leaders[s.Partition])))
	got, next := kgo.FetchPartition{Err: err}, s.From
	if err == nil && len(answer.Topics) == 1 && len(answer.Topics[0].Partitions) == 1 { // a throttled answer is empty
		options := kgo.ProcessFetchPartitionOpts{Offset: s.From, IsolationLevel: kgo.ReadCommitted(), Topic: r.Topic, Partition: s.Partition,
			KeepControlRecords: r.keepsMarkers}
		got, next = kgo.ProcessFetchPartition(options, &answer.Topics[0].Partitions[0], decompressor(), nil)
	}
	if errors.Is(got.Err, kerr.OffsetOutOfRange) {
		return fault.Fatal(plugins.ReasonChanged, remedy.Hint("%s", remedy.NewRun), "partition %d of %s has deleted offset %d during the run", s.Partition, r.subject(), s.From)
	} else if got.Err != nil || next <= s.From {
		if got.Err == nil && r.rest.Producer != nil { // the unit is committed, but lies behind another open transaction
			r.isolation = readUncommitted
		}
		cause := cmp.Or(got.Err, fmt.Errorf("partition %d returns nothing at offset %d", s.Partition, s.From))
		return cmp.Or(r.findLeaders(ctx), r.failure("read", cause))
	}
	s.From, r.fetched = next, slices.DeleteFunc(got.Records, func(record *kgo.Record) bool {
		return record.Offset >= s.To || r.rest.Producer != nil && record.ProducerID != *r.rest.Producer
	})
	return nil
}

var decompressor = sync.OnceValue(func() kgo.Decompressor { return kgo.DefaultDecompressor() })

// lastRecords returns the last record of each partition for which isWanted holds, the oldest first.
func (r *reader) lastRecords(ctx context.Context, isWanted func(*kgo.Record) bool) (found []*kgo.Record, _ error) {
	first, end, err := r.bounds(ctx)
	if err == nil {
		err = r.findLeaders(ctx)
	}
	if err != nil {
		return nil, err
	}
	for i, to := range end.next {
		var last *kgo.Record
		for length := int64(16); last == nil && to > first.of(i); length *= 8 {
			s := span{int32(i), max(first.of(i), to-length), to}
			for to = s.From; s.From < s.To; {
				if err := patience.Do(ctx, retry.MayPass, func() error { return r.fetch(ctx, &s) }); err != nil {
					return nil, err
				}
				for _, record := range r.fetched {
					if isWanted(record) {
						last = record
					}
				}
			}
		}
		if last != nil {
			found = append(found, last)
		}
	}
	r.fetched = nil
	slices.SortStableFunc(found, func(a, b *kgo.Record) int { return a.Timestamp.Compare(b.Timestamp) })
	return found, nil
}
