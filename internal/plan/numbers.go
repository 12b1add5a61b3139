package plan

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/support/spreadsheet"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// A target may lack a type for all values that a decimal can have. Its writer then chooses one by the digits that the
// values do have. The source is asked for those only with a reason:
//
//   - The writer creates the column.
//   - An earlier plan of this run has met a value that does not fit.
//   - The run could not be planned again if it met one, because it cannot take its rows back.

// numberSizer tells a writer the digits of the decimals of a source.
type numberSizer struct {
	Options
	plan       *job.Plan
	transforms *transform.Program // nil if the job has none
	// columns has the plan's columns, with their Digits.
	columns []plugins.Column
	// canRepeat says that the run can discard its output, and read its source again.
	canRepeat bool
}

func newNumberSizer(o Options, made *Result, transforms *transform.Program) *numberSizer {
	s := &numberSizer{Options: o, plan: made.Plan, transforms: transforms, columns: made.Plan.Columns}
	s.columns = slices.Clone(s.columns)
	for i, c := range o.Spec.WithDigits(s.columns) {
		if isComputed := transforms != nil && transforms.IsComputed(i); made.hasTypes || isComputed && made.Plan.Inferred != nil {
			s.columns[i] = c
		}
	}
	return s
}

// mapColumns is the function of that name, with types that hold the numbers of the source.
func (s *numberSizer) mapColumns(ctx context.Context, writer *abilities.Writer) ([]plugins.Column, []plugins.Finding, error) {
	if err := s.sizeUntyped(ctx, writer); err != nil {
		return nil, nil, err
	}
	target, found, err := s.mapMeasured(ctx, writer)
	if err != nil {
		return target, found, err
	}
	untyped, err := s.warnOfUntyped(ctx, writer, target)
	return target, slices.Concat(found, s.warnOfTexts(target), untyped), err
}

func (s *numberSizer) mapMeasured(ctx context.Context, writer *abilities.Writer) ([]plugins.Column, []plugins.Finding, error) {
	target, found, err := s.mapOnce(ctx, writer)
	if err == nil && slices.ContainsFunc(target, spreadsheet.IsWatched) {
		texts, err := s.sizeCells(writer, target)
		return target, append(found, texts...), err
	}
	var sized, asked []int
	for i, c := range target {
		if c.Sizing != nil && c.Kind == plugins.KindDecimal {
			sized = append(sized, i)
		}
	}
	if err != nil || sized == nil {
		return target, found, err
	}
	if !s.ScansKeys {
		return target, append(found, noteUnmeasured(target)...), nil
	}
	source, err := s.inspectSource()
	if err != nil {
		return nil, nil, err
	}
	s.canRepeat = s.MayReplan && !source.mayHaveEffects && s.canDiscard(writer, source)
	for _, i := range sized {
		if target[i].Sizing.IsNew || s.misfits() != nil || !s.canRepeat {
			asked = append(asked, i)
		}
	}
	if asked == nil {
		return target, found, nil
	}
	measured, err := s.measure(ctx, source, asked)
	if err != nil {
		return nil, nil, fmt.Errorf("find the digits of the numbers in the source: %w", err)
	}
	for n, i := range asked {
		for _, misfit := range s.misfits() {
			if misfit.Column == s.columns[i].Name {
				measured[n] = numeric.MaxDigits(measured[n], misfit.Digits)
			}
		}
		s.columns[i].Digits = &measured[n]
	}
	if target, found, err = s.mapOnce(ctx, writer); err != nil {
		return nil, found, err
	}
	return target, append(found, s.reviewTypes(target)...), nil
}

// mapOnce leaves out the warning that a column refuses longer numbers, where weft would widen it for them.
func (s *numberSizer) mapOnce(ctx context.Context, writer *abilities.Writer) ([]plugins.Column, []plugins.Finding, error) {
	target, found, err := mapGrownColumns(ctx, writer, s.columns)
	for i, to := range target {
		if to.Sizing == nil || to.Kind != plugins.KindDecimal || spreadsheet.IsWatched(to) {
			continue
		}
		from := s.columns[i]
		from.Nullable = false // a warning that also names NULL stays
		converter, err := plugins.NewConverter(from, to, nil)
		if err != nil {
			return nil, nil, err
		}
		text := fmt.Sprintf("column %q: %s", to.Name, converter.Lossy())
		found = slices.DeleteFunc(found, func(f plugins.Finding) bool { return f.Text == text })
	}
	return target, found, err
}

// noteUnmeasured says, in a plan that no run follows, which types are only predicted.
func noteUnmeasured(target []plugins.Column) (found []plugins.Finding) {
	for _, c := range target {
		if c.Sizing != nil && c.Sizing.IsNew && c.Kind == plugins.KindDecimal {
			found = append(found, plugins.Finding{Severity: plugins.Note, Key: "types",
				Text: fmt.Sprintf("column %q: the run looks at the numbers first, and takes another type if they need it", c.Name)})
		}
	}
	return found
}

// numberSource has the facts of a reader that decide how its numbers are measured.
type numberSource struct {
	mayHaveEffects, isIncremental bool
	// isTable says that the rows are those which the SQL of the job selects.
	isTable bool
	// isTopic says that a sync reads changes, and cannot list the rows.
	isTopic bool
}

func (s *numberSizer) inspectSource() (source numberSource, err error) {
	reader, err := s.Spec.NewReader(s.Registry, s.Run, s.plan, nil)
	if err != nil {
		return source, err
	}
	defer job.Close("reader", reader, &err)
	can := abilities.OfReader(reader)
	if database := can.SQL; database != nil {
		source.mayHaveEffects = database.Shared().MayHaveEffects()
		source.isTable = s.plan.History == nil && s.Spec.Setting.Limit == 0 && !s.Spec.Setting.CurrentRows
	}
	if incremental := can.IncrementalReader; incremental != nil {
		source.isIncremental = incremental.Grows() != ""
	}
	source.isTopic = s.Spec.OnlySyncs() && plugins.SourceInfoOf(reader).ForgetsRows
	return source, nil
}

func (s *numberSizer) canDiscard(writer *abilities.Writer, source numberSource) bool {
	return CanDiscard(s.plan, writer, source.isIncremental)
}

// CanDiscard reports whether a second plan could neither double rows nor miss a position.
func CanDiscard(plan *job.Plan, writer *abilities.Writer, isIncremental bool) bool {
	info := plugins.TargetInfoOf(writer)
	if info.Sync.IsOn {
		return true
	}
	emptiesAgain := tablesync.Replaces(writer) && info.Removal.Statements == "" // the user's statements must run once
	leavesNoRows := !info.Delivery.IsDirect() || emptiesAgain
	return leavesNoRows && !isIncremental && plan.History == nil
}

func (s *numberSizer) warnOfTexts(target []plugins.Column) (found []plugins.Finding) {
	for i, c := range target {
		if c.Sizing != nil && c.Sizing.WhyText != "" && c.Kind == plugins.KindString {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Reason: plugins.ReasonSchema,
				Text: fmt.Sprintf("column %q: the numbers become text, because %s", c.Name, c.Sizing.WhyText)}.
				WithAdvice(remedy.Hint("queries must cast the column to sort or sum it. %s", hintForNumbers(s.columns[i]))))
		}
	}
	return found
}

// hintForNumbers says how a column that has become a text stays one of numbers.
func hintForNumbers(c plugins.Column) plugins.Advice {
	otherType := remedy.Hint("%s gives it another type, and the rows that do not fit that are dirty", remedy.Type)
	if c.Digits != nil && c.Digits.HasNaN {
		return remedy.Hint("%s reads those values as NULL. %s", remedy.Reader("specialValue", "null"), otherType)
	}
	return remedy.Hint("%s rounds it to numbers. %s", columnFlag(c.Name, "cast("+expr.Quote(c.Name)+" as double)"), otherType)
}

// hintForMisfits says how the numbers of a source get into a decimal that is too narrow.
func hintForMisfits(from, to plugins.Column) plugins.Advice {
	const anew = "copy all rows into a new table or folder"
	switch {
	case from.Digits.HasNaN:
		return remedy.Hint("%s, or read those values as NULL with %s", anew, remedy.Reader("specialValue", "null"))
	case to.Precision == 0:
		return remedy.Hint("%s, or round the numbers with %s", anew, remedy.Column)
	case from.Digits.Whole > to.Precision-to.Scale: // rounding frees no digit before the point
		return remedy.Hint(anew)
	}
	return remedy.Hint("%s, or round the numbers with %s",
		anew, columnFlag(from.Name, fmt.Sprintf("round(%s, %d)", expr.Quote(from.Name), to.Scale)))
}

// reviewTypes warns of the columns that the writer could not widen. The rows that do not fit those are dirty.
func (s *numberSizer) reviewTypes(target []plugins.Column) (found []plugins.Finding) {
	for i, c := range target {
		if c.Sizing == nil || c.Kind != plugins.KindDecimal || numeric.Fit(*s.columns[i].Digits, c) {
			continue
		}
		target[i].Sizing = nil
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Reason: plugins.ReasonSchema,
			Text: fmt.Sprintf("column %q: the source has %s, and this run cannot widen %s, so such rows are dirty", c.Name, numeric.DescribeDigits(*s.columns[i].Digits), c.SourceType)}.
			WithAdvice(hintForMisfits(s.columns[i], c)))
	}
	return found
}

// complete follows the digests of the plan, which must not depend on it. It leaves a Sizing only where the containers watch
// for numbers that do not fit. It lets the reader deliver NaN where a text holds it, or the next plan can choose one.
func (s *numberSizer) complete() {
	var keeping []int
	for i, c := range s.plan.Target {
		isWatched := s.canRepeat && (c.Kind == plugins.KindDecimal || spreadsheet.IsWatched(c))
		if c.Sizing != nil && !spreadsheet.IsWatched(c) && (isWatched || c.Kind == plugins.KindString) || s.takesWords(i) {
			keeping = append(keeping, i)
		}
		if !isWatched {
			s.plan.Target[i].Sizing = nil
		}
	}
	s.keepNaN(s.plan, s.transforms, keeping)
}

// takesWords reports whether column i of the target gets infinity and NaN as texts.
func (s *numberSizer) takesWords(i int) bool {
	to := s.plan.Target[i]
	return to.Kind == plugins.KindString && to.Rules == "" && s.Spec.WriterTraits(s.Registry).SpellsSpecialValues &&
		i < len(s.plan.Columns) && special.MayBeIn(s.plan.Columns[i].Kind)
}

// keepAllNaN lets a source without a writer deliver NaN and infinity, because the other side of weft diff may have them as texts.
func (s *Sketch) keepAllNaN(o Options) {
	var keeping []int
	for i, c := range s.Plan.Columns {
		if special.MayBeIn(c.Kind) {
			keeping = append(keeping, i)
		}
	}
	o.keepNaN(s.Plan, s.Program, keeping)
}

// hasNaN reports whether the decimals of the source may be NaN. It does no I/O.
func (o Options) hasNaN(plan *job.Plan) bool {
	reader, err := o.Spec.NewReader(o.Registry, o.Run, plan, nil)
	if err != nil { // the next reader reports it
		return false
	}
	defer reader.Close() // it has not connected
	return abilities.OfReader(reader).NaNKeeper != nil
}

// keepNaN lets the reader deliver NaN and the infinities in some columns of a plan. transforms may be nil.
func (o Options) keepNaN(plan *job.Plan, transforms *transform.Program, columns []int) {
	if columns == nil || !o.hasNaN(plan) {
		return
	}
	plan.Columns, plan.Source = slices.Clone(plan.Columns), slices.Clone(plan.Source)
	for _, i := range columns {
		switch {
		case transforms == nil:
			plan.Columns[i].KeepsNaN = true
		case !transforms.IsComputed(i) && transforms.SourceOf(i) >= 0:
			plan.Source[transforms.SourceOf(i)].KeepsNaN = true
		}
	}
}
