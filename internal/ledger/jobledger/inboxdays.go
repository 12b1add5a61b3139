package jobledger

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A file of an inbox belongs to the part that has got it first, such as one day. A run reads it again only into that part:
//
//	the target has undone its load          the next run of that part reads it
//	the run replaces its part               it reads all files of that part, and is refused if one has left the inbox
//	its part has been emptied or dropped    the next run of that part is refused, until the setting loadedFiles decides
//
// New files belong to the newest day. An old day leaves them in the inbox, as an incremental load leaves the new rows.

// announceDay makes a later day the newest one before its run can fail, or find no file. The repair of an earlier day must not
// take the files that wait for it.
func (t *Target) announceDay(ctx context.Context) error {
	if t.Root.FS == nil || job.DatesIn(t.Part) == "" && t.Spec.Start.OrderingDate().IsZero() {
		return nil
	}
	list := t.Ledger().LoadedFiles()
	if isFirst, err := list.IsEmpty(ctx); isFirst || err != nil { // the target may not exist
		return err
	}
	if err := t.noteNewestDay(ctx, list, false); err != nil {
		return err
	}
	return list.Save(ctx)
}

// noteNewestDay moves the newest day forward to that of this run. If the names of the parts have no order, the run must have
// taken new files. With --allow-older such a run also moves it back, as after a mistyped date.
func (t *Target) noteNewestDay(ctx context.Context, list ledger.LoadedFiles, hasTakenFiles bool) error {
	reads := t.jobDigests().Reads
	newest, err := list.NewestDayOf(ctx, reads)
	if err != nil {
		return err
	}
	if order, haveDates := compareDays(t.Part, newest.Part); haveDates && order > 0 || hasTakenFiles && (!haveDates || t.Spec.Permits(question.OlderLoad)) {
		newest.Part = t.Part
	}
	if date := t.Spec.Start.OrderingDate(); date.After(newest.LogicalDate) {
		newest.LogicalDate = date
	}
	return list.SetNewestDay(ctx, reads, newest)
}

// takeFiles removes the files from a list whose arrivals match, and returns them.
func (c *fileChoice) takeFiles(ctx context.Context, from *[]ledger.File, matches func(ledger.Arrival) bool) (taken []ledger.File, _ error) {
	var left []ledger.File
	for _, f := range *from {
		arrival, err := c.list.ArrivalOf(ctx, f.PathKey())
		switch {
		case err != nil:
			return nil, err
		case matches(arrival):
			taken = append(taken, f)
		default:
			left = append(left, f)
		}
	}
	*from = left
	return taken, nil
}

// isOwn reports whether a file belongs to the part of this run. A run without a part has all files.
func (c *fileChoice) isOwn(a ledger.Arrival) bool {
	return c.Part == "" || a.IsKnown() && a.Part == c.Part
}

// readAgain lets the run read files that have no rows in the target. They stay unloaded if the run fails.
func (c *fileChoice) readAgain(ctx context.Context, files []ledger.File) error {
	c.again = append(c.again, files...)
	return eachFile(ctx, files, c.list.Forget)
}

// findRolledBack looks for the files of loads that the target has undone.
func (c *fileChoice) findRolledBack(ctx context.Context) error {
	if c.Spec.Setting.LoadedFiles == job.SkipLoadedFiles {
		return nil
	}
	lost, err := c.RolledBack(ctx, c.head.Loads)
	if err != nil {
		return err
	}
	for _, load := range lost {
		files, err := c.takeFiles(ctx, &c.loaded, func(a ledger.Arrival) bool { return a.Run == load.Run && a.Planned.Equal(load.Planned) })
		if err != nil {
			return err
		}
		// A lost replacement has left the rows of the files that the part had before.
		if load.Part == c.Part && load.Mode != ledger.Replace && !c.plan.ReplacesPart {
			if err := c.readAgain(ctx, files); err != nil {
				return err
			}
			continue
		}
		c.loaded = append(c.loaded, files...)
		if load.Part != c.Part || !c.plan.ReplacesPart {
			c.warnOfMissing(load.Part, files)
		}
	}
	return nil
}

// findForgotten looks for files that a failed run was to read again. No other part may take them for new.
func (c *fileChoice) findForgotten(ctx context.Context) error {
	if c.Part == "" {
		return nil
	}
	own, err := c.takeFiles(ctx, &c.unknown, c.isOwn)
	if err != nil {
		return err
	}
	c.again = append(c.again, own...)
	var part string
	others, err := c.takeFiles(ctx, &c.unknown, func(a ledger.Arrival) bool {
		part = cmp.Or(part, a.Part)
		return a.Part != ""
	})
	if c.Spec.Setting.LoadedFiles == job.SkipLoadedFiles {
		c.loaded = append(c.loaded, others...)
		return cmp.Or(err, eachFile(ctx, others, c.list.Add))
	}
	c.warnOfMissing(part, others)
	return err
}

func (c *fileChoice) warnOfMissing(part string, files []ledger.File) {
	if len(files) > 0 {
		c.warn(remedy.Hint("repeat the run of that partition. If the rows are not needed, add %s", skipFiles),
			"the partition %s has lost the rows of %s", part, namesOf(files))
	}
}

func (c *fileChoice) warn(hint plugins.Advice, format string, args ...any) {
	found := plugins.Finding{Severity: plugins.Warn, Key: "newFiles", Text: fmt.Sprintf(format, args...)}
	c.warnings = append(c.warnings, found.WithAdvice(hint))
}

// findReplaced takes all files of a part that the run replaces, also those that have changed.
func (c *fileChoice) findReplaced(ctx context.Context) error {
	if !c.plan.ReplacesPart {
		return nil
	}
	for _, from := range []*[]ledger.File{&c.loaded, &c.changed} {
		own, err := c.takeFiles(ctx, from, c.isOwn)
		if err != nil {
			return err
		}
		c.again = append(c.again, own...)
	}
	hasFiles := len(c.again)+len(c.unknown)+len(c.doubtful()) > 0
	if hasFiles && c.Spec.Setting.LoadedFiles == job.ReloadLoadedFiles {
		return nil
	}
	gone, err := c.countGone(ctx)
	hasPassed := func(l ledger.Load) bool { // an earlier try may have left its own rows
		return l.TakesNewFiles && l.Mode == ledger.Replace && l.HasBegunCommit && l.Part == c.Part
	}
	hasOtherRows := hasFiles && (c.note.Since == 0 || c.note.HasOlderFiles) && !slices.ContainsFunc(c.head.Loads, hasPassed)
	if err != nil || gone == 0 && !hasOtherRows {
		return err
	}
	if isEmpty, err := c.IsEmpty(ctx); isEmpty || err != nil {
		c.warnOfGone(gone)
		return err
	}
	hint := remedy.Hint("%s; %s adds only the new files. To replace the rows all the same, add %s once", remedy.NothingChanged, remedy.Append, reloadFiles)
	if !hasFiles {
		hint = remedy.Hint("%s; put the files back. If the partition shall be empty, delete its rows", remedy.NothingChanged)
	}
	if hasOtherRows {
		return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonForeignRows, hint,
			"the partition has rows, and the list of loaded files does not say which files they came from"))
	}
	return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonGone, hint,
		"the source no longer has %d of the files of this partition, so the run would lose their rows", gone))
}

// countGone counts the files of the own part that the run cannot read again. It follows the choice of c.again.
func (c *fileChoice) countGone(ctx context.Context) (gone int, _ error) {
	if c.note.Since == 0 {
		return 0, nil
	}
	arrivals, err := c.list.Arrivals(ctx)
	for _, f := range slices.Concat(c.again, c.changed) {
		delete(arrivals, f.PathKey())
	}
	for _, a := range arrivals {
		if c.isOwn(a) && a.Number >= c.note.Since {
			gone++
		}
	}
	return gone, err
}

func (c *fileChoice) warnOfGone(gone int) {
	if gone > 0 && c.Part != "" {
		c.warn(remedy.Hint("if their rows are needed, copy those files into the partition with %s", remedy.Append),
			"the source no longer has %d of the files that this partition had", gone)
	}
}

// findEmptied applies the setting loadedFiles if the own part has lost all rows that its files had given it.
func (c *fileChoice) findEmptied(ctx context.Context) error {
	policy := c.Spec.Setting.LoadedFiles
	switch c.Spec.AnswerTo(question.EmptiedTarget) { // the setting would also decide about changed files
	case question.Drained, question.Continue:
		policy = job.SkipLoadedFiles
	case question.Reload:
		policy = job.ReloadLoadedFiles
	}
	isReloaded := policy == job.ReloadLoadedFiles && !c.plan.ReplacesPart
	if !c.note.HasRows || len(c.loaded) == 0 && !isReloaded || policy == job.SkipLoadedFiles {
		return nil
	}
	if isEmpty, err := c.IsEmpty(ctx); !isEmpty || err != nil {
		return err
	}
	own, err := c.takeFiles(ctx, &c.loaded, c.isOwn)
	if err != nil {
		return err
	}
	if c.note.HasOlderFiles {
		older, err := c.takeOlderFiles(ctx)
		if err != nil {
			return err
		}
		own = append(own, older...)
	}
	if len(own) == 0 && !isReloaded {
		return nil
	}
	if policy != job.ReloadLoadedFiles {
		refusal := job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonGone,
			remedy.Hint("%s; add %s once to load the files again. If their rows were moved elsewhere on purpose, add %s", remedy.NothingChanged, reloadFiles, skipFiles),
			"the target has been emptied or dropped since it got the rows of %s", namesOf(own)))
		return question.EmptiedTarget.About("").Counting(int64(len(own)), 0).Mark(refusal)
	}
	if err := c.readAgain(ctx, own); err != nil {
		return err
	}
	gone, err := c.countGone(ctx)
	c.warnOfGone(gone)
	return err
}

// takeOlderFiles takes the loaded files without an arrival. It fails if some of them may be in another part.
func (c *fileChoice) takeOlderFiles(ctx context.Context) ([]ledger.File, error) {
	older, err := c.takeFiles(ctx, &c.loaded, func(a ledger.Arrival) bool { return !a.IsKnown() })
	isOtherPart := func(l ledger.Load) bool { return l.TakesNewFiles && l.Part != c.Part }
	mayHaveOtherParts := slices.ContainsFunc(c.head.Loads, isOtherPart) || c.head.Archived > 0 && job.DatesIn(c.Part) != ""
	if len(older) == 0 || !mayHaveOtherParts || err != nil {
		return older, err
	}
	return nil, job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonGone,
		remedy.Hint("%s; copy the files of this partition into it without --new-files. If their rows were moved elsewhere on purpose, add %s",
			remedy.NothingChanged, skipFiles),
		"the partition has been emptied or dropped, and an earlier weft has not recorded which of the loaded files belong to it"))
}

// leaveToNewestDay takes the new and the doubtful files from an old day. A day is old if a later logical date has run.
// Without such a date it is old if it is loaded again after the run of a later part.
func (c *fileChoice) leaveToNewestDay(context.Context) error {
	var why string
	switch date := c.Spec.Start.OrderingDate(); {
	case c.Spec.Permits(question.OlderLoad):
		return nil
	case !date.IsZero() && c.newest.LogicalDate.After(date):
		why = fmt.Sprintf("a run with the logical date %s has read this source, and this run has the older date %s",
			c.newest.LogicalDate.Format(time.RFC3339), date.Format(time.RFC3339))
	case date.IsZero() && c.isBehindNewestPart():
		why = fmt.Sprintf("the run loads its partition again, and %s has been loaded since", c.newest.Part)
	default:
		return nil
	}
	if left := slices.Concat(c.unknown, c.doubtful()); len(left) > 0 {
		c.warn(remedy.Hint("the next day gets them. %s gives them to this one", remedy.AllowOlder), "%s, so it does not read %s", why, namesOf(left))
	}
	c.plan.IsOldDay = true
	c.unknown = nil
	c.endDoubts()
	return nil
}

// isBehindNewestPart reports whether the run loads a part again that another one has followed.
func (c *fileChoice) isBehindNewestPart() bool {
	if order, haveDates := compareDays(c.Part, c.newest.Part); haveDates {
		return order < 0 && (c.plan.ReplacesPart || len(c.again) > 0)
	}
	return len(c.again) > 0 && c.newest.Part != "" && c.newest.Part != c.Part
}

// compareDays compares the dates in the names of two parts, if that is all in which they differ.
func compareDays(a, b string) (order int, haveDates bool) {
	left, right := job.DatesIn(a), job.DatesIn(b)
	return cmp.Compare(left, right), left != "" && len(left) == len(right) && job.WithoutDates(a) == job.WithoutDates(b)
}

// refuseChangedDay refuses a changed file whose rows are in another part. Only the user knows which day its new rows belong to.
func (c *fileChoice) refuseChangedDay(ctx context.Context, isOwnReplaceable bool) error {
	for _, f := range c.changed {
		arrival, err := c.list.ArrivalOf(ctx, f.PathKey())
		if err != nil {
			return err
		}
		if arrival.Part == "" || !c.NamesPart() || isOwnReplaceable && c.isOwn(arrival) {
			continue
		}
		return job.NeedsPerson.Mark(fault.Fatal(plugins.ReasonChanged,
			remedy.Hint("%s; if the file corrects that partition, run the job for it with %s. If the target has the right rows, add %s once. "+
				"If the file now has only new rows, add %s once", remedy.NothingChanged, remedy.Replace, skipFiles, reloadFiles),
			"a file has another size or time than when it was loaded into the partition %s: %s", arrival.Part, f.Path))
	}
	return nil
}

// forgetDay lets a changed file count as new. Another part that has its old rows still knows that it cannot read them again.
func (c *fileChoice) forgetDay(ctx context.Context, f ledger.File) error {
	arrival, err := c.list.ArrivalOf(ctx, f.PathKey())
	if err == nil && arrival.IsKnown() && !c.isOwn(arrival) {
		err = c.list.SetArrival(ctx, ledger.Digest(f.PathKey(), fmt.Sprint(arrival.Number)), arrival)
	}
	if err == nil {
		err = c.markShared(ctx, f)
	}
	return cmp.Or(err, c.list.Forget(ctx, f), c.list.SetArrival(ctx, f.PathKey(), ledger.Arrival{}))
}
