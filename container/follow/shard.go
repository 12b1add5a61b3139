package follow

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// shard is a table of the source. It turns its changes into rows of the target. Most tables have one.
type shard struct {
	table *table
	// Set by open.
	reader       plugins.Reader
	changeReader *changelog.ChangeReader
	// constants has one row with the columns of the key that name the shard; nil if there are none.
	constants *plugins.Batch

	// hasLookedUp says that its last changes have needed rows of the source.
	hasLookedUp bool
}

// open makes the reader of shard n of the table. It does no I/O.
func (s *shard) open(f *Follower, n int) (err error) {
	t := s.table
	plan, logged := *t.plan.Plan, *t.plan.Logged
	plan.Logged = &logged
	if len(t.shards) > 1 {
		logged.Shard = n + 1
	}
	if s.reader, err = t.spec.NewReader(f.o.Registry, plan.Run, &plan, t.log); err != nil {
		return err
	}
	s.changeReader = abilities.OfReader(s.reader).Changes // the plan asks for it
	if len(logged.Key) < len(t.plan.Key) {
		s.constants, err = s.reader.(*transform.Reader).Constants(changesSplit)
	}
	return err
}

var changesSplit = plugins.Split{Label: "the changes in the log", Data: []byte("{}")}

// name returns what tells its keys from those of the other shards.
func (s *shard) name() string {
	var name []byte
	for _, i := range s.table.plan.Key {
		if s.table.plan.IsConstant[i] && !s.constants.Columns[i].IsNull(0) {
			name = append(plugins.AppendText(name, &s.constants.Columns[i], 0, 6), 0)
		}
	}
	return string(name)
}

// wholeKeys adds the constants to keys from the log.
func (s *shard) wholeKeys(logged *plugins.Batch) *plugins.Batch {
	if s.constants == nil {
		return logged
	}
	keys, next := &plugins.Batch{Rows: logged.Rows}, logged.Columns
	for _, i := range s.table.plan.Key {
		if !s.table.plan.IsConstant[i] {
			keys.Columns, next = append(keys.Columns, next[0]), next[1:]
			continue
		}
		var repeated plugins.Vector
		constant := &s.constants.Columns[i]
		if repeated.Reset(constant.Kind); constant.Text {
			repeated.ResetText(constant.Kind)
		}
		for range logged.Rows {
			repeated.Append(constant, 0)
		}
		keys.Columns = append(keys.Columns, repeated)
	}
	return keys
}

// decodedStep has the changes of a step as rows of the target.
type decodedStep struct {
	changed map[*table]*changelog.TableChanges
	counts  map[*table]*job.StreamedCounts
}

// errNeedsTurn says that some changes need a query, which must wait until the earlier changes are applied.
var errNeedsTurn = errors.New("the changes cannot be decoded ahead")

// decodeStep needs open tables. isAhead says that it runs beside the writing of an earlier batch. It then leaves the
// transaction alone, and asks neither the source nor the target for rows.
func (f *Follower) decodeStep(ctx context.Context, s *changelog.Step, isAhead bool) (*decodedStep, error) {
	d := &decodedStep{changed: map[*table]*changelog.TableChanges{}, counts: map[*table]*job.StreamedCounts{}}
	for i, changes := range s.Changes {
		t := f.shards[i].table
		if d.changed[t] == nil {
			d.changed[t], d.counts[t] = &changelog.TableChanges{Table: t.target}, new(job.StreamedCounts)
		}
		if err := f.decode(ctx, f.shards[i], changes, s.IsUncertain[i], isAhead, d); err != nil {
			return nil, blame(ctx, t, err)
		}
	}
	return d, nil
}

// decode adds changes to those of the table. isUncertain says that the target may have some of them already.
func (f *Follower) decode(ctx context.Context, s *shard, changes []cdc.Change, isUncertain, isAhead bool, d *decodedStep) (err error) {
	defer job.Close("reader", s.reader, &err)                                         // a table keeps no connection
	if transformed, ok := s.reader.(*transform.Reader); ok && s.table.PlanKey != "" { // the plan may be weeks old
		transformed.SetNow(time.Now())
	}
	into, counts := d.changed[s.table], d.counts[s.table]
	counts.Logged += int64(len(changes))
	if !s.table.hasKey() {
		return s.decodeKeyless(ctx, changes, isUncertain, into, &counts.Counters)
	}
	beforeLookUp, hidden := func(context.Context) error { return errNeedsTurn }, errNeedsTurn
	if !isAhead {
		beforeLookUp, hidden = f.lookUpHook(s, changes), f.whyTargetIsHidden(s.table)
	}
	s.changeReader.BlockTarget(hidden)
	s.hasLookedUp = false
	keys, err := s.changeReader.Load(ctx, changes, beforeLookUp)
	if err != nil {
		return err
	}
	into.Keys = append(into.Keys, s.wholeKeys(keys))
	if s.table.sharesKeys && !isUncertain {
		into.NewKeys = append(into.NewKeys, s.wholeKeys(s.changeReader.NewKeys(keys)))
	}
	if err := s.readLoaded(ctx, &into.Rows, &counts.Counters); err != nil {
		return err
	}
	if !s.hasLookedUp && !s.table.sharesKeys && !s.table.plan.IsFiltered {
		into.Existed = s.changeReader.Existed()
	}
	return nil
}

// lookUpHook returns the function that precedes each look-up of changed rows in the source.
func (f *Follower) lookUpHook(s *shard, changes []cdc.Change) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := f.openOnce(ctx, &f.control); err != nil {
			return err
		}
		f.open.hasLookedUp = true
		if s.hasLookedUp {
			return nil
		}
		s.hasLookedUp = true
		return changelog.AwaitTransactions(ctx, f.control, transactionsOf(changes))
	}
}

// whyTargetIsHidden returns nil if another connection sees the rows of a table as the open transaction has them.
func (f *Follower) whyTargetIsHidden(t *table) error {
	if _, isWritten := f.open.hasRows[t]; isWritten || len(f.open.hasRows) > 0 && f.applier.LocksDatabase() {
		return errors.New("a change needs an unchanged value from the target, which has uncommitted rows")
	}
	return nil
}

func transactionsOf(changes []cdc.Change) (ids []string) {
	for i := range changes {
		ids = append(ids, changes[i].Transaction)
	}
	return slices.Compact(ids)
}

func (s *shard) decodeKeyless(ctx context.Context, changes []cdc.Change, isUncertain bool, into *changelog.TableChanges, counters *plugins.Counters) error {
	if isUncertain {
		return errors.New("the table has no key, and has changed while it was compared")
	}
	if s.table.now.Identity != nil && slices.ContainsFunc(changes, func(c cdc.Change) bool { return c.Op != cdc.Insert }) {
		return errors.New("the table has no key, and the log lacks its old rows")
	}
	difference := changelog.DifferenceOf(changes)
	s.changeReader.LoadAdded(difference)
	if err := s.readLoaded(ctx, &into.Rows, counters); err != nil {
		return err
	}
	s.changeReader.LoadRemoved(difference)
	return s.readLoaded(ctx, &into.Gone, new(plugins.Counters))
}

// readLoaded reads what the change reader has, through the transforms.
func (s *shard) readLoaded(ctx context.Context, into *[]*plugins.Batch, counters *plugins.Counters) error {
	if err := s.reader.Open(ctx, changesSplit, ""); err != nil {
		return err
	}
	for {
		b := plugins.NewBatch(s.table.plan.Plan.Columns)
		b.MaxRows, b.MaxBytes = math.MaxInt32, changelog.BatchBytes
		if err := s.reader.Read(ctx, b); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if len(b.Refused) > 0 {
			return errors.New("a row is dirty")
		}
		counters.Add(plugins.Counters{RowsRead: b.RowsRead(), RowsWritten: int64(b.Rows), RowsFiltered: b.Filtered, BytesRead: b.BytesRead})
		if b.Rows > 0 {
			*into = append(*into, b)
		}
	}
}
