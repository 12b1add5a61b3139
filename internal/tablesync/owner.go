package tablesync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A sync overwrites and deletes rows. It may do so without --take-over only if its source can give them back:
//
//	the target has                                      the sync is
//	no rows                                             accepted
//	rows of a sync or a full copy of the same source    accepted
//	such rows of another source, or of a filtered copy  accepted if its source has most of them
//	further rows beside those of the recorded copy      refused
//	parts that were loaded one by one                   refused, unless it syncs one of them
//	rows without a record                               refused, unless weft has created the table

var takeOverHint = remedy.Hint("a sync overwrites and deletes rows. To allow that, run it once with %s", remedy.TakeOver)

func (t Target) foreignRowsError() error {
	return fault.Fatal(plugins.ReasonForeignRows, takeOverHint, "%s has rows, and weft has no record of a sync or a full copy into it", t.info().Name)
}

// askAboutRows gives a refusal of these rules its question. It returns any other error as it is.
func (p *Planner) askAboutRows(ctx context.Context, err error) error {
	if plugins.ReasonOf(err) != plugins.ReasonForeignRows {
		return err
	}
	q := question.ForeignRows.About("", err.Error())
	if rows, err := p.countRows(ctx, question.MostCounted); err == nil { // not every target can count foreign rows
		q.Count = min(rows, question.MostCounted)
	}
	return q.Mark(err)
}

// checkOwner applies these rules. For another source it only sets p.stranger, because the splits are not planned yet.
func (p *Planner) checkOwner(ctx context.Context) (err error) {
	defer func() { err = p.askAboutRows(ctx, err) }()
	r := p.record.record
	isKnown := p.record.exists || p.record.stored.IsCreated
	if p.Settings.TakeOver && !isKnown && p.info().ListFiles != nil {
		// Only the record of a copy has the number of rows in files, which the guard against mass deletes needs.
		if err := p.findCopy(ctx); plugins.ReasonOf(err) != plugins.ReasonForeignRows {
			return err
		}
	}
	if p.Settings.TakeOver || isKnown && !r.IsCopy && p.isOwnSource(r) {
		return nil
	}
	if hasRows, err := p.hasRows(ctx); !hasRows {
		return err
	}
	if !isKnown {
		if err := p.findCopy(ctx); err != nil {
			return err
		}
		r = *p.plan.Copy
	}
	if r.IsCopy {
		if err := p.checkCopy(ctx, r); err != nil {
			return err
		}
	}
	if !p.isOwnSource(r) {
		p.stranger = fault.Fatal(plugins.ReasonForeignRows, remedy.Hint("give each source its own target. If this one replaces the other, run it once with %s", remedy.TakeOver),
			"%s has the rows of another source, %s", p.info().Name, r.Source.Name)
	} else if r.IsFiltered {
		p.stranger = fault.Fatal(plugins.ReasonForeignRows, takeOverHint,
			"%s has the rows of a filtered copy, and the source lacks some of them, so it may be an archive", p.info().Name)
	}
	return nil
}

// isOwnSource is true for a record whose source is unknown. It takes that of its next sync.
func (p *Planner) isOwnSource(r record) bool {
	return r.Source == nil || r.Source.isSameAs(p.plan.Source)
}

// findCopy sets p.plan.Copy from the folder of an earlier run.
func (p *Planner) findCopy(ctx context.Context) error {
	if p.o.FindCopy == nil {
		return p.foreignRowsError()
	}
	name, err := p.nameOfCopy(ctx)
	if err != nil {
		return err
	}
	text, err := p.o.FindCopy(ctx, name)
	if err != nil {
		return err
	}
	found, err := parseRecord(plugins.SyncRecord{Text: text})
	if err != nil {
		return err
	}
	if !found.exists {
		return p.foreignRowsError()
	}
	p.plan.Copy = &found.record
	return nil
}

// checkCopy refuses a target that has grown since its copy. It may be an archive of rows that the source has lost.
func (p *Planner) checkCopy(ctx context.Context, copied record) error {
	if p.info().ListFiles != nil { // the copy was found by the list of its files, or has replaced those of a sync
		return nil
	}
	if copied.HasParts {
		return fault.Fatal(plugins.ReasonForeignRows, remedy.Hint("name one with --partition. To delete them all, run the sync once with %s", remedy.TakeOver),
			"%s has partitions that were loaded one by one", p.info().Name)
	}
	rows, err := p.countRows(ctx, copied.Rows+1)
	switch {
	case err != nil:
		return err
	case rows > copied.Rows:
		return fault.Fatal(plugins.ReasonForeignRows, takeOverHint,
			"%s has more rows than the %d of its recorded copy, so it may be an archive", p.info().Name, copied.Rows)
	case copied.IsAppended:
		return fault.Fatal(plugins.ReasonForeignRows, takeOverHint, "several copies have added rows to %s, so it may be an archive", p.info().Name)
	case rows < copied.Rows && p.plan.Copy != nil: // a run folder does not notice that its target was made again
		return p.foreignRowsError()
	}
	return nil
}

// previewTime is how long a plan without a run looks for the sampled rows.
const previewTime = 5 * time.Second

// checkStranger accepts another source if it has most rows of the target, as a restored backup does.
func (p *Planner) checkStranger(ctx context.Context) (_ []plugins.Finding, err error) {
	defer func() { err = p.askAboutRows(ctx, err) }()
	reader, err := p.o.NewReader()
	if err != nil {
		return nil, err
	}
	defer job.Close("reader", reader, &err)
	if exporter := abilities.OfReader(reader).Exporter; exporter != nil { // such a source would have to copy its rows first
		if _, err := exporter.Export(ctx, p.o.Plan.Splits, func(string) error { return p.stranger }); err != nil {
			return nil, err
		}
	}
	var deadline time.Time
	if p.o.IsPreview {
		deadline = time.Now().Add(previewTime)
	}
	known := cmp.Or(p.plan.Copy, &p.record.record)
	hasRows, err := known.Sample.isMostlyIn(ctx, reader, p.o.Plan, deadline)
	switch {
	case errors.Is(err, errUndecided):
		return []plugins.Finding{{Severity: plugins.Warn, Text: p.stranger.Error() + "; the run fails unless this source has most of them"}}, nil
	case err != nil:
		return nil, fmt.Errorf("look for the rows of the target in the source: %w", err)
	case !hasRows:
		return nil, p.stranger
	case p.isOwnSource(*known):
		return nil, nil
	}
	return []plugins.Finding{{Severity: plugins.Note, Text: "the source takes the place of " + known.Source.Name + ", because it has most of its rows"}}, nil
}

// recheckOwner looks for what has happened to the target since the plan. The plan has applied all rules.
func (r *Run) recheckOwner(ctx context.Context, now *loadedRecord) error {
	switch {
	case r.settings.TakeOver || r.plan.Copy != nil && !now.exists:
		return nil
	case now.exists || now.stored.IsCreated:
		isAdmitted := func(s *source) bool { return s != nil && s.isSameAs(now.Source) }
		if now.Source == nil || r.plan.Source == nil || isAdmitted(r.plan.Admitted) || isAdmitted(r.plan.Source) {
			return nil
		}
		return fault.Fatal(plugins.ReasonForeignRows, "give each source its own target",
			"since this run was planned, %s has got the rows of another source, %s", r.info().Name, now.Source.Name)
	}
	if hasRows, err := r.hasRows(ctx); !hasRows {
		return err
	}
	return r.foreignRowsError()
}
