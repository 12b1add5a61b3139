package kafka

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The ledger of a topic is partition 0 of a compacted topic of its own. A record has a text, and the key NAME REVISION TOKEN.
// Kafka has no compare-and-set, so the order of the records decides: of those with the highest revision, the first one counts.
// The random token keeps a compaction from putting a later record in its place. Tombstones remove the earlier revisions.

// The name of a ledger's topic neither begins nor ends like that of its target, so that no usual pattern of a consumer matches it.
const ledgerPrefix, ledgerSuffix = "_weft.", ".ledger"

func ledgerTopicOf(topic string) string {
	const maxLength = 249 - len(ledgerPrefix) - len(ledgerSuffix)
	if len(topic) > maxLength {
		digest := ledger.Digest(topic)
		topic = topic[:maxLength-len(digest)] + digest
	}
	return ledgerPrefix + topic + ledgerSuffix
}

func (w *writer) ledgerTopic() string { return cmp.Or(w.config.LedgerTopic, ledgerTopicOf(w.Topic)) }

func isLedgerTopic(name string) bool {
	return strings.HasPrefix(name, ledgerPrefix) && strings.HasSuffix(name, ledgerSuffix)
}

var _ ledger.Keeper = (*writer)(nil)

// LedgerHome implements ledger.Keeper.
func (w *writer) LedgerHome(context.Context) (*ledger.Home, error) {
	table := pick.If(w.config.LedgerTopic == "", "", w.Topic) // several targets may share a topic that the user has named
	return &ledger.Home{Store: w.ledgerStore(), Table: table, Checkpoints: w, FindPerishable: w.ledgerStore().findPerishable}, nil
}

func (w *writer) ledgerStore() *ledgerStore {
	if w.ledger == nil {
		connection := *w.Connection
		connection.Topic = w.ledgerTopic()
		w.ledger = &ledgerStore{writer: w, session: session{Connection: &connection}}
	}
	return w.ledger
}

// ledgerStore borrows the client of its writer. It reads each record once.
type ledgerStore struct {
	session
	writer *writer

	// topicID and next say what has been read.
	topicID [16]byte
	next    int64
	texts   map[string]*ledgerText
	// hasLostRecords says that the topic no longer begins at the offset 0.
	hasLostRecords bool
}

// ledgerText has the records of one name.
type ledgerText struct {
	// key, text and revision are those of the record that counts.
	key, text string
	revision  int64
	// keys has each key that lacks a tombstone.
	keys map[string]bool
}

func (s *ledgerStore) textOf(name string) *ledgerText {
	if s.texts == nil {
		s.texts = map[string]*ledgerText{}
	}
	if s.texts[name] == nil {
		s.texts[name] = &ledgerText{keys: map[string]bool{}}
	}
	return s.texts[name]
}

// apply takes the next record of the topic.
func (s *ledgerStore) apply(record *kgo.Record) {
	key := string(record.Key)
	name, rest, _ := strings.Cut(key, " ")
	number, _, _ := strings.Cut(rest, " ")
	revision, err := strconv.ParseInt(number, 10, 64)
	if err != nil { // weft has not written it
		return
	}
	t := s.textOf(name)
	if record.Value == nil {
		delete(t.keys, key)
		return
	}
	t.keys[key] = true
	if revision > t.revision {
		t.key, t.text, t.revision = key, string(record.Value), revision
	}
}

// Place implements ledger.Store.
func (s *ledgerStore) Place() string { return s.subject() }

// Get implements ledger.Store. It returns ledger.ErrUnusable if the topic is missing, and the account cannot create it.
func (s *ledgerStore) Get(ctx context.Context, name string) (string, int64, error) {
	exists, err := s.catchUp(ctx, 0)
	if !exists && err == nil {
		exists, err = s.create(ctx, true)
	}
	if !exists || err != nil {
		return "", 0, err
	}
	t := s.textOf(name)
	return t.text, t.revision, nil
}

// Put implements ledger.Store.
func (s *ledgerStore) Put(ctx context.Context, name, text string, revision int64) error {
	exists, err := s.catchUp(ctx, 0)
	if !exists && err == nil {
		_, err = s.create(ctx, false)
	}
	if err != nil {
		return err
	}
	t := s.textOf(name)
	if t.revision != revision {
		return ledger.ErrChanged
	}

	key := fmt.Sprint(name, " ", revision+1, " ", rand.Text()[:12])
	offset, err := s.produce(ctx, &kgo.Record{Key: []byte(key), Value: append([]byte{}, text...)})
	if err != nil {
		return err
	}
	if _, err := s.catchUp(ctx, offset+1); err != nil {
		return err
	}
	if t = s.textOf(name); t.key != key {
		return ledger.ErrChanged
	}
	s.removeOthers(ctx, t)
	return nil
}

// produce returns the offset of the last record. The client would not give up a request that it has sent.
func (s *ledgerStore) produce(ctx context.Context, records ...*kgo.Record) (int64, error) {
	answers := make(chan error, len(records))
	for _, record := range records {
		record.Topic = s.Topic
		s.client.Produce(ctx, record, func(_ *kgo.Record, err error) { answers <- err })
	}
	for range records {
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case err := <-answers:
			if errors.Is(err, kerr.MessageTooLarge) {
				return 0, fault.Fatal(plugins.ReasonConfig, "raise max.message.bytes of that topic to 1048588", "%s refuses a text of the ledger: %v", s.subject(), err)
			} else if err != nil {
				return 0, ledger.UnusableIfDenied(s.failure("write the ledger to", err))
			}
		}
	}
	return records[len(records)-1].Offset, nil
}

// removeOthers sends a tombstone for each record of a text but the one that counts.
func (s *ledgerStore) removeOthers(ctx context.Context, t *ledgerText) {
	var tombstones []*kgo.Record
	for key := range t.keys {
		if key != t.key {
			tombstones = append(tombstones, &kgo.Record{Key: []byte(key)})
		}
	}
	if len(tombstones) > 0 {
		_, _ = s.produce(ctx, tombstones...) // the next Put tries again
	}
}

// findPerishable looks at a topic that an administrator may have created with a retention.
func (s *ledgerStore) findPerishable(ctx context.Context) (*ledger.Perishable, error) {
	if exists, err := s.catchUp(ctx, 0); !exists || err != nil {
		return nil, err
	}
	settings, _ := s.settings(ctx, kmsg.ConfigResourceTypeTopic, s.Topic) // the account need not see them
	deletes := strings.Contains(settings["cleanup.policy"], "delete") && (settings["retention.ms"] != "-1" || settings["retention.bytes"] != "-1")
	if log := s.writer.setup.Log; deletes && log != nil {
		log.Warn(s.subject()+" deletes old records, so it can forget loads and positions", "subject", "writer", "hint", "set its cleanup.policy to compact")
	}
	if !deletes && !s.hasLostRecords && settings["cleanup.policy"] != "" {
		return nil, nil
	}
	return &ledger.Perishable{Names: slices.Sorted(maps.Keys(s.texts)), HasLostTexts: s.hasLostRecords}, nil
}

// describe reports a missing privilege unless the account may read and write the topic. Otherwise one step of a run could
// use the ledger in the topic, and the next one that in the state folder.
func (s *ledgerStore) describe(ctx context.Context) (topic kmsg.MetadataResponseTopic, _ error) {
	request := &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &s.Topic}}, IncludeTopicAuthorizedOperations: true}
	answer, err := request.RequestWith(ctx, s.client)
	if err != nil || len(answer.Topics) != 1 {
		return topic, cmp.Or(err, error(kerr.LeaderNotAvailable))
	}
	topic = answer.Topics[0]
	may := func(op kmsg.ACLOperation) bool { return topic.AuthorizedOperations&(1<<op) != 0 }
	isKnown := may(kmsg.ACLOperationDescribe) // brokers before 2.3 do not tell
	if topic.ErrorCode == 0 && isKnown && !(may(kmsg.ACLOperationRead) && may(kmsg.ACLOperationWrite)) {
		return topic, kerr.TopicAuthorizationFailed
	}
	return topic, kerr.ErrorForCode(topic.ErrorCode)
}

// catchUp reads to the end of the topic, and at least up to an offset.
func (s *ledgerStore) catchUp(ctx context.Context, atLeast int64) (exists bool, _ error) {
	if err := s.writer.connect(ctx); err != nil {
		return false, err
	}
	s.client, s.admin = s.writer.client, s.writer.admin
	err := insist(ctx, func() error {
		topic, err := s.describe(ctx)
		exists = err == nil
		if errors.Is(err, kerr.UnknownTopicOrPartition) && atLeast == 0 {
			return nil
		} else if err != nil {
			return err
		}
		if topic.TopicID != s.topicID {
			s.topicID, s.next, s.texts = topic.TopicID, 0, nil
		}
		return s.fetchAll(ctx, topic, atLeast)
	})
	return exists, ledger.UnusableIfDenied(s.failure("read the ledger in", err))
}

// fetchAll goes on to the end that the last answer names. So it also gets the successor of a record that a compaction removes meanwhile.
func (s *ledgerStore) fetchAll(ctx context.Context, topic kmsg.MetadataResponseTopic, atLeast int64) error {
	leader := int32(-1)
	for _, p := range topic.Partitions {
		if p.Partition == 0 {
			leader = p.Leader
		}
	}
	if leader < 0 {
		return kerr.LeaderNotAvailable
	}
	for {
		before := s.next
		end, err := s.fetch(ctx, leader)
		switch {
		case errors.Is(err, kerr.OffsetOutOfRange):
			first, err := s.offsetsAt(ctx, earliest)
			if err != nil {
				return err
			}
			s.next, s.texts, s.hasLostRecords = first.of(0), nil, first.of(0) > 0
			return kerr.OffsetNotAvailable
		case err != nil || s.next >= max(end, atLeast):
			return err
		case s.next == before: // a new leader lags behind
			return kerr.OffsetNotAvailable
		}
	}
}

// fetch applies the next records, and returns the end of the topic.
func (s *ledgerStore) fetch(ctx context.Context, leader int32) (end int64, _ error) {
	const maxBytes = 4 << 20
	partition := kmsg.NewFetchRequestTopicPartition()
	partition.FetchOffset, partition.PartitionMaxBytes = s.next, maxBytes
	request := kmsg.NewPtrFetchRequest()
	request.MaxBytes = maxBytes
	request.Topics = []kmsg.FetchRequestTopic{{Topic: s.Topic, TopicID: s.topicID, Partitions: []kmsg.FetchRequestTopicPartition{partition}}}
	answer, err := request.RequestWith(ctx, s.client.Broker(int(leader)))
	if err != nil {
		return 0, err
	}
	if len(answer.Topics) != 1 || len(answer.Topics[0].Partitions) != 1 {
		return 0, cmp.Or(kerr.ErrorForCode(answer.ErrorCode), error(kerr.LeaderNotAvailable))
	}
	fetched, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{Offset: s.next, Topic: s.Topic}, &answer.Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
	if fetched.Err != nil {
		return 0, fetched.Err
	}
	for _, record := range fetched.Records {
		s.apply(record)
	}
	s.next = next
	return fetched.HighWatermark, nil
}

// ledgerSettings are tried in this order, because hosted services refuse some. A broker compacts only full segments, and each
// process reads the whole topic.
var ledgerSettings = []map[string]string{
	{"cleanup.policy": "compact", "segment.bytes": "2097152", "max.message.bytes": "1048588", "min.compaction.lag.ms": "0", "delete.retention.ms": "3600000"},
	{"cleanup.policy": "compact"},
}

// create makes the topic, with as many replicas as its target has, and reads it. With isTrial it only asks whether it could.
func (s *ledgerStore) create(ctx context.Context, isTrial bool) (exists bool, err error) {
	wanted := kmsg.CreateTopicsRequestTopic{Topic: s.Topic, NumPartitions: 1, ReplicationFactor: -1}
	if target, err := s.writer.topic(ctx); err == nil && len(target.Partitions) > 0 {
		wanted.ReplicationFactor = int16(len(target.Partitions[0].Replicas))
	}
	var refusal error
	for _, settings := range ledgerSettings {
		wanted.Configs = nil
		for name, value := range settings {
			wanted.Configs = append(wanted.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: name, Value: &value})
		}
		request := kmsg.NewPtrCreateTopicsRequest()
		request.Topics, request.ValidateOnly = []kmsg.CreateTopicsRequestTopic{wanted}, isTrial
		err := insist(ctx, func() error {
			answer, err := request.RequestWith(ctx, s.client)
			if err != nil || len(answer.Topics) != 1 {
				return cmp.Or(err, errors.New("the answer has no topic"))
			}
			if refusal = kerr.ErrorForCode(answer.Topics[0].ErrorCode); kerr.IsRetriable(refusal) {
				return refusal
			}
			return nil
		})
		switch {
		case err != nil:
			return false, s.failure("create", err)
		case refusal == nil && isTrial:
			return false, nil
		case refusal == nil, errors.Is(refusal, kerr.TopicAlreadyExists):
			return true, s.await(ctx)
		}
	}
	return false, ledger.UnusableIfDenied(&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonPermission, Op: "create " + s.subject(), Err: refusal})
}

var errNotListed = errors.New("the broker does not list it yet")

// await reads a new topic. The controller answers before the brokers have learned of it.
func (s *ledgerStore) await(ctx context.Context) error {
	err := patience.Do(ctx, func(err error) bool { return errors.Is(err, errNotListed) }, func() error {
		exists, err := s.catchUp(ctx, 0)
		if !exists && err == nil {
			return errNotListed
		}
		return err
	})
	if errors.Is(err, errNotListed) {
		return s.failure("read the ledger in", err)
	}
	return err
}
