package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

var _ ledger.CommitRemover = (*Target)(nil)

// CountCommittedFiles implements ledger.CommitRemover. Each file must be staged or visible, because somebody may have merged
// a missing one into another file, or may have taken it away.
func (t *Target) CountCommittedFiles(ctx context.Context, ops []plugins.Op) (visible, all int64, _ error) {
	if err := t.openFS(ctx); err != nil {
		return 0, 0, err
	}
	if err := t.refuseOtherNote(ctx); err != nil {
		return 0, 0, err
	}
	removesOld := func(op plugins.Op) bool { return op.Do == doReplace || op.Do == doDelete || op.Record != nil }
	if t.Versioned || slices.ContainsFunc(ops, removesOld) || swapsOldFiles(ops) {
		return 0, 0, ledger.NoProof("its commit also replaces old files")
	}
	left := remainder{folders: map[string]bool{}, swaps: map[string]bool{}, old: map[string]step{}}
	err := t.publisher().findRemainder(ctx, ops, left)
	if reason := plugins.ReasonOf(err); reason == plugins.ReasonGone || reason == plugins.ReasonChanged {
		return 0, 0, ledger.NoProof("some of its files have been changed, moved or deleted")
	}
	if err != nil {
		return 0, 0, filesource.Classed("look for the files of the commit", err)
	}
	names, all, err := t.committedFiles(ctx, ops)
	return int64(len(names)), all, filesource.Classed("look for the files of the commit", err)
}

// RemoveCommit implements ledger.CommitRemover.
func (t *Target) RemoveCommit(ctx context.Context, ops []plugins.Op) error {
	names, _, err := t.committedFiles(ctx, ops)
	if err == nil {
		err = t.concurrently(ctx, len(names), func(ctx context.Context, i int) error {
			if t.Markers.Suffix != "" { // a receiver must not find a marker without its file
				if err := ignoreMissing(t.fs.Remove(ctx, names[i]+t.Markers.Suffix)); err != nil {
					return err
				}
			}
			return t.fs.Remove(ctx, names[i])
		})
	}
	if err != nil {
		return filesource.Classed("remove the files of the commit", err)
	}
	return t.Abort(ctx)
}

// refuseOtherNote fails unless the stopped commit in the target is that of this plan. Another state folder may have used the
// same run id.
func (t *Target) refuseOtherNote(ctx context.Context) error {
	var data []byte
	staging, err := t.staging(ctx)
	if err == nil {
		data, err = fsys.ReadFile(ctx, t.fs, path.Join(staging, noteName), maxNoteBytes)
	}
	if err != nil && !errors.Is(err, errNotExist) {
		return filesource.Classed("read the note of the commit", err)
	}
	var note commitNote
	if json.Unmarshal(data, &note) != nil || note.Hash != t.hash() {
		return ledger.NoProof("the stopped commit belongs to another try of that run, or to an earlier weft")
	}
	return nil
}

// swapsOldFiles reports whether a commit replaces the folder of a partition that has files.
func swapsOldFiles(ops []plugins.Op) bool {
	swaps, err := stepsIn(ops, doSwap)
	return err != nil || slices.ContainsFunc(swaps, func(s step) bool { return len(s.Old) > 0 })
}

// committedFiles returns the paths of the visible files of a commit, and the number of all its files.
func (t *Target) committedFiles(ctx context.Context, ops []plugins.Op) (visible []string, all int64, _ error) {
	folders, err := writtenBy(ops)
	if err != nil {
		return nil, 0, err
	}
	list := t.listing()
	for _, steps := range folders {
		all += int64(len(steps))
		for _, s := range steps {
			size, isThere, err := list.size(ctx, s.Final)
			if err != nil {
				return nil, 0, err
			}
			if isThere && size == s.Bytes {
				visible = append(visible, s.Final)
			}
		}
	}
	return visible, all, nil
}
