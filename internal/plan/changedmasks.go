package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseChangedMasks keeps an append, an upsert or an increment from mixing clear and masked values in one column. It only
// warns if the user has confirmed the column. If the old rows may be those of another job, the two may take turns for
// good, so the answer lasts.
func refuseChangedMasks(ctx context.Context, o Options, s withSplits) error {
	last := s.sync.ChangedMasks()
	if last == nil {
		return nil
	}
	changes, err := findMaskChanges(ctx, o, s, last)
	if err != nil {
		return err
	}
	var texts, columns []string
	var confirmations []plugins.Advice
	for _, c := range changes {
		if s.sync.MayShareSource() && o.Spec.AcceptsColumn(question.MixedMasks, c.column) {
			continue
		}
		isConfirmed := transform.Steps(o.Spec.Transforms).Renames(c.column) || o.Spec.AcceptsColumn(question.ChangedMask, c.column)
		if isConfirmed {
			s.addFindings([]plugins.Finding{{Severity: plugins.Warn, Key: "transform", Text: c.text}})
			continue
		}
		texts = append(texts, c.text)
		columns = append(columns, c.column)
		confirmations = append(confirmations, remedy.Hint("%s", renaming(o.Spec, c.column, c.column)))
	}
	if texts == nil {
		return nil
	}
	refusal := oldValuesError(strings.Join(texts, "; "),
		remedy.Hint("use the masks of the last run, or load a new target. If you have corrected the old rows, or they may stay as they are, run once with %s",
			remedy.Join(" ", confirmations...)))
	if s.sync.MayShareSource() {
		return question.MixedMasks.AboutColumns(columns, texts).Mark(refusal)
	}
	return question.ChangedMask.AboutColumns(columns, texts).Mark(refusal)
}

// maskChange is a column of the source that has got or lost its mask.
type maskChange struct{ column, text string }

func findMaskChanges(ctx context.Context, o Options, s withSplits, last transform.Masks) (changes []maskChange, err error) {
	stored, err := columnsOfOldRows(ctx, o, s)
	if err != nil || stored == nil {
		return nil, err
	}
	rowsStay, err := oldRowsStay(ctx, o, s)
	if err != nil {
		return nil, err
	}
	now := s.transforms.Masks()
	for i, written := range s.Plan.Target {
		name := s.nameInSource(written.Name)
		isKey := slices.Contains(s.upsertKey.columns, i)
		text := ""
		switch {
		case !hasColumn(stored, written.Name):
			continue
		case now.Hides(name) && last.Shows(name) && isUnusedInTarget(ctx, o, s.Plan, written.Name):
			continue
		case now.Hides(name) && last.Shows(name): // even an upsert of all rows misses those that the source has deleted
			text = fmt.Sprintf("the job now masks %s, but the old rows of the target may keep clear values", name)
		case last.Hides(name) && now.Shows(name) && (rowsStay || isKey):
			text = fmt.Sprintf("the last run has masked %s, and this one adds clear values", name)
		default:
			continue
		}
		if isKey {
			text += ", and a row may be there under both keys"
		}
		changes = append(changes, maskChange{name, text})
	}
	for _, m := range s.transforms.RenamedMasks() {
		if last.Shows(m.Original) && hasColumn(stored, m.Original) && !isUnusedInTarget(ctx, o, s.Plan, m.Original) {
			text := fmt.Sprintf("the job now masks %s as %s, but the old rows of the target may keep clear values in %[1]s", m.Original, m.Mask)
			changes = append(changes, maskChange{m.Original, text})
		}
	}
	return changes, nil
}

// columnsOfOldRows returns nil if the target has no rows, or if the account may not read it.
func columnsOfOldRows(ctx context.Context, o Options, s withSplits) (columns []plugins.Column, err error) {
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, s.Plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("writer", writer, &err)
	hasRows, err := s.sync.HasOldRows(ctx, writer)
	if hasRows {
		columns, err = maskGuard{Options: o}.describeTarget(ctx, abilities.OfWriter(writer))
	}
	if fault.IsDeniedOrMissing(err) {
		return nil, nil
	}
	return columns, err
}
