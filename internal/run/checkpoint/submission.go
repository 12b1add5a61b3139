package checkpoint

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Submission announces an application before it is submitted to a cluster, so that two clients
// with the same run id create only one. Submissions are numbered from 1, written atomically,
// and never changed.
type Submission struct {
	// Application is the reserved id. It is empty for a local run, and to withdraw the previous
	// submission.
	Application string `json:"application"`
	// Namespace is that of the newest application, if it is on Kubernetes.
	Namespace string `json:"namespace,omitempty"`
	// Killed is the reason why earlier submissions must not continue. Such an entry announces no
	// application.
	Killed string `json:"killed,omitempty"`
	// Changes are the combined changes of settings from all resumes.
	Changes job.Changes `json:"changes,omitzero"`
	// Again is the last value of --again.
	Again string `json:"again,omitempty"`
	// Earlier holds the planning times of earlier successful runs with this id.
	Earlier []time.Time `json:"earlier,omitempty"`
	// Monitoring says how the newest application is reported, with encrypted secrets; nil if it is not.
	Monitoring *job.Monitoring `json:"monitoring,omitempty"`
	// Announced is the time of the submission, by the file system's clock.
	Announced time.Time `json:"-"`
}

// Next returns a submission with the fields of s that apply to the whole run. s may be nil.
func (s *Submission) Next() Submission {
	if s == nil {
		return Submission{}
	}
	return Submission{Namespace: s.Namespace, Changes: s.Changes, Again: s.Again, Earlier: s.Earlier, Monitoring: s.Monitoring}
}

// PutSubmission announces the n-th application. fs.ErrExist if somebody else has
// announced one under that number.
func (f Folder) PutSubmission(ctx context.Context, n int64, s Submission) error {
	data, err := encode(submissions.Name(n), &struct {
		Submission
		// Token tells the submissions of two clients apart; see PutOnce of fsys.ObjectStore.
		Token string `json:"token"`
	}{s, rand.Text()})
	if err != nil {
		return err
	}
	return submissions.ClaimWhole(ctx, f.FS, f.Dir, n, data, filePerm)
}

// NewestSubmission returns the newest announcement and its number; 0 and nil
// without any.
func (f Folder) NewestSubmission(ctx context.Context) (int64, *Submission, error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if ignoreAbsent(err) != nil {
		return 0, nil, fmt.Errorf("look for submissions: %w", err)
	}
	newest := submissions.Newest(entries)
	if newest == 0 {
		return 0, nil, nil
	}
	name := submissions.Name(newest)
	s, err := get[Submission](ctx, f, name)
	if err != nil {
		return 0, nil, err
	}
	info, err := f.FS.Stat(ctx, path.Join(f.Dir, name))
	if err != nil {
		return 0, nil, fmt.Errorf("look for submissions: %w", err)
	}
	s.Announced = info.ModTime
	return newest, s, nil
}

// Since returns the time since moment by the file system's clock, which may differ from the
// local one. It creates a file to read that clock.
func (f Folder) Since(ctx context.Context, moment time.Time) (time.Duration, error) {
	name, file, err := fsys.CreateTemp(ctx, f.FS, path.Join(f.Dir, "now-"+rand.Text()), filePerm) // an object store hides a name until Close
	if err != nil {
		return 0, err
	}
	err = file.Close()
	info, serr := f.FS.Stat(ctx, name)
	if err = errors.Join(err, serr, f.FS.Remove(ctx, name)); err != nil {
		return 0, fmt.Errorf("ask the file system for the time: %w", err)
	}
	return info.ModTime.Sub(moment), nil
}

// Changes returns the changes of settings from all resumes so far.
func (f Folder) Changes(ctx context.Context) (job.Changes, error) {
	f, _ = f.Parent()
	_, newest, err := f.NewestSubmission(ctx)
	if newest == nil || err != nil {
		return job.Changes{}, err
	}
	return newest.Changes, nil
}
