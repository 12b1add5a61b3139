package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/tracker"
	"github.com/weft-hadoop/weft/internal/checkpoint"
	"github.com/weft-hadoop/weft/internal/errcode"
	"github.com/weft-hadoop/weft/internal/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Time limits for YARN to kill an application, and for the ApplicationMaster to exit.
const (
	killDeadline = 60 * time.Second
	goneDeadline = 15 * time.Second
	gonePause    = 100 * time.Millisecond
)

func newKillCommand(e *env) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "kill RUN|APPLICATION",
		Short: "Kill a run on the cluster and wait for its end",
		Long: `Kills the application of a run, or its submission if that is still under way, and waits
until YARN reports the end. The exit code is 7 if the run was killed, and 0 if it had
succeeded before.

No output of a killed run becomes visible, unless its commit had begun. weft resume RUN
continues the run with the rows accepted so far.`,
		Example: "  weft kill orders-2026-03-01\n  weft kill application_1741000000000_0042 --reason 'wrong day'",
		GroupID: groupRun,
		Args:    one(runName),
		RunE: func(cmd *cobra.Command, list []string) error {
			return e.withCluster(cmd.Context(), func(ctx context.Context, s *session) error {
				return s.kill(ctx, list[0], reason)
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason to show in YARN and in the result of the run")
	return cmd
}

func (s *session) kill(ctx context.Context, word, reason string) error {
	f, err := s.lookupEarly(ctx, word)
	if err != nil {
		return err
	}
	why := "killed by user " + s.cluster.User
	if reason != "" {
		why += ": " + reason
	}
	coming := false
	if !f.active() {
		if coming, err = s.killSubmission(ctx, f, why); err != nil {
			return err
		}
	}
	if coming && !f.active() {
		result := killedBeforeYARN(f.run, "", why)
		if spec, err := f.folder.Spec(ctx); err == nil {
			result.Job = spec.Name
		}
		if err := f.folder.PutResult(ctx, result); err != nil {
			return err
		}
		return s.reportResult(ctx, result)
	}
	if !f.active() {
		result, _, err := s.resultOf(ctx, f)
		if err != nil {
			return err
		}
		s.env.log.Info("the run has ended already", "run", f.run, "application", result.ApplicationID)
		return s.reportResult(ctx, result)
	}
	if err := s.killApplication(ctx, f, why); err != nil {
		return err
	}
	result, err := s.finalResult(ctx, f)
	if err != nil {
		return err
	}
	return s.reportResult(ctx, result)
}

// killApplication kills the application of a run and waits until it is over; f.report is
// the last report then.
func (s *session) killApplication(ctx context.Context, f *clusterRun, why string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, killDeadline,
		fmt.Errorf("application %s did not end within %s of being killed", f.application(), killDeadline))
	defer cancel()
	if err := s.yarn.Kill(ctx, f.report.ID, why); err != nil {
		return fmt.Errorf("kill application %s: %w", f.application(), errors.Join(err, context.Cause(ctx)))
	}
	report, err := s.yarn.Report(ctx, f.report.ID)
	if err != nil {
		return fmt.Errorf("look at killed application %s: %w", f.application(), err)
	}
	f.report = report
	return nil
}

// finalResult returns the result of an application, and stores it if the ApplicationMaster could
// not. It first waits until a killed ApplicationMaster exits, which may still store a success.
func (s *session) finalResult(ctx context.Context, f *clusterRun) (*job.Result, error) {
	if err := s.cluster.RemoveKeytab(ctx, f.folder.FS, f.folder.Dir, f.report.ID); ignoreForeign(err) != nil {
		s.env.log.Warn("weft clean removes it later", "err", err)
	}
	result, told, err := s.resultOf(ctx, f)
	if err != nil || told {
		return result, err
	}
	s.awaitMasterGone(ctx, &masterClient{folder: f.folder})
	result, told, err = s.resultOf(ctx, f)
	if err != nil || told || result.State == job.StateSucceeded {
		return result, err
	}
	if err := s.restoreTarget(ctx, f); err != nil {
		result.Cause += "; the target may keep its settings for the load until the run is resumed: " + err.Error()
	}
	// Without a folder, or without the right to it, YARN alone keeps the result.
	err = f.folder.PutResult(ctx, result)
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	return result, nil
}

// restoreTarget undoes the target's settings for the load, in place of an ApplicationMaster that
// has died. YARN gives a killed one only 250 ms.
func (s *session) restoreTarget(ctx context.Context, f *clusterRun) (failed error) {
	open, err := s.env.storedSpec(ctx, f.folder, f.run)
	if err == nil {
		err = s.env.withTarget(ctx, open, f.run, time.Time{}, func(ctx context.Context, writer plugins.Writer) error {
			if target, ok := writer.(plugins.Restorer); ok {
				failed = target.Restore(ctx)
			}
			return nil
		})
	}
	if err != nil { // such as the run of another user; most targets have nothing to restore
		s.env.log.Debug("the target of the run is not known", "run", f.run, "err", err)
	}
	return failed
}

// awaitMasterGone returns when no ApplicationMaster of the run answers any more.
func (s *session) awaitMasterGone(ctx context.Context, master *masterClient) {
	defer func() { _ = master.close() }() // only idle connections: never fails
	ctx, cancel := context.WithTimeout(ctx, goneDeadline)
	defer cancel()
	ticker := time.NewTicker(gonePause)
	defer ticker.Stop()
	for {
		var ignored tracker.Snapshot
		if master.status(ctx, &ignored) != nil {
			return
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			s.env.log.Warn("an ApplicationMaster of the killed run still answers", "after", goneDeadline)
			return
		}
	}
}

// A run can be killed while a client is still bringing it onto the cluster:
//
//	weft kill                                  the client
//	waits for the run folder                   checks the job, and makes the folder
//	writes into the run folder that the        looks for that before it submits the application,
//	run is killed, and waits for an answer     and after YARN has taken it
//	                                           ends what it has submitted, and answers
//	kills the application if YARN knows it
//
// A dead client does not answer, so the wait ends after announceGrace.

// checkGrace is how long kill waits for an unknown run. Its client may still be checking the job,
// and creates the run folder only after that.
const checkGrace = 5 * time.Second

// lookupEarly is lookup for a run that may have been submitted a moment ago.
func (s *session) lookupEarly(ctx context.Context, word string) (*clusterRun, error) {
	grace := time.NewTimer(checkGrace)
	defer grace.Stop()
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for {
		f, err := s.lookup(ctx, word)
		var unknown *errcode.Error
		if !errors.As(err, &unknown) || unknown.Code != errcode.UnknownApp {
			return f, err
		}
		select {
		case <-ticker.C:
		case <-grace.C:
			return f, err
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// killedMeanwhile returns the reason if the run was killed during this submission, else "".
func (s *submission) killedMeanwhile(ctx context.Context) (why string, err error) {
	n, last, err := s.folder.NewestSubmission(context.WithoutCancel(ctx))
	if err != nil || last == nil || n <= s.begun {
		return "", err
	}
	return last.Killed, nil
}

// reportKilled confirms a kill that came before YARN had the application, and prints the result.
func (s *submission) reportKilled(ctx context.Context, reserved yarnid.Application, why string) error {
	s.withdraw(ctx, reserved)
	result := killedBeforeYARN(s.run, s.spec.Name, why)
	if err := s.folder.PutResult(context.WithoutCancel(ctx), result); err != nil {
		return err
	}
	return s.env.reportEnd(ctx, result, false)
}

func killedBeforeYARN(run, name, why string) *job.Result {
	return &job.Result{RunID: run, Job: name, State: job.StateKilled, ExitCode: job.ExitKilled, Reason: job.ReasonKilled,
		Cause: why + " before YARN had an application of it", Outputs: []string{}, Verify: "off"}
}

// killSubmission kills a run without an active application. It returns false if no client is
// submitting one.
func (s *session) killSubmission(ctx context.Context, f *clusterRun, why string) (coming bool, err error) {
	if f.report != nil && f.report.User != s.cluster.User {
		return false, nil // its client could not read what is written here
	}
	if _, err := f.folder.FS.Stat(ctx, f.folder.Dir); err != nil {
		return false, ignoreForeign(err)
	}
	var mark int64
	var last *checkpoint.Submission
	for {
		if mark, last, err = f.folder.NewestSubmission(ctx); err != nil {
			s.env.log.Debug("look for a submission that is under way", "run", f.run, "err", err)
			return false, nil // the caller prints the known state
		}
		if coming, err = s.beingSubmitted(ctx, f, last); err != nil {
			return false, err
		}
		mark++
		killed := last.Next()
		killed.Killed = why
		// Write it even if no client is visible: one may still be checking the job.
		if err = f.folder.PutSubmission(ctx, mark, killed); !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	if !coming {
		return false, ignoreForeign(err)
	}
	if err != nil {
		return true, err
	}
	return true, s.awaitAnswer(ctx, f, mark, last)
}

// beingSubmitted says whether a client is at work on the run: it has announced an application a
// moment ago, or has just made the folder.
func (s *session) beingSubmitted(ctx context.Context, f *clusterRun, last *checkpoint.Submission) (bool, error) {
	var moment time.Time
	switch {
	case last == nil && f.report != nil:
		return false, nil
	case last == nil:
		info, err := f.folder.FS.Stat(ctx, f.folder.Dir)
		if err != nil {
			return false, ignoreForeign(err)
		}
		moment = info.ModTime
	default:
		report, err := s.announcedBy(ctx, last)
		if report != nil && !report.State.Ended() { // YARN has heard of it since
			f.report = report
			return true, nil
		}
		if report != nil || err != nil || last.Application == "" {
			return false, err
		}
		moment = last.Announced
	}
	ago, err := f.folder.Since(ctx, moment)
	return err == nil && ago < announceGrace, ignoreForeign(err)
}

// announcedBy returns the application that was announced; nil while YARN does not know it.
func (s *session) announcedBy(ctx context.Context, a *checkpoint.Submission) (*rm.Report, error) {
	if a == nil || a.Application == "" {
		return nil, nil
	}
	id, err := yarnid.ParseApplication(a.Application)
	if err != nil {
		return nil, err
	}
	report, err := s.yarn.Report(ctx, id)
	if errors.Is(err, yarnrpc.ErrUnknownApplication) {
		return nil, nil
	}
	return report, err
}

// awaitAnswer waits until the client answers, YARN knows the application (f.report is then set), or
// announceGrace ends.
func (s *session) awaitAnswer(ctx context.Context, f *clusterRun, mark int64, last *checkpoint.Submission) error {
	grace := time.NewTimer(announceGrace)
	defer grace.Stop()
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	for {
		report, err := s.announcedBy(ctx, last)
		if report != nil || err != nil {
			f.report = report
			return err
		}
		n, _, err := f.folder.NewestSubmission(ctx)
		if n > mark || err != nil {
			return err
		}
		select {
		case <-ticker.C:
		case <-grace.C:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}
