package filetarget

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// A commit that has stopped halfway leaves some of its files visible. A run that appends the same rows would double them,
// and it may know nothing of that run. So a commit puts a note into the folder of its run before the first file becomes
// visible. The note goes with that folder. A run that appends gives the notes of other runs to ledger.Decide.

const (
	// noteName begins with an underscore, so that Spark skips it for the pattern target/*.
	noteName     = "_committing.json"
	maxNoteBytes = 64 << 10
	// noteRenewal is how often a commit rewrites its note, which shows that it is alive.
	noteRenewal = 5 * time.Second
	// noteTimeout is how long a note must stay the same until its commit counts as stopped. One that is older than
	// noteMaxAge by the server's clock needs no waiting.
	noteTimeout = 3 * noteRenewal
	noteMaxAge  = time.Minute
	notePause   = 250 * time.Millisecond
)

// commitNote is the content of a note.
type commitNote struct {
	Folder string `json:"folder"`
	Prefix string `json:"prefix,omitempty"`
	// Hash is in the names of the run's files.
	Hash string `json:"hash"`
	// Partition is the one that the job names. It is empty if the rows choose theirs.
	Partition string    `json:"partition,omitempty"`
	Written   time.Time `json:"written"`
	// Reads and Selection say which rows the run has read. They are empty if that is unknown.
	Reads     string `json:"reads,omitempty"`
	Selection string `json:"selection,omitempty"`
}

// noteCommit writes or renews the note before an operation of the commit.
func (t *Target) noteCommit(ctx context.Context, op plugins.Op) error {
	isFirst := t.noted.IsZero() && op.Output != "" && t.Single.Name == ""
	if isDue := !t.noted.IsZero() && time.Since(t.noted) > noteRenewal; !isFirst && !isDue {
		return nil
	}
	staging := t.found.name
	if isJustPlanned := isFirst && t.hasAudited && t.store == nil && staging != ""; !isJustPlanned {
		name, entries, err := t.listStaging(ctx)
		if staging = name; err != nil || !hasGeneration(entries) {
			return ignoreMissing(err) // the commit has already ended
		}
	}
	now := time.Now()
	note := commitNote{Folder: t.at.Name, Prefix: t.Prefix, Hash: t.hash(), Partition: t.Partition, Written: now.UTC()}
	if t.Source != nil && t.Mode == Append {
		if selection := t.Source.SelectedRows(); len(selection) < maxNoteBytes/8 { // JSON may make it longer
			note.Reads, note.Selection = t.Reads, selection
		}
	}
	data, err := json.Marshal(note)
	if err == nil {
		err = t.publisher().writeWhole(ctx, path.Join(staging, noteName), data)
	}
	if errors.Is(err, fsys.ErrOutcomeUnknown) { // it does no harm to write the note twice
		err = t.publisher().writeWhole(ctx, path.Join(staging, noteName), data)
	}
	if errors.Is(err, fsys.ErrNoSpace) { // renames need no room, and may be all that is left to do
		t.Log.Warn("the target has no room to note that this commit has begun", "err", err)
	} else if ignoreMissing(err) != nil {
		return err
	}
	t.noted = now
	return nil
}

// hasEnded reports whether the folder of a run is only left for replaced files, or for a late write of a replaced master.
func (t *Target) hasEnded(ctx context.Context, staging string) (bool, error) {
	entries, err := t.fs.List(ctx, staging)
	return !hasGeneration(entries), ignoreMissing(err)
}

// hasGeneration reports whether the entries of a run's folder include the folder of a generation.
func hasGeneration(entries []fsys.Info) bool {
	return slices.ContainsFunc(entries, func(e fsys.Info) bool {
		_, isGeneration := generationOf(e)
		return isGeneration
	})
}

var _ ledger.CommitFinder = (*Target)(nil)

// FindStoppedCommit implements ledger.CommitFinder. A run that does not append can double only rows that a receiver has taken.
func (t *Target) FindStoppedCommit(ctx context.Context, step ledger.Step) (stopped *ledger.StoppedCommit, _ error) {
	if t.Mode != Append && !t.keepsReceipt || t.Single.Name != "" {
		return nil, nil
	}
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	if t.keepsReceipt {
		other, err := t.findOtherTry(ctx)
		if other != nil || err != nil || t.Mode != Append {
			return other, filesource.Classed("look for an earlier try in "+t.at.String(), err)
		}
	}
	err := t.publisher().eachStaging(ctx, func(ctx context.Context, run, staging string) (err error) {
		if stopped != nil || step == ledger.AtCheck && run == t.Run {
			return nil
		}
		stopped, err = t.awaitNote(ctx, run, path.Join(staging, noteName))
		if errors.Is(err, errNotExist) {
			stopped, err = t.awaitNote(ctx, run, path.Join(staging, upgrade.CommitNoteWithoutUnderscore))
		}
		return err
	})
	return stopped, filesource.Classed("look for unfinished commits in "+t.at.String(), err)
}

// eachRunFolder visits the folders of run ids in dir.
func (t *Target) eachRunFolder(ctx context.Context, dir string, visit func(ctx context.Context, run, folder string) error) error {
	entries, err := t.fs.List(ctx, dir)
	for _, e := range entries {
		if run, isRun := strings.CutPrefix(e.Name, runFolderPrefix); isRun && e.Dir && !strings.HasPrefix(e.Name, recordPrefix) && err == nil {
			err = ignoreUnseen(visit(ctx, run, path.Join(dir, e.Name)))
		}
	}
	return ignoreUnseen(err)
}

// ignoreUnseen drops the errors for what is missing, and for the folders of other users.
func ignoreUnseen(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, fsys.ErrNotDir) {
		return nil
	}
	return ignoreMissing(err)
}

// awaitNote waits until a commit has ended or stopped. It returns fs.ErrNotExist once the note is gone.
func (t *Target) awaitNote(ctx context.Context, run, name string) (*ledger.StoppedCommit, error) {
	staging := path.Dir(name)
	var seen []byte
	var since time.Time
	for {
		info, err := t.fs.Stat(ctx, name)
		if err != nil {
			return nil, err
		}
		data, err := fsys.ReadFile(ctx, t.fs, name, maxNoteBytes)
		if err != nil {
			return nil, err
		}
		var note commitNote
		if json.Unmarshal(data, &note) == nil && (!t.mayShareRows(note) || t.readsOtherRows(ctx, note)) {
			return nil, nil
		}
		if since.IsZero() || !bytes.Equal(data, seen) {
			seen, since = data, time.Now()
		}
		if time.Since(since) > noteTimeout || time.Since(info.ModTime) > noteMaxAge && time.Since(note.Written) > noteMaxAge {
			if hasEnded, err := t.hasEnded(ctx, staging); hasEnded || err != nil {
				return nil, err
			}
			undo := fmt.Sprintf("remove the visible files whose names have %s, and then %s", note.Hash, t.location(name))
			return &ledger.StoppedCommit{Run: run, Target: t.at.String(), Undo: undo}, nil
		}
		if err := retry.Sleep(ctx, notePause); err != nil {
			return nil, err
		}
	}
}

// mayShareRows is false for this run's own note, for files with other names, and for another partition.
func (t *Target) mayShareRows(n commitNote) bool {
	covers := func(a, b string) bool { return a == "" || strings.HasPrefix(b+"/", a+"/") }
	isApart := !covers(n.Partition, t.Partition) && !covers(t.Partition, n.Partition)
	return n.Folder == t.at.Name && n.Prefix == t.Prefix && n.Hash != t.hash() && !isApart
}

// readsOtherRows reports whether the reader can show that it has none of the rows of another run, as for the next day.
func (t *Target) readsOtherRows(ctx context.Context, n commitNote) bool {
	canCompare := t.Source != nil && n.Selection != "" && n.Reads != t.Reads
	return canCompare && t.Source.Overlap(ctx, n.Selection) == plugins.NoOverlap
}
