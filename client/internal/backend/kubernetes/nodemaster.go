package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/am"
	"github.com/weft-hadoop/weft/am/sched"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/kubernetes/api"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/umbilical"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// The ports of a master. They are fixed for kubectl port-forward and for network policies.
const statusPort, umbilicalPort = 4040, 4041

// killGrace is the time in which the workers of a killed run seal their units.
const killGrace = 10 * time.Second

func (p *podProcess) runMasterUntilSignal(ctx context.Context) (outcome, error) {
	ended := make(chan outcome, 1) // one value
	err := node.UntilSignal(ctx, func(ctx context.Context) error {
		end, err := p.runMaster(ctx)
		ended <- end
		return err
	})
	if err != nil {
		return outcome{}, err
	}
	return <-ended, nil
}

// runMaster coordinates the run, and ends its Job. After an error the Job starts another master, if it has attempts left.
func (p *podProcess) runMaster(ctx context.Context) (outcome, error) {
	client, err := api.Open(api.Options{Env: podLogin(p.Session.Getenv), RetryTimeout: p.ClusterTimeout, Log: p.Session.Log})
	if err != nil {
		return outcome{}, err
	}
	own := &ownJob{client: client, name: p.launch.Job}
	if err := own.read(ctx); err != nil {
		return outcome{}, err
	}
	end, hasEnded := own.outcome()
	if !hasEnded {
		end, err = p.runToEnd(ctx, own)
	}
	if err != nil && !isForGood(err) {
		return outcome{}, err
	}
	if err != nil {
		end = outcomeOf(err)
	}
	p.flushLog(ctx)
	return end, errors.Join(err, own.end(ctx, end.exit))
}

// podLogin hides any kubeconfig of the image or the template. The master must act in the cluster of its own pod.
func podLogin(env func(string) (string, bool)) func(string) (string, bool) {
	return func(name string) (string, bool) {
		if name == "KUBECONFIG" || name == "HOME" {
			return "", false
		}
		return env(name)
	}
}

// isForGood reports whether every later master would get this error, too.
func isForGood(err error) bool {
	if errors.Is(err, am.ErrNotCurrent) || plugins.ReasonOf(err) == plugins.ReasonFenced {
		return false
	}
	_, hasCode := errors.AsType[*errcode.Error](err)
	return hasCode || plugins.ClassOf(err) == plugins.Fatal
}

// runToEnd returns when the run has a result and no workers.
func (p *podProcess) runToEnd(ctx context.Context, own *ownJob) (outcome, error) {
	if err := p.open(ctx, hadoop.RoleMaster); err != nil {
		return outcome{}, err
	}
	if err := own.liftDeadline(ctx); err != nil {
		return outcome{}, err
	}
	keyOf, err := p.ContainerKeys()
	if err != nil {
		return outcome{}, err
	}
	d := newDriver(driverOptions{Client: own.client, Launch: p.launch, Job: own.Job, Pod: p.ID, Program: p.program, Log: p.Session.Log,
		Files: func(worker string) map[string][]byte { return p.workerFiles(keyOf(worker)) }})
	defer d.close()
	result, err := p.earlierResult(ctx)
	switch {
	case err != nil:
	case result == nil:
		result, err = p.coordinate(ctx, d)
	default:
		p.Session.Log.Info("the run has ended already", "state", result.State)
		if err = d.Register(ctx, am.Registration{}); err == nil {
			limited, cancel := context.WithTimeout(ctx, p.ClusterTimeout)
			defer cancel()
			err = d.Finish(limited, am.Final{})
		}
	}
	if !d.isFinished {
		return outcome{}, err
	}
	if err != nil { // another master could add nothing
		p.Session.Log.Warn("close after the end of the run", "err", err)
	}
	cause, hint := errcode.ForOutsiders(result) // whoever may list pods reads them
	return outcome{result.ExitCode, cause, hint}, nil
}

// earlierResult returns the result that a predecessor has stored; nil if there is none. It refuses a run that has gone on
// without this submission.
func (p *podProcess) earlierResult(ctx context.Context) (*job.Result, error) {
	_, newest, err := p.Folder.NewestSubmission(ctx)
	if err != nil {
		return nil, err
	}
	if newest != nil && newest.Application != "" && newest.Application != p.launch.Job {
		return nil, errcode.New(errcode.Running, "run "+p.Run, fmt.Errorf("%s has continued it", newest.Application))
	}
	result, err := p.Folder.Result(ctx)
	if errors.Is(err, fs.ErrNotExist) || err == nil && result.ApplicationID != p.launch.Job {
		return nil, nil
	}
	return result, err
}

func (p *podProcess) coordinate(ctx context.Context, d *driver) (*job.Result, error) {
	calls, err := listen(p.address, umbilicalPort)
	if err != nil {
		return nil, fmt.Errorf("listen for workers: %w", err)
	}
	pages, err := listen("127.0.0.1", statusPort) // the page has no login
	if err != nil {
		return nil, fmt.Errorf("listen for the status page: %w", err)
	}
	return p.Coordinate(ctx, node.Master{Calls: calls, Pages: pages,
		Options: am.Options{Resources: d, Launcher: d, Application: p.launch.Job,
			Sched: sched.Config{ClusterTimeout: time.Duration(p.launch.StartTimeout), StartDeadline: p.ClusterTimeout}},
		Link: func(link umbilical.Link) umbilical.Link { return admittingLink{link, d} },
		Beside: func(ctx context.Context, master backend.Coordinator) {
			var forgiving sync.WaitGroup
			defer forgiving.Wait()
			ctx, stop := context.WithCancel(ctx)
			defer stop()
			go func() { defer stop(); p.awaitSuccessor(ctx, master, d) }()
			if p.Spec.Repeats() {
				forgiving.Go(func() { p.forgiveFailures(ctx, master, &ownJob{client: d.Client, name: p.launch.Job}) })
			}
			progress := func() mailbox.Progress {
				return mailbox.Progress{Process: p.ID, StatusPort: pages.Addr().(*net.TCPAddr).Port, Snapshot: p.Session.MaskedProgress(master.Snapshot())}
			}
			kill := func(cause string) { master.Kill(job.ReasonKilled, cause, killGrace) }
			mailbox.Box{Folder: p.Folder, Submission: p.launch.Job}.Serve(ctx, progress, kill, p.Session.Log)
		}})
}

// forgiveFailures gives the Job of a repeated run all its attempts again, once this master has ended a round or has lived long enough.
func (p *podProcess) forgiveFailures(ctx context.Context, master backend.Coordinator, own *ownJob) {
	for began := time.Now(); retry.Sleep(ctx, time.Second) == nil; {
		last := master.Snapshot().Rounds.Last
		if (last == nil || last.Ended.Before(began)) && time.Since(began) < job.MasterFailureWindow {
			continue
		}
		err := own.change(ctx, func() (map[string]any, error) {
			return map[string]any{"spec": map[string]any{"backoffLimit": own.Status.Failed + p.Spec.Setting.YARN.MaxMasterAttempts - 1}}, nil
		})
		if err == nil || ctx.Err() != nil {
			return
		}
		p.Session.Log.Warn("earlier masters still count as failures of the Job", "err", err)
	}
}

// successorPause is the interval at which a master looks for a successor in the run folder.
const successorPause = 5 * time.Second

// awaitSuccessor ends a master that was replaced while it reaches the run folder, but not the API server. Such a master writes
// nothing to the journal, so the fence would not tell it. It would overwrite the progress of its successor.
func (p *podProcess) awaitSuccessor(ctx context.Context, master backend.Coordinator, d *driver) {
	for retry.Sleep(ctx, successorPause) == nil {
		own := master.Snapshot().Attempt // 0 until it has claimed its generation
		if found, err := p.Folder.Master(ctx); err == nil && own > 0 && found.Generation > own {
			d.resign(notCurrent("generation %d has replaced this master", found.Generation))
			return
		}
	}
}

// listen takes any port if the usual one is in use, as it may be by a sidecar or in the network of the node.
func listen(host string, port int) (net.Listener, error) {
	if l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port))); err == nil {
		return l, nil
	}
	return net.Listen("tcp", net.JoinHostPort(host, "0"))
}

// workerFiles returns the content of a worker's Secret. It has no other key of the run than its own.
func (p *podProcess) workerFiles(key []byte) map[string][]byte {
	credentials := &token.Credentials{Tokens: p.Tokens().Tokens}
	credentials.SetSecret(hadoop.SecretContainer, key)
	return map[string][]byte{credentialsFile: credentials.Encode(), storesFile: append([]byte{}, p.stores...), programFile: p.program.encode()}
}
