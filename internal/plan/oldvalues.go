package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
	"github.com/weft-hadoop/weft/plugins"
)

// A new mask changes only the values that a run writes. The run is refused if the target would keep clear values:
//
//	in rows that the source lacks   --deletes mark or keep, and a topic of changes
//	in all rows                     a sync that changes single rows, and no longer writes the column
//	in the earlier changes          a history

// checkNewMasks returns the columns that a sync hides for the first time. It refuses the sync if they keep clear values.
func (g maskGuard) checkNewMasks(ctx context.Context, record *tablesync.Planner) (masks []string, err error) {
	if !g.made.IsSync || g.Streamed != nil { // a changed job gets a run before it joins a stream
		return nil, nil
	}
	plan := g.made.Plan
	shown := slices.DeleteFunc(g.source.Concealed(), func(i int) bool { return !record.MayHaveShown(plan.Source[i].Name) })
	if len(shown) == 0 {
		return nil, nil
	}
	writer, err := g.Spec.NewWriter(g.Registry, g.Run, plan, g.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("writer", writer, &err)
	if hasRows, err := record.HasOldRows(ctx, writer); !hasRows {
		return nil, err
	}
	stored, err := g.findStoredColumns(ctx, abilities.OfWriter(writer), record)
	if err != nil {
		return nil, err
	}
	var masked, leftOut []string
	for _, i := range shown {
		name := plan.Source[i].Name
		masks = append(masks, name)
		if plan.Source[i].SourceType == "tsvector" && g.Spec.IsDataOnly() { // such a move drops a search index, and hides nothing
			continue
		}
		if !hasColumn(plan.Columns, name) && stored.mayHave(name) && !g.prunes(name) {
			leftOut = append(leftOut, name)
		} else if written := g.writtenName(i); written != "" && stored.mayHave(written) {
			masked = append(masked, name)
		}
	}
	if !record.Settings.Removes() || record.AppliesTopic() { // any other sync overwrites all values
		masked = slices.DeleteFunc(masked, func(name string) bool {
			at := slices.IndexFunc(plan.Source, func(c plugins.Column) bool { return c.Name == name })
			return isUnusedInTarget(ctx, g.Options, plan, g.writtenName(at))
		})
	}
	leftOut = slices.DeleteFunc(leftOut, func(name string) bool { return isUnusedInTarget(ctx, g.Options, plan, name) })
	return masks, g.judgeOldValues(record, abilities.OfWriter(writer), masked, leftOut)
}

// judgeOldValues takes the columns that the sync overwrites with a mask, and those that it no longer writes.
func (g maskGuard) judgeOldValues(record *tablesync.Planner, writer *abilities.Writer, masked, leftOut []string) error {
	byHand := remedy.Hint("erase or mask those values in the target yourself, and then sync once with %s", remedy.TakeOver)
	columns, rows, hint := slices.Concat(masked, leftOut), "", byHand
	switch {
	case len(leftOut) > 0 && record.UpdatesInPlace():
		columns, rows = leftOut, "its old rows, because the sync no longer writes that column"
		if changes := g.made.Plan.SchemaChanges; changes != nil && len(changes.StaleColumns) > 0 && g.made.Plan.HasAllRows {
			hint = remedy.Hint("sync once with %s, which drops the column. Or %s", remedy.Prune, byHand)
		}
	case len(columns) == 0:
		return nil
	case record.AppliesTopic():
		rows = "the rows that the topic no longer has"
		hint = remedy.Hint("if the topic still has all rows of the target, sync once with %s. Otherwise sync into a new target, or %s",
			remedy.TakeOver, byHand)
	case !record.Settings.Removes():
		rows = "the rows that the source has deleted, which --deletes " + record.Settings.Deletes + " leaves there"
		hint = remedy.Hint("%s. To delete those rows instead, sync once with %s", byHand, remedy.Deletes.To("apply"))
		if mark := record.Settings.MarkColumn(); mark != "" {
			hint = remedy.Hint("%s %s", hint, remedy.Column.To(mark+"=cast(null as timestamp)"))
		}
	default:
		return nil
	}
	text := fmt.Sprintf("the job now hides %s, but %s may keep clear values in %s", strings.Join(columns, ", "), plugins.TargetInfoOf(writer).Sync.Name, rows)
	isOpen := func(name string) bool { return !g.Spec.AcceptsColumn(question.ChangedMask, name) }
	if !record.Settings.TakeOver && slices.ContainsFunc(columns, isOpen) {
		return question.ChangedMask.AboutColumns(columns, rows).Mark(oldValuesError(text, hint))
	}
	g.made.Findings = append(g.made.Findings, plugins.Finding{Severity: plugins.Warn, Key: "transform", Text: text})
	return nil
}

func oldValuesError[H remedy.Text](text string, hint H) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonHiddenValues, Op: "transform",
		Err: errors.New(text)}).WithAdvice(remedy.AsAdvice(hint))
}

func hasColumn(columns []plugins.Column, name string) bool {
	return slices.ContainsFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
}

// storedColumns are the columns that a target has before the run; nil if they are unknown.
type storedColumns []plugins.Column

func (s storedColumns) mayHave(name string) bool { return s == nil || hasColumn(s, name) }

// findStoredColumns does not ask a keyed store, in which each row may have other fields.
func (g maskGuard) findStoredColumns(ctx context.Context, writer *abilities.Writer, record *tablesync.Planner) (storedColumns, error) {
	if record.HasIDs() {
		return nil, nil
	}
	columns, err := g.describeTarget(ctx, writer)
	if err != nil && plugins.ClassOf(err) != plugins.Transient {
		return nil, nil
	}
	return columns, err
}

// writtenName returns the column of the target that replaces a column of the source; "" if the job drops that.
func (g maskGuard) writtenName(source int) string {
	for i, c := range g.made.Plan.Target {
		if g.transforms.SourceOf(i) == source {
			return c.Name
		}
	}
	return ""
}

// prunes reports whether the run drops a column of the target that the job no longer writes.
func (g maskGuard) prunes(name string) bool {
	changes := g.made.Plan.SchemaChanges
	isIt := func(stale string) bool { return strings.EqualFold(stale, name) }
	return g.made.Plan.Prunes && changes != nil && len(changes.Steps) > 0 && !slices.ContainsFunc(changes.StaleColumns, isIt)
}

// guardHistory refuses a new mask in a history that has rows. It stores the columns of each history, also without a mask.
// They are named after its position, which outlasts a change of the command.
func guardHistory(ctx context.Context, o Options, made *Result) error {
	plan := made.Plan
	if plan.History == nil || o.Root == nil || o.Spec.Dialect != plugins.DialectNative {
		return nil
	}
	columns := plan.Source
	if columns == nil {
		columns = plan.Columns
	}
	g := maskGuard{Options: o, made: made, source: knowncolumns.NewSource(columns, o.Spec.Transforms)}
	mark := o.Window.Parts[o.Spec.TableName()].Next
	name := "history of " + mark.Source + " in " + mark.Target
	stored, err := o.Root.KnownColumns(ctx, o.Spec.Name, name)
	if err != nil || stored == g.source.List() {
		return err
	}
	if len(g.source.Concealed()) > 0 {
		if err := g.checkHistory(ctx, stored); err != nil {
			return err
		}
	}
	return o.Root.PutKnownColumns(ctx, o.Spec.Name, name, g.source.List())
}

// checkHistory takes the columns of the history's last run. They may be unknown if that run has hidden none.
func (g maskGuard) checkHistory(ctx context.Context, earlier knowncolumns.List) (err error) {
	writer, err := g.Spec.NewWriter(g.Registry, g.Run, g.made.Plan, g.Log)
	if err != nil {
		return err
	}
	defer job.Close("writer", writer, &err)
	if hasRows, err := g.historyHasRows(ctx, abilities.OfWriter(writer)); !hasRows {
		return err
	}
	_, ofJob, err := g.loadStored(ctx)
	if err != nil {
		return err
	}
	earlier = cmp.Or(earlier, ofJob)
	isKnown := earlier != ""
	if !isKnown {
		if earlier, isKnown, err = tablesync.FirstColumns(ctx, writer); err != nil {
			return err
		}
	}
	var shown []string
	for _, i := range g.source.Concealed() {
		if name := g.made.Plan.Source[i].Name; earlier.MayHaveShown(name) {
			shown = append(shown, name)
		}
	}
	if shown == nil {
		return nil
	}
	hint := remedy.Hint("begin a new history with the mask: give it another %s, and a new target. Then remove the old one", remedy.Name)
	names := strings.Join(shown, ", ")
	if isKnown {
		return oldValuesError("the job now hides "+names+", but the earlier rows of its history keep their clear values", hint)
	}
	g.made.Findings = append(g.made.Findings, plugins.Finding{Severity: plugins.Warn, Key: "transform",
		Text: "weft cannot tell whether the earlier runs of this history have hidden " + names}.WithAdvice(remedy.Hint("if not, %s", hint)))
	return nil
}

// historyHasRows is true for a history that goes on in a new partition.
func (g maskGuard) historyHasRows(ctx context.Context, writer *abilities.Writer) (bool, error) {
	info, isFirst := plugins.TargetInfoOf(writer), g.Window.Parts[g.Spec.TableName()].From == ""
	if info.FindRows == nil || info.Target.Partition != "" {
		return !isFirst, nil
	}
	found, err := info.FindRows(ctx)
	return found != "", err
}
