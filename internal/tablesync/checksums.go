package tablesync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqlsum"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// Over a slow link the plan lets both servers compare checksums. The run is then an ordinary sync of the key ranges that
// differ: its splits have only these, and its commit looks for deleted rows only there. All other rows count as unchanged.

// checksumPlan is what the checksums have shown.
type checksumPlan struct {
	// Spans may differ. Key has their columns in the target.
	Key   []sqlread.KeyColumn `json:"key"`
	Spans []sqlread.Span      `json:"spans,omitempty"`
	// EqualRows counts the live rows outside of the spans.
	EqualRows int64 `json:"equal_rows"`
	// Sample is for the record. It stands for the whole table, and has the form of plugins.Unit.Sample.
	Sample string `json:"sample,omitempty"`
}

// limit tells a writer of the spans. p may be nil.
func (p *checksumPlan) limit(writer *abilities.Writer) error {
	if p == nil {
		return nil
	}
	target := writer.ChecksumTarget
	if target == nil {
		return contractError("the checksums of its plan")
	}
	target.LimitToSpans(p.Key, p.Spans)
	return nil
}

// EqualRows counts the rows that the run does not read, because their checksums are equal.
func (r *Run) EqualRows() int64 {
	if r == nil || r.plan.Checksums == nil {
		return 0
	}
	return r.plan.Checksums.EqualRows
}

// PlanChecksums follows Complete. If checksums are worth it, it replaces the splits with the key ranges that differ.
func (p *Planner) PlanChecksums(ctx context.Context, newWriter func() (plugins.Writer, error)) (err error) {
	if p == nil || !p.mayUseChecksums() {
		return nil
	}
	reader, err := p.o.NewReader()
	if err != nil {
		return err
	}
	defer job.Close("reader", reader, &err)
	source := abilities.OfReader(reader).SQL
	if source == nil || !sqlsum.MayOpen(source.Shared(), estimatedRows(p.o.Plan.Splits)) {
		return nil
	}
	writer, err := newWriter()
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	target := abilities.OfWriter(writer).ChecksumTarget
	if target == nil {
		return nil
	}
	err = p.compareChecksums(ctx, reader, source.Shared(), target)
	if errors.Is(err, sqlsum.ErrReadRows) {
		if source := source.Shared(); sqlsum.MayOpen(source, 0) { // the job has asked for checksums
			weaker.ReportSlower(source.Setup.Log, "the sync reads all rows, and compares no checksums: "+err.Error())
		}
		return nil
	}
	return err
}

// mayUseChecksums reports whether the run only compares an existing table, and needs no row for another purpose. A
// position is ruled out on both ends: the next one needs the view of the slots, and a follower may still move the last one.
func (p *Planner) mayUseChecksums() bool {
	table, s := p.plan.Table, p.o.Spec.Setting
	needsRows := s.Consistency == plugins.ConsistencySnapshot || s.Verify == job.VerifyChecksum || s.BytesPerSecond+s.RowsPerSecond > 0
	hasPosition := p.plan.Next != nil || p.record.Position != nil || p.Settings.HasLog()
	isCompared := table.HasKey && !table.IsNew && !table.IsAltered && len(p.o.Plan.Splits) > 0
	computesRows := s.CurrentRows || p.o.Plan.History != nil || slices.ContainsFunc(p.o.Spec.Transforms, p.changesRows)
	return !p.o.IsPreview && isCompared && !needsRows && !hasPosition && !computesRows
}

// changesRows reports whether a step does more than to add the empty column for soft deletes.
func (p *Planner) changesRows(step transform.Step) bool {
	mark := transform.Computed{Name: p.Settings.MarkColumn(), Expression: "cast(null as timestamp)"}
	return !reflect.DeepEqual(step, transform.Step{Columns: []transform.Computed{mark}, Places: step.Places})
}

// estimatedRows returns -1 if a split has no estimate.
func estimatedRows(splits []plugins.Split) (rows int64) {
	for _, split := range splits {
		if split.Rows < 0 {
			return -1
		}
		rows += split.Rows
	}
	return rows
}

// compareChecksums changes the plan only if it succeeds. source is the part of reader that precedes the transforms.
func (p *Planner) compareChecksums(ctx context.Context, reader plugins.Reader, source *sqlread.Reader, target sqlsum.SyncTarget) error {
	plan := p.o.Plan
	first, _, err := source.Job.ParseSplit(plan.Splits[0], "")
	if err != nil {
		return err
	}
	o, targetReader, err := target.ChecksumOptions(ctx, plan.Target)
	if err != nil {
		return err
	}
	defer targetReader.Close() // it has only read
	o.Source = source
	c, err := sqlsum.Open(ctx, o)
	if err != nil {
		return err
	}
	source.Setup.Log.Info("the servers compare checksums of key ranges")
	found, err := p.differencesInSnapshot(ctx, c, source)
	if err != nil {
		return err
	}
	if !found.AreFew {
		return fmt.Errorf("%w: they differ for too many rows, or take too long", sqlsum.ErrReadRows)
	}
	sampled, err := c.Sample(ctx, found, sampleRows)
	if err != nil {
		return err
	}
	rows := sampler{columns: p.plan.Sampled}
	for b, err := range batchesOf(ctx, reader, &job.Plan{Columns: plan.Columns, Splits: c.Splits(sqlsum.Source, sampled)}) {
		if err != nil {
			return fmt.Errorf("read a sample of the source: %w", err)
		}
		rows.add(b)
	}
	source.Setup.Log.Info("the sync reads only the key ranges that differ", "ranges", len(found.Spans), "equal_rows", found.EqualRows)
	p.plan.Checksums = &checksumPlan{Key: c.Key(sqlsum.Target), Spans: found.Spans, EqualRows: found.EqualRows, Sample: rows.seal()}
	plan.Splits = sqlread.SplitsOfSpans(sqlread.Split{Key: c.Key(sqlsum.Source), TableVersion: first.TableVersion, LogPosition: first.LogPosition}, found.Spans)
	plan.UnreadRows = found.EqualRows
	plan.Sync, err = json.Marshal(p.plan)
	return err
}

// differencesInSnapshot compares the checksums in the snapshot of the run, if there is one that shows the table. The
// table must still be in it afterwards, because it looks empty there after a TRUNCATE.
func (p *Planner) differencesInSnapshot(ctx context.Context, c *sqlsum.Comparison, source *sqlread.Reader) (sqlsum.Differences, error) {
	moment := sqlread.Moment(p.o.Spec.SnapshotOfRun(ctx))
	if moment == "" {
		return c.Differences(ctx)
	}
	if source.CanJoin(ctx, moment, sqlread.Split{}) {
		source.PreferSnapshotOfRun(string(moment))
		found, err := c.Differences(ctx)
		if source.PreferSnapshotOfRun(""); source.CanJoin(ctx, moment, sqlread.Split{}) {
			return found, err
		}
	}
	weaker.Report(source.Setup.Log, weaker.TablesApart)
	return c.Differences(ctx)
}
