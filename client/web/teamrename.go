package web

import (
	"errors"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/dispatch"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// jobFileRoutes rename and delete the jobs of a team.
func jobFileRoutes() []urlRoute {
	return []urlRoute{
		{"POST /job/rename", editors, edits | starts, (*call).renameJob},
		{"POST /job/delete", editors, edits | starts, (*call).deleteJob},
	}
}

// unusedJob returns the job file of a form, unless something that the scheduler does not know uses it.
func (c *call) unusedJob() (job listedFile, text []byte, _ error) {
	file, text, err := c.seenFile()
	if err != nil {
		return job, nil, err
	}
	job, err = c.shownJob()
	if err != nil {
		return job, nil, err
	}
	installed, err := schedules.Installed(c.ctx, c.client, filepath.Join(c.jobs.Name(), file))
	if err != nil {
		return job, nil, err
	}
	if installed != nil && installed.Scheduler != schedules.Server {
		return job, nil, c.refusal(http.StatusConflict, "rename.elsewhere", "rename.elsewhereHint", string(installed.Scheduler))
	}
	active, err := runhandle.List(c.ctx, c.client, runhandle.ListOptions{Backend: operation.Local})
	if err != nil {
		return job, nil, err
	}
	listed, _ := c.allRuns() // a cluster that is down must not keep a job from being deleted
	for _, r := range job.ownRuns(listed) {
		if operation.Backend(r.Backend).IsCluster() && !r.State.Final() {
			active = append(active, r.Summary)
		}
	}
	if slices.ContainsFunc(active, func(r backend.Summary) bool { return c.mayBeRunOf(job, r) }) {
		return job, nil, c.explainRefusal(dispatch.ErrInUse)
	}
	return job, text, nil
}

// mayBeRunOf asks the folder of a run, because the lists of the pages may be older than that run.
func (c *call) mayBeRunOf(file listedFile, r backend.Summary) bool {
	run := listedRun{Summary: r}
	// Without its folder a run goes by its name.
	_ = runhandle.VisitSpecs(c.ctx, c.client, operation.Backend(r.Backend), []string{r.RunID}, func(_ int, spec *job.Spec) { run.identity = identityOf(spec) })
	return len(file.ownRuns([]listedRun{run})) > 0
}

// explainRefusal translates a refusal of the dispatcher.
func (c *call) explainRefusal(err error) error {
	waiting, hasChildren := errors.AsType[*dispatch.HasChildrenError](err)
	switch {
	case hasChildren:
		return c.refusal(http.StatusConflict, "delete.hasChildren", "delete.hasChildrenHint", strings.Join(waiting.Children, ", "))
	case errors.Is(err, dispatch.ErrInUse):
		return c.refusal(http.StatusConflict, "rename.active", "rename.activeHint")
	case errors.Is(err, dispatch.ErrTaken):
		return c.refusal(http.StatusConflict, "rename.taken", "")
	}
	return usageProblem("change the job folder", err, "")
}

func (c *call) renameJob() error {
	job, text, err := c.unusedJob()
	if err != nil {
		return err
	}
	to := strings.TrimSpace(c.r.PostFormValue("to"))
	if !jobfile.HasExtension(to) {
		to += filepath.Ext(job.File)
	}
	if err := c.checkJobName(to); err != nil {
		return err
	}
	if strings.Count(to, "/") > team.DeepestFolder {
		return c.refusal(http.StatusBadRequest, "rename.tooDeep", "", team.DeepestFolder)
	}
	if info, err := c.jobs.Lstat(job.File); err != nil || !info.Mode().IsRegular() {
		return c.refusal(http.StatusBadRequest, "rename.link", "")
	}
	if err := c.team.dispatcher.CheckRename(c.jobs, job.File, to); err != nil {
		return c.explainRefusal(err)
	}
	if err := c.keepName(job.File, to, text); err != nil {
		return err
	}
	if err := c.team.dispatcher.Rename(c.jobs, job.File, to, c.user.Name); err != nil {
		return c.explainRefusal(err)
	}
	return c.showJob(to)
}

// keepName writes the name of a job into its text, if that name comes from a file name that is going to change.
// Positions and ledgers know a job by its name, and must also find it on a machine that has only the file.
func (c *call) keepName(file, to string, text []byte) error {
	name := defaultName(file)
	if writtenName(string(text)) != "" || defaultName(to) == name {
		return nil
	}
	edited, shown, err := draft.Open(c.client, file, text)
	if err != nil {
		return err
	}
	named, err := withName(shown.String(), name)
	if err != nil || writtenName(named) != jobtext.Literal(name) {
		return c.refusal(http.StatusBadRequest, "rename.noName", "rename.noNameHint", name)
	}
	return c.saveDraft(edited, file, edited.Read(named))
}

func (c *call) deleteJob() error {
	job, _, err := c.unusedJob()
	if err != nil {
		return err
	}
	if err := c.team.dispatcher.Delete(c.jobs, job.File); err != nil {
		return c.explainRefusal(err)
	}
	return c.redirect("/")
}
