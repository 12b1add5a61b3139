// Package mailbox lets a client follow a run whose processes it cannot reach. They share these files in the run folder:
//
//	mailbox/SUBMISSION/progress.json   the master replaces it every second
//	mailbox/SUBMISSION/kill            a client writes the cause; the master looks for it as often
//	logs/PROCESS/OFFSET                a part of the log of a process, named after its first byte
//
// Each submission has its own names, so a request to kill one does not end the next. Every file is written whole,
// which an object store does in one request.
package mailbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// Pause is the interval at which the master writes its progress and looks for a kill.
const Pause = time.Second

// maxFileBytes limits a file that is read. The progress of a run has an entry for each table.
const maxFileBytes = 256 << 20

// Box is the mailbox of one submission.
type Box struct {
	Folder     checkpoint.Folder
	Submission string
}

// Progress is what the master tells.
type Progress struct {
	// Process is the master that wrote it, at the time Written of its clock.
	Process string    `json:"process"`
	Written time.Time `json:"written"`
	// StatusPort is the port of the status page on the master's loopback address; 0 without one.
	StatusPort int              `json:"statusPort,omitempty"`
	Snapshot   tracker.Snapshot `json:"snapshot"`
}

func (b Box) name(file string) string { return path.Join(b.Folder.Dir, "mailbox", b.Submission, file) }

// Progress returns the newest progress; fs.ErrNotExist until a master runs.
func (b Box) Progress(ctx context.Context) (*Progress, error) {
	name := b.name("progress.json")
	text, err := fsys.ReadFile(ctx, b.Folder.FS, name, maxFileBytes)
	if err != nil {
		return nil, err
	}
	p := new(Progress)
	if err := json.Unmarshal(text, p); err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return p, nil
}

// RequestKill asks the masters of the submission to end the run as killed. A commit that has begun is completed instead.
func (b Box) RequestKill(ctx context.Context, cause string) error {
	return replaceFile(ctx, b.Folder, b.name("kill"), []byte(cause))
}

// KillRequest returns the cause of a requested kill; fs.ErrNotExist if there is none.
func (b Box) KillRequest(ctx context.Context) (cause string, err error) {
	text, err := fsys.ReadFile(ctx, b.Folder.FS, b.name("kill"), maxFileBytes)
	return string(text), err
}

// Serve is the side of the master. It stores the progress until ctx ends, and calls kill once if a client asks for that.
func (b Box) Serve(ctx context.Context, progress func() Progress, kill func(cause string), log *slog.Logger) {
	var both sync.WaitGroup
	defer both.Wait()
	both.Go(func() {
		for isFailing, pause := false, time.Duration(0); retry.Sleep(ctx, pause) == nil; {
			size, err := b.putProgress(ctx, progress())
			if err != nil && !isFailing && ctx.Err() == nil {
				log.Warn("clients see no progress", "err", err)
			}
			isFailing, pause = err != nil, Pause*time.Duration(1+size/progressBytesPerPause)
		}
	})
	for {
		if cause, err := b.KillRequest(ctx); err == nil {
			kill(cause)
			return
		}
		if retry.Sleep(ctx, Pause) != nil {
			return
		}
	}
}

// progressBytesPerPause makes a run with thousands of tables write less often.
const progressBytesPerPause = 256 << 10

func (b Box) putProgress(ctx context.Context, p Progress) (size int, err error) {
	p.Written = time.Now().UTC()
	text, err := json.Marshal(p)
	if err != nil {
		return 0, err
	}
	return len(text), replaceFile(ctx, b.Folder, b.name("progress.json"), text)
}

// replaceFile writes a file whole, and makes its folder if that is missing.
func replaceFile(ctx context.Context, f checkpoint.Folder, name string, data []byte) error {
	err := fsys.ReplaceFile(ctx, f.FS, name, data, 0o600)
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := f.FS.Stat(ctx, f.Dir); err != nil { // a run that was removed stays so
		return err
	}
	if err := fsys.MkdirAll(ctx, f.FS, path.Dir(name), 0o700); err != nil {
		return err
	}
	return fsys.ReplaceFile(ctx, f.FS, name, data, 0o600)
}
