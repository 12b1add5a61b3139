package filetarget

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

func (t uploader) apply(ctx context.Context, do string, steps []step) error {
	switch s := steps[0]; do {
	case doComplete:
		return t.concurrently(ctx, len(steps), func(ctx context.Context, i int) error { return t.applyComplete(ctx, steps[i]) })
	case doDelete:
		return t.concurrently(ctx, len(steps), func(ctx context.Context, i int) error { return t.applyDelete(ctx, steps[i]) })
	case doMark: // the store may have no conditional writes
		return t.store.Put(ctx, s.To, nil)
	case doClean:
		return t.discardUploads(ctx, s.From, s.Completed)
	}
	return unknownOperation(do)
}

// applyComplete makes a sealed file visible.
func (t uploader) applyComplete(ctx context.Context, s step) error {
	upload := uploadOf(s.To, s.Bytes, s.Upload)
	if t.Single.Name != "" && !s.Replaces {
		isTaken, err := fsys.Exists(ctx, t.fs, s.To)
		if isTaken { // by this run, if its upload is complete
			isTaken, err = t.isOpen(ctx, upload)
		}
		if err != nil {
			return err
		}
		if isTaken {
			return filesource.Fatal(plugins.ReasonExists, "", "move it away and resume the run", fmt.Errorf("somebody else has written %s since this commit began", t.location(s.To)))
		}
	}
	err := t.store.Complete(ctx, upload)
	if errors.Is(err, errNotExist) {
		return t.lostUpload(s, true)
	}
	return err
}

// applyDelete deletes an old file. A file of that name that is not the listed one stays, so a master that was replaced
// cannot delete the output of a later run.
func (t uploader) applyDelete(ctx context.Context, s step) error {
	info, err := t.fs.Stat(ctx, s.From)
	switch {
	case err != nil:
		return ignoreMissing(err)
	case !info.Dir && !s.describes(info):
		t.Log.Warn("a file to be deleted was written again since the commit began; it stays", "file", s.From)
		return nil
	}
	return t.removeIfEmpty(ctx, s.From)
}

// describes reports whether a file is the one that a delete has listed. A listing has milliseconds, and Stat only seconds.
func (s step) describes(f fsys.Info) bool {
	return f.Size == s.Bytes && f.ModTime.Sub(time.UnixMilli(s.Changed)).Abs() <= time.Second
}

const lifecycleHint = "If a lifecycle rule of the bucket aborts open uploads, let it wait longer than a run and its resumption take"

func (t uploader) audit(ctx context.Context, files []sealedFile) error {
	var uploads []fsys.Upload
	var objects []sealedFile // the parts of a Single
	for _, f := range files {
		if f.upload != nil {
			uploads = append(uploads, uploadOf(f.path(), f.bytes, f.upload))
		} else {
			objects = append(objects, f)
		}
	}
	if err := t.auditSizes(ctx, objects); err != nil {
		return err
	}
	open, err := t.areOpen(ctx, uploads)
	if err != nil {
		return err
	}
	if at := slices.Index(open, false); at >= 0 {
		return filesource.Fatal(plugins.ReasonGone, "audit "+t.at.String(),
			remedy.Hint("%s; %s starts again. %s", remedy.NothingChanged, remedy.FromScratch.Of(t.Run), lifecycleHint),
			fmt.Errorf("the upload of %s was accepted, and the store has it no more", t.location(uploads[at].Name)))
	}
	return nil
}

func (t uploader) findRemainder(ctx context.Context, ops []plugins.Op, left remainder) error {
	completes, err := stepsIn(ops, doComplete)
	if err != nil {
		return err
	}
	var waiting []step
	var uploads []fsys.Upload
	list := t.listing()
	for _, s := range completes {
		size, there, err := list.size(ctx, s.To)
		if err != nil {
			return err
		}
		if !there || size != s.Bytes || t.Single.Name != "" { // the name of a Single proves nothing
			waiting, uploads = append(waiting, s), append(uploads, uploadOf(s.To, s.Bytes, s.Upload))
		}
	}
	open, err := t.areOpen(ctx, uploads)
	if err != nil {
		return err
	}
	for i, s := range waiting {
		if open[i] {
			left.folders[path.Dir(s.To)] = true
			continue
		}
		info, err := t.fs.Stat(ctx, s.To) // the predecessor may have completed it just now
		if ignoreMissing(err) != nil {
			return err
		}
		if err != nil || info.Size != s.Bytes {
			return t.lostUpload(s, len(waiting) < len(completes))
		}
	}
	deletes, err := stepsIn(ops, doDelete)
	for _, s := range deletes {
		left.old[s.From] = s
	}
	return err
}

// lostUpload reports an upload that is neither open nor visible.
func (t uploader) lostUpload(s step, mayBeVisible bool) error {
	hint := remedy.Hint("submit the job %s", remedy.Resubmit)
	if mayBeVisible && t.Single.Name == "" {
		hint = remedy.Hint("remove the files of this run that are visible, whose names have %s, and %s", t.hash(), hint)
	}
	return filesource.Fatal(plugins.ReasonGone, "go on with the commit", remedy.Hint("%s. %s", hint, lifecycleHint),
		fmt.Errorf("%s was sealed with %d bytes, and the store has neither the upload nor that file", t.location(s.To), s.Bytes))
}
