package checks

import (
	"cmp"
	"context"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// DoctorOptions say how a site is checked.
type DoctorOptions struct {
	// Container also starts one container, and checks from its node; on Kubernetes it executes a small run. Wait limits the wait for it, and has
	// no default: weft doctor allows 5 minutes.
	Container bool
	Wait      time.Duration
	// Version is the version of the program, for the first line of the report.
	Version string
}

// Doctor checks that this machine and its cluster are ready for weft. It creates the staging folder if that is missing.
func Doctor(ctx context.Context, env *operation.Env, o DoctorOptions) (_ *Report, err error) {
	op := env.Begin("")
	defer op.End(&err)
	checks := &backend.Checks{Session: op.Session}
	version := cmp.Or(o.Version, "library")
	if !o.Container && env.ClusterOrLocal() == operation.Local {
		checkLocalSite(ctx, op, checks, version)
	} else {
		try := func(ctx context.Context, staging string, wait time.Duration) (*job.Result, error) {
			return runTrial(ctx, *env, staging, wait)
		}
		operation.Clusters[env.Cluster()].Doctor(ctx, checks, backend.DoctorOptions{Version: version, Container: o.Container, Wait: o.Wait, Try: try})
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return ReportOf(checks, nil), nil
}

// checkLocalSite checks a machine without a cluster.
func checkLocalSite(ctx context.Context, op *operation.Op, checks *backend.Checks, version string) {
	d := backend.NewDoctor(checks)
	d.DescribeMachine(version)
	d.DescribeSite()
	d.Check(ctx, "state", "make the state folder writable, or give runs another one with --state-dir", func(ctx context.Context) error {
		return op.WithRoot(ctx, operation.Place{Backend: operation.Local}, func(root checkpoint.Root) error {
			folder := root.Run(job.NewRunID("doctor", time.Now()))
			if err := folder.Create(ctx); err != nil {
				return err
			}
			d.OK("state", "runs can be stored in %s", root.Dir)
			return folder.FS.RemoveAll(ctx, folder.Dir)
		})
	})
	d.Add(plugins.Note, "", "cluster", "none is configured, so jobs run on this machine", "only weft submit needs one; weft doctor --container says what it lacks")
}

// trialJob needs no server.
const trialJob = `{"weft": 1, "name": "weft doctor", "job": {"content": [{
	"reader": {"name": "stream", "parameter": {"rows": 10, "column": [{"name": "id", "type": "id"}]}},
	"writer": {"name": "null"}}]}}`

// runTrial executes a small run on the cluster, for backend.DoctorOptions.Try. The run has no events, metrics, lineage or
// notices.
func runTrial(ctx context.Context, env operation.Env, staging string, wait time.Duration) (*job.Result, error) {
	site := *env.Config.Site
	site.Metrics, site.Lineage, site.Notices = job.Metrics{}, job.Lineage{}, nil
	site.Kubernetes.Staging, site.Kubernetes.StartTimeout = staging, jsonconfig.Duration(max(wait, time.Second))
	env.Config.Site, env.Config.Notify = &site, nil
	j, err := jobload.Load(&env, "doctor.json", jobload.Options{Text: []byte(trialJob)})
	if err != nil {
		return nil, err
	}
	setting := &j.Spec.Setting
	setting.Channel, setting.Dirty, setting.YARN.Staging, setting.YARN.MaxMasterAttempts = 1, job.Dirty{}, staging, 1
	setting.Timeout.Cluster = min(setting.Timeout.Cluster, jsonconfig.Duration(30*time.Second))
	run, err := start.Job(ctx, &env, j, start.Options{Backend: env.Cluster(), RunID: backend.TrialRun})
	if err != nil {
		return nil, err
	}
	return run.Wait(ctx, runhandle.WaitOptions{KillOnCancel: true})
}
