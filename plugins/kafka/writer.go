package kafka

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/plugins"
)

// writer sends each unit in one transaction. Each split has its own transactional id, so a new attempt ends the open
// transaction of the last one.
type writer struct {
	session
	config   *WriterConfig
	setup    plugins.Setup
	notebook plugins.Notebook
	planned  retention    // of the topic, after Map
	ledger   *ledgerStore // nil before its first use

	attempt  plugins.Attempt
	encoder  *encoder
	lists    *plugins.BatchConverter // nil without nestedJson
	producer *kgo.Client
	refused  plugins.Refusals
	unit     *openUnit // nil before its first record
	// sealed has the sums of the units of the split before the one with the number sequence; nil if they are unknown.
	sealed   *sums
	sequence int
	// maxAgeMillis is the answer of findMaxAge.
	maxAgeMillis int64
	limits       topicLimits
}

var _ interface {
	plugins.Mapper
	plugins.Committer
	plugins.RunTracker
	plugins.Rereader
} = (*writer)(nil)

// openUnit collects the answers of the brokers.
type openUnit struct {
	bytes int64

	mu    sync.Mutex
	err   error
	spans map[int32]*span
}

func (u *openUnit) note(record *kgo.Record, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.err = cmp.Or(u.err, err); u.spans[record.Partition] == nil {
		u.spans[record.Partition] = &span{Partition: record.Partition, From: record.Offset}
	}
	u.spans[record.Partition].To = record.Offset + 1
}

func (u *openUnit) failure() error {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.err
}

var _ plugins.SourceKeyUser = (*writer)(nil)

// NeedsSourceKey asks the plan for Setup.Definition.
func (w *writer) NeedsSourceKey() bool { return w.config.Key == nil && !w.isOld() }

// Map implements plugins.Mapper.
func (w *writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	_, err := w.topic(ctx)
	exists := err == nil
	if !exists && (w.config.Partitions == 0 || plugins.ReasonOf(err) != plugins.ReasonNotFound) {
		return nil, nil, err
	}
	e, err := newEncoder(w.config, source, w.setup.Definition)
	if err == nil && w.Format == formatAvro {
		err = w.checkAvroSchema(ctx, e)
	}
	if err == nil {
		err = w.checkBrokers(ctx)
	}
	if err != nil {
		return nil, nil, err
	}
	found, err := w.planRetention(ctx, exists)
	if e.old == nil {
		source = e.columns
	}
	return slices.Clone(source), found, err
}

var codecs = map[string]kgo.CompressionCodec{"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
	"gzip": kgo.GzipCompression(), "none": kgo.NoCompression()}

// newProducer aborts the open transaction of an id, and fences its producer.
func (w *writer) newProducer(ctx context.Context, id string, more ...kgo.Opt) (*kgo.Client, error) {
	timeout := time.Duration(w.config.TransactionTimeout) * time.Second
	producer, err := w.newClient(append(more, kgo.TransactionalID(id), kgo.TransactionTimeout(timeout))...)
	if err != nil {
		return nil, err
	}
	err = insist(ctx, func() error {
		_, _, err := producer.ProducerID(ctx)
		return err
	})
	if err != nil {
		producer.Close()
		return nil, w.failure("begin the transactions of", err)
	}
	return producer, nil
}

// Open implements plugins.Writer.
func (w *writer) Open(ctx context.Context, a plugins.Attempt) (_ *plugins.Manifest, err error) {
	w.closeProducer()
	w.attempt = a
	if w.encoder, err = newEncoder(w.config, a.Columns, w.setup.Definition); err != nil {
		return nil, err
	}
	if w.config.NestedJSON {
		if w.lists, err = plugins.NewBatchConverter(a.Columns, w.encoder.columns, w.setup.Zone); err != nil {
			return nil, err
		}
	}
	if err := w.checkFence(ctx); err != nil {
		return nil, err
	}
	target, err := w.retention(ctx)
	if err != nil {
		return nil, err
	}
	w.limits = limitsOf(target, w.config.MaxMessageBytes)
	if w.maxAgeMillis, err = w.findMaxAge(ctx, target); err != nil {
		return nil, err
	}
	if w.Format == formatAvro {
		if w.encoder.schemaID, err = w.registerAvroSchema(ctx, w.encoder); err != nil {
			return nil, err
		}
	}
	if err := w.store(ctx, w.splitGroup()+openedSuffix, "opened"); err != nil {
		return nil, err
	}
	options := []kgo.Opt{kgo.DefaultProduceTopic(w.Topic), kgo.ProducerBatchCompression(codecs[w.config.Compress]), kgo.MaxBufferedRecords(32 << 10),
		kgo.ProducerBatchMaxBytes(int32(w.limits.batchBytes)), kgo.MaxBufferedBytes(8<<20 + w.config.MaxMessageBytes)}
	if w.encoder.key == nil && indexOf(a.Columns, "_seq") >= 0 { // a history without a key keeps its order only in one partition
		options = append(options, kgo.RecordPartitioner(kgo.ManualPartitioner()))
	}
	if w.producer, err = w.newProducer(ctx, w.splitGroup(), append(options, w.config.oldProducerOptions()...)...); err != nil {
		return nil, err
	}
	return w.readCheckpoint(ctx)
}

// Write implements plugins.Writer.
func (w *writer) Write(ctx context.Context, b *plugins.Batch) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	garbage.Limit()
	w.refused.Reset(b.Rows)
	if w.lists != nil {
		w.lists.Convert(b, &w.refused)
	}
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the records outlive this call
	defer context.AfterFunc(ctx, cancel)()
	records, room := make([]kgo.Record, b.Rows), make([]byte, 0, 2*b.BytesRead)
	for row := range records {
		if w.refused.Has(row) {
			continue
		}
		record := &records[row]
		var err error
		if room, err = w.encoder.encode(record, room, b, row); err != nil {
			w.refused.Add(plugins.RowError{Index: row, Code: plugins.RowConversion, Cause: err.Error()})
		} else if code, cause := w.limits.refusal(record); cause != "" {
			w.refused.Add(plugins.RowError{Index: row, Code: code, Cause: cause})
		}
	}
	if err := w.refuseExpired(records); err != nil {
		return err
	}
	for row := range records {
		if w.refused.Has(row) {
			continue
		}
		key := records[row].Key
		err := w.send(sending, &records[row])
		if changes := w.encoder.debezium; err == nil && changes != nil && changes.isDelete(b, row) {
			err = w.send(sending, &kgo.Record{Key: key})
		}
		if err != nil {
			return w.failure("write to", err)
		}
	}
	return w.refused.Err()
}

func sizeOf(record *kgo.Record) int {
	size := len(record.Key) + len(record.Value)
	for _, h := range record.Headers {
		size += len(h.Key) + len(h.Value) + 2*binary.MaxVarintLen32
	}
	return size
}

func (w *writer) send(ctx context.Context, record *kgo.Record) error {
	if w.unit == nil {
		if err := w.producer.BeginTransaction(); err != nil {
			return err
		}
		w.unit = &openUnit{spans: map[int32]*span{}}
	}
	w.unit.bytes += int64(sizeOf(record))
	w.producer.Produce(ctx, record, w.unit.note)
	return w.unit.failure()
}

// Seal implements plugins.Writer. A unit without records needs no checkpoint, because repeating it changes nothing.
func (w *writer) Seal(ctx context.Context, u plugins.Unit) (plugins.Manifest, error) {
	m := plugins.ManifestOf(w.attempt, u)
	if err := cmp.Or(ctx.Err(), w.checkFence(ctx)); err != nil {
		return m, err
	}
	if u.Sequence != w.sequence { // an earlier attempt has sealed units without records
		w.sealed = nil
	}
	if w.unit == nil {
		w.count(m.Unit)
		return m, nil
	}
	if err := w.producer.Flush(ctx); err != nil || w.unit.failure() != nil {
		return m, w.failure("write to", cmp.Or(err, w.unit.failure()))
	}
	id, epoch, err := w.producer.ProducerID(ctx)
	if err != nil {
		return m, w.failure("write to", err)
	}
	written := part{Producer: &id}
	for _, partition := range slices.Sorted(maps.Keys(w.unit.spans)) {
		written.Spans = append(written.Spans, *w.unit.spans[partition])
	}
	m.Store, m.Counters.BytesWritten = jsonOf(written), w.unit.bytes
	if err := w.addCheckpoint(ctx, m, id, epoch); err != nil {
		return m, err
	}
	w.count(m.Unit)
	w.unit = nil // the outcome is unknown from here on, so Close must not abort
	return m, w.failure("commit to", w.producer.EndTransaction(ctx, kgo.TryCommit))
}

// closeProducer aborts an open transaction, which would hold consumers back.
func (w *writer) closeProducer() {
	if w.producer == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	if w.unit != nil && w.producer.AbortBufferedRecords(ctx) == nil {
		_ = w.producer.EndTransaction(ctx, kgo.TryAbort) // the next attempt or the timeout ends it too
	}
	w.producer.Close()
	w.producer, w.unit = nil, nil
}

// Close implements plugins.Writer.
func (w *writer) Close() error {
	w.closeProducer()
	return w.session.Close()
}

// Reread implements plugins.Rereader.
func (w *writer) Reread(_ context.Context, unit plugins.Manifest, columns []plugins.Column) (plugins.Reader, plugins.Split, error) {
	split := plugins.Split{Data: []byte(cmp.Or(unit.Store, "{}"))}
	if w.isOld() || w.Format == formatDebezium {
		return nil, split, fmt.Errorf("the records have the form of another tool: %w", plugins.ErrNotReadable)
	}
	isChanged := func(c plugins.Column) bool { return isOfRecord(c) || c.Kind == plugins.KindJSON }
	if unit.Store == "" && unit.Counters.RowsWritten > 0 || slices.ContainsFunc(columns, isChanged) {
		return nil, split, fmt.Errorf("the offsets of the unit are unknown, or a column is JSON or a part of the record: %w", plugins.ErrNotReadable)
	}
	config := &ReaderConfig{Connection: *w.Connection}
	for _, c := range columns {
		config.Column = append(config.Column, Column{Name: c.Name})
	}
	return newReader(config, plugins.Setup{Columns: columns, Zone: w.setup.Zone, MaxRowBytes: math.MaxInt32}), split, nil
}

// TargetInfo implements plugins.TargetDescriber.
func (w *writer) TargetInfo() plugins.TargetInfo {
	return plugins.TargetInfo{Target: plugins.Target{Name: w.Topic, Servers: w.Brokers}, Resources: w.resources, FindRows: w.findRows, HadRows: w.hadRows,
		Delivery:       plugins.Delivery{Visible: plugins.VisibleAtSeal, Repeat: plugins.RepeatDoubles, Ledger: "the topic " + ledgerTopicOf("TOPIC")},
		DependsOnOrder: true, IrreversibleRows: "its records in " + w.subject(), Audit: w.audit,
		Guarantee: func() (plugins.Guarantee, string) {
			return plugins.ExactlyOnce, "one transaction has the records and the checkpoint of a unit; consumers need isolation.level=read_committed"
		}}
}

// findRows also counts aborted records and open ones, because committed ones may follow those.
func (w *writer) findRows(ctx context.Context) (string, error) {
	first, err := w.offsetsAt(ctx, earliest)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return "", nil
	} else if err != nil {
		return "", err
	}
	if end, err := w.listOffsets(ctx, latest, readUncommitted); err != nil || slices.Equal(first.next, end.next) {
		return "", err
	}
	return w.subject(), nil
}

func (w *writer) hadRows(ctx context.Context) (bool, error) {
	end, err := w.listOffsets(ctx, latest, readUncommitted)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return false, nil
	}
	return slices.ContainsFunc(end.next, func(offset int64) bool { return offset > 0 }), err
}
