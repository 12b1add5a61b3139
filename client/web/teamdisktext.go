package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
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
	// failure says why the follower was not replaced, in words that only an editor may read. It is empty after a success.
	failure string
	// hasStopped says that the failure has left the job without a follower. newestRun is the id of its last run at that time.
	hasStopped bool
	newestRun  string
}

// diskTexts has the result of the last look at the files, by their names. A map is never changed once it is stored.
type diskTexts struct {
	atomic.Pointer[map[string]diskText]
}

// diskTextOf returns the result of the last look at one file. It is zero for a job without a follower.
func (s *Server) diskTextOf(file string) diskText {
	if known := stateOf[diskTexts](s).Load(); known != nil {
		return (*known)[file]
	}
	return diskText{}
}

// outdatedText says that the follower of a job was not replaced, and what to do. It is empty if all is well.
func (c *call) outdatedText(file string) string {
	switch known := c.diskTextOf(file); {
	case known.failure == "":
		return ""
	case known.hasStopped:
		return c.text("replace.diskStopped")
	}
	return c.text("replace.diskGoesOn")
}

// markOutdated lets the jobs count as failed whose follower was not replaced.
func (c *call) markOutdated(jobs []*homeJob) {
	for _, j := range jobs {
		j.Outdated = c.outdatedText(j.File)
		if j.Outdated != "" && j.Lead != nil && !j.isIn("failed") {
			j.Look, j.Lead.Look = "outdated", "outdated"
		}
	}
}

// followDiskTexts replaces the followers that the server watches when their files change, until ctx ends.
func (s *Server) followDiskTexts(ctx context.Context) {
	for retry.Sleep(ctx, diskTextPause) == nil {
		known := map[string]diskText{}
		for _, j := range s.team.dispatcher.Jobs() {
			last := s.diskTextOf(j.File)
			if slices.ContainsFunc(j.Runs, isWatchedFollower) {
				known[j.File] = s.followDiskText(ctx, j, last)
			} else if last.hasStopped && last.newestRun == newestRunOf(j) && s.listFile(j.File, last.listedFile).Digest != "" {
				known[j.File] = last // until somebody starts the job, or deletes its file
			}
		}
		stateOf[diskTexts](s).Store(&known)
	}
}

func newestRunOf(j *scheduler.Job) string {
	if len(j.Runs) == 0 {
		return ""
	}
	return j.Runs[len(j.Runs)-1].ID
}

// followDiskText replaces the followers of one job if its file has changed, or if a failed replacement is due again.
func (s *Server) followDiskText(ctx context.Context, j *scheduler.Job, last diskText) diskText {
	file, saved := j.File, s.listFile(j.File, last.listedFile)
	isDue := last.failure != "" && (time.Now().After(last.retry) || last.hasStopped || last.newestRun != newestRunOf(j))
	if last.File != "" && saved.Digest == last.Digest && !isDue {
		last.listedFile, last.File = saved, file
		return last
	}
	c := &call{Server: s, r: &http.Request{Pattern: "replace the follower", URL: new(url.URL)}, ctx: ctx, lang: page.English,
		user: accounts.User{Name: scheduler.ByJobFile, Role: editors}}
	now := diskText{listedFile: saved}
	now.File = file
	if err := c.replaceOutdated(saved, last.File != ""); err != nil && ctx.Err() == nil {
		after := s.team.dispatcher.Job(file)
		now.retry, now.failure = time.Now().Add(diskTextRetry), c.problemOf(err).Message
		now.hasStopped, now.newestRun = !slices.ContainsFunc(after.Runs, isWatchedFollower), newestRunOf(after)
		s.team.OnProblem(fmt.Errorf("%s has changed on the disk, but does not run with that text: %s", file, now.failure))
	}
	return now
}

// replaceOutdated replaces the followers whose job differs from their file. Without hasChanged, only the time of the file
// tells whether it is newer than a run.
func (c *call) replaceOutdated(saved listedFile, hasChanged bool) error {
	if saved.Summary == nil {
		return errors.New("the file is gone, or is no job any more")
	}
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
	if err := connections.Reload(c.client); err != nil { // the same commit may have added one
		c.team.OnProblem(err)
	}
	var outdated []follower
	for _, f := range followers {
		j, err := c.loadFor(f, saved.File, text)
		switch {
		case err != nil:
			return err
		case start.HasSameText(f.spec, j.Spec.Masked()):
		case !f.hasAllParams:
			return fmt.Errorf("the server does not know all variables of run %s", f.ID)
		default:
			outdated = append(outdated, f)
		}
	}
	return c.replace(outdated, saved.File, text, func(follower) bool { return false })
}
