package loghistory

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// tablesAtOnce is the number of tables about which source or target are asked at the same time.
const tablesAtOnce = 4

// Capture spools the changes since the marks, and gives each table its plan.
func (h *History) Capture(ctx context.Context) (w *changelog.LogRange, _ error) {
	marks, err := h.begin(ctx)
	if err != nil {
		return nil, err
	}
	err = h.withLog(ctx, func(log cdc.Log) (err error) {
		if w, err = h.readLogRange(ctx, log, marks); err != nil {
			return err
		}
		classified, err := h.classifyDDL(ctx, log, w, marks)
		if err != nil {
			return err
		}
		err = parallel.Each(ctx, tablesAtOnce, h.tables, func(ctx context.Context, i int, t table) error {
			return h.planTable(ctx, t, w, marks[i], classified[i])
		})
		if err != nil {
			return err
		}
		w.Token, w.Stop = h.position.Token, h.stopOf(w)
		if slices.ContainsFunc(h.tables, func(t table) bool { return w.Parts[t.name].History.Copies }) {
			return log.AwaitVisible(ctx, w.End)
		}
		return nil
	})
	if err != nil {
		_ = h.o.Spec.Spool.Remove(ctx) // otherwise it goes with the run folder
		return nil, err
	}
	return w, nil
}

func (h *History) readLogRange(ctx context.Context, log cdc.Log, marks []changelog.Mark) (*changelog.LogRange, error) {
	startOfNew, err := h.startOfNew(ctx, log)
	if err != nil {
		return nil, err
	}
	starts := make([]changelog.Start, len(h.tables))
	for i, t := range h.tables {
		starts[i] = changelog.Start{Name: t.name, Shards: []cdc.Table{t.source}, From: cmp.Or(marks[i].At, startOfNew), Seen: marks[i].Seen}
		if recaller, ok := log.(changelog.Recaller); ok && marks[i].At != "" {
			recaller.Recall(t.source, marks[i])
		}
	}
	w, err := changelog.Capture(ctx, &steadyLog{Log: log}, h.o.Spec.Spool, starts)
	if err != nil {
		return nil, err
	}
	return w, h.refuseLostLog(w)
}

// classifyDDL says for each table what its schema changes have done to its rows.
func (h *History) classifyDDL(ctx context.Context, log cdc.Log, w *changelog.LogRange, marks []changelog.Mark) (_ []changelog.DDLClassification, err error) {
	classified := make([]changelog.DDLClassification, len(h.tables))
	classifier, ok := log.(changelog.DDLClassifier)
	if !ok {
		return classified, nil
	}
	for i, t := range h.tables {
		if classified[i], err = classifier.ClassifyDDL(ctx, t.source, w.Parts[t.name], marks[i]); err != nil {
			return nil, err
		}
	}
	return classified, nil
}

// begin returns the mark of each table. Afterwards no earlier run can be resumed.
func (h *History) begin(ctx context.Context) ([]changelog.Mark, error) {
	if err := h.load(ctx); err != nil {
		return nil, err
	}
	unsettled := maps.Clone(h.position.Marks)
	abandoned, err := h.recoverUnfinishedRun(ctx)
	if err != nil {
		return nil, err
	}
	marks, mismatches := make([]changelog.Mark, len(h.tables)), make([]mismatch, len(h.tables))
	err = parallel.Each(ctx, tablesAtOnce, h.tables, func(ctx context.Context, i int, t table) error {
		return t.spec.WithWriter(h.o.Registry, h.o.Run, h.o.Log, func(writer plugins.Writer) (err error) {
			if marks[i], err = h.markOf(ctx, t, writer); err != nil {
				return err
			}
			mismatches[i], err = h.compareWithTarget(ctx, t, writer, marks[i], marks[i].At != unsettled[t.name].At)
			marks[i].Gap = cmp.Or(marks[i].Gap, mismatches[i].gap)
			return err
		})
	})
	if err == nil && (len(h.position.Marks) == 0 || len(abandoned) > 0) {
		err = h.refuseGaps(func(i int) string { return marks[i].Gap })
	}
	if err == nil {
		err = h.keepMismatches(marks, mismatches)
	}
	if err = cmp.Or(err, h.nameConsumer(ctx)); err != nil {
		return nil, err
	}
	if err := h.giveUp(ctx, abandoned); err != nil {
		return nil, err
	}
	h.position.Token, h.position.Run, h.position.Begun = rand.Text(), "", h.o.Run
	if err := h.store(ctx); err != nil {
		return nil, err
	}
	h.hasBegun = true
	return marks, h.acceptRestored(ctx, mismatches)
}

// markOf returns the mark of a table, and checks that the target fits it.
func (h *History) markOf(ctx context.Context, t table, writer plugins.Writer) (changelog.Mark, error) {
	mark, isKnown := h.position.Marks[t.name]
	info := plugins.TargetInfoOf(writer)
	target, err := targetOf(ctx, writer)
	rename := remedy.Hint("another history needs another job name: %s", remedy.Name)
	switch {
	case err != nil:
		return mark, err
	case ledger.RemovesRecentRows(info.Removal) || t.spec.OnlySyncs():
		return mark, refusal(plugins.ReasonConfig, "let the writer append", "%s of the writer would remove the changes of earlier runs", cmp.Or(info.Removal.Key, "writeMode"))
	case isKnown && mark.Source != t.sourceName:
		return mark, refusal(plugins.ReasonPosition, rename, "job %s has the history of %s, not that of %s", h.o.Spec.Name, mark.Source, t.sourceName)
	case isKnown && mark.Target != target && t.settings.HistoryName == "":
		return mark, refusal(plugins.ReasonPosition, remedy.Hint("%s. With %s, this one continues in the new target",
			rename, remedy.Reader("historyName", "default")),
			"job %s has written the history of %s to %s, not to %s", h.o.Spec.Name, t.sourceName, mark.Target, target)
	}
	if mark.IsFilled && t.settings.HistoryName == "" && info.FindRows != nil {
		if isWiped, err := info.IsWiped(ctx); err != nil {
			return mark, err
		} else if isWiped {
			mark.Gap = cmp.Or(mark.Gap, target+" has lost the rows of earlier runs")
		}
	}
	mark.Source, mark.Target = t.sourceName, target
	if t.settings.History == changelog.Mergeable {
		if mark.Dataset, err = h.announce(ctx, t, writer, mark.Dataset); err != nil {
			return mark, err
		}
	}
	mark.IsStaged = info.Delivery.MovesFiles
	// The tables of a binlogreader share their target. And a gap would cost a job that takes over from FlinkX its first changes.
	isOld := h.o.Spec.Binlog != nil
	if isKnown || info.FindRows == nil || isOld && (h.position.Token != "" || t.settings.PassesGaps()) {
		return mark, nil
	}
	filled, err := info.FindRows(ctx)
	if filled == "" {
		return mark, err
	}
	mark.Gap = fmt.Sprintf("%s is not empty, but neither its ledger nor this state folder has a position for it under the job name %s", filled, h.o.Spec.Name)
	if isOld {
		return mark, refusal(plugins.ReasonPosition, oldStartHint, "the job could lose changes, or write them twice: %s", mark.Gap)
	}
	return mark, err
}

var oldStartHint = remedy.Hint(`nothing was written; use the state folder of the earlier runs if you have it. Otherwise set "start" to the first change ` +
	`that the target lacks, and run the job once with "onGap": "skip" in its reader. Without "start" it then begins now`)

// planTable completes the part of a table.
func (h *History) planTable(ctx context.Context, t table, w *changelog.LogRange, mark changelog.Mark, found changelog.DDLClassification) (err error) {
	part, isNew := w.Parts[t.name], mark.At == ""
	isMergeable := t.settings.History == changelog.Mergeable
	if isMergeable && !isNew && mark.Linked == 0 && mark.Gap == "" {
		mark.Gap = "its earlier runs were not mergeable"
		if !t.settings.PassesGaps() {
			return refusal(plugins.ReasonPosition, remedy.Hint("nothing was written; %s", h.gapHint()), "the history would have a gap: %s: %s", t.sourceName, mark.Gap)
		}
	}
	way, action := decideWay(t, part, mark, found)
	gap := action.Why.Text
	// The clock keeps _seq growing after the position was lost.
	plan := &changelog.HistoryPlan{Began: w.Ended, Seq: max(h.position.NextSeq, w.Ended.UnixMicro())}
	part.History, part.Gap = plan, gap
	part.Next = &changelog.Mark{At: w.End, Seen: w.End, State: part.TableState, Notes: found.Notes, Source: mark.Source, Target: mark.Target,
		Dataset: mark.Dataset, AsOf: w.Ended.UTC(), IsStaged: mark.IsStaged, IsFilled: mark.IsFilled && gap == ""}
	if action.Do == decide.Apply || action.AppliesChanges {
		plan.Extent, plan.Copies = part.Extent, isNew && (isMergeable || t.settings.History == changelog.StartWithCopy)
	}
	if gap != "" && found.FollowsGap != nil {
		if plan.Extent, err = h.o.Spec.Spool.Before(ctx, plan.Extent, found.FollowsGap); err != nil {
			return err
		}
	}
	stops := action.Do == decide.Stop
	if stops {
		part.Next.Gap = gap
	}
	if stops && isNew && mark.Gap != "" { // the table can still begin once its target is empty
		part.Next.At = ""
	}
	if plan.Changes > 0 || !stops && (isNew || gap != "") {
		if action, err = h.examine(ctx, t, part, way, action); err != nil {
			return fmt.Errorf("%s: %w", t.sourceName, err)
		}
		part.Gap = action.Why.Text
	}
	if stops && isMergeable && len(plan.Key) == 0 { // the run can have no link
		plan.Extent = changelog.Extent{}
	}
	if plan.Changes == 0 && (stops || !isNew && part.Gap == "") {
		part.IsIdle, part.Next.Linked = h.o.Spec.HasTables(), mark.Linked
		return nil
	}
	if action.Do == decide.Compare {
		plan.Copies, plan.Truncates = true, true
		plan.EarlierSeq, plan.Seq = plan.Seq, plan.Seq+2*(w.Changes+1)
	}
	if plan.Copies {
		part.Next.Seen = ""
	}
	part.Next.MayOverlap = plan.Copies && len(plan.Key) == 0
	if isMergeable {
		return planLink(t, part, mark)
	}
	return nil
}

// examine finds the key of a table, and returns the action that holds after a look at its changes. These end before the
// first transaction with an image that lacks a value. A table that would only stop there is not searched for one: its run
// fails when it meets that image.
func (h *History) examine(ctx context.Context, t table, part *changelog.Part, way decide.Table, action decide.Action) (decide.Action, error) {
	plan := &job.Plan{History: part.History}
	err := h.withReader(t, plan, func(reader *history.Reader) (err error) {
		plan.Columns, err = reader.Describe(ctx)
		return err
	})
	if err != nil {
		return action, err
	}
	_, ifIncomplete := decide.Decide(way, incompleteImage(cdc.ErrIncomplete))
	err = h.withReader(t, plan, func(reader *history.Reader) (err error) {
		part.History.Key, err = reader.FindKey(ctx, part.Identity)
		if err != nil || action.Do == decide.Apply && ifIncomplete.Do == decide.Stop {
			return err
		}
		part.History.Changes, err = reader.CheckImages(ctx)
		if errors.Is(err, cdc.ErrIncomplete) {
			_, action = decide.Decide(way, incompleteImage(err))
			return nil
		}
		return err
	})
	return action, err
}
