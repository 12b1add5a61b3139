package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// The operations that take the place of move and replace on an object store. The Data of each is a list of steps,
// which run concurrently. All uploads are completed before the first old file is deleted.
const (
	doComplete = "complete" // the Upload of To
	doDelete   = "delete"   // From, unless it has changed since the plan
)

// stepsPerOp limits the steps of one operation.
const stepsPerOp = 1000

// stepsOf returns the steps of an operation of this package.
func stepsOf(op plugins.Op) (steps []step, err error) {
	if op.Do == doComplete || op.Do == doDelete {
		err = json.Unmarshal(op.Data, &steps)
	} else if op.Do == doMoves {
		steps, err = stepsOfMoves(op.Data)
	} else {
		steps = make([]step, 1)
		err = json.Unmarshal(op.Data, &steps[0])
	}
	if err != nil {
		return nil, &plugins.Error{Class: plugins.Bug, Err: err}
	}
	return steps, nil
}

// kindOf returns what each step of an operation does.
func kindOf(op plugins.Op) string {
	if op.Do == doMoves {
		return doMove
	}
	return op.Do
}

// stepsIn returns the steps of all operations of one kind.
func stepsIn(ops []plugins.Op, do string) (all []step, _ error) {
	for _, op := range ops {
		if kindOf(op) != do {
			continue
		}
		steps, err := stepsOf(op)
		if err != nil {
			return nil, err
		}
		all = append(all, steps...)
	}
	return all, nil
}

func (p *planner) addChunks(do, verb string, steps []step, nameOf func(step) string) {
	for chunk := range slices.Chunk(steps, stepsPerOp) {
		label := verb + " " + nameOf(chunk[0])
		if len(chunk) > 1 {
			label += fmt.Sprintf(" and %d more", len(chunk)-1)
		}
		p.add(do, label, chunk)
	}
}

// completeAll completes the uploads of files, and then deletes the old files, whose names are full paths. An upload
// replaces an old file of its name by itself.
func (p *planner) completeAll(files []sealedFile, old []fsys.Info) {
	steps, at := make([]step, len(files)), make(map[string]int, len(files))
	for i, f := range files {
		if _, isTaken := at[f.from]; isTaken {
			p.err = &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("two uploads have the name %s", f.from)}
		}
		steps[i], at[f.from] = step{To: f.from, Bytes: f.Bytes, Upload: f.Upload}, i
	}
	var deletes []step
	var folders []string
	for _, f := range old {
		if i, isReplaced := at[f.Name]; isReplaced {
			steps[i].Replaces = true
		} else if f.Dir {
			folders = append(folders, f.Name)
		} else {
			deletes = append(deletes, step{From: f.Name, Bytes: f.Size, Changed: f.ModTime.UnixMilli()})
		}
	}
	p.addChunks(doComplete, "complete the upload of", steps, func(s step) string { return s.To })
	if len(steps) > 0 && p.Single.Name == "" { // the parts of a Single can be read when they are sealed
		p.ops[len(p.ops)-1].EnablesReread = true
	}
	p.addChunks(doDelete, "delete", deletes, func(s step) string { return s.From })
	for _, dir := range slices.Backward(folders) { // subfolders first
		p.add(doDelete, "delete the folder "+dir, []step{{From: dir}})
	}
}

// cleanUploads adds the operation that aborts all other uploads of the run.
func (p *planner) cleanUploads(files []sealedFile) {
	var completed []string
	for _, f := range files {
		if key := p.recordKeyOf(f.name); key != "" && p.Single.Name == "" {
			completed = append(completed, key)
		}
	}
	slices.Sort(completed)
	p.add(doClean, "abort the uploads of failed attempts, and remove the folder of the run", step{From: p.uploadStaging(), Completed: completed})
}

// applyComplete makes a sealed file visible.
func (t *Target) applyComplete(ctx context.Context, s step) error {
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
func (t *Target) applyDelete(ctx context.Context, s step) error {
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

// auditUploads is Audit for files that are uploads.
func (t *Target) auditUploads(ctx context.Context, uploads []fsys.Upload) error {
	open, err := t.areOpen(ctx, uploads)
	if err != nil {
		return filesource.Classed("audit "+t.at.String(), err)
	}
	if at := slices.Index(open, false); at >= 0 {
		return filesource.Fatal(plugins.ReasonGone, "audit "+t.at.String(),
			fmt.Sprintf("nothing was changed; weft resume %s --from-scratch begins anew. %s", t.Run, lifecycleHint),
			fmt.Errorf("the upload of %s was accepted, and the store has it no more", t.location(uploads[at].Name)))
	}
	return nil
}

// lostUpload reports an upload that is neither open nor visible.
func (t *Target) lostUpload(s step, mayBeVisible bool) error {
	hint := "submit the job under a new --run-id"
	if mayBeVisible && t.Single.Name == "" {
		hint = fmt.Sprintf("remove the files of this run that are visible, whose names have %s, and %s", t.hash(), hint)
	}
	return filesource.Fatal(plugins.ReasonGone, "go on with the commit", hint+". "+lifecycleHint,
		fmt.Errorf("%s was sealed with %d bytes, and the store has neither the upload nor that file", t.location(s.To), s.Bytes))
}
