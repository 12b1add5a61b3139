package tablesync

import (
	"context"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// A target that was synced by a column, and never compared, has kept the deleted rows. Its owner may rely on that. So a table
// for which this is unknown is asked once before a comparison deletes its first row. Both answers last.

// The values of record.Archive. It is empty if no sync by a column has stored one.
const (
	maybeArchive = "maybe"
	noArchive    = "no"
)

// ProtectArchive is for a sync by a column. It notes in the plan whether the target may be such an archive.
func (p *Planner) ProtectArchive() { p.plan.MayBeArchive = p.mayBeArchive() }

// mayBeArchive is false if the job says what becomes of deleted rows, or how often to compare.
func (p *Planner) mayBeArchive() bool {
	last := p.record.record
	isUnknown := last.Archive == "" && last.Position != nil && last.Position.Log.At == ""
	isDecided := p.Settings.Deletes != "" || p.Settings.CompareEvery != "" && p.Settings.CompareEvery != audit.Never
	return (isUnknown || last.Archive == maybeArchive) && !isDecided && !p.plan.Table.IsNew && p.Key() != nil
}

// noteArchive lets the record say whether the target may be an archive, because a later run may take its position away.
func (r *Run) noteArchive(now *record) {
	if r.plan.MayBeArchive {
		now.Archive = maybeArchive
	} else if next := r.plan.Next; next != nil && next.Newest != nil && r.reads == plugins.ReadsAllRows {
		now.Archive = noArchive
	}
}

// MayCompare reports whether a comparison may follow that is only due by its time. A target whose comparison replaces all rows
// cannot keep some, so its answer is needed now. findAnswer returns nil if there is none.
func (p *Planner) MayCompare(findAnswer func(question.Question) (*question.Choice, error)) (bool, error) {
	if !p.mayBeArchive() || p.info().ChangesRows() {
		return true, nil
	}
	choice, err := findAnswer(question.ArchivedRows.About(""))
	if choice == nil && err == nil {
		err = p.askAboutArchive(0, remedy.Hint("%s. %s keeps them", deleteHint, remedy.CompareEvery.To(audit.Never)))
	}
	return err == nil && choice.Answer == question.Delete, err
}

var deleteHint = remedy.Hint("no row is deleted. To give up the rows that the source lacks, sync once with %s", remedy.Deletes.To(rowsync.Apply))

// askAboutArchive returns the question. deleted is 0 if the number of rows is unknown.
func (t Target) askAboutArchive(deleted int64, hint plugins.Advice) error {
	refusal := fault.Fatal(plugins.ReasonMassDelete, hint,
		"the sync would delete the rows of %s that the source lacks, and the syncs of an earlier weft have kept such rows", t.info().Name)
	return question.ArchivedRows.About("").Counting(deleted, 0).Mark(refusal)
}

// archiveAnswer returns the answer for a target that may be an archive; "" if nobody has given one. For any other target, and
// for a run that deletes nothing anyway, it returns question.Delete.
func (r *Run) archiveAnswer(ctx context.Context) (string, error) {
	if !r.plan.MayBeArchive || r.reads != plugins.ReadsAllRows {
		return question.Delete, nil
	}
	if r.o.FindAnswer == nil {
		return "", nil
	}
	choice, err := r.o.FindAnswer(ctx, question.ArchivedRows.About(""))
	if choice == nil {
		return "", err
	}
	return choice.Answer, nil
}

// checkArchive refuses the deletes of a comparison in a target that is an archive, or may be one.
func (r *Run) checkArchive(ctx context.Context, c plugins.Changes) error {
	if c.Deleted == 0 {
		return nil
	}
	answer, err := r.archiveAnswer(ctx)
	if err != nil || answer == question.Delete {
		return err
	}
	deleted, hint := int64(0), deleteHint
	if r.info().ChangesRows() { // otherwise all old rows count as deleted
		deleted, hint = c.Deleted, remedy.Hint("%s. %s keeps them", hint, remedy.Deletes.To(rowsync.Keep))
	}
	if answer == "" {
		return r.askAboutArchive(deleted, hint)
	}
	return fault.Fatal(plugins.ReasonMassDelete, hint, "%s is an archive, and this sync would replace all its rows", r.info().Name)
}
