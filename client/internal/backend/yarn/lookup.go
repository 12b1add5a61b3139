package yarn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// clusterRun is a run on the cluster, with its YARN report and its folder. It implements backend.ClusterRun.
type clusterRun struct {
	*Backend
	run        string
	report     *rm.Report // nil: YARN knows no application of the run
	folder     checkpoint.Folder
	isChosen   bool        // this application is meant, even if the run has a later one
	masterWait *masterWait // watches over the wait for the ApplicationMaster; nil for none
}

// application is the application's id, or nothing.
func (f *clusterRun) application() string {
	if f.report == nil {
		return ""
	}
	return f.report.ID.String()
}

// active reports whether the run has an application that has not ended.
func (f *clusterRun) active() bool { return f.report != nil && !f.report.State.Ended() }

// Describe implements backend.ClusterRun.
func (f *clusterRun) Describe() backend.Description {
	d := backend.Description{Run: f.run, Folder: f.folder, Application: f.application(), IsActive: f.active()}
	if r := f.report; r != nil {
		d.TrackingURL, d.Ended, d.IsForeign = r.TrackingURL, r.Finished, r.User != f.cluster.User
	}
	return d
}

// Find implements backend.Backend.
func (b *Backend) Find(ctx context.Context, id string) (backend.Execution, error) {
	_, err := yarnid.ParseApplication(id)
	return backend.FindOnCluster(ctx, b.session, b, id, err == nil)
}

// Lookup implements backend.ClusterBackend.
func (b *Backend) Lookup(ctx context.Context, word string) (backend.ClusterRun, error) {
	if id, err := yarnid.ParseApplication(word); err == nil {
		return b.lookupApplication(ctx, id)
	}
	f := &clusterRun{Backend: b, run: job.ID(word)}
	var err error
	if f.report, err = b.newest(ctx, f.run); err != nil {
		return nil, err
	}
	if f.folder, err = b.folderOf(ctx, f.run, b.cluster.User); err != nil {
		return nil, err
	}
	if f.report != nil {
		return f, nil
	}
	_, err = f.folder.FS.Stat(ctx, f.folder.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, backend.UnknownRunError(word,
			fmt.Errorf("YARN knows no application of that run of user %s, and there is no run folder %s", b.cluster.User, f.folder.Dir),
			"weft list --all shows the known runs; --staging DIR names another staging folder")
	}
	return f, err
}

func (b *Backend) lookupApplication(ctx context.Context, id yarnid.Application) (*clusterRun, error) {
	report, err := b.yarn.Report(ctx, id)
	if errors.Is(err, yarnrpc.ErrUnknownApplication) {
		rows, _ := backend.ForgottenRuns(ctx, b, nil, backend.YARN) // without them the application stays unknown
		if i := slices.IndexFunc(rows, func(r backend.Summary) bool { return r.ApplicationID == id.String() }); i >= 0 {
			folder, err := b.folderOf(ctx, rows[i].RunID, b.cluster.User)
			return &clusterRun{Backend: b, run: rows[i].RunID, folder: folder}, err
		}
	}
	if err != nil {
		return nil, err
	}
	run := runOf(report)
	if report.Type != submit.ApplicationType || run == "" {
		return nil, errcode.New(errcode.Usage, id.String(),
			fmt.Errorf("this is not a run of weft, but an application of type %s, %q", report.Type, report.Name))
	}
	folder, err := b.folderOf(ctx, run, report.User)
	return &clusterRun{Backend: b, run: run, report: report, isChosen: true, folder: folder}, err
}

// newest returns the run's active application, or else its newest one; nil if
// YARN knows none.
func (b *Backend) newest(ctx context.Context, run string) (*rm.Report, error) {
	report, err := b.applicationOf(ctx, run, rm.LiveStates())
	if report != nil || err != nil {
		return report, err
	}
	return b.applicationOf(ctx, run, nil)
}

// folderOf returns the folder of a user's run in the staging folder.
func (b *Backend) folderOf(ctx context.Context, run, user string) (checkpoint.Folder, error) {
	_, root, err := stagingRoot(ctx, b.cluster, user, b.staging)
	return root.Run(run), err
}

// Result implements backend.ClusterRun.
func (f *clusterRun) Result(ctx context.Context) (result *job.Result, stored bool, err error) {
	result, err = f.folder.Result(ctx)
	switch {
	case err == nil && (f.report == nil || result.ApplicationID == f.application() || result.State == job.StateSucceeded):
		if f.report != nil {
			result.TrackingURL = f.report.TrackingURL
		}
		return result, true, nil
	case f.report != nil && (err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)):
		result = yarnResult(f.run, f.report)
		backend.AddJournalCounts(ctx, f.folder, result)
		return result, false, nil
	case errors.Is(err, fs.ErrNotExist):
		return nil, false, backend.NoResultError(ctx, f.folder, f.run, backend.YARN, "YARN has forgotten its application")
	}
	return nil, false, err
}

// stateOf is the state of a run as far as YARN can tell.
func stateOf(r *rm.Report) job.State {
	switch {
	case r.State == rm.StateKilled, r.State.Ended() && r.Final == record.FinalKilled:
		return job.StateKilled
	case r.State == rm.StateFinished && r.Final == record.FinalSucceeded:
		return job.StateSucceeded
	case r.State.Ended():
		return job.StateFailed
	case r.State == rm.StateRunning:
		return job.StateRunning
	}
	return job.StateAccepted
}

// yarnResult makes a result of YARN's report alone.
func yarnResult(run string, report *rm.Report) *job.Result {
	why := hadoop.DiagnoseApplication(report.Diagnostics, run)
	r := &job.Result{RunID: run, Job: report.Name, State: stateOf(report), Cause: why.Cause, Hint: why.Hint, Advice: why.Advice,
		ApplicationID: report.ID.String(), TrackingURL: report.TrackingURL,
		DurationMillis: report.Finished.Sub(report.Started).Milliseconds(), Outputs: []string{}, Verify: "off"}
	switch r.State {
	case job.StateSucceeded:
		r.Cause = ""
	case job.StateKilled:
		r.Reason = job.ReasonKilled
	}
	if r.Cause == "" && r.State != job.StateSucceeded {
		r.Cause = fmt.Sprintf("the application ended as %v, and its ApplicationMaster reported nothing", report.State)
	}
	if report.State == rm.StateFailed { // no ApplicationMaster has ended it
		r.Reason = job.ReasonMaster
	}
	if r.State == job.StateFailed {
		general := remedy.Hint("%s shows why, %s continues it where it stopped", remedy.Command("logs", report.ID.String()), remedy.Resume.Of(run))
		r.Hint, r.Advice = cmp.Or(r.Remedies(), general).Fields()
	}
	r.ExitCode = job.ExitCode(r.State, r.Reason)
	return r
}

// applicationOf returns the newest application of a run of this user, or nil if
// YARN knows none. Run ids are a user's own, as the staging folder is.
func (b *Backend) applicationOf(ctx context.Context, run string, states []rm.State) (*rm.Report, error) {
	list, err := b.yarn.Applications(ctx, rm.Filter{Types: []string{submit.ApplicationType},
		Tags: []string{submit.RunTag(run)}, States: states, Users: []string{b.cluster.User}})
	if err != nil {
		return nil, fmt.Errorf("look for the run's application: %w", err)
	}
	if len(list) == 0 {
		return nil, nil
	}
	newest := slices.MaxFunc(list, func(a, b rm.Report) int { return a.Started.Compare(b.Started) })
	return &newest, nil
}

// runOf returns the run id in an application's tags; empty if there is none.
func runOf(r *rm.Report) string {
	for _, tag := range r.Tags {
		if run, ok := strings.CutPrefix(tag, submit.RunTag("")); ok {
			return run
		}
	}
	return ""
}
