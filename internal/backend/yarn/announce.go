package yarn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/engine/checkpoint"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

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
	monitoring, err := s.sealedMonitoring(ctx)
	if err != nil {
		return nil, err
	}
	ticker := time.NewTicker(reportPause)
	defer ticker.Stop()
	start, saidWaiting := time.Now(), false
	for {
		n, last, err := s.Folder.NewestSubmission(ctx)
		if err != nil || last != nil && last.Killed != "" && n > s.Seen {
			return nil, err
		}
		living, pending, err := s.announcedApplication(ctx, last)
		if living != nil || err != nil {
			return living, err
		}
		if !pending || time.Since(start) > announceGrace {
			next := last.Next()
			next.Application, next.Changes, next.Again = reserved.String(), s.Changes, cmp.Or(s.Again, next.Again)
			next.Monitoring = monitoring
			err = s.Folder.PutSubmission(ctx, n+1, next)
			if !errors.Is(err, fs.ErrExist) {
				return nil, err
			}
		} else if !saidWaiting {
			s.session.Step("another client is submitting run %s; waiting for it, at most %v", s.Run, announceGrace)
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
		return nil, false, fmt.Errorf("read announcement of run %s: %w", s.Run, err)
	}
	report, err := s.yarn.Report(ctx, id)
	switch {
	case errors.Is(err, yarnrpc.ErrUnknownApplication):
		ago, err := s.Folder.Since(ctx, a.Announced)
		return nil, ago < announceGrace, err
	case err != nil:
		return nil, false, err
	case report.State.Ended():
		return nil, false, nil
	case s.NoAttach:
		return nil, false, backend.NoAttachError(s.Run, "it is being submitted already")
	}
	return report, false, nil
}

// withdrawAnnouncement cancels the announcement, so that the next client need not wait. ctx may have ended.
func (s *submission) withdrawAnnouncement(ctx context.Context, reserved yarnid.Application) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawDeadline)
	defer cancel()
	n, last, err := s.Folder.NewestSubmission(ctx)
	if err == nil && last != nil && (last.Application == reserved.String() || last.Killed != "") {
		next := last.Next()
		next.Changes = s.Changes
		err = s.Folder.PutSubmission(ctx, n+1, next)
	}
	if err != nil {
		s.session.Log.Debug("the announcement of an application was not withdrawn", "application", reserved.String(), "err", err)
	}
}

// killedMeanwhile returns the reason if the run was killed during this submission, else "".
func (s *submission) killedMeanwhile(ctx context.Context) (why string, err error) {
	n, last, err := s.Folder.NewestSubmission(context.WithoutCancel(ctx))
	if err != nil || last == nil || n <= s.Seen {
		return "", err
	}
	return last.Killed, nil
}
