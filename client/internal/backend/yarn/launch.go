package yarn

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/plan"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/submit"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// submission is the state of one launch.
type submission struct {
	*Backend
	*launchRequest
	claim *backend.Announcement
}

// launchRequest is embedded under a name that is not that of the method Launch.
type launchRequest = backend.Launch

// Launch implements backend.Backend.
func (b *Backend) Launch(ctx context.Context, l *backend.Launch) (backend.Execution, error) {
	f := &clusterRun{Backend: b, run: l.Run, folder: l.Folder}
	s := &submission{b, l, &backend.Announcement{Session: b.session, Launch: l, Cluster: backend.YARN,
		Name: func(int64) string { return b.next.String() },
		Ask:  f.standingOf}}
	b.session.NoteKeytabs(l.Run)
	isTaken, err := s.claim.Make(ctx)
	if err != nil {
		return nil, err
	}
	if isTaken {
		return l.Following(b.session, b, f, true), nil
	}
	application, err := s.prepareApplication(ctx, b.next)
	why := ""
	if err == nil {
		why, err = s.KilledMeanwhile(ctx)
	}
	if err != nil {
		s.claim.Withdraw(ctx)
		return nil, err
	}
	if why != "" {
		s.claim.Withdraw(ctx)
		return l.ConfirmKill(ctx, b.session, b, killedBeforeYARN(l.Run, l.Spec.Name, why))
	}
	defer backend.DelayExit(ctx)()
	if f.report, err = s.submitApplication(ctx, application); err != nil {
		return nil, err
	}
	return l.Following(b.session, b, f, false), nil
}

// prepareApplication says where the run begins, uploads its files and gets its tokens.
func (s *submission) prepareApplication(ctx context.Context, id yarnid.Application) (a submit.Application, err error) {
	if err := s.session.ReportResumePoint(ctx, s.launchRequest); err != nil {
		return a, err
	}
	staging, root, err := stagingRoot(ctx, s.cluster, s.cluster.User, s.staging)
	if err != nil {
		return a, err
	}
	spec := *s.Spec
	spec.Setting.YARN.MasterMemoryMiB = plan.SizeOf(spec.Setting, spec.Setting.Channel).MasterMiB
	spec.Setting.YARN.Tags = slices.Concat(actionTags(s.session), spec.Setting.YARN.Tags)
	a = submit.Application{ID: id, Run: s.Run, Folder: staging + strings.TrimPrefix(s.Folder.Dir, root.Dir), Spec: &spec}
	services := backend.Locations(s.Spec, s.session.Registry)
	s.cluster.KeepCertificates(services)
	if !s.NoCheck {
		services = s.session.Files.Needed(services)
	}
	if err := stageApplication(ctx, s.session, s.cluster, &a, staging, services); err != nil {
		return a, err
	}
	if backend.MayUseStores(s.Spec, s.session.Registry, a.Folder, s.cluster.Conf.DefaultFS()) {
		if a.Stores, err = s.session.Files.ExportStoreAccess(ctx); err != nil {
			return a, err
		}
	}
	if err := s.Folder.PutBinary(ctx, checkpoint.Binary{URI: a.Binary}); err != nil {
		return a, err
	}
	if a.Keytab, err = s.cluster.UploadKeytab(ctx, a.Folder, id); err != nil {
		return a, err
	}
	if len(a.Keytab) == 0 {
		s.warnOfTokenExpiry(a.Tokens)
	}
	return a, context.Cause(ctx)
}

// findPrograms returns the files of weft that the nodes get.
func findPrograms(s *backend.Session) (map[string]string, error) {
	if s.Program == "" {
		problem := errcode.New(errcode.Usage, "", errors.New("there is no program for the nodes"))
		problem.Hint = "set client.Options.Program to the file of weft, or of a program that calls cli.Main with the same plugins"
		return nil, problem
	}
	if err := submit.CheckProgram(s.Program); err != nil {
		return nil, errcode.New(errcode.Usage, "the program for the nodes", err)
	}
	programs, err := submit.FindPrograms(s.Program, s.Site.Programs)
	if err != nil {
		return nil, errcode.New(diag.CodeSiteValue, "", err)
	}
	return programs, nil
}

// stageApplication uploads the program and the site files of an application, and gets its tokens.
func stageApplication(ctx context.Context, s *backend.Session, cluster *hadoop.Cluster, a *submit.Application, staging string, services []hadoop.Location) error {
	programs, err := findPrograms(s)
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
	if end.IsZero() || !s.Spec.Repeats() && time.Until(end) > max(longRun, time.Duration(s.Spec.Setting.Timeout.Run)) {
		return
	}
	s.session.Log.Warn("the run fails if it lasts longer than its tokens; with --principal and --keytab it gets new ones",
		"end", end.UTC().Format(time.RFC3339), "service", service)
}

// submitApplication submits the application, even if ctx ends. After a cancelled call the application might
// exist and never be killed.
func (s *submission) submitApplication(ctx context.Context, a submit.Application) (*rm.Report, error) {
	uncancelled := context.WithoutCancel(ctx)
	report, err := submit.Submit(uncancelled, s.yarn, a)
	if errors.Is(err, submit.ErrRejected) {
		return nil, errcode.New(errcode.BadRequest, "run "+s.Run, err)
	}
	why, herr := s.KilledMeanwhile(ctx)
	if ctx.Err() != nil && err != nil { // it may be there although no answer came
		why = fmt.Sprintf("killed by its client: %v", context.Cause(ctx))
	}
	if why == "" {
		return report, errors.Join(err, herr)
	}
	f := &clusterRun{Backend: s.Backend, run: s.Run, report: &rm.Report{ID: a.ID}, folder: s.Folder}
	if kerr := f.Kill(uncancelled, why); kerr != nil {
		return nil, errors.Join(err, kerr)
	}
	s.claim.Withdraw(ctx)
	return f.report, nil
}
