package web

import (
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// jobNotices lists who hears of a job. CanEdit says that the page can change the job's own receivers.
type jobNotices struct {
	Receivers []notices.Receiver
	CanEdit   bool
}

// noticesOf returns nil for a job that cannot be loaded.
func (c *call) noticesOf(file string) *jobNotices {
	text, err := c.jobs.ReadFile(file)
	if err != nil {
		return nil
	}
	j, err := jobload.Load(c.client, filepath.Join(c.jobs.Name(), file), c.loadOptionsFor(file, text))
	if err != nil {
		return nil
	}
	t := jobtext.New(string(text))
	return &jobNotices{notices.Receivers(c.client, j), !c.options.ReadOnly && t.IsValid()}
}

func (c *call) testNotices() error {
	j, err := c.seenJob()
	if err != nil {
		return err
	}
	return c.fragment("notices.tested", notices.Test(c.ctx, c.client, j))
}

// addReceiver adds a chat or a webhook. Its URL and its secret are stored like passwords.
func (c *call) addReceiver() error {
	name, format := strings.TrimSpace(c.r.PostFormValue("name")), c.r.PostFormValue("format")
	address, secret := strings.TrimSpace(c.r.PostFormValue("url")), c.r.PostFormValue("secret")
	events := c.r.PostForm["on"]
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.Contains(name+address, "${") || name == "" || len(events) == 0 {
		return c.refusal(http.StatusBadRequest, "notices.incomplete", "")
	}
	const stored = "file:/stored"
	receiver := job.Receiver{Format: format, URL: stored, On: events}
	if secret != "" {
		receiver.Secret = stored
	}
	if err := receiver.Check(); err != nil {
		return c.refusal(http.StatusBadRequest, "notices.wrong", "", err.Error())
	}
	return c.editSeenFile(func(d *draft.Draft, t *jobtext.Text) error {
		path := jobtext.SettingPath("notices", name)
		if t.Get(path) != nil || slices.ContainsFunc(notices.Receivers(c.client, nil), func(r notices.Receiver) bool { return r.Name == name }) {
			return c.refusal(http.StatusConflict, "notices.taken", "", name)
		}
		if err := t.Set(path, jobtext.Pairs{"format", format, "on", events}); err != nil {
			return err
		}
		if err := d.SetSecret(t, path.To("url"), address); err != nil || secret == "" {
			return err
		}
		return d.SetSecret(t, path.To("secret"), secret)
	})
}

func (c *call) removeReceiver() error {
	return c.editSeenFile(func(_ *draft.Draft, t *jobtext.Text) error {
		return t.Remove(jobtext.SettingPath("notices", c.r.PostFormValue("name")))
	})
}

// editSeenFile saves a change of a job file unless it leaves a mistake, and shows the job again.
func (c *call) editSeenFile(edit func(*draft.Draft, *jobtext.Text) error) error {
	file, text, err := c.seenFile()
	if err != nil {
		return err
	}
	d, t, err := draft.Open(c.client, file, text)
	if err != nil {
		return err
	}
	for name, value := range c.loadOptionsFor(file, nil).Params {
		d.SetParam(name, value)
	}
	if err := edit(d, t); err != nil {
		return err
	}
	if _, err := d.Load(filepath.Join(c.jobs.Name(), file), t); err != nil {
		return err
	}
	if err := c.saveDraft(d, file, t); err != nil {
		return err
	}
	return c.showJob(file)
}
