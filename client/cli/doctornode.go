package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/amrm"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// `weft doctor --container` submits an application whose ApplicationMaster runs the checks. It returns its
// results as the diagnostics of the application, so they arrive even if the node cannot write to HDFS.

// nodeSubject is the subject of the lines about that container.
const nodeSubject = "node"

// nodeResult is a checkResult on its way from the node.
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
		d.addFailure(nodeSubject, err)
	}
}

func (d *doctor) runOnNode(ctx context.Context, yarn *rm.Client, folder string, wait time.Duration) error {
	reserved, err := yarn.NewApplication(ctx)
	if err != nil {
		return err
	}
	staging, run := folder[:strings.LastIndex(folder, "/")], folder[strings.LastIndex(folder, "/")+1:]
	a := submit.Application{ID: reserved.ID, Role: hadoop.RoleDoctor, Run: run, Folder: folder, Spec: &job.Spec{Name: "weft doctor", Setting: d.setting}}
	a.Spec.Setting.YARN.MasterMemoryMiB, a.Spec.Setting.YARN.MaxMasterAttempts = plan.SizeOf(d.setting, 1).MasterMiB, 1
	if err := d.env.stageApplication(ctx, d.cluster, &a, staging, d.services); err != nil {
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
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), doctorPatience)
	defer cancel()
	if err := yarn.Kill(ctx, id, "killed by weft doctor"); err != nil && !errors.Is(err, yarnrpc.ErrUnknownApplication) {
		d.add(plugins.Warn, "", nodeSubject, "the application may still be active: "+err.Error(), "yarn application -kill "+id.String())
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
	d.ok(nodeSubject, "%v has run on %s", report.ID, report.Host)
	for _, r := range results {
		d.add(r.Severity, r.Code, nodeSubject, r.Subject+": "+r.Message, r.Hint)
	}
	return nil
}

// newNodeDoctorCommand is the hidden command of that container.
func newNodeDoctorCommand(e *env) *cobra.Command {
	return &cobra.Command{
		Use:               string(hadoop.RoleDoctor),
		Short:             "Check a node for weft doctor (started by YARN)",
		Hidden:            true,
		Args:              args(cobra.NoArgs),
		PersistentPreRunE: e.prepareProcess,
		RunE:              func(cmd *cobra.Command, _ []string) error { return e.checkThisNode(cmd.Context()) },
	}
}

func (e *env) checkThisNode(ctx context.Context) error {
	p := &process{env: e}
	if err := p.readEnvironment(); err != nil {
		return err
	}
	d := newDoctor(e, job.NewSite().Setting())
	d.describeMachine()
	if !d.openCluster(ctx) {
		return d.refuse()
	}
	defer d.closeCluster()
	scheduler, err := schedulerClient(d.cluster, p)
	if err != nil {
		return err
	}
	defer scheduler.Close() // the process ends
	host, _ := e.lookup("NM_HOST")
	if _, err := scheduler.Register(ctx, amrm.Registration{Host: host, RPCPort: -1}); err != nil {
		return fmt.Errorf("register with the resource manager: %w", err)
	}
	if d.checkHDFS(ctx) {
		d.checkFiles(ctx, p.uri)
	}
	d.checkYARN(ctx)
	d.checkPorts(ctx, p)
	d.checkHive(ctx)
	results := make([]nodeResult, len(d.lines))
	for i, l := range d.lines {
		results[i] = nodeResult{l.Severity, l.Warning}
	}
	text, err := json.Marshal(results)
	if err != nil {
		return err
	}
	return scheduler.Finish(ctx, amrm.Finish{Status: record.FinalSucceeded, Diagnostics: e.mask.Text(string(text))})
}

func schedulerClient(cluster *hadoop.Cluster, p *process) (*amrm.Client, error) {
	protection, err := cluster.Protection()
	if err != nil {
		return nil, err
	}
	addresses, err := cluster.Conf.ResourceManagers(hadoopconf.Scheduler)
	if err != nil {
		return nil, err
	}
	return amrm.New(yarnrpc.Options{Addresses: addresses, Logger: p.env.log, RetryFor: doctorPatience}, p.credentials, protection...)
}

// checkPorts opens the ports of an ApplicationMaster.
func (d *doctor) checkPorts(ctx context.Context, p *process) {
	d.check(ctx, "ports", "the name of the NodeManager (yarn.nodemanager.hostname) must be an address of its machine", func(context.Context) error {
		var s endpoints
		if err := s.listen(p); err != nil {
			return err
		}
		d.ok("ports", "an ApplicationMaster can listen on %s", hostOf(s.calls))
		return errors.Join(s.calls.Close(), s.pages.Close())
	})
}
