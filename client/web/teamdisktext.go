package web

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/page"
)

// A job file of a team also changes on the disk, as by git. The server then replaces its follower, as a save does.

const (
	// diskTextPause is the time between two looks at the files of the followers.
	diskTextPause = time.Second
	// diskTextRetry is the time until a replacement that has failed is tried again.
	diskTextRetry = 30 * time.Second
)

// diskText is the text with which the followers of a file were last compared.
type diskText struct {
	listedFile
	// retry is zero unless the follower could not be replaced.
	retry time.Time
}

// followDiskTexts replaces the followers that the server watches when their files change, until ctx ends.
func (s *Server) followDiskTexts(ctx context.Context) {
	known := map[string]diskText{}
	for retry.Sleep(ctx, diskTextPause) == nil {
		last := known
		known = map[string]diskText{}
		for _, j := range s.team.dispatcher.Jobs() {
			if slices.ContainsFunc(j.Runs, isWatchedFollower) {
				known[j.File] = s.followDiskText(ctx, j.File, last[j.File])
			}
		}
	}
}

func (s *Server) followDiskText(ctx context.Context, file string, last diskText) diskText {
	now := diskText{s.listFile(file, last.listedFile), last.retry}
	isDue := !last.retry.IsZero() && time.Now().After(last.retry)
	if now.JobSummary == nil || now.Digest == last.Digest && !isDue {
		return now
	}
	c := &call{Server: s, r: &http.Request{Pattern: "replace the follower", URL: new(url.URL)}, ctx: ctx, lang: page.English,
		user: accounts.User{Name: scheduler.ByJobFile, Role: editors}}
	now.retry = time.Time{}
	if err := c.replaceOutdated(now.listedFile, last.Digest != ""); err != nil && ctx.Err() == nil {
		now.retry = time.Now().Add(diskTextRetry)
		s.team.OnProblem(fmt.Errorf("%s has changed on the disk, but does not run with that text: %s", file, c.problemOf(err).Message))
	}
	return now
}

// replaceOutdated replaces the followers whose job differs from their file. Without hasChanged, only the time of the file
// tells whether it is newer than a run.
func (c *call) replaceOutdated(saved listedFile, hasChanged bool) error {
	turn := stateOf[replacements](c.Server)
	turn.Lock()
	defer turn.Unlock()
	isOlder := func(r *scheduler.Run) bool {
		return isWatchedFollower(r) && r.Planned.Before(saved.changed)
	}
	if !hasChanged && !slices.ContainsFunc(c.team.dispatcher.Job(saved.File).Runs, isOlder) {
		return nil
	}
	followers, err := c.followersOf(saved.File)
	if err != nil {
		return err
	}
	text, err := c.jobs.ReadFile(saved.File)
	if err != nil {
		return err
	}
	if err := c.client.ReloadConnections(); err != nil { // the same commit may have added one
		c.team.OnProblem(err)
	}
	var outdated []follower
	for _, f := range followers {
		j, err := c.loadFor(f, saved.File, text)
		switch {
		case err != nil:
			return err
		case start.HasSameText(f.spec, (*job.Spec)(j.Spec())):
		case !f.hasAllParams:
			return fmt.Errorf("the server does not know all variables of run %s", f.ID)
		default:
			outdated = append(outdated, f)
		}
	}
	return c.replace(outdated, saved.File, text, func(follower) bool { return false })
}
