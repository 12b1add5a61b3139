package filetarget

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Attempt is the folder that one attempt writes its files into.
type Attempt struct {
	target  *Target
	attempt plugins.Attempt
	dir     string
	next    int // number of the next file in dir
	// isPrivate says that only its owner may write the parent of dir.
	isPrivate bool
}

// goneHint follows the loss of the run's folder in the target. A successor that has ended the run removes it too.
const goneHint = "if somebody has removed it, repeat the command"

// OpenAttempt creates the folder of an attempt. The error has ReasonFenced if a later generation has
// fenced the attempt.
func (t *Target) OpenAttempt(ctx context.Context, attempt plugins.Attempt) (*Attempt, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	op := "open attempt " + attemptName(attempt)
	staging, entries, err := t.listStaging(ctx)
	if errors.Is(err, errNotExist) {
		return nil, filesource.Fatal(plugins.ReasonFenced, op, goneHint, fmt.Errorf("the folder of the run is gone: %w", err))
	}
	if err != nil {
		return nil, filesource.Classed(op, err)
	}
	a := &Attempt{target: t, attempt: attempt, dir: path.Join(staging, generationName(attempt.Generation), attemptName(attempt))}
	if err := a.checkFenceIn(ctx, entries); err != nil {
		return nil, err
	}
	a.isPrivate = slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name == generationName(attempt.Generation) && isPrivate(e) })
	if err := t.publisher().beginAttempt(ctx, a); err != nil {
		return nil, filesource.Classed(op, err)
	}
	return a, nil
}

// CheckFence fails if a later generation has fenced the attempt.
func (a *Attempt) CheckFence(ctx context.Context) error {
	entries, err := a.target.fs.List(ctx, a.staging())
	if isGone := a.target.store != nil && errors.Is(err, errNotExist); err != nil && !isGone {
		return filesource.Classed("look for a fence", err)
	}
	return a.checkFenceIn(ctx, entries)
}

func (a *Attempt) staging() string { return path.Dir(path.Dir(a.dir)) }

// checkFenceIn is CheckFence with the entries of the run's folder.
func (a *Attempt) checkFenceIn(ctx context.Context, entries []fsys.Info) error {
	// On an object store, a late record makes the folder of a run again that has ended.
	isOwn := func(e fsys.Info) bool { return e.Name == adoptedList(a.attempt.Generation) }
	if a.target.store != nil && !slices.ContainsFunc(entries, isOwn) {
		return &plugins.Error{Class: plugins.Permanent, Reason: plugins.ReasonFenced, Op: "write attempt " + attemptName(a.attempt), Err: errors.New("the folder of the run is gone")}
	}
	for _, e := range entries {
		generation, ok := generationOf(e)
		if !ok || generation <= a.attempt.Generation {
			continue
		}
		adopted, err := a.target.adopts(ctx, a.staging(), generation, a.attempt)
		if err != nil {
			return filesource.Classed("look for a fence", err)
		}
		if !adopted {
			return &plugins.Error{Class: plugins.Permanent, Reason: plugins.ReasonFenced, Op: "write attempt " + attemptName(a.attempt),
				Err: fmt.Errorf("generation %d has taken over from generation %d", generation, a.attempt.Generation)}
		}
	}
	return nil
}

// Create creates a file with the next unused number. The folder already has files of this attempt if a
// unit is repeated after a panic.
func (a *Attempt) Create(ctx context.Context, g Group) (*File, error) {
	return a.target.publisher().createFile(ctx, a, g)
}

// Remove removes a file that was sealed and that no manifest names.
func (a *Attempt) Remove(ctx context.Context, f plugins.File) error {
	p, err := fsys.Parse(f.Path)
	if err != nil {
		return err
	}
	if f.Upload != nil {
		return a.target.store.Abort(ctx, uploadOf(p.Name, f.Bytes, f.Upload))
	}
	return ignoreMissing(a.target.fs.Remove(ctx, p.Name))
}

// File is one file being written.
type File struct {
	target *Target
	name   string
	staged stagedFile
	bytes  int64 // written
}

// stagedFile is how a file waits for the commit: as a hiddenFile, or as an openUpload.
type stagedFile interface {
	io.Writer
	// seal makes the written bytes durable. It returns the upload that the commit must complete, if there is one.
	seal(ctx context.Context, bytes int64) (*plugins.Upload, error)
	// drop discards the file.
	drop(ctx context.Context) error
}

// Write implements io.Writer.
func (f *File) Write(p []byte) (int, error) {
	n, err := f.staged.Write(p)
	f.bytes += int64(n)
	return n, err
}

// Name returns the name of the file for error messages.
func (f *File) Name() string { return f.name }

// Bytes returns the number of bytes written.
func (f *File) Bytes() int64 { return f.bytes }

// Seal makes the file durable.
func (f *File) Seal(ctx context.Context) (plugins.File, error) {
	upload, err := f.staged.seal(ctx, f.bytes)
	return plugins.File{Path: f.target.location(f.name), Bytes: f.bytes, Upload: upload}, err
}

// Drop discards the file.
func (f *File) Drop(ctx context.Context) error { return f.staged.drop(ctx) }

func ignoreMissing(err error) error {
	if errors.Is(err, errNotExist) {
		return nil
	}
	return err
}
