package web

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A follower keeps the text with which it has begun, and the client refuses a second one. So a save ends the follower of
// its job, and then starts the new text.

// follower is an active run with the setting every, or one that the server of a team is going to resume.
type follower struct {
	*runhandle.Run
	spec   *job.Spec
	params map[string]string
	// hasAllParams is false if one of them is a secret.
	hasAllParams bool
}

// replacements keeps two saves from starting their texts in the wrong order.
type replacements struct{ sync.Mutex }

// saveAndReplace calls save, which writes a text to a file of the job folder, and replaces the followers of that job.
func (c *call) saveAndReplace(d *draft.Draft, file string, text *jobtext.Text, save func() error) error {
	if d.File() != file || d.IsSaved(text) {
		return save()
	}
	turn := stateOf[replacements](c.Server)
	turn.Lock()
	defer turn.Unlock()
	followers, err := c.followersOf(file)
	if err != nil {
		return err
	}
	startsItself := func(f follower) bool { return c.savesForStart && maps.Equal(f.params, d.Params(text)) }
	for _, f := range followers {
		if !f.hasAllParams {
			return c.refusal(http.StatusConflict, "replace.refused", "replace.hiddenHint", f.ID)
		}
		if _, err := c.loadFor(f, file, []byte(text.String())); err != nil {
			return c.refusal(http.StatusConflict, "replace.refused", "replace.refusedHint", f.ID)
		}
	}
	before := d.Stored()
	if err := save(); err != nil || bytes.Equal(before, d.Stored()) {
		return err
	}
	return c.replace(followers, file, d.Stored(), startsItself)
}

// replace ends some followers of a file, and starts its text for those that the caller does not start itself.
func (c *call) replace(followers []follower, file string, text []byte, startsItself func(follower) bool) error {
	c.ctx = context.WithoutCancel(c.ctx) // the old text must also end if the browser has gone
	for _, f := range followers {
		if _, err := c.kill(c.ctx, f.Run, "a saved change has replaced it"); err != nil && !c.hasEnded(f) {
			return c.refusal(http.StatusConflict, "replace.notStopped", "replace.notStoppedHint", f.ID, c.problemOf(err).Message)
		}
	}
	for _, f := range slices.DeleteFunc(followers, startsItself) {
		j, err := c.loadFor(f, file, text)
		if err == nil && j.Spec.Repeats() {
			_, err = c.start(file, j, start.Options{Backend: f.Backend})
		}
		if err != nil {
			return c.refusal(http.StatusConflict, "replace.notStarted", "replace.notStartedHint", f.ID, c.problemOf(err).Message)
		}
	}
	return nil
}

// hasEnded reports whether a follower has lost its process, so that a kill finds no result.
func (c *call) hasEnded(f follower) bool {
	v := &runView{shownRun: shownRun{Run: f.Run, rights: c.rights()}}
	return c.readStatus(v) == nil && !v.Active()
}

// loadFor loads a text with the variables of a follower.
func (c *call) loadFor(f follower, file string, text []byte) (*jobload.Job, error) {
	return jobload.Load(c.client, filepath.Join(c.jobs.Name(), file), jobload.Options{Text: text, Params: f.params})
}

// followersOf asks the back ends, because the lists of the pages may be older than a run.
func (c *call) followersOf(file string) (followers []follower, _ error) {
	saved := c.listFile(file, listedFile{})
	if saved.Summary == nil {
		return nil, nil
	}
	keys, err := c.activeRunsOf(saved)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		run, err := runhandle.Find(c.ctx, c.client, key.id, runhandle.FindOptions{Backend: key.on})
		if err != nil {
			return nil, err
		}
		spec, err := run.Spec(c.ctx)
		if err != nil {
			return nil, err
		}
		if own, _ := c.jobOfRun(spec); own != nil && own.File == saved.File && spec.Repeats() {
			params, hasAll := start.ParamsOf(spec)
			followers = append(followers, follower{run, spec, params, hasAll})
		}
	}
	return followers, nil
}

// activeRunsOf returns the active runs with the name or the identity of a job, and the followers that wait for a retry.
func (c *call) activeRunsOf(saved listedFile) (keys []runKey, _ error) {
	rows, err := runhandle.List(c.ctx, c.client, runhandle.ListOptions{Backend: operation.Local})
	if err != nil {
		return nil, err
	}
	add := func(key runKey) {
		if !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	for _, row := range append(rows, c.activeOnCluster(saved)...) {
		isOwn := row.Job == saved.Name
		if !isOwn && row.RunID != "" { // the name may have changed on the disk. A run without a folder is of another user
			_ = runhandle.VisitSpecs(c.ctx, c.client, operation.Backend(row.Backend), []string{row.RunID}, func(_ int, spec *job.Spec) {
				isOwn = saved.identity.Has(*identityOf(spec))
			})
		}
		if isOwn {
			add(listedRun{Summary: row}.key())
		}
	}
	if c.team != nil {
		for _, r := range c.team.dispatcher.Job(filepath.Clean(saved.File)).Runs {
			if isWatchedFollower(r) {
				add(runKey{id: r.ID, on: c.team.dispatcher.BackendOf(r)})
			}
		}
	}
	return keys, nil
}

// isWatchedFollower reports whether the server of a team keeps a follower going.
func isWatchedFollower(r *scheduler.Run) bool {
	return r.Kind == scheduler.Follower && r.HasBegun && !r.State.IsFinal() && !r.IsStopped
}

// activeOnCluster lets a cluster that is down delay only the save of a job that may repeat. Its last list stands in for it.
func (c *call) activeOnCluster(saved listedFile) (rows []backend.Summary) {
	j, err := jobload.Load(c.client, filepath.Join(c.jobs.Name(), saved.File), c.loadOptionsFor(saved.File, nil))
	if err == nil && !j.Spec.Repeats() || !c.client.HasCluster() {
		return nil
	}
	const patience = 15 * time.Second
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	if rows, err = runhandle.List(ctx, c.client, runhandle.ListOptions{Backend: c.client.Cluster()}); err == nil {
		return rows
	}
	for _, r := range stateOf[listings](c.Server).clusterRuns.items() {
		if !r.State.Final() {
			rows = append(rows, r.Summary)
		}
	}
	return rows
}
