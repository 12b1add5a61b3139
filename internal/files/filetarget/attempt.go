package filetarget

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"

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
}

// OpenAttempt creates the folder of an attempt. The error has ReasonFenced if a later generation has
// fenced the attempt.
func (t *Target) OpenAttempt(ctx context.Context, attempt plugins.Attempt) (*Attempt, error) {
	if err := t.openFS(ctx); err != nil {
		return nil, err
	}
	op := "open attempt " + attemptName(attempt)
	staging, err := t.staging(ctx)
	if errors.Is(err, errNotExist) {
		return nil, filesource.Fatal(plugins.ReasonFenced, op, "", fmt.Errorf("the folder of the run is gone: %w", err))
	}
	if err != nil {
		return nil, filesource.Classed(op, err)
	}
	a := &Attempt{target: t, attempt: attempt, dir: path.Join(staging, generationName(attempt.Generation), attemptName(attempt))}
	if err := a.CheckFence(ctx); err != nil {
		return nil, err
	}
	if err := t.fs.Mkdir(ctx, a.dir, hiddenPerm); err != nil && !errors.Is(err, errExist) {
		return nil, filesource.Classed(op, err)
	}
	return a, nil
}

// CheckFence fails if a later generation has fenced the attempt.
func (a *Attempt) CheckFence(ctx context.Context) error {
	staging := path.Dir(path.Dir(a.dir))
	entries, err := a.target.fs.List(ctx, staging)
	if err != nil {
		return filesource.Classed("look for a fence", err)
	}
	for _, e := range entries {
		generation, ok := generationOf(e)
		if !ok || generation <= a.attempt.Generation {
			continue
		}
		adopted, err := a.target.adopts(ctx, staging, generation, a.attempt)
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
// unit is repeated after a panic. prefix is a Group.Prefix, or empty.
func (a *Attempt) Create(ctx context.Context, prefix string) (*File, error) {
	const most = 1_000_000
	for a.next < most {
		name := path.Join(a.dir, fmt.Sprintf("%s%06d%s", prefix, a.next, a.target.Ending))
		a.next++
		file, err := a.target.fs.CreateExclusive(ctx, name, filePerm)
		if errors.Is(err, errExist) {
			continue
		}
		if err != nil {
			a.next--
			return nil, filesource.Classed("create file of attempt "+attemptName(a.attempt), err)
		}
		return &File{target: a.target, name: name, file: file}, nil
	}
	return nil, filesource.Classed("", fmt.Errorf("create file in %s: all %d names are taken", a.dir, most))
}

// Remove removes a file that was sealed and that no manifest names.
func (a *Attempt) Remove(ctx context.Context, f plugins.File) error {
	p, err := fsys.Parse(f.Path)
	if err != nil {
		return err
	}
	return ignoreMissing(a.target.fs.Remove(ctx, p.Name))
}

// File is one file being written.
type File struct {
	target *Target
	name   string
	file   fsys.File
	bytes  int64 // written
}

// Write implements io.Writer.
func (f *File) Write(p []byte) (int, error) {
	n, err := f.file.Write(p)
	f.bytes += int64(n)
	return n, err
}

// Name returns the name of the file for error messages.
func (f *File) Name() string { return f.name }

// Bytes returns the number of bytes written.
func (f *File) Bytes() int64 { return f.bytes }

// Seal closes the file, which makes it durable. If the answer is lost, Seal checks whether the file
// was closed.
func (f *File) Seal(ctx context.Context) (plugins.File, error) {
	err := f.file.Close()
	if errors.Is(err, fsys.ErrOutcomeUnknown) {
		err = f.confirm(ctx, err)
	}
	return plugins.File{Path: f.target.location(f.name), Bytes: f.bytes}, err
}

// confirm returns nil if the file is closed and has its full length.
func (f *File) confirm(ctx context.Context, cause error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := fsys.WaitClosed(ctx, f.target.fs, f.name); err != nil {
		return errors.Join(cause, err)
	}
	info, err := f.target.fs.Stat(ctx, f.name)
	if err != nil || info.Size != f.bytes {
		return errors.Join(cause, err, fmt.Errorf("%s has %d bytes, %d were written", f.name, info.Size, f.bytes))
	}
	return nil
}

// Drop closes and removes the file.
func (f *File) Drop(ctx context.Context) error {
	closeErr := f.file.Close() // this error does not matter if the file is removed
	if err := f.target.fs.Remove(ctx, f.name); err != nil && !errors.Is(err, errNotExist) {
		return errors.Join(err, closeErr)
	}
	return nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, errNotExist) {
		return nil
	}
	return err
}
