package jobledger

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/checksum"
	"github.com/weft-hadoop/weft/internal/support/question"
	"github.com/weft-hadoop/weft/plugins"
)

// Twins are files with the same content. Two shops or two days can send the same rows. So a twin is the loaded file itself
// only if no date in their paths differs, and if the loaded file is gone or has the same name.

// maxOldFiles limits the files without a record whose content a run reads. The newest ones are the likeliest to be renamed.
const maxOldFiles = 1000

// readOldFiles gives records to the loaded files that have none. It does so once for each inbox.
func (c *fileChoice) readOldFiles(ctx context.Context) error {
	reads := c.jobDigests().Reads
	if knows, err := c.list.KnowsOldFiles(ctx, reads); knows || err != nil {
		return err
	}
	newest := slices.SortedFunc(slices.Values(c.loaded), func(a, b ledger.File) int { return cmp.Compare(b.ModTime, a.ModTime) })
	var old []ledger.File
	for _, f := range newest[:min(len(newest), maxOldFiles)] {
		r, err := c.list.RecordOf(ctx, f.Path)
		if err != nil {
			return err
		}
		if r.Path == "" {
			old = append(old, f)
		}
	}
	if len(old) == 0 && len(newest) < maxOldFiles { // the next run can look again at little cost
		return nil
	}
	if err := c.inbox.readContents(ctx, old); err != nil {
		return err
	}
	return cmp.Or(c.list.SetKnowsOldFiles(ctx, reads), eachFile(ctx, old, func(ctx context.Context, f ledger.File) error {
		return c.list.SetRecord(ctx, ledger.FileRecord{File: f, Content: c.inbox.contents[f]})
	}))
}

// skipTwins lets the touched, renamed and compressed files count as loaded.
func (c *fileChoice) skipTwins(ctx context.Context) error {
	others := slices.Concat(c.unknown, c.moved)
	for _, f := range others {
		r, err := c.list.RecordOf(ctx, f.Path)
		if err != nil {
			return err
		}
		if r.IsCopy && r.File == f {
			c.inbox.contents[f] = r.Content
		}
	}
	if err := c.inbox.readContents(ctx, slices.Concat(others, c.changed)); err != nil {
		return err
	}
	// An answer is about the files of its question. But the setting also loads a file again whose sender has only touched it.
	if c.Spec.Setting.LoadedFiles != job.ReloadLoadedFiles || c.Spec.AnswerTo(question.ChangedFiles) != "" {
		if err := c.takeOut(ctx, &c.changed, c.skipTouched); err != nil {
			return err
		}
	}
	err := cmp.Or(c.takeOut(ctx, &c.moved, c.skipMoved), c.takeOut(ctx, &c.unknown, c.skipUnknown), c.takeOut(ctx, &c.unknown, c.takeRepacked))
	slices.SortFunc(c.changed, func(a, b ledger.File) int { return cmp.Compare(a.Path, b.Path) }) // each run asks the same question
	return err
}

// takeOut removes the files from a list for which take returns true.
func (c *fileChoice) takeOut(ctx context.Context, from *[]ledger.File, take func(context.Context, ledger.File) (bool, error)) error {
	var left []ledger.File
	for _, f := range *from {
		isTaken, err := take(ctx, f)
		if err != nil {
			return err
		}
		if !isTaken {
			left = append(left, f)
		}
	}
	*from = left
	return nil
}

func (c *fileChoice) skipTouched(ctx context.Context, f ledger.File) (bool, error) {
	r, err := c.list.LoadedRecordOf(ctx, f.Path)
	if err != nil {
		return false, err
	}
	if isSame, err := c.inbox.hasContent(ctx, f, r.Content); !isSame || err != nil {
		return false, err
	}
	r.File = f
	c.loaded = append(c.loaded, f)
	c.skipped = append(c.skipped, job.NamedFile{Path: f.Path, Twin: f.Path})
	return true, cmp.Or(c.list.Add(ctx, f), c.list.SetRecord(ctx, r))
}

// skipMoved leaves a file in doubt unless its content proves that it has moved.
func (c *fileChoice) skipMoved(ctx context.Context, f ledger.File) (bool, error) {
	twin, err := c.findTwin(ctx, f)
	if err != nil || !twin.isSameFile || !twin.isProven {
		return false, err
	}
	return true, c.skipAs(ctx, f, twin)
}

func (c *fileChoice) skipUnknown(ctx context.Context, f ledger.File) (bool, error) {
	own, err := c.list.RecordOf(ctx, f.Path)
	if err != nil || own.Path != "" && !own.IsCopy { // an earlier run was to load the file again
		return false, err
	}
	twin, err := c.findTwin(ctx, f)
	switch {
	case err != nil:
		return false, err
	case twin.isSameFile && twin.isProven:
		return true, c.skipAs(ctx, f, twin)
	case own.AwaitsTwin && own.File == f && twin.isProven:
		own.AwaitsTwin = false
		c.copies++
		return true, c.list.SetRecord(ctx, own)
	case own.IsCopy && own.File == f && !own.AwaitsTwin: // a person has said so, or the file beside it has changed since
		c.copies++
		return true, nil
	case twin.isSameFile:
		c.resembling = append(c.resembling, f)
		return true, nil
	case twin.isProven:
		c.twins[f] = twin.Path
	}
	return false, nil
}

// twinFile is a loaded file that seems to have the content of a listed one. It is zero if there is none.
type twinFile struct {
	ledger.FileRecord
	// isProven is false if weft does not know the whole content of the loaded file.
	isProven bool
	// isSameFile says that the listed file is the loaded one under another path.
	isSameFile, isGone bool
}

// findTwin prefers a twin that is the same file.
func (c *fileChoice) findTwin(ctx context.Context, f ledger.File) (best twinFile, _ error) {
	if c.inbox.contents[f].Head == "" {
		return best, nil
	}
	alike, err := c.list.FindAlike(ctx, c.inbox.contents[f])
	if err != nil {
		return best, err
	}
	for _, r := range alike {
		twin := twinFile{FileRecord: r}
		if twin.isProven, err = c.inbox.hasContent(ctx, f, r.Content); err != nil {
			return best, err
		}
		isPlain := filesource.PlainName(f.Path) == f.Path && filesource.PlainName(r.Path) == r.Path
		if !twin.isProven && (r.IsWhole || isPlain && r.Size != f.Size) {
			continue
		}
		if twin.isSameFile, twin.isGone, err = c.isSameFile(ctx, r.File, f); twin.isSameFile || err != nil {
			return twin, err
		}
		if !best.isProven || twin.isProven && mayBeOneDelivery(r.Path, f.Path) {
			best = twin
		}
	}
	// The file may have been loaded before it was compressed, and have no record.
	plain := ledger.File{Path: filesource.PlainName(f.Path)}
	if isLoaded, _, err := c.list.Find(ctx, plain); !isLoaded || err != nil {
		return best, err
	}
	r, err := c.list.RecordOf(ctx, plain.Path)
	best.isSameFile = r.Head == ""
	best.isProven = best.isProven && !best.isSameFile
	return best, err
}

// isSameFile applies the rule for twins.
func (c *fileChoice) isSameFile(ctx context.Context, loaded, f ledger.File) (isSame, isGone bool, err error) {
	haveSameDates, keepsDates := compareDates(loaded.Path, f.Path)
	isRenamed := loaded.Size == f.Size && loaded.ModTime == f.ModTime // its new name may have the date of the renaming too
	if filesource.PlainName(f.Path) != f.Path || filesource.PlainName(loaded.Path) != loaded.Path {
		isRenamed = isRenamed || path.Ext(f.Path) != path.Ext(loaded.Path) && keepsTime(loaded, f)
	}
	if !haveSameDates && !(keepsDates && isRenamed) {
		return false, false, nil
	}
	// A file that the listing lacks may belong to another job. The login of this job must not reach another server.
	if !c.isListed[loaded.PathKey()] && serverOf(loaded.Path) == serverOf(f.Path) {
		isGone, err = c.inbox.IsMissing(ctx, loaded.Path)
		if err != nil && plugins.ClassOf(err) == plugins.Transient {
			return false, false, err
		}
	}
	return isGone || haveSameName(loaded.Path, f.Path), isGone, nil
}

// keepsTime reports whether a file has the time of a loaded one. Some programs that compress cut off the fraction of the second.
func keepsTime(loaded, f ledger.File) bool {
	return f.ModTime == loaded.ModTime || f.ModTime == loaded.ModTime-loaded.ModTime%1000
}

// haveSameName is true for a.csv, a.csv.gz and a.zip in one folder.
func haveSameName(a, b string) bool {
	plainA, plainB := filesource.PlainName(a), filesource.PlainName(b)
	return plainA == plainB || plainA != a && plainA+path.Ext(b) == b || plainB != b && plainB+path.Ext(a) == a
}

// skipAs lets a file take the place of its twin. If that is still there, the file is only its copy.
func (c *fileChoice) skipAs(ctx context.Context, f ledger.File, twin twinFile) error {
	own, err := c.list.RecordOf(ctx, f.Path)
	if err != nil {
		return err
	}
	if own.File != f {
		c.skipped = append(c.skipped, job.NamedFile{Path: f.Path, Twin: twin.Path})
	}
	if !twin.isGone {
		c.copies++
		return c.list.SetRecord(ctx, ledger.FileRecord{File: f, Content: twin.Content, IsCopy: true})
	}
	r := twin.FileRecord
	r.File, r.Origin = f, cmp.Or(r.Origin, r.Path)
	c.loaded = append(c.loaded, f)
	return cmp.Or(c.moveArrivalFrom(ctx, twin.PathKey(), f), c.list.Add(ctx, f), c.list.Retire(ctx, twin.FileRecord), c.list.SetRecord(ctx, r))
}

// compareNewFiles looks for twins among the new files. It leaves out the second of two that have the same name. The next
// run finds its twin among the loaded files.
func (c *fileChoice) compareNewFiles(ctx context.Context) error {
	last := map[checksum.Content]string{}
	return c.takeOut(ctx, &c.unknown, func(_ context.Context, f ledger.File) (bool, error) {
		content := c.inbox.contents[f]
		twin := last[content]
		if twin != "" && haveSameName(twin, f.Path) {
			c.skipped = append(c.skipped, job.NamedFile{Path: f.Path, Twin: twin})
			return true, nil
		}
		if twin != "" {
			c.twins[f] = twin
		}
		if content.IsWhole {
			last[content] = f.Path
		}
		return false, nil
	})
}

// isSecondCopy reports whether a new file would double the rows of its twin. Equal rows on different days are no copies.
func (c *fileChoice) isSecondCopy(f ledger.File) bool {
	twin := c.twins[f]
	if twin == "" || c.isUpsert() {
		return false
	}
	return mayBeOneDelivery(twin, f.Path)
}

// skipSecondCopies leaves the second copies out for good, if a person has said so.
func (c *fileChoice) skipSecondCopies(ctx context.Context) error {
	isSkipped := question.Skips(c.Spec.AnswerTo(question.SecondCopy))
	isNew := map[string]bool{}
	for _, f := range c.unknown {
		isNew[f.Path] = true
	}
	return c.takeOut(ctx, &c.unknown, func(ctx context.Context, f ledger.File) (bool, error) {
		if !c.isSecondCopy(f) {
			return false, nil
		}
		own, err := c.list.RecordOf(ctx, f.Path)
		if wasSkipped := own.IsCopy && own.File == f; !isSkipped && !wasSkipped || err != nil {
			return false, err
		}
		c.copies++
		c.skipped = append(c.skipped, job.NamedFile{Path: f.Path, Twin: c.twins[f]})
		return true, c.list.SetRecord(ctx, ledger.FileRecord{File: f, Content: c.inbox.contents[f], IsCopy: true, AwaitsTwin: isNew[c.twins[f]]})
	})
}

// reportTwins names the skipped files, and the twins of those that the run reads.
func (c *fileChoice) reportTwins(isRead func(path string) bool) {
	for _, f := range c.skipped {
		if !isRead(f.Path) {
			c.plan.Skipped.Add(f)
		}
	}
	for _, f := range c.unknown {
		named := job.NamedFile{Path: f.Path, Twin: c.twins[f]}
		if named.Twin != "" {
			c.plan.Twins.Add(named)
		}
		if c.isSecondCopy(f) {
			c.plan.SecondCopies = append(c.plan.SecondCopies, named)
		}
	}
}
