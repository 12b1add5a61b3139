package auditor

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/garbage"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// sides are the open source and target of one table.
type sides struct {
	table  *table
	plan   *job.StreamedPlan
	shards []*shard
	writer plugins.Writer
	target changelog.AuditedTable
	// sums is nil if all rows are read.
	sums changelog.RangeSums

	// key finds the whole key in a row, and keyColumns describes it. loggedKey has the columns of the source that are part of it.
	key                   rowkey.Key
	keyColumns, loggedKey []plugins.Column
	// timed has the indexes of the columns that depend on the time of the run. They are not compared.
	timed []int
	// keepsDeleted says that the target may have any further rows.
	keepsDeleted bool
	// isDirty has the target keys of the rows that earlier runs have left out.
	isDirty map[string]bool
	// rangeRows is the size of the next range.
	rangeRows int
}

// shard is one table of the source.
type shard struct {
	// reader delivers the rows of the target. pages is the reader below its transforms.
	reader plugins.Reader
	pages  changelog.PageReader
	split  plugins.Split
	// order names the columns by which it is read.
	order []string
}

// openSides returns a handOver for a table that cannot be read in ranges.
func (a *Auditor) openSides(ctx context.Context, t *table) (*sides, error) {
	s := &sides{table: t, rangeRows: audit.FirstRangeRows}
	err := a.openInto(ctx, s)
	if err == nil {
		return s, nil
	}
	s.close()
	if mayPass(ctx, err) {
		return nil, err
	}
	return nil, handOver{why: err.Error(), isLasting: true}
}

// mayPass reports whether an error says nothing about the table, so that a later step may succeed.
func mayPass(ctx context.Context, err error) bool {
	isOfSite := slices.Contains([]plugins.Reason{plugins.ReasonAuth, plugins.ReasonUnreachable}, plugins.ReasonOf(err))
	return ctx.Err() != nil || isOfSite || plugins.ClassOf(err) == plugins.Transient
}

func (a *Auditor) openInto(ctx context.Context, s *sides) error {
	spec, plan, err := a.o.Stream.Plan(ctx, s.table.index)
	if err != nil {
		return err
	}
	s.plan = plan
	if len(plan.Key) == 0 {
		return errors.New(tablesync.HasNoKey)
	}
	s.findKeys()
	for n := range a.o.Task.Tables[s.table.index].Shards {
		if err := a.openShard(ctx, s, spec, n); err != nil {
			return err
		}
	}
	if err := a.openTarget(ctx, s, spec); err != nil {
		return err
	}
	if err := s.openSums(ctx, spec); err != nil {
		return err
	}
	dirty, err := s.targetKeysOf(ctx, s.table.dirtyKeys())
	s.isDirty = map[string]bool{}
	for _, key := range dirty {
		s.isDirty[key] = true
	}
	return err
}

func (t *table) dirtyKeys() []string { return (&tablesync.DirtyRows{Keys: t.DirtyKeys}).KeyTexts() }

func (s *sides) findKeys() {
	plan := s.plan.Plan
	for _, i := range s.plan.Key {
		s.key = append(s.key, rowkey.KeyColumn{Index: i, Scale: plan.Columns[i].Scale})
		s.keyColumns = append(s.keyColumns, plan.Columns[i])
	}
	for _, i := range plan.Logged.Key {
		s.loggedKey = append(s.loggedKey, s.sourceColumns()[i])
	}
}

// sourceColumns describes the rows before the transforms.
func (s *sides) sourceColumns() []plugins.Column {
	if s.plan.Source == nil { // the job has no transform
		return s.plan.Plan.Columns
	}
	return s.plan.Source
}

func (a *Auditor) openShard(ctx context.Context, s *sides, spec *job.Spec, n int) error {
	plan := *s.plan.Plan
	plan.Logged = nil
	reader, err := spec.NewReader(a.o.Registry, plan.Run, &plan, a.o.Log)
	if err != nil {
		return err
	}
	own := &shard{reader: reader}
	s.shards = append(s.shards, own)
	if own.pages = abilities.OfReader(reader).PageReader; own.pages == nil {
		return errors.New("its reader cannot read ranges")
	}
	if sharded, ok := own.pages.(changelog.Sharded); ok {
		sharded.ReadShard(n)
	}
	splits, err := own.pages.Splits(ctx, 1)
	if err != nil {
		return err
	}
	if len(splits) != 1 {
		return changelog.ErrNoOrder
	}
	own.split = splits[0]
	if bounds := plugins.SourceInfoOf(own.pages).Bounds; bounds != nil {
		own.order = slices.Compact(bounds(own.split))
	}
	if slices.ContainsFunc(own.order, spec.Hides) {
		return errors.New("a transform hides its primary key, so the audit may not store its place")
	}
	return nil
}

func (a *Auditor) openTarget(ctx context.Context, s *sides, spec *job.Spec) error {
	settings, err := tablesync.SettingsOf(spec, a.o.Registry)
	if err != nil {
		return err
	}
	s.keepsDeleted = settings.Deletes == rowsync.Keep
	if s.writer, err = spec.NewWriter(a.o.Registry, s.plan.Run, s.plan.Plan, a.o.Log); err != nil {
		return err
	}
	for i, c := range s.plan.Plan.Columns {
		if transform.Steps(spec.Transforms).DependsOnTime(c.Name) {
			s.timed = append(s.timed, i)
		}
	}
	target, _ := tablesync.StreamTargetOf(s.writer) // the master has found it
	s.target, err = target.OpenAudit(ctx, tablesync.ForStream(s.writer, s.plan.Plan, settings.Settings), s.timed)
	return err
}

func (s *sides) close() {
	for _, shard := range s.shards {
		_ = shard.reader.Close() // it has only read
	}
	if s.target != nil {
		s.target.Close()
	}
	if s.writer != nil {
		_ = s.writer.Close() // it has only read
	}
}

// read passes the rows to visit that open selects in the reader below the transforms. Each batch is a new one.
func (s *sides) read(ctx context.Context, from *shard, open func() error, visit func(*plugins.Batch) error) error {
	if transformed, ok := from.reader.(*transform.Reader); ok {
		if err := transformed.BeginSplit(from.split); err != nil {
			return err
		}
	}
	if err := open(); err != nil {
		return err
	}
	for {
		garbage.Limit()
		b := plugins.NewBatch(s.plan.Plan.Columns)
		b.MaxRows, b.MaxBytes = math.MaxInt32, changelog.BatchBytes
		if err := from.reader.Read(ctx, b); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := visit(b); err != nil {
			return err
		}
	}
}

// keysPerLookUp is the number of rows that one query asks for.
const keysPerLookUp = 500

// lookUp passes the rows of the source with some source keys to visit. It may find further rows.
func (s *sides) lookUp(ctx context.Context, keys []string, visit func(*plugins.Batch) error) error {
	logged := make([]string, len(keys))
	for n, key := range keys {
		var values []string
		for i, value := range rowkey.Values(key) {
			if !s.plan.IsConstant[s.plan.Key[i]] {
				values = append(values, *value) // a key with NULL has no target key, so it is no suspect
			}
		}
		logged[n] = string(rowkey.JoinKey(values...))
	}
	slices.Sort(logged)
	for some := range slices.Chunk(slices.Compact(logged), keysPerLookUp) {
		for _, from := range s.shards {
			if err := s.read(ctx, from, func() error { return from.pages.OpenKeys(ctx, s.loggedKey, some) }, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// keysOf returns a copy of the keys of some rows.
func (s *sides) keysOf(rows *plugins.Batch) *plugins.Batch {
	keys := &plugins.Batch{Rows: rows.Rows}
	for _, c := range s.key {
		keys.Columns = append(keys.Columns, rows.Columns[c.Index])
	}
	return changelog.CopyRows(s.keyColumns, keys, nil)
}

// parseKeys returns a batch with some source keys.
func (s *sides) parseKeys(keys []string) (*plugins.Batch, error) {
	b := plugins.NewBatch(s.keyColumns)
	for _, key := range keys {
		if rowkey.AppendRow(b, key) != nil { // the error would have the value
			return nil, changelog.ErrUnknownKey
		}
	}
	return b, nil
}

// targetKeysOf returns a target key for each source key.
func (s *sides) targetKeysOf(ctx context.Context, keys []string) ([]string, error) {
	b, err := s.parseKeys(keys)
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	return s.target.TargetKeys(ctx, b)
}

// keyText returns the values of a source key for a message.
func keyText(key string) string {
	var values []string
	for _, value := range rowkey.Values(key) {
		values = append(values, *value)
	}
	if len(values) == 1 {
		return values[0]
	}
	return "(" + strings.Join(values, ", ") + ")"
}
