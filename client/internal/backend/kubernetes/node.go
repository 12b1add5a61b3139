package kubernetes

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/mailbox"
	"github.com/weft-hadoop/weft/client/internal/backend/node"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// terminationLog is the file whose content the kubelet puts into the status of the pod.
const terminationLog = "/dev/termination-log"

// podProcess is the process of a master's or a worker's pod.
type podProcess struct {
	*node.Process
	launch  *launch
	program program
	address string // of the pod
	stores  []byte // see storesFile

	log    *mailbox.Log
	isOpen atomic.Bool // the log has its run folder
}

// RunProcess is the process of a pod. It sets the default logger and the limits of the Go runtime. c.Handler is its log. Without an
// error, exit is the code of the process, which is that of the run if the process has ended it.
//
// When ctx ends, the pod is being evicted. That is never a success: Kubernetes would take the Job as complete.
func RunProcess(ctx context.Context, role hadoop.Role, c backend.Config, version string) (exit int, err error) {
	defer backend.DelayExit(ctx)() // the kubelet ends the grace period
	words, err := os.OpenFile(terminationLog, os.O_WRONLY|os.O_APPEND, 0)
	if err == nil {
		defer words.Close()
		_ = debug.SetCrashOutput(words, debug.CrashOptions{}) // standard error has the crash, too
	}
	say := func(text string) { _, _ = words.WriteString(text) } // the same
	// For an empty file the kubelet would show the end of the log, which may quote rows.
	say("\n")

	p, err := newPodProcess(c, version)
	if err != nil {
		report := errcode.ReportOf(err)
		say(lastWords(report.Message, report.Hint))
		return 0, err
	}
	end := outcome{}
	if role == hadoop.RoleMaster {
		end, err = p.runMasterUntilSignal(ctx)
	} else {
		err = p.runWorker(ctx)
	}
	if err != nil {
		end = outcomeOf(err)
		p.Session.Log.Error("the process ends", "err", end.cause)
	}
	if end.exit != 0 {
		say(p.Session.Mask.Text(lastWords(end.cause, end.hint)))
	}
	p.flushLog(ctx)
	return end.exit, err
}

// outcome is how a process ends.
type outcome struct {
	exit        int
	cause, hint string
}

func outcomeOf(err error) outcome {
	report := errcode.ReportOf(err)
	return outcome{report.Exit, report.Message, report.Hint}
}

func newPodProcess(c backend.Config, version string) (*podProcess, error) {
	values, err := node.Variables(&c, envPod, envPodIP)
	if err != nil {
		return nil, err
	}
	p := &podProcess{address: values[1], log: new(mailbox.Log)}
	if p.launch, err = readLaunch(); err != nil {
		return nil, err
	}
	if p.program, err = thisProgram(version); err != nil {
		return nil, err
	}
	credentials, err := token.ReadFile(path.Join(runDir, credentialsFile))
	if err = backend.IgnoreMissing(err); err != nil { // those of a master are removed when the run has ended
		return nil, err
	}
	if p.stores, err = os.ReadFile(path.Join(runDir, storesFile)); backend.IgnoreMissing(err) != nil {
		return nil, err
	}
	c.Environ = hadoop.StoreEnviron(slices.Concat(p.launch.environ(credentials), c.Environ), p.stores)
	c.Handler = slog.NewMultiHandler(c.Handler, slog.NewTextHandler(p.log, nil))
	if p.Process, err = node.New(c, runDir); err != nil {
		return nil, err
	}
	p.ID, p.Credentials, p.KeytabDir, p.IsWithoutYARN = values[0], credentials, runDir, true
	return p, nil
}

// readLaunch refuses a launch that this program does not understand completely.
func readLaunch() (*launch, error) {
	text, err := os.ReadFile(path.Join(runDir, launchFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errcode.New(errcode.Usage, "read "+launchFile, node.ErrNotLaunched)
	}
	if err != nil {
		return nil, err
	}
	l := new(launch)
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err = decoder.Decode(l); err == nil && l.Format != launchFormat {
		err = fmt.Errorf("it has format %d instead of %d", l.Format, launchFormat)
	}
	if err != nil {
		problem := errcode.New(errcode.Usage, "read "+launchFile, fmt.Errorf("another version of weft has submitted the run: %w", err))
		problem.Hint = "kubernetes.image must have the same version of weft as the client"
		return nil, problem
	}
	return l, nil
}

// environ returns the variables of package hadoop. They are not in the real environment of the process.
func (l *launch) environ(credentials *token.Credentials) []string {
	environ := []string{hadoop.EnvRun + "=" + l.Folder, hadoop.EnvUser + "=" + l.User}
	if l.ClusterTimeout > 0 {
		environ = append(environ, hadoop.EnvClusterTimeout+"="+time.Duration(l.ClusterTimeout).String())
	}
	if l.HasKeytab {
		environ = append(environ, hadoop.EnvRenewed+"=true")
	}
	if credentials != nil && len(credentials.Tokens) > 0 {
		environ = append(environ, login.TokenFile+"="+path.Join(runDir, credentialsFile))
	}
	return environ
}

// open reads the run, and stores the log in its folder from now on. The connections end with the process.
func (p *podProcess) open(ctx context.Context, role hadoop.Role) error {
	if p.Credentials == nil {
		return errcode.New(errcode.Usage, "read "+credentialsFile, fmt.Errorf("the Secret of pod %s was deleted", p.ID))
	}
	p.Session.Log.Info("started", "pod", p.ID, "program", p.program)
	if err := p.Open(ctx, role); err != nil {
		return err
	}
	p.isOpen.Store(true)
	go p.log.Keep(context.WithoutCancel(ctx), p.Folder, p.ID)
	return nil
}

// flushDeadline limits the wait for the last lines of the log. They are also on standard error.
const flushDeadline = 3 * time.Second

func (p *podProcess) flushLog(ctx context.Context) {
	if !p.isOpen.Load() {
		return
	}
	flushed := make(chan error, 1) // one value
	go func() { flushed <- p.log.Flush(context.WithoutCancel(ctx), p.Folder, p.ID) }()
	select {
	case <-flushed:
	case <-time.After(flushDeadline):
	}
}
