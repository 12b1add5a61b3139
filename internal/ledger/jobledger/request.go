package jobledger

import (
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// anyUpsert is the scope that all upserts of a part share. Only a replay respects it.
const anyUpsert = "upsert"

// NewRequest describes the load of the run, which must have a plan. The caller adds how far the run has come.
func (t *Target) NewRequest(ctx context.Context) (ledger.Request, error) {
	spec, plan := t.Spec, t.Plan
	run, err := t.identify(ctx)
	if err != nil {
		return ledger.Request{}, err
	}
	source, err := t.DescribeSource()
	if err != nil {
		return ledger.Request{}, err
	}
	info := plugins.TargetInfoOf(t.writer)
	r := ledger.Request{
		Load: ledger.Load{
			ID: t.idOf(t.Run), Run: t.Run, Job: spec.Name, Part: t.Part,
			IsNamed: spec.Start.IsNamed, Again: run.again,
			Mode: t.mode(info), IsDirect: info.Delivery.IsDirect() && !info.Sync.IsOn, IsIncremental: plan.SourceKey != "" && !info.Sync.IsOn,
			FirstTry: spec.Start.FirstTry, Planned: plan.Created, Earlier: plan.Earlier,
			HasFiles: source.HasFiles, TakesNewFiles: plan.NewFiles != nil, Owner: run.owner, Holder: t.Holder,
		},
		RepairsAt:       spec.Setting.ReadAt,
		RefillsEmptied:  spec.FrontEnd() == remedy.Sqoop,
		CanAbortCommits: t.Database != nil,
		Permitted:       spec.Permitted(),
	}
	digests := t.jobDigests()
	r.Reads = digests.Reads
	r.Series = digests.Series
	r.Writes = digests.Writes
	if filter := spec.Selection(); filter != "" {
		r.Filter = ledger.Digest(job.WithoutDates(filter))
	}
	r.Files, r.FileCount = plan.AppendedFiles.Digest, plan.AppendedFiles.Count
	r.Dates = digests.Dates
	r.DatedSource = digests.DatedSource
	if r.FirstTry.IsZero() || r.FirstTry.After(plan.Created) {
		r.FirstTry = plan.Created
	}
	r.LogicalDate = spec.Start.OrderingDate()
	if rows := plan.Range(); rows != nil {
		r.Range = rows.Rows()
	}
	// Linked tables, and those of one snapshot, must all come from the same try.
	needsOneTry := spec.Table != nil && (t.Database != nil || spec.Setting.Consistency == plugins.ConsistencySnapshot)
	r.IsRepeatable = r.Mode == ledger.Sync || r.Mode == ledger.Replace && needsOneTry && !r.IsIncremental
	// The position of a single call keeps no other call out.
	isGuarded := r.IsNamed || r.IsDirect || r.TakesNewFiles || r.IsIncremental && !spec.HasPositionOfCall()
	r.SupersedesTwins = r.Mode == ledger.Append && source.IsStored && !isGuarded
	// The script around the job of another tool may delete the rows of a failed call.
	readsAll := source.IsStored && !spec.ReadsPipe() && !r.IsIncremental && !r.TakesNewFiles && r.RepairsAt.IsZero()
	r.AddsWholeSource = SharesPositions(spec) && readsAll && r.AddsRows() && ledger.OnlyAdds(info)
	if r.AddsWholeSource {
		for _, reads := range spec.EqualReads() {
			r.EqualReads = append(r.EqualReads, ledger.Digest(reads))
		}
	}
	if doubler := t.writer.RowDoubler; doubler != nil {
		r.DoublesRows = r.AddsWholeSource && r.IsDirect && doubler.DoublesRows()
	}
	r.NeedsEarlierLoads = t.needsEarlierLoads(&r.Load)
	t.addScopes(&r, info)
	t.addDate(&r)
	t.addDays(ctx, &r, source)
	return r, nil
}

// maxDatesBytes keeps the entry of a job with a long list of files small.
const maxDatesBytes = 100

// jobDigests returns a load that has only the digests and the dates of the job's settings.
func (t *Target) jobDigests() *ledger.Load {
	reads, writes := t.Spec.LoadSettings()
	l := &ledger.Load{Reads: ledger.Digest(reads), Series: ledger.Digest(job.WithoutDates(reads)), Writes: ledger.Digest(writes)}
	if dates := job.DatesIn(reads); dates != "" {
		l.Dates = dates[:min(len(dates), maxDatesBytes)]
		l.DatedSource = ledger.Digest(t.Spec.Name, t.Spec.DatedSource())
	}
	return l
}

// SharesPositions is false for the job of a tool that keeps no position in its target.
func SharesPositions(spec *job.Spec) bool {
	return !spec.IsOfOtherTool() && !spec.OnlySyncs()
}

// mode adds what the plan knows to ledger.ModeOf.
func (t *Target) mode(info plugins.TargetInfo) ledger.Mode {
	switch mode := ledger.ModeOf(info); {
	case mode != ledger.Append:
		return mode
	case t.Plan.FileStaging != "" && info.Delivery.Repeat == plugins.RepeatMerges:
		return ledger.Upsert
	case t.Plan.NeedsEmptyTarget(t.Spec):
		return ledger.Copy
	}
	return ledger.Append
}

// addScopes says which rows the load overwrites, and in which it must respect newer loads.
func (t *Target) addScopes(r *ledger.Request, info plugins.TargetInfo) {
	whole, removal := ledger.AllRowsOf(t.Part), info.Removal
	switch {
	case !r.RepairsAt.IsZero():
		r.Respects = []string{whole}
		if r.Mode == ledger.Upsert {
			r.Respects = append(r.Respects, ledger.SomeRowsOf(t.Part, anyUpsert))
		}
	case r.Mode == ledger.Upsert:
		// A query of a database gets the present values, whichever day it selects.
		source := ledger.SomeRowsOf(t.Part, r.Reads+r.Writes)
		if r.HasFiles {
			source = ledger.SomeRowsOf(t.Part, r.Series)
			r.Respects = []string{whole}
		}
		r.Overwrites = []string{source, ledger.SomeRowsOf(t.Part, anyUpsert)}
		r.Respects = append(r.Respects, source)
		// The names of daily files may differ in more than a date. In a table of versions, an old day has old values.
		hasOldValues := r.HasFiles || t.Plan.MayHaveVersions
		if hasOldValues && !r.LogicalDate.IsZero() {
			schedule := scheduleScope(&r.Load)
			r.Overwrites = append(r.Overwrites, schedule)
			r.Respects = append(r.Respects, schedule)
		}
	case removal.Extent == plugins.RemovesPartitions: // AddPartitions knows them
	case r.Mode == ledger.Sync && !r.HasFiles && !info.Delivery.MovesFiles: // its commit checks the record of the target
		r.Overwrites = []string{whole}
	case r.Mode == ledger.Sync, r.Mode == ledger.Replace:
		r.Overwrites = []string{whole}
		r.Respects = []string{whole}
	case ledger.RemovesRecentRows(removal) && !r.IsDirect: // the checkpoints of a direct load notice a later preSql
		r.Overwrites = []string{ledger.SomeRowsOf(t.Part, r.Reads+r.Writes)}
		r.Respects = slices.Clone(r.Overwrites)
	}
	if r.IsIncremental { // its position orders it, and package increment keeps an old day from the newest rows
		r.Respects = nil
	}
	if r.TakesNewFiles { // they follow the loaded ones, whatever day the scheduler means
		r.Respects = nil
	}
	slices.Sort(r.Respects)
}

// AddPartitions adds the scopes of a load whose rows choose their partitions.
func (t *Target) AddPartitions(r *ledger.Request, units iter.Seq[plugins.Manifest]) {
	replaces := plugins.RemovalOf(t.writer).Extent == plugins.RemovesPartitions
	if !replaces && r.RepairsAt.IsZero() {
		return
	}
	partitions := map[string]bool{}
	for u := range units {
		for _, f := range u.Files {
			partitions[f.Partition] = true
		}
	}
	var scopes []string
	for _, name := range slices.Sorted(maps.Keys(partitions)) {
		if name == "" { // the writer does not name its partitions, so only the same source has the same ones for certain
			scopes = append(scopes, ledger.SomeRowsOf(t.Part, r.Reads+r.Writes))
		} else {
			scopes = append(scopes, ledger.AllRowsOf(name))
		}
	}
	if replaces {
		r.Overwrites = scopes
	}
	if !r.IsIncremental {
		r.Respects = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Respects, scopes))))
	}
}
