package web

import (
	"cmp"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/client/internal/team/versions"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// saveDraft writes a job file, and replaces its follower.
func (c *call) saveDraft(d *draft.Draft, file string, text *jobtext.Text) error {
	return c.saveAndReplace(d, file, text, func() error { return c.writeDraft(d, file, text) })
}

// writeDraft writes a job file. A team keeps its old text and its new one.
func (c *call) writeDraft(d *draft.Draft, file string, text *jobtext.Text) error {
	return c.saveWithUploads(d, file, text, func() error {
		isNew := d.File() != file
		switch {
		case c.team != nil && isNew:
			return c.team.dispatcher.Create(filepath.Clean(file), func() error { return c.saveVersion(d, file, text) })
		case c.team != nil:
			return c.saveVersion(d, file, text)
		}
		err := d.Save(c.jobs, file, text)
		if err == nil && isNew {
			_ = jobload.MarkNew(c.client, filepath.Join(c.jobs.Name(), file)) // a state folder that cannot be written gets no runs either
		}
		return err
	})
}

func (c *call) saveVersion(d *draft.Draft, file string, text *jobtext.Text) error {
	if err := c.record(audit.Save, file); err != nil {
		return err
	}
	var old []byte
	if d.File() == file {
		old = d.Stored()
	}
	return c.team.versions.Replace(filepath.Clean(file), old, c.user.Name, func() ([]byte, error) {
		err := d.Save(c.jobs, file, text)
		return d.Stored(), err
	})
}

// shownVersion is a version with its difference from the one before it.
type shownVersion struct {
	versions.Version
	IsCurrent bool
	Lines     []diffLine
}

// diffLine is a line of a unified diff. Tone is its class in the style sheet.
type diffLine struct {
	Text, Tone string
}

const versionsOfPage = 10

func (c *call) versionsPage() error {
	job, err := c.shownJob()
	if err != nil {
		return err
	}
	store := c.team.versions
	if err := store.AddFromDisk(job.File); err != nil {
		return err
	}
	all, err := store.Numbers(job.File)
	if err != nil {
		return err
	}
	numbers, p := pageOf(c, all, versionsOfPage)
	var shown []shownVersion
	for _, number := range numbers {
		version, err := store.Get(job.File, number)
		if err != nil {
			return err
		}
		before, err := store.Get(job.File, number-1)
		if err != nil {
			return err
		}
		lines := diffOf(c.withoutSecrets(job.File, before.Text), c.withoutSecrets(job.File, version.Text))
		shown = append(shown, shownVersion{version, number == all[0], lines})
	}
	return c.page(view{Title: job.Name, Section: "jobs", Template: "versions", Data: map[string]any{"Job": job, "Versions": shown, "Pager": p}})
}

// withoutSecrets returns a text as the editor would show it; "" if the editor would refuse it.
func (c *call) withoutSecrets(file string, content []byte) string {
	if len(content) == 0 || len(content) > maxDraftSize {
		return ""
	}
	_, text, err := draft.Open(c.client, file, content)
	if err != nil {
		return ""
	}
	return strings.TrimSuffix(text.String(), "\n") + "\n"
}

func diffOf(before, after string) (lines []diffLine) {
	const header = "--- a\n+++ b\n"
	tones := map[byte]string{'+': "ok", '-': "fail", '@': "note"}
	for line := range strings.Lines(strings.TrimPrefix(udiff.Unified("a", "b", before, after), header)) {
		lines = append(lines, diffLine{line, tones[line[0]]})
	}
	return lines
}

// restoreVersion saves an earlier text as the newest version.
func (c *call) restoreVersion() error {
	file, current, err := c.seenFile()
	if err != nil {
		return err
	}
	number, _ := strconv.Atoi(c.r.PostFormValue("version")) // no version has the number 0
	version, err := c.team.versions.Get(file, number)
	if err != nil {
		return err
	}
	if version.Number == 0 {
		return c.refusal(http.StatusNotFound, "versions.unknown", "")
	}
	edited, _, err := draft.Open(c.client, file, current)
	if err != nil {
		return err
	}
	text, err := c.withPresentNames(file, version.Text, current)
	if err != nil {
		return err
	}
	if err := c.saveDraft(edited, file, edited.Read(text)); err != nil {
		return err
	}
	return c.redirect("/job/versions?file=" + url.QueryEscape(file))
}

// withPresentNames returns an earlier text of a job with the present names of the job and of its parents. Positions and
// slots belong to a name, so the text keeps its own only if they are under that one.
func (c *call) withPresentNames(file string, earlier, current []byte) (string, error) {
	current, err := c.lastReadableText(file, current)
	if err != nil {
		return "", err
	}
	nameIn := func(text string) string { return cmp.Or(writtenName(text), jobtext.Literal(defaultName(file))) }
	text, name := c.team.dispatcher.WithPresentParents(file, string(earlier)), nameIn(string(current))
	if current == nil || nameIn(text) == name || c.hasLoadedLast(file, earlier, current) {
		return text, nil
	}
	named, err := withWrittenName(text, name)
	if err != nil || writtenName(named) != name {
		return "", c.refusal(http.StatusBadRequest, "rename.noName", "rename.noNameHint", name)
	}
	return named, nil
}

// lastReadableText returns the text of a job, or its newest readable version if the file is broken; nil if there is none.
func (c *call) lastReadableText(file string, text []byte) ([]byte, error) {
	numbers, err := c.team.versions.Numbers(file)
	for ; err == nil && treeOf(text).Get("job") == nil; numbers = numbers[1:] {
		if len(numbers) == 0 {
			return nil, nil
		}
		var version versions.Version
		version, err = c.team.versions.Get(file, numbers[0])
		text = version.Text
	}
	return text, err
}

// hasLoadedLast reports whether the target of an earlier text was last loaded under its name, and not under the present one.
func (c *call) hasLoadedLast(file string, earlier, current []byte) bool {
	old := c.withIdentity(listedFile{Summary: jobload.Summarize(c.client, file, earlier), File: file})
	present := jobload.Summarize(c.client, file, current)
	if old.Summary == nil || present == nil {
		return false
	}
	runs, err := c.readIdentifiedRuns(c.ctx, operation.Local) // the lists of the pages may be older than the last run
	there, clusterErr := c.readIdentifiedRuns(c.ctx, c.client.Cluster())
	if err != nil || clusterErr != nil && c.problemOf(clusterErr).Code != errcode.NoHadoopConf {
		return false
	}
	runs = slices.DeleteFunc(append(runs, there...), func(r listedRun) bool {
		if r.identity == nil || r.Job != old.Name && r.Job != present.Name || r.State == job.StateFailed && r.RowsWritten == 0 {
			return true
		}
		return r.identity.Route != old.Route && (old.Route != "" || !old.identity.Has(*r.identity))
	})
	return len(runs) > 0 && slices.MaxFunc(runs, func(a, b listedRun) int { return a.Started.Compare(b.Started) }).Job == old.Name
}
