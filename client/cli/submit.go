package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/am/plan"
	"github.com/weft-hadoop/weft/internal/backend/yarn/submit"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/internal/engine/errcode"
	"github.com/weft-hadoop/weft/internal/engine/job"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// submitFlags are the flags of `weft submit`.
type submitFlags struct {
	jobFlags
	runIDFlags
	submittingFlags
	giveUp string
}

func newSubmitCommand(e *env) *cobra.Command {
	var f submitFlags
	cmd := &cobra.Command{
		Use:   "submit JOB",
		Short: "Run a job on YARN and wait for its end",
		Long: `Checks a job, uploads what its containers need, submits it to YARN and waits for its
end. The exit code is that of the run. With --detach it returns as soon as YARN has
accepted the application, and prints the application id alone on standard output.

With --run-id a scheduler can repeat the same command: it waits for the run if it is
active, continues it if it failed, and prints its result if it succeeded. --again KEY
runs it once more if it succeeded under another KEY; --accept-changed takes a job that
has changed since.

Ctrl-C and SIGTERM kill the application and wait for its end. A second signal ends
weft at once.`,
		Example: `  weft submit orders.json -p bizdate=20260301
  weft submit orders.json --run-id orders-2026-03-01 --detach`,
		GroupID: groupRun,
		Args:    oneArg(jobName),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := f.runIDFlags.check(cmd); err != nil {
				return err
			}
			spec, err := e.loadJob(cmd, list[0], &f.jobFlags)
			if err != nil {
				return err
			}
			if err := f.followFlags.check(); err != nil {
				return err
			}
			return e.submit(cmd.Context(), spec, &f)
		},
	}
	f.jobFlags.add(cmd)
	f.runIDFlags.add(cmd)
	f.submittingFlags.add(cmd)
	addGiveUp(cmd, &f.giveUp)
	return cmd
}

// submit submits a run, unless it exists already, and follows it.
func (e *env) submit(ctx context.Context, spec *job.Spec, f *submitFlags) error {
	return e.withCluster(ctx, func(ctx context.Context, s *session) error {
		sub := &submission{session: s, flags: &f.submittingFlags, idFlags: f.runIDFlags, spec: spec, run: job.ID(f.runID)}
		if f.runID == "" {
			sub.run = job.NewRunID(spec.Name, time.Now())
		}
		var err error
		if sub.open, err = e.resolveSecrets(ctx, spec); err != nil {
			return err
		}
		if err := e.giveUp(ctx, sub.open, f.giveUp); err != nil {
			return err
		}
		if err := sub.findFolder(ctx, spec.Setting.YARN.Staging); err != nil {
			return err
		}
		if f.runID != "" {
			if handled, err := sub.useExisting(ctx); handled || err != nil {
				return err
			}
		}
		return sub.submitRun(ctx)
	})
}

// submission is the state of one `weft submit` or `weft resume`.
type submission struct {
	*session
	flags   *submittingFlags
	idFlags runIDFlags
	spec    *job.Spec // as the file has it, with references, and the changes of resumes
	open    *job.Spec // with secrets in clear
	run     string
	uri     string // of the staging folder
	root    checkpoint.Root
	folder  checkpoint.Folder
	// folderURI is where the processes of the run find that folder.
	folderURI string
	size      plan.Size
	changes   job.Changes // that this and earlier resumes made
	resumed   bool        // by `weft resume`, which takes the job from the run folder
	restart   *newStart   // nil unless the flags restart an existing run
	begun     int64       // the newest announcement when this client began
}

// findFolder finds the run folder below the staging folder at location.
func (s *submission) findFolder(ctx context.Context, location string) error {
	uri, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, location)
	if err != nil {
		return err
	}
	s.uri, s.root, s.folder = uri, root, root.Run(s.run)
	s.folderURI = uri + strings.TrimPrefix(s.folder.Dir, root.Dir)
	return nil
}

// submitRun checks the job, writes the run folder, submits the application and follows it.
func (s *submission) submitRun(ctx context.Context) error {
	var err error
	if s.begun, _, err = s.folder.NewestSubmission(ctx); err != nil {
		return err
	}
	if err := s.applyChanges(ctx); err != nil {
		return err
	}
	reserved, err := s.yarn.NewApplication(ctx)
	if err != nil {
		return fmt.Errorf("ask for an application id: %w", err)
	}
	if err := s.checkJob(ctx, reserved.Max); err != nil {
		return err
	}
	if s.restart != nil {
		if err := s.restart.begin(ctx); err != nil {
			return err
		}
	}
	fresh, err := createRunFolder(ctx, s.folder, s.run, s.open)
	if err != nil {
		return err
	}
	s.env.noteKeytabs(s.run)
	report, err := s.announce(ctx, reserved.ID)
	if err != nil {
		return err
	}
	if report != nil { // another client was first; useExisting checks that it has the same job
		if handled, err := s.useExisting(ctx); handled || err != nil {
			return err
		}
		return s.follow(ctx, report)
	}
	application, err := s.prepareApplication(ctx, reserved.ID, fresh)
	if err != nil {
		s.withdrawAnnouncement(ctx, reserved.ID)
		return err
	}
	why, err := s.killedMeanwhile(ctx)
	switch {
	case err != nil:
		s.withdrawAnnouncement(ctx, reserved.ID)
		return err
	case why != "":
		return s.reportKilled(ctx, reserved.ID, why)
	}
	defer delayExit(ctx)()
	if report, err = s.submitApplication(ctx, application); err != nil {
		return err
	}
	return s.follow(ctx, report)
}

// applyChanges applies the settings that resumes have changed.
func (s *submission) applyChanges(ctx context.Context) error {
	if s.restart != nil {
		return nil // they belong to the old run
	}
	earlier, err := s.folder.Changes(ctx)
	if err != nil {
		return err
	}
	s.changes = earlier.Then(s.changes)
	s.spec, s.open = s.changes.Over(s.spec), s.changes.Over(s.open)
	return nil
}

// checkJob finds what would go wrong before anything is written.
func (s *submission) checkJob(ctx context.Context, largest record.Resource) error {
	if _, err := s.env.programs(); err != nil {
		return err
	}
	s.size = plan.SizeOf(s.spec.Setting, s.spec.Setting.Channel)
	c := &jobCheck{env: s.env, path: s.spec.Name, spec: s.spec, run: s.run}
	if s.restart != nil {
		c.earlier = s.restart.earlier
	}
	c.checkLocal(s.open, plugins.Fail)
	if err := c.preflight(ctx, s.yarn, s.cluster.User, s.spec.Setting.YARN, s.size, largest); err != nil {
		return err
	}
	if !s.flags.noCheck {
		c.withDeadline(ctx, "staging", s.spec.Setting.Timeout.Call, func(ctx context.Context) error { return c.checkStaging(ctx, s.cluster, s.uri) })
		if err := c.checkPlugins(ctx, s.open); err != nil {
			return err
		}
		if !c.failed() && !s.resumed {
			positions := &jobCheck{env: s.env}
			positions.checkPositions(ctx, s.open)
			s.env.warn(positions.graded(plugins.Warn)...) // the ApplicationMaster decides whether it refuses the position
		}
	}
	if s.resumed {
		c.addStoredPasswordHint(s.run)
	}
	return c.refuse()
}

// prepareApplication prints where the run begins, uploads its files and gets its tokens.
func (s *submission) prepareApplication(ctx context.Context, id yarnid.Application, fresh bool) (a submit.Application, err error) {
	if err := s.env.reportResumePoint(ctx, s.folder, s.run, fresh); err != nil {
		return a, err
	}
	spec := *s.spec
	spec.Setting.YARN.MasterMemoryMiB = s.size.MasterMiB
	spec.Setting.YARN.Tags = slices.Concat(s.env.actionTags(), spec.Setting.YARN.Tags)
	a = submit.Application{ID: id, Run: s.run, Folder: s.folderURI, Spec: &spec}
	services := submit.Locations(s.open)
	s.cluster.KeepCertificates(services)
	if !s.flags.noCheck {
		services = s.env.files.Needed(services)
	}
	if err := s.env.stageApplication(ctx, s.cluster, &a, s.uri, services); err != nil {
		return a, err
	}
	if err := s.folder.PutBinary(ctx, checkpoint.Binary{URI: a.Binary}); err != nil {
		return a, err
	}
	if a.Keytab, err = s.cluster.UploadKeytab(ctx, s.folderURI, id); err != nil {
		return a, err
	}
	if len(a.Keytab) == 0 {
		s.warnOfTokenExpiry(a.Tokens)
	}
	return a, context.Cause(ctx)
}

// programs returns the files of weft that the nodes get.
func (e *env) programs() (map[string]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	programs, err := submit.FindPrograms(self, e.site.Programs)
	if err != nil {
		return nil, errcode.New(job.CodeSiteValue, "", err)
	}
	return programs, nil
}

// stageApplication uploads the program and the site files of an application, and gets its tokens.
func (e *env) stageApplication(ctx context.Context, cluster *hadoop.Cluster, a *submit.Application, staging string, services []hadoop.Location) error {
	programs, err := e.programs()
	if err != nil {
		return err
	}
	binary, err := submit.UploadPrograms(ctx, cluster.Files, staging, programs, strconv.Itoa(os.Getpid())+"-"+a.Run)
	if err != nil {
		return err
	}
	a.Binary, a.User, a.Secret = binary.String(), cluster.User, job.NewKey()
	if err := cluster.UploadConf(ctx, a.Folder); err != nil {
		return err
	}
	if a.Files, err = cluster.LocalResources(ctx, a.Binary, a.Folder); err != nil {
		return err
	}
	issuers, err := cluster.Issuers(ctx, services...)
	if err != nil {
		return err
	}
	a.Tokens, err = cluster.DelegationTokens(ctx, issuers)
	return err
}

// longRun is the longest usual duration of a run.
const longRun = 24 * time.Hour

// warnOfTokenExpiry warns if the run will probably outlive its tokens, which nobody replaces.
func (s *submission) warnOfTokenExpiry(tokens hadoop.Tokens) {
	end, service := tokens.End()
	if end.IsZero() || time.Until(end) > max(longRun, time.Duration(s.spec.Setting.Timeout.Run)) {
		return
	}
	s.env.log.Warn("the run fails if it lasts longer than its tokens; with --principal and --keytab it gets new ones",
		"end", end.UTC().Format(time.RFC3339), "service", service)
}

// submitApplication submits the application, even if ctx ends. After a cancelled call the application might
// exist and never be killed.
func (s *submission) submitApplication(ctx context.Context, a submit.Application) (*rm.Report, error) {
	uncancelled := context.WithoutCancel(ctx)
	report, err := submit.Submit(uncancelled, s.yarn, a)
	if errors.Is(err, submit.ErrRejected) {
		return nil, errcode.New(errcode.BadRequest, "run "+s.run, err)
	}
	why, herr := s.killedMeanwhile(ctx)
	if ctx.Err() != nil && err != nil { // it may be there although no answer came
		why = fmt.Sprintf("killed by its client: %v", context.Cause(ctx))
	}
	if why == "" {
		return report, errors.Join(err, herr)
	}
	f := &clusterRun{run: s.run, report: &rm.Report{ID: a.ID}, folder: s.folder}
	if kerr := s.killApplication(uncancelled, f, why); kerr != nil {
		return nil, errors.Join(err, kerr)
	}
	s.withdrawAnnouncement(ctx, a.ID)
	return f.report, nil
}

// announceGrace is how long YARN may not know an announced application before its client is treated
// as dead.
const announceGrace = 30 * time.Second

// withdrawDeadline bounds a withdrawal; without it, others wait for the grace.
const withdrawDeadline = 5 * time.Second

// announce claims the right to submit an application of this run. If another
// client has it, the application that it submits is returned instead.
//
//	no announcement, a withdrawn one, or an ended one    -> announce the next
//	of a living application                              -> attach to it
//	of one unknown to YARN, younger than the grace       -> look again
//	of one unknown to YARN, older                        -> its client died: announce the next
func (s *submission) announce(ctx context.Context, reserved yarnid.Application) (other *rm.Report, err error) {
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	start, saidWaiting := time.Now(), false
	for {
		n, last, err := s.folder.NewestSubmission(ctx)
		if err != nil || last != nil && last.Killed != "" && n > s.begun {
			return nil, err
		}
		living, pending, err := s.announcedApplication(ctx, last)
		if living != nil || err != nil {
			return living, err
		}
		if !pending || time.Since(start) > announceGrace {
			next := last.Next()
			next.Application, next.Changes, next.Again = reserved.String(), s.changes, cmp.Or(s.idFlags.again, next.Again)
			err = s.folder.PutSubmission(ctx, n+1, next)
			if !errors.Is(err, fs.ErrExist) {
				return nil, err
			}
		} else if !saidWaiting {
			fmt.Fprintf(s.env.stderr, "another client is submitting run %s; waiting for it, at most %v\n", s.run, announceGrace)
			saidWaiting = true
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the application that another client announced: %w", context.Cause(ctx))
		}
	}
}

// announcedApplication returns the report of an announced application that is active. pending means that its
// client may still submit it.
func (s *submission) announcedApplication(ctx context.Context, a *checkpoint.Submission) (living *rm.Report, pending bool, err error) {
	if a == nil || a.Application == "" {
		return nil, false, nil
	}
	id, err := yarnid.ParseApplication(a.Application)
	if err != nil {
		return nil, false, fmt.Errorf("read announcement of run %s: %w", s.run, err)
	}
	report, err := s.yarn.Report(ctx, id)
	switch {
	case errors.Is(err, yarnrpc.ErrUnknownApplication):
		ago, err := s.folder.Since(ctx, a.Announced)
		return nil, ago < announceGrace, err
	case err != nil:
		return nil, false, err
	case report.State.Ended():
		return nil, false, nil
	case s.idFlags.noAttach:
		return nil, false, noAttachError(s.run, "it is being submitted already")
	}
	return report, false, nil
}

// withdrawAnnouncement cancels the announcement, so that the next client need not wait. ctx may have ended.
func (s *submission) withdrawAnnouncement(ctx context.Context, reserved yarnid.Application) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawDeadline)
	defer cancel()
	n, last, err := s.folder.NewestSubmission(ctx)
	if err == nil && last != nil && (last.Application == reserved.String() || last.Killed != "") {
		next := last.Next()
		next.Changes = s.changes
		err = s.folder.PutSubmission(ctx, n+1, next)
	}
	if err != nil {
		s.env.log.Debug("the announcement of an application was not withdrawn", "application", reserved.String(), "err", err)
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
	s.withdrawAnnouncement(ctx, reserved)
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
