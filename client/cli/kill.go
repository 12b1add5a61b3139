package cli

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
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
		Args:    oneArg(runName),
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
