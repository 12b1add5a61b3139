package kubernetes

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/fsys"
)

// A client outside the cluster cannot reach pods. It talks to them through these files in the run folder:
//
//	pods/JOB/progress.json    the master replaces it every progressPause
//	pods/JOB/kill             the client writes the cause; the master looks for it as often
//	logs/POD/OFFSET           a part of the log of a pod, named after its first byte
//
// The result is in result.json, with the name of the Job as its ApplicationID.

// progressPause is the interval at which the master writes its progress and looks for a kill.
const progressPause = time.Second

// maxFileBytes limits these files when they are read. The progress of a run has a line for each table.
const maxFileBytes = 256 << 20

// progress is the content of progress.json.
type progress struct {
	// Pod is the master that wrote it, at the time Written of its clock.
	Pod     string    `json:"pod"`
	Written time.Time `json:"written"`
	// StatusPort is the port of the status page on the pod's loopback address, for kubectl port-forward.
	StatusPort int              `json:"statusPort"`
	Snapshot   tracker.Snapshot `json:"snapshot"`
}

func progressName(f checkpoint.Folder, job string) string {
	return path.Join(f.Dir, "pods", job, "progress.json")
}

func killName(f checkpoint.Folder, job string) string { return path.Join(f.Dir, "pods", job, "kill") }

func logsDir(f checkpoint.Folder) string { return path.Join(f.Dir, "logs") }

// readProgress returns the newest progress of a submission; fs.ErrNotExist until its master runs.
func readProgress(ctx context.Context, f checkpoint.Folder, job string) (*progress, error) {
	text, err := fsys.ReadFile(ctx, f.FS, progressName(f, job), maxFileBytes)
	if err != nil {
		return nil, err
	}
	p := new(progress)
	if err := json.Unmarshal(text, p); err != nil {
		return nil, fmt.Errorf("read %s: %w", progressName(f, job), err)
	}
	return p, nil
}

// requestKill asks the masters of a submission to end the run as killed. A commit that has begun is completed instead.
func requestKill(ctx context.Context, f checkpoint.Folder, job, cause string) error {
	return replaceFile(ctx, f, killName(f, job), []byte(cause))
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

// podsWithLogs returns the pods of all submissions that have stored a log. Their names begin with that of their Job.
func podsWithLogs(ctx context.Context, f checkpoint.Folder) (pods []string, err error) {
	entries, err := f.FS.List(ctx, logsDir(f))
	for _, e := range entries {
		pods = append(pods, e.Name)
	}
	return pods, backend.IgnoreMissing(err)
}

func logPartName(f checkpoint.Folder, pod string, offset int64) string {
	return path.Join(logsDir(f), pod, fmt.Sprintf("%012d", offset))
}

// copyLog writes the stored log of a pod from an offset on, and returns the offset for the next call. A long log keeps only its
// beginning and its end; a line says how much is missing.
func copyLog(ctx context.Context, w io.Writer, f checkpoint.Folder, pod string, from int64) (next int64, err error) {
	entries, err := f.FS.List(ctx, path.Join(logsDir(f), pod))
	if err != nil {
		return from, backend.IgnoreMissing(err)
	}
	slices.SortFunc(entries, func(a, b fsys.Info) int { return cmp.Compare(a.Name, b.Name) })
	for _, e := range entries {
		offset, err := strconv.ParseInt(e.Name, 10, 64)
		if err != nil || offset+e.Size <= from { // a temporary file, or nothing new
			continue
		}
		text, err := fsys.ReadFile(ctx, f.FS, logPartName(f, pod, offset), maxFileBytes)
		if errors.Is(err, fs.ErrNotExist) { // the pod has removed it since
			continue
		}
		if err != nil {
			return from, err
		}
		end := offset + int64(len(text))
		if offset > from {
			text = append(fmt.Appendf(nil, "[%d bytes of this log were not kept]\n", offset-from), text...)
		} else {
			text = text[min(from-offset, int64(len(text))):]
		}
		if _, err := w.Write(text); err != nil {
			return from, err
		}
		from = max(from, end)
	}
	return from, nil
}
