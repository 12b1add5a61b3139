package web

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/url"
	"path/filepath"
	"sync"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/jobfile"
)

// runLink returns the address of a run's page, or of a page below it such as "/dirty".
func runLink(id string, on client.Backend, below string) string {
	return "/runs/" + url.PathEscape(id) + below + "?backend=" + url.QueryEscape(string(on))
}

// startAndShow starts a run that outlives the server, and sends the browser to its page.
func (c *call) startAndShow(file string, j *client.Job, o client.StartOptions) error {
	run, err := c.start(file, j, o)
	if err != nil {
		return err
	}
	return c.redirect(runLink(run.ID, run.Backend, ""))
}

// seenDigest identifies the text of a job file that a page has shown. With a plain hash, a reader of the rest of
// the text could guess its hidden passwords.
func seenDigest(text []byte) string {
	mac := hmac.New(sha256.New, []byte(digestKey()))
	mac.Write(text)
	return hex.EncodeToString(mac.Sum(nil))
}

var digestKey = sync.OnceValue(rand.Text)

// seenFile returns the job file that a form names, unless that has changed since the user saw it.
func (c *call) seenFile() (file string, text []byte, err error) {
	file = c.r.PostFormValue("file")
	if err := c.checkTeamFile(file); err != nil {
		return "", nil, err
	}
	if text, err = c.jobs.ReadFile(file); err != nil {
		return "", nil, c.refusal(http.StatusBadRequest, "start.unreadable", "", file, err.Error())
	}
	if seenDigest(text) != c.r.PostFormValue("seen") {
		return "", nil, c.refusal(http.StatusConflict, "start.changed", "start.changedHint", file)
	}
	return file, text, nil
}

func (c *call) startFile() error {
	if err := c.needEditorUnlessOnly("file", "seen", "backend"); err != nil {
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
	j, err := c.client.Load(filepath.Join(c.jobs.Name(), file), o)
	if permit := c.r.PostFormValue("permit"); permit != "" && err == nil {
		j, err = j.WithPermission(client.SyncPermission(permit))
	}
	if err != nil {
		return err
	}
	if len(params) == 0 && c.belongsToSchedule(file, j) {
		return c.runLatest()
	}
	if c.team != nil && len(params) == 0 && c.r.PostFormValue("run") == "" {
		release := c.team.dispatcher.Claim(file)
		if release == nil {
			return c.refusal(http.StatusConflict, "planned.isActive", "planned.isActiveHint")
		}
		defer release()
	}
	if tables := c.r.PostForm["rebuild"]; len(tables) > 0 {
		j = j.WithRebuild(tables...)
	}
	return c.startAndShow(file, j, client.StartOptions{Backend: client.Backend(c.r.PostFormValue("backend")), RunID: c.r.PostFormValue("run")})
}
