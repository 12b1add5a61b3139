package yarn

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// `weft doctor --container` submits an application whose ApplicationMaster runs the checks. It returns its
// results as the diagnostics of the application, so they arrive even if the node cannot write to HDFS.

// nodeSubject is the subject of the lines about that container.
const nodeSubject = "node"

// nodeResult is a result on its way from the node.
type nodeResult struct {
	Severity plugins.Severity
	job.Warning
}

// checkNode starts the container and adds its results.
func (d *doctor) checkNode(ctx context.Context, folder string, wait time.Duration) {
	yarn, err := d.cluster.RM()
	if err == nil {
		err = errors.Join(d.runOnNode(ctx, yarn, folder, wait), yarn.Close())
	}
	if err != nil {
		d.AddFailure(nodeSubject, err)
	}
}

func (d *doctor) runOnNode(ctx context.Context, yarn *rm.Client, folder string, wait time.Duration) error {
	reserved, err := yarn.NewApplication(ctx)
	if err != nil {
		return err
	}
	staging, run := folder[:strings.LastIndex(folder, "/")], folder[strings.LastIndex(folder, "/")+1:]
	a := submit.Application{ID: reserved.ID, Role: hadoop.RoleDoctor, Run: run, Folder: folder, Spec: &job.Spec{Name: "weft doctor", Setting: d.Setting}}
	a.Spec.Setting.YARN.MasterMemoryMiB, a.Spec.Setting.YARN.MaxMasterAttempts = plan.SizeOf(d.Setting, 1).MasterMiB, 1
	if err := stageApplication(ctx, d.Session, d.cluster, &a, staging, d.Services); err != nil {
		return err
	}
	defer d.endApplication(ctx, yarn, a.ID)
	report, err := submit.Submit(ctx, yarn, a)
	if errors.Is(err, submit.ErrRejected) {
		return errcode.New(errcode.BadRequest, "", err)
	}
	for start := time.Now(); err == nil && !report.State.Ended(); {
		if time.Since(start) > wait {
			problem := errcode.New(errcode.Launch, a.ID.String(), fmt.Errorf("the container has not ended within %v: %s", wait, hadoop.DiagnoseWaiting(report.Diagnostics)))
			problem.Hint = "give a longer --wait, or name a queue with room: -D yarn.queue=..."
			return problem
		}
		if err = retry.Sleep(ctx, reportPause); err == nil {
			report, err = yarn.Report(ctx, a.ID)
		}
	}
	if err != nil {
		return err
	}
	return d.addNodeResults(report)
}

// endApplication kills the application, unless it has ended.
func (d *doctor) endApplication(ctx context.Context, yarn *rm.Client, id yarnid.Application) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backend.DoctorTimeout)
	defer cancel()
	if err := yarn.Kill(ctx, id, "killed by weft doctor"); err != nil && !errors.Is(err, yarnrpc.ErrUnknownApplication) {
		d.Add(plugins.Warn, "", nodeSubject, "the application may still be active: "+err.Error(), "yarn application -kill "+id.String())
	}
}

func (d *doctor) addNodeResults(report *rm.Report) error {
	var results []nodeResult
	if json.Unmarshal([]byte(report.Diagnostics), &results) != nil {
		found := hadoop.DiagnoseApplication(report.Diagnostics, "")
		problem := errcode.New(errcode.Launch, "", errors.New(found.Cause))
		if problem.Hint = found.Hint; found.Hint == "" {
			problem.Hint = "yarn logs -applicationId " + report.ID.String()
		}
		return problem
	}
	d.OK(nodeSubject, "%v has run on %s", report.ID, report.Host)
	for _, r := range results {
		d.Add(r.Severity, r.Code, nodeSubject, r.Subject+": "+r.Message, r.Hint)
	}
	return nil
}
