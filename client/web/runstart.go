package web

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/url"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/jobfile"
)

// runLink returns the address of a run's page, or of a page below it such as "/dirty".
func runLink(id string, on operation.Backend, below string) string {
	return "/runs/" + url.PathEscape(id) + below + "?backend=" + url.QueryEscape(string(on))
}

// appendAgainField is the field of a form with which the user answers the question of checkedStart.
const appendAgainField = "appendAgain"

// startWishes are what a start says beside its options.
type startWishes struct {
	// hasOwnRows says that variables or a range select the rows, so the run may stand beside another one of its job.
	hasOwnRows bool
	// appendsAgain says that the user knows of the rows of earlier runs.
	appendsAgain bool
}

// checkedStart is the start of each button, and of the API. A run with an id of the caller's choice may be a repeated
// one, and only the ledger can judge that.
func (c *call) checkedStart(file string, j *jobload.Job, o start.Options, wishes startWishes) (*runhandle.Run, error) {
	if o.RunID != "" || c.belongsToSchedule(file, j) { // start refuses the second
		return c.start(file, j, o)
	}
	if c.team != nil && file != "" && !wishes.hasOwnRows {
		release := c.team.dispatcher.Claim(file)
		if release == nil {
			return nil, c.refusal(http.StatusConflict, "planned.isActive", "planned.isActiveHint")
		}
		defer release()
	}
	if !wishes.appendsAgain {
		if err := c.askBeforeSecondAppend(j); err != nil {
			return nil, err
		}
	}
	return c.start(file, j, o)
}

// askBeforeSecondAppend returns a refusal that ui.js turns into a question.
func (c *call) askBeforeSecondAppend(j *jobload.Job) error {
	const patience = 15 * time.Second // a cluster that is down must not keep a job from this machine
	ctx, cancel := context.WithTimeout(c.ctx, patience)
	defer cancel()
	earlier, err := start.RunThatMayBeDoubled(ctx, c.client, j)
	if earlier == "" && err == nil {
		return nil
	}
	key := "start.appends"
	if err != nil {
		key, earlier = "start.mayAppend", c.problemOf(err).Message
	}
	if c.isAPI() {
		return c.refusal(http.StatusConflict, key, "start.appendsHint", earlier)
	}
	question := url.Values{"text": {c.text(key, earlier) + " " + c.text("start.appendAgain")}, "field": {appendAgainField}}
	c.w.Header().Set("Weft-Question", question.Encode())
	return c.refusal(http.StatusConflict, key, "", earlier)
}

// startAndShow starts a run that outlives the server, and sends the browser to its page.
func (c *call) startAndShow(file string, j *jobload.Job, o start.Options, hasParams bool) error {
	run, err := c.checkedStart(file, j, o, startWishes{hasOwnRows: hasParams, appendsAgain: c.r.PostFormValue(appendAgainField) != ""})
	if err != nil {
		return err
	}
	return c.redirect(runLink(run.ID, run.Backend, ""))
}

// withRemedy returns the job for one run with the fields permit and rebuild.
func withRemedy(j *jobload.Job, fields url.Values) (_ *jobload.Job, err error) {
	for _, permit := range fields["permit"] {
		if j, err = j.WithPermission(jobload.SyncPermission(permit)); err != nil {
			return nil, err
		}
	}
	if tables := fields["rebuild"]; len(tables) > 0 {
		j = j.WithRebuild(tables...)
	}
	return j, nil
}

// seenDigest identifies the text of a job file that a page has shown. With a plain hash, a reader of the rest of
// the text could guess its hidden passwords.
func (s *Server) seenDigest(text []byte) string {
	mac := hmac.New(sha256.New, []byte(s.keys.digest))
	mac.Write(text)
	return hex.EncodeToString(mac.Sum(nil))
}

// keepDigestKey gives the server of a team the key of the last one, because its pages stay open over a restart.
func (s *Server) keepDigestKey(folder team.Folder) error {
	return team.Update(folder.Path("digest.json"), func(key *string) error {
		*key = cmp.Or(*key, s.keys.digest)
		s.keys.digest = *key
		return nil
	})
}

// seenFile returns the job file that a form names, unless that has changed since the user saw it.
func (c *call) seenFile() (file string, text []byte, err error) {
	file = c.r.PostFormValue("file")
	if err := c.checkTeamFile(file); err != nil {
		return "", nil, err
	}
	if text, err = c.jobs.ReadFile(file); err != nil {
		return "", nil, c.refusal(http.StatusBadRequest, "start.unreadable", "", file, err.Error())
	}
	if c.seenDigest(text) != c.r.PostFormValue("seen") {
		return "", nil, c.refusal(http.StatusConflict, "start.changed", "start.changedHint", file)
	}
	return file, text, nil
}

func (c *call) startFile() error {
	if err := c.needEditorUnlessOnly("file", "seen", "backend", appendAgainField); err != nil {
		return err
	}
	file, text, err := c.seenFile()
	if err != nil {
		return err
	}
	params, err := jobfile.ParseParams(c.r.PostForm["param"])
	if err != nil {
		return c.refusal(http.StatusBadRequest, "start.param", "", err.Error())
	}
	o := c.loadOptionsFor(file, text)
	if len(params) > 0 {
		o.Params = params
	}
	j, err := jobload.Load(c.client, filepath.Join(c.jobs.Name(), file), o)
	if err == nil {
		j, err = withRemedy(j, c.r.PostForm)
	}
	if err != nil {
		return err
	}
	if len(params) == 0 && c.belongsToSchedule(file, j) {
		return c.runLatest()
	}
	how := start.Options{Backend: operation.Backend(c.r.PostFormValue("backend")), RunID: c.r.PostFormValue("run")}
	return c.startAndShow(file, j, how, len(params) > 0)
}
