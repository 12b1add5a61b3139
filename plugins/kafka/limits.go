package kafka

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// topicLimits say which records a broker takes. It would refuse a whole batch for one of them, and so end the transaction.
type topicLimits struct {
	batchBytes   int
	batchSetting string
	needsKeys    bool
	// A record's time may be so many milliseconds before and after that of the broker.
	beforeMillis, afterMillis int64
}

// batchOverhead is more than what a batch with one record adds to its key, value and headers.
const batchOverhead = 128

// smallestBatch is the least that the client takes.
const smallestBatch = 512

func limitsOf(settings retention, maxMessageBytes int) topicLimits {
	number := func(key string) int64 {
		if n, err := strconv.ParseInt(settings[key], 10, 64); err == nil {
			return n
		}
		return math.MaxInt64
	}
	l := topicLimits{batchBytes: maxMessageBytes, batchSetting: "maxMessageBytes", needsKeys: settings.compacts(), beforeMillis: math.MaxInt64, afterMillis: math.MaxInt64}
	if ofTopic := number("max.message.bytes"); ofTopic < int64(maxMessageBytes) {
		l.batchBytes, l.batchSetting = max(int(ofTopic), smallestBatch), "max.message.bytes of the topic"
	}
	if settings["message.timestamp.type"] != "LogAppendTime" {
		either := number("message.timestamp.difference.max.ms")
		l.beforeMillis, l.afterMillis = min(either, number("message.timestamp.before.max.ms")), min(either, number("message.timestamp.after.max.ms"))
	}
	return l
}

// refusal returns an empty cause for a record that the topic takes.
func (l *topicLimits) refusal(record *kgo.Record) (_ plugins.RowCode, cause string) {
	if size := sizeOf(record) + batchOverhead; size > l.batchBytes {
		return plugins.RowTooLarge, fmt.Sprintf("the record needs %d bytes; %s is %d", size, l.batchSetting, l.batchBytes)
	}
	if l.needsKeys && record.Key == nil {
		return plugins.RowConversion, "the topic is compacted, so it takes no record without a key"
	}
	if record.Timestamp.IsZero() {
		return "", ""
	}
	if age := time.Now().UnixMilli() - record.Timestamp.UnixMilli(); age > l.beforeMillis || -age > l.afterMillis {
		return plugins.RowConversion, "the topic takes no record of " + record.Timestamp.UTC().Format(time.RFC3339) + "; see its message.timestamp.before.max.ms and message.timestamp.after.max.ms"
	}
	return "", ""
}

// ownTopics are those that the brokers create for the first transaction. Each has the setting with its number of replicas.
var ownTopics = [][2]string{{"__transaction_state", "transaction.state.log.replication.factor"}, {"__consumer_offsets", "offsets.topic.replication.factor"}}

// checkBrokers refuses a cluster that is too small for its own settings. It would answer "not yet" for ever.
func (w *writer) checkBrokers(ctx context.Context) error {
	cluster, err := w.admin.BrokerMetadata(ctx)
	const defaultReplicas = 3
	if err != nil || len(cluster.Brokers) == 0 || len(cluster.Brokers) >= defaultReplicas {
		return w.failure("list the brokers of", err)
	}
	settings, err := w.settings(ctx, kmsg.ConfigResourceTypeBroker, strconv.Itoa(int(cluster.Brokers[0].NodeID)))
	if err != nil {
		return ctx.Err() // hosted services refuse the question in many ways
	}
	for _, own := range ownTopics {
		topic, setting := own[0], own[1]
		if replicas, _ := strconv.Atoi(settings[setting]); replicas > len(cluster.Brokers) && w.lacksTopic(ctx, topic) {
			const hint = "for one broker, set transaction.state.log.replication.factor, transaction.state.log.min.isr and offsets.topic.replication.factor " +
				"to 1 in its server.properties, and restart it"
			return fault.Fatal(plugins.ReasonConfig, hint, "weft writes in transactions, but %s is %d, and the cluster has only %d of these brokers", setting, replicas, len(cluster.Brokers))
		}
	}
	return nil
}

func (s *session) lacksTopic(ctx context.Context, name string) bool {
	other := session{Connection: new(*s.Connection), client: s.client, admin: s.admin}
	other.Topic = name
	_, err := other.topic(ctx)
	return plugins.ReasonOf(err) == plugins.ReasonNotFound
}
