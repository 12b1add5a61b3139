package backend

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
)

// AnnounceGrace is how long a cluster may not know an announced application before its client is treated as dead.
// A client that only hangs for that long may still submit later, so the run can then get a second application.
const AnnounceGrace = 30 * time.Second

// announcePause is the interval at which an announced application is looked for.
const announcePause = 300 * time.Millisecond

// withdrawDeadline bounds a withdrawal; without it, others wait for the grace.
const withdrawDeadline = 5 * time.Second

// Standing is what a cluster knows about an announced application.
type Standing int

// The values of Standing.
const (
	Unknown Standing = iota // it is not submitted yet, or forgotten
	Active
	Ended
)

// AskCluster returns the standing of one of the cluster's applications.
type AskCluster func(ctx context.Context, application string) (Standing, error)

// Announcement is the claim of a client to submit the next application of a run.
type Announcement struct {
	*Session
	Launch *Launch
	// Cluster names the back end. Namespace is empty on YARN.
	Cluster, Namespace string
	// Name returns the application of the n-th submission.
	Name func(n int64) string
	Ask  AskCluster

	// Application is set when Make has got the right to submit it.
	Application string
}

// Make claims the right to submit an application. isTaken says that another client has submitted one, which Ask has just
// found. Neither happens if the run was killed; see KilledMeanwhile.
//
//	no announcement, a withdrawn one, or an ended one     -> announce the next
//	of an active application                              -> attach to it
//	of one unknown to the cluster, younger than the grace -> look again
//	of one unknown to the cluster, older                  -> its client died: announce the next
func (a *Announcement) Make(ctx context.Context) (isTaken bool, err error) {
	l := a.Launch
	monitoring, err := a.encryptedMonitoring(ctx, l.Spec, l.Folder)
	if err != nil {
		return false, err
	}
	for start, saidWaiting := time.Now(), false; ; {
		n, last, err := l.Folder.NewestSubmission(ctx)
		if err != nil || last != nil && last.Killed != "" && n > l.Seen {
			return false, err
		}
		standing, err := a.standingOf(ctx, n, last)
		switch {
		case err != nil:
			return false, err
		case standing == Active && l.NoAttach:
			return false, NoAttachError(l.Run, "it is being submitted already")
		case standing == Active:
			return true, nil
		case standing == Ended || time.Since(start) > AnnounceGrace:
			next := last.Next()
			next.Application, next.Namespace, next.Monitoring = a.Name(n+1), a.Namespace, monitoring
			next.Changes, next.Again = l.Changes, cmp.Or(l.Again, next.Again)
			if err = l.Folder.PutSubmission(ctx, n+1, next); !errors.Is(err, fs.ErrExist) {
				a.Application = next.Application
				return false, err
			}
		case !saidWaiting:
			a.Step("another client is submitting run %s; waiting for it, at most %v", l.Run, AnnounceGrace)
			saidWaiting = true
		}
		if err := retry.Sleep(ctx, announcePause); err != nil {
			return false, fmt.Errorf("wait for the application that another client announced: %w", err)
		}
	}
}

// standingOf returns the standing of the n-th announcement. It is Unknown only while its client may still submit it.
func (a *Announcement) standingOf(ctx context.Context, n int64, s *checkpoint.Submission) (Standing, error) {
	switch {
	case s == nil || s.Application == "":
		return Ended, nil
	case ClusterOf(s.Application) == a.Cluster:
	case n > a.Launch.Seen:
		return Unknown, ElsewhereError(a.Launch.Run, s, nil)
	default: // the client has asked that cluster before the check
		return Ended, nil
	}
	standing, err := a.Ask(ctx, s.Application)
	if standing != Unknown || err != nil {
		return standing, err
	}
	if ago, err := a.Launch.Folder.Since(ctx, s.Announced); ago < AnnounceGrace || err != nil {
		return Unknown, err
	}
	return Ended, nil
}

// Withdraw cancels the announcement, so that the next client need not wait. It also confirms a kill. ctx may have ended.
func (a *Announcement) Withdraw(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawDeadline)
	defer cancel()
	n, last, err := a.Launch.Folder.NewestSubmission(ctx)
	if err == nil && last != nil && (last.Application != "" && last.Application == a.Application || last.Killed != "") {
		next := last.Next()
		next.Changes = a.Launch.Changes
		err = a.Launch.Folder.PutSubmission(ctx, n+1, next)
	}
	if err != nil {
		a.Log.Debug("the announcement of an application was not withdrawn", "application", a.Application, "err", err)
	}
}

// KilledMeanwhile returns the reason if the run was killed during this launch, else "".
func (l *Launch) KilledMeanwhile(ctx context.Context) (why string, err error) {
	n, last, err := l.Folder.NewestSubmission(context.WithoutCancel(ctx))
	if err != nil || last == nil || n <= l.Seen {
		return "", err
	}
	return last.Killed, nil
}

// A run can be killed while a client is still bringing it onto the cluster:
//
//	weft kill                                  the client
//	waits for the run folder                   checks the job, and makes the folder
//	writes into the run folder that the        looks for that before it submits the application,
//	run is killed, and waits for an answer     and after the cluster has taken it
//	                                           ends what it has submitted, and answers
//	kills the application if the cluster knows it
//
// A dead client does not answer, so the wait ends after AnnounceGrace.

// KillSubmission kills a run without an active application. It returns false if no client is submitting one. The caller kills
// an application that ask has found active meanwhile. isNew says that the cluster knows no application of the run.
func (s *Session) KillSubmission(ctx context.Context, folder checkpoint.Folder, why string, isNew bool, ask AskCluster) (coming bool, err error) {
	if _, err := folder.FS.Stat(ctx, folder.Dir); err != nil {
		return false, IgnoreForeign(err)
	}
	var mark int64
	var last *checkpoint.Submission
	for {
		if mark, last, err = folder.NewestSubmission(ctx); err != nil {
			s.Log.Debug("look for a submission that is under way", "run", s.Run, "err", err)
			return false, nil // the caller returns the known state
		}
		if coming, err = isBeingSubmitted(ctx, folder, last, isNew, ask); err != nil {
			return false, err
		}
		mark++
		killed := last.Next()
		killed.Killed = why
		// Write it even if no client is visible: one may still be checking the job.
		if err = folder.PutSubmission(ctx, mark, killed); !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	if !coming {
		return false, IgnoreForeign(err)
	}
	if err != nil {
		return true, err
	}
	_, err = retry.Backoff{First: announcePause, Most: announcePause}.Poll(ctx, AnnounceGrace, func() (bool, error) {
		if last != nil {
			if standing, err := ask(ctx, last.Application); standing != Unknown || err != nil {
				return true, err
			}
		}
		n, _, err := folder.NewestSubmission(ctx)
		return n > mark, err
	})
	return true, err
}

// isBeingSubmitted says whether a client is at work on the run: it has announced an application a
// moment ago, or has just made the folder.
func isBeingSubmitted(ctx context.Context, folder checkpoint.Folder, last *checkpoint.Submission, isNew bool, ask AskCluster) (bool, error) {
	if result, err := folder.Result(ctx); err == nil && result.State == job.StateSucceeded {
		return false, nil // a client moves that result away before it submits again; a kill must not replace it
	}
	var moment time.Time
	switch {
	case last == nil && !isNew, last != nil && last.Application == "":
		return false, nil
	case last == nil:
		var err error
		if moment, err = folder.Touched(ctx); err != nil {
			return false, IgnoreForeign(err)
		}
	default:
		if standing, err := ask(ctx, last.Application); standing != Unknown || err != nil {
			return standing == Active, err
		}
		moment = last.Announced
	}
	ago, err := folder.Since(ctx, moment)
	return err == nil && ago < AnnounceGrace, IgnoreForeign(err)
}
