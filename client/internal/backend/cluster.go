package backend

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// Cluster is a kind of cluster. It has what a client needs beside an open Backend.
type Cluster interface {
	// Open returns the cluster of a session, with the runs of one staging folder. timeout limits the retries of a call.
	Open(s *Session, staging string, timeout time.Duration) (Backend, error)
	// Staging returns the staging folder of a job with these settings, as the user has named it.
	Staging(site *siteconf.Site, y job.YARN) string
	// IsConfigured reports whether the site is meant to have such a cluster.
	IsConfigured(s *Session) bool
	// IsAbsent reports whether an error of Open says that the site has none, and is not meant to have one.
	IsAbsent(s *Session, err error) bool
	// Check adds to c whether the cluster would take a job.
	Check(ctx context.Context, c *Checks, open *job.Spec)
	// Doctor checks a site without a job.
	Doctor(ctx context.Context, c *Checks, o DoctorOptions)
	// Followed is called with each application that a client has launched or attached to.
	Followed(s *Session, application string)
}

// JobPrefix begins the name of each application on Kubernetes, which is that of its Job.
const JobPrefix = "weft-"

// ClusterOf returns the back end of an application.
func ClusterOf(application string) string {
	if strings.HasPrefix(application, JobPrefix) {
		return Kubernetes
	}
	return YARN
}

// ElsewhereError says that the newest application of a run is on another cluster or in another namespace, and has not stored
// a result. unasked is why that cluster has not said whether it is active; nil if it has, or was not asked.
func ElsewhereError(run string, newest *checkpoint.Submission, unasked error) error {
	flags, text := "--cluster "+ClusterOf(newest.Application), "it was submitted to "+ClusterOf(newest.Application)
	if newest.Namespace != "" {
		flags, text = flags+" -D kubernetes.namespace="+newest.Namespace, text+", namespace "+newest.Namespace+","
	}
	problem := errcode.New(errcode.Running, "run "+run, job.Overlap.Mark(fmt.Errorf("%s as %s, and may be active there", text, newest.Application)))
	if unasked != nil {
		problem.Notes = []string{unasked.Error()}
	}
	problem.Hint, problem.Advice = remedy.Hint("%s; %s shows it, and %s ends it",
		remedy.NothingChanged, remedy.Command("status", run, flags), remedy.Command("kill", run, flags)).Fields()
	return problem
}

// NoResultError returns the error for a run without result and application. forgotten says where its application is.
func NoResultError(ctx context.Context, folder checkpoint.Folder, run, cluster, forgotten string) error {
	cause, hint := "it has no result, and "+forgotten, remedy.Hint("%s continues it where it stopped", remedy.Resume.Of(run))
	switch _, last, err := folder.NewestSubmission(ctx); {
	case err != nil:
	case last == nil || last.Application == "":
		cause, hint = "it was never submitted: its client ended first", remedy.Hint("%s submits it", remedy.Resume.Of(run))
	case ClusterOf(last.Application) != cluster:
		return ElsewhereError(run, last, nil)
	}
	if _, err := folder.Spec(ctx); errors.Is(err, fs.ErrNotExist) {
		hint = remedy.Hint("nothing was moved; submit the job again, with the same %s if it had one", remedy.RunID)
	}
	problem := errcode.New(errcode.StateUnknown, "run "+run, errors.New(cause))
	problem.Hint, problem.Advice = hint.Fields()
	return problem
}

// IgnoreForeign drops the error of a folder that is missing or belongs to another user.
func IgnoreForeign(err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return err
}
