package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// clusterRun is a run with its Job and its folder. It implements backend.ClusterRun.
type clusterRun struct {
	*Backend
	run    string
	job    *runJob // nil: the namespace has no Job of the run
	folder checkpoint.Folder
	// spec is set if this client has submitted the Job or attached to it.
	spec *job.Spec
	// isChosen says that this Job is meant, even if the run has a later one.
	isChosen bool
	// obstacle is the last reason that this client has seen why the master does not start.
	obstacle obstacle
}

func (f *clusterRun) isActive() bool { return f.job != nil && f.job.isActive() }

func (f *clusterRun) box() mailbox.Box { return mailbox.Box{Folder: f.folder, Submission: f.job.Name} }

// Describe implements backend.ClusterRun.
func (f *clusterRun) Describe() backend.Description {
	d := backend.Description{Run: f.run, Folder: f.folder, IsActive: f.isActive()}
	if f.job != nil {
		d.Application, d.Ended = f.job.Name, f.job.ended()
	}
	return d
}

// jobNameExpr matches the results of jobName. A run id may look the same.
var jobNameExpr = lazyregexp.New(`^` + backend.JobPrefix + `([a-z0-9-]+-)?[0-9a-f]{10}-\d+$`)

// submissionOf returns the number in the name of a Job.
func submissionOf(name string) int {
	n, _ := strconv.Atoi(name[strings.LastIndexByte(name, '-')+1:]) // 0 puts a foreign name first
	return n
}

// findRun returns a run with its active Job, or else its newest one. The run need not exist.
func (b *Backend) findRun(ctx context.Context, run string) (*clusterRun, error) {
	jobs, err := b.jobsOf(ctx, run)
	if err != nil {
		return nil, err
	}
	root, err := b.Root(ctx)
	f := &clusterRun{Backend: b, run: run, folder: root.Run(run)}
	slices.SortFunc(jobs, func(x, y runJob) int { return submissionOf(x.Name) - submissionOf(y.Name) })
	for i := range jobs {
		if j := &jobs[i]; j.isActive() || j.isReleased() && !f.isActive() {
			f.job = j
		}
	}
	if err != nil || f.isActive() {
		return f, err
	}
	// Another client may spell the URI of the folder differently, such as s3a for s3. Its Job then has another label.
	_, last, _ := f.folder.NewestSubmission(ctx) // the callers read the folder again, and report an error
	if last == nil || !jobNameExpr().MatchString(last.Application) || slices.ContainsFunc(jobs, func(j runJob) bool { return j.Name == last.Application }) {
		return f, nil
	}
	j, err := getJob(ctx, b.api, last.Application)
	if j != nil && j.isReleased() {
		f.job = j
	}
	return f, err
}

// Find implements backend.Backend.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	return backend.FindOnCluster(ctx, b.session, b, id, jobNameExpr().MatchString(id))
}

// Rejoin implements backend.ClusterBackend.
func (b *Backend) Rejoin(ctx context.Context, launched backend.ClusterRun, spec *job.Spec) (backend.ClusterRun, error) {
	own := *launched.(*clusterRun).job
	f, err := b.runOf(ctx, &own)
	if err != nil {
		return nil, err
	}
	f.spec = spec
	return f, nil
}

// Lookup implements backend.ClusterBackend.
func (b *Backend) Lookup(ctx context.Context, word string) (backend.ClusterRun, error) {
	if jobNameExpr().MatchString(word) {
		if f, err := b.lookupJob(ctx, word); f != nil || err != nil {
			return f, err
		}
	}
	f, err := b.findRun(ctx, job.ID(word))
	if err != nil || f.job != nil {
		return f, err
	}
	if _, err = f.folder.FS.Stat(ctx, f.folder.Dir); errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(word, fmt.Errorf("namespace %s has no Job of that run, and there is no run folder %s", b.api.Namespace, folderURI(b.staging, f.run)),
			"weft list --all shows the known runs; --staging URI names another staging folder")
	}
	return f, err
}

// lookupJob returns the run of a Job, also of one that is gone; nil if there is none.
func (b *Backend) lookupJob(ctx context.Context, name string) (*clusterRun, error) {
	j, err := getJob(ctx, b.api, name)
	if err != nil {
		return nil, err
	}
	if j != nil && j.isReleased() {
		return b.runOf(ctx, j)
	}
	root, err := b.Root(ctx)
	if err != nil {
		return nil, err
	}
	runs, err := backend.StoredRuns(ctx, root)
	for _, run := range runs {
		if jobName(run, folderURI(b.staging, run), int64(submissionOf(name))) == name {
			return b.findRun(ctx, run)
		}
	}
	return nil, err
}

// runOf returns the run of a Job, which may have another staging folder.
func (b *Backend) runOf(ctx context.Context, j *runJob) (*clusterRun, error) {
	uri := j.Annotations[annotationFolder]
	if scheme, _ := siteconf.SchemeOf(uri); scheme == "file" || jobName(j.run(), uri, int64(submissionOf(j.Name))) != j.Name {
		return nil, errcode.New(errcode.Usage, "Job "+j.Name, errors.New("this is not a run of weft"))
	}
	files, dir, err := b.openURI(ctx, uri)
	return &clusterRun{Backend: b, run: j.run(), job: j, isChosen: true, folder: checkpoint.Folder{FS: files, Dir: dir}}, err
}

// refuseElsewhere returns an error if a run without an active Job may have one in another namespace or on another Kubernetes.
func (f *clusterRun) refuseElsewhere(ctx context.Context) error {
	_, last, err := f.folder.NewestSubmission(ctx)
	if err != nil || last == nil || backend.ClusterOf(last.Application) != backend.Kubernetes || f.job != nil && f.job.Name == last.Application {
		return err
	}
	if result, err := f.folder.Result(ctx); err == nil && result.ApplicationID == last.Application {
		return nil
	}
	if last.Namespace != f.api.Namespace {
		there := *f.api
		there.Namespace = last.Namespace
		if j, err := getJob(ctx, &there, last.Application); err != nil || j != nil && (j.isActive() || !j.isReleased()) {
			return backend.ElsewhereError(f.run, last, err)
		}
	}
	if isAlive, err := f.hasForeignMaster(ctx, mailbox.Box{Folder: f.folder, Submission: last.Application}); !isAlive {
		return err
	}
	problem := errcode.New(errcode.Running, "run "+f.run, fmt.Errorf("a master of %s is working on it, but %s does not have that Job", last.Application, f.api.Server))
	problem.Hint, problem.Advice = remedy.Hint("%s; name the cluster of the run with -D kubernetes.context=...", remedy.NothingChanged).Fields()
	return problem
}

// hasForeignMaster reports whether a master that is none of this namespace's pods writes its progress.
func (b *Backend) hasForeignMaster(ctx context.Context, box mailbox.Box) (bool, error) {
	first, err := box.Progress(ctx)
	if err != nil {
		return false, backend.IgnoreMissing(err)
	}
	if pods, err := podsOf(ctx, b.api, box.Submission, roleMaster); len(pods) > 0 || err != nil {
		return false, err // the pod of a deleted Job is ending
	}
	return retry.Backoff{First: mailbox.Pause / 2, Most: mailbox.Pause / 2}.Poll(ctx, 4*time.Second, func() (bool, error) {
		next, err := box.Progress(ctx)
		return err == nil && !next.Written.Equal(first.Written), err
	})
}
