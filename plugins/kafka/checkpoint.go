package kafka

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A run keeps its state in consumer groups, as the metadata of their offset in partition 0 of the topic. That is the only
// state that a transaction can hold beside records. A group is called weft.JOB.RUN.TIME/ and then:
//
//	begun      exists from Prepare on. It is the oldest, so it expires first
//	fence      has the newest generation, and the attempts that it has adopted
//	N          has the last unit of split N. It is also the transactional id of that split
//	N.opened   says that this id may have an open transaction
const begunGroup, fenceGroup, openedSuffix = "begun", "fence", ".opened"

// maxMetadataBytes is the default of offset.metadata.max.bytes.
const maxMetadataBytes = 4096

func (w *writer) jobPrefix() string {
	sum := sha256.Sum256(fmt.Appendln(nil, w.setup.Job, w.setup.Table, w.Topic))
	return fmt.Sprintf("weft.%x.", sum[:8])
}

func (w *writer) group(name string) string {
	return fmt.Sprintf("%s%s.%x/%s", w.jobPrefix(), w.setup.Run, uint64(w.setup.Planned.UnixMicro()), name)
}

func (w *writer) splitGroup() string { return w.group(strconv.Itoa(w.attempt.Split.ID)) }

// jsonOf is for values that always have a JSON form.
func jsonOf(value any) string {
	text, _ := json.Marshal(value)
	return string(text)
}

func (w *writer) store(ctx context.Context, group, text string) error {
	offset := kadm.OffsetsList{{Topic: w.Topic, LeaderEpoch: -1, Metadata: text}}
	return w.failure("store the state of a run for", insist(ctx, func() error { return w.admin.CommitAllOffsets(ctx, group, offset.Offsets()) }))
}

// load returns "" for a missing group. It waits for a transaction that is ending.
func (w *writer) load(ctx context.Context, group string) (text string, _ error) {
	if err := w.connect(ctx); err != nil {
		return "", err
	}
	request := &kmsg.OffsetFetchRequest{Group: group, RequireStable: true, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: w.Topic, Partitions: []int32{0}}}}
	err := insist(ctx, func() error {
		answer, err := request.RequestWith(ctx, w.client)
		if err != nil {
			return err
		}
		err = kerr.ErrorForCode(answer.ErrorCode)
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				text, err = *cmp.Or(p.Metadata, new("")), cmp.Or(err, kerr.ErrorForCode(p.ErrorCode))
			}
		}
		return err
	})
	return text, w.failure("read the state of a run for", err)
}

// checkpoint is the last unit of a split that has records.
type checkpoint struct {
	plugins.Manifest
	// Before lets a run without its journal continue the split. It is nil if these sums are unknown.
	Before *sums `json:"before,omitempty"`
}

// sums describe some units.
type sums struct {
	Counters plugins.Counters `json:"counters"`
	Hash     uint64           `json:"hash"`
}

// count adds a unit to those that the split has sealed.
func (w *writer) count(u plugins.Unit) {
	w.sequence = u.Sequence + 1
	if w.sealed != nil {
		w.sealed.Counters.Add(u.Counters)
		w.sealed.Hash += u.Hash
	}
}

// loadCheckpoint returns nil if a group has none.
func (w *writer) loadCheckpoint(ctx context.Context, group string) (c *checkpoint, _ error) {
	text, err := w.load(ctx, group)
	if text == "" || err != nil {
		return nil, err
	}
	err = json.Unmarshal([]byte(text), &c)
	return c, err
}

// readCheckpoint returns the last unit of the attempt's split, and takes over its sums.
func (w *writer) readCheckpoint(ctx context.Context) (*plugins.Manifest, error) {
	w.sealed, w.sequence = new(sums), 0
	held, err := w.loadCheckpoint(ctx, w.splitGroup())
	if held == nil || err != nil {
		return nil, cmp.Or(err, w.audit(ctx, nil)) // a checkpoint that is gone must not look like none
	}
	w.sealed = held.Before
	w.count(held.Unit)
	return &held.Manifest, nil
}

// addCheckpoint adds a unit to the open transaction.
func (w *writer) addCheckpoint(ctx context.Context, m plugins.Manifest, producer int64, epoch int16) error {
	c := checkpoint{m, w.sealed}
	if len(jsonOf(c)) > maxMetadataBytes {
		c.Notes, c.Store = nil, ""
	}
	if len(jsonOf(c)) > maxMetadataBytes {
		c.Before = nil
	}
	group := w.splitGroup()
	join := &kmsg.AddOffsetsToTxnRequest{TransactionalID: group, Group: group, ProducerID: producer, ProducerEpoch: epoch}
	offset := []kmsg.TxnOffsetCommitRequestTopicPartition{{LeaderEpoch: -1, Metadata: new(jsonOf(c))}}
	commit := &kmsg.TxnOffsetCommitRequest{TransactionalID: group, Group: group, ProducerID: producer, ProducerEpoch: epoch, Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{Topic: w.Topic, Partitions: offset}}}
	return w.failure("store a checkpoint for", insist(ctx, func() error {
		joined, err := join.RequestWith(ctx, w.producer)
		if err != nil {
			return err
		} else if joined.ErrorCode != 0 {
			return kerr.ErrorForCode(joined.ErrorCode)
		}
		stored, err := commit.RequestWith(ctx, w.producer)
		if err != nil || len(stored.Topics) != 1 || len(stored.Topics[0].Partitions) != 1 {
			return cmp.Or(err, errors.New("the answer has no partition"))
		}
		return kerr.ErrorForCode(stored.Topics[0].Partitions[0].ErrorCode)
	}))
}

func attemptName(a plugins.Attempt) string {
	return fmt.Sprintf("%d.%d.%d", a.Generation, a.Split.ID, a.Number)
}

// readFence returns 0 if the run has no state.
func (w *writer) readFence(ctx context.Context) (generation int64, adopted []string, _ error) {
	text, err := w.load(ctx, w.group(fenceGroup))
	words := strings.Split(text, " ")
	generation, _ = strconv.ParseInt(words[0], 10, 64)
	return generation, words[1:], err
}

// Fence implements plugins.Committer.
func (w *writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if begun, err := w.load(ctx, w.group(begunGroup)); begun == "" {
		return err
	}
	if newest, _, err := w.readFence(ctx); newest > generation || err != nil {
		return err
	}
	text := fmt.Sprint(generation)
	for _, a := range adopted {
		if longer := text + " " + attemptName(a); len(longer) <= maxMetadataBytes { // the others start again
			text = longer
		}
	}
	return w.store(ctx, w.group(fenceGroup), text)
}

func (w *writer) checkFence(ctx context.Context) error {
	generation, adopted, err := w.readFence(ctx)
	if generation > w.attempt.Generation && !slices.Contains(adopted, attemptName(w.attempt)) {
		return fault.Fatal(plugins.ReasonFenced, "", "generation %d has taken the run over", generation)
	}
	return cmp.Or(err, w.audit(ctx, nil))
}

// audit fails if the checkpoints of the run are gone. They are offsets of consumer groups, which the brokers delete after
// seven days by default. So a run cannot be resumed later than that.
func (w *writer) audit(ctx context.Context, _ []plugins.Manifest) error {
	begun, err := w.load(ctx, w.group(begunGroup))
	if begun == "" && err == nil {
		return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s; the records of this one stay", remedy.NewRun), "the checkpoints of the run have expired, or were deleted with or without %s", w.subject())
	}
	return err
}
