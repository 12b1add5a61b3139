package web

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/runlog"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/run/timeline"
	"github.com/weft-hadoop/weft/plugins"
)

func apiRunOperations() []apiOperation {
	return []apiOperation{
		newOperation("GET /runs", "listRuns", viewers, shows, (*call).apiListRuns, "List the runs, the newest first."),
		newOperation("POST /runs", "startRun", operators, starts, (*call).apiStartRun, "Start or submit a run. With a run_id, a repeated request "+
			"returns a run that is active or has succeeded, and continues one that has failed or was killed."),
		newOperation("GET /runs/{id}", "getRun", viewers, shows, (*call).apiGetRun, "Show the progress or the result of a run. A run that has failed is no error."),
		newOperation("GET /runs/{id}/tables", "listRunTables", viewers, shows, (*call).apiRunTables, "List the tables of a run with many tables."),
		newOperation("GET /runs/{id}/history", "getHistory", viewers, shows, (*call).apiHistory, "Show the rate, the attempts and the faults of a run over time."),
		newOperation("GET /runs/{id}/settings", "getSettings", editors, shows, (*call).apiSettings, "Show the job of a run, with its defaults and with masked secrets."),
		newOperation("GET /runs/{id}/logs", "getLogs", editors, shows, (*call).apiLogs, "Read the logs of a run."),
		newOperation("POST /runs/{id}/kill", "killRun", operators, starts, (*call).apiKill, "Kill a run, and wait for its end."),
		newOperation("POST /runs/{id}/resume", "resumeRun", operators, starts, (*call).apiResume, "Continue a run where it stopped."),
		newOperation("GET /runs/{id}/questions", "listQuestions", editors, shows, (*call).apiQuestions, "List the refusals of a run that a person may override."),
		newOperation("POST /runs/{id}/accept", "acceptRun", editors, connects, (*call).apiAccept, "Answer a refusal, so that the unchanged job goes on. It starts no run."),
		newOperation("POST /runs/{id}/verify", "verifyRun", editors, connects, (*call).apiVerify, "Compare the target with what a run wrote. A mismatch is no error: see state."),
	}
}

type apiPageInput struct {
	Limit  int `query:"limit" range:"1,1000" default:"100" doc:"The size of a page."`
	Offset int `query:"offset" range:"0,1000000000" default:"0" doc:"How many to skip."`
}

func apiPage[T any](all []T, p apiPageInput) []T {
	return append([]T{}, all[min(p.Offset, len(all)):min(p.Offset+p.Limit, len(all))]...)
}

type apiRunsInput struct {
	Search  string            `query:"q" doc:"Words in the job's name, the run id, the application id or the user."`
	Job     string            `query:"job" doc:"The name of the job."`
	State   string            `query:"state" values:"active,ACCEPTED,RUNNING,SUCCEEDED,FAILED,KILLED" doc:"active stands for ACCEPTED and RUNNING."`
	Backend operation.Backend `query:"backend" values:"local,yarn,kubernetes" doc:"By default both, if there is a cluster."`
	Days    int               `query:"days" range:"1,36500" doc:"Only runs that have started in these last days."`
	apiPageInput
}

type apiRuns struct {
	Runs  []listedRun `json:"runs"`
	Total int         `json:"total" doc:"The number of runs on all pages."`
}

// apiListRuns does not use the lists that the pages keep: a program cannot see that one is old or incomplete.
func (c *call) apiListRuns(in *apiRunsInput) (apiRuns, error) {
	runs, err := c.readRuns(c.ctx, in.Backend)
	filter := runFilter{Search: in.Search, Job: in.Job, State: in.State}
	if in.Days > 0 {
		filter.Days = strconv.Itoa(in.Days)
	}
	runs = filter.apply(runs)
	return apiRuns{apiPage(runs, in.apiPageInput), len(runs)}, err
}

// apiRunInput names a run.
type apiRunInput struct {
	ID      string            `path:"id" doc:"A run id, or the id of an application on the cluster."`
	Backend operation.Backend `query:"backend" values:"local,yarn,kubernetes" doc:"Where to look. By default in both places."`
}

// apiRunTableInput names some tables of a run.
type apiRunTableInput struct {
	apiRunInput
	Table string `query:"table" doc:"Only these tables of a run with many: a name or a pattern."`
}

type apiValuesInput struct {
	Values bool `query:"values" doc:"Also show values of rows, in causes and examples."`
}

func (c *call) findRunInput(in apiRunInput, table string) (*runhandle.Run, error) {
	run, err := runhandle.Find(c.ctx, c.client, in.ID, runhandle.FindOptions{Backend: in.Backend})
	if p := c.problemOf(err); p != nil && p.Code == errcode.NoHadoopConf {
		return nil, &statusError{http.StatusNotFound, p}
	} else if p != nil || table == "" {
		return run, err
	}
	return run.WithTable(table), nil
}

type apiRun struct {
	RunID     string            `json:"run_id"`
	Backend   operation.Backend `json:"backend"`
	State     job.State         `json:"state" doc:"ACCEPTED, RUNNING, VERIFYING or COMMITTING; in the end SUCCEEDED, FAILED or KILLED."`
	StartedBy string            `json:"started_by,omitempty" doc:"Who has started it through the server of a team."`
	Progress  *backend.Status   `json:"progress,omitempty" doc:"Set while the run is active."`
	Result    *job.Result       `json:"result,omitempty" doc:"Set when the run has ended."`
}

func (c *call) describeRun(run *runhandle.Run, values bool) (*apiRun, error) {
	status, err := run.Status(c.ctx)
	if err != nil {
		return nil, err
	}
	if !values {
		status = runhandle.StatusWithoutValues(status)
	}
	status = forUser(c, status)
	by := ""
	if c.team != nil {
		if spec, err := run.Spec(c.ctx); err == nil { // the run of another user has no readable folder
			by = spec.StartedBy
		}
	}
	if status.Result != nil {
		return &apiRun{run.ID, run.Backend, status.Result.State, by, nil, status.Result}, nil
	}
	return &apiRun{run.ID, run.Backend, job.State(status.State), by, status, nil}, nil
}

type apiStartInput struct {
	apiJobInput
	apiOnceInput
	Backend       operation.Backend `json:"backend" values:"local,yarn,kubernetes" doc:"Where it runs; default local."`
	RunID         string            `json:"run_id" doc:"Names the run, so that a repeated request moves no row twice. The default is a new id."`
	NoAttach      bool              `json:"no_attach" doc:"Refuse a run_id that exists."`
	Again         string            `json:"again" doc:"Run a run_id that has succeeded once more for each new key."`
	AcceptChanged bool              `json:"accept_changed" doc:"Take a changed job under an old run_id. What the run has written is removed."`
	GiveUp        string            `json:"give_up" doc:"The id of another run that has not ended. Its rows stay in the target."`
	LogicalDate   string            `json:"logical_date" doc:"The date or time for which a scheduler runs the job. The run overwrites no rows of a later one."`
	AllowOlder    bool              `json:"allow_older" doc:"Let the run overwrite the rows of a newer load."`
	NoCheck       bool              `json:"no_check" doc:"Skip the check of source, target and cluster."`
	AppendAgain   bool              `json:"append_again" doc:"Start a job that adds rows without a run_id, although an earlier run has added some."`
}

func (c *call) apiStartRun(in *apiStartInput) (*apiRun, error) {
	ofOperator := apiStartInput{apiJobInput: apiJobInput{File: in.File, Version: in.Version}, Backend: in.Backend, RunID: in.RunID, NoAttach: in.NoAttach,
		AppendAgain: in.AppendAgain}
	if err := c.needEditorUnlessEqual(*in, ofOperator); err != nil {
		return nil, err
	}
	switch isRepeated := in.Again != "" || in.AcceptChanged; {
	case c.team != nil && scheduler.IsPlannedID(in.RunID): // the schedule would take it for its own run
		return nil, c.refusal(http.StatusBadRequest, "team.plannedID", "")
	case isRepeated && in.RunID == "":
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "again, accept_changed", "run_id")
	case isRepeated && in.NoAttach:
		return nil, c.refusal(http.StatusBadRequest, "api.excludes", "", "again, accept_changed", "no_attach")
	case in.AcceptDeleted && in.From+in.Until+in.Again == "":
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "accept_deleted", "from, until, again")
	}
	j, err := c.loadJobInput(in.apiJobInput, in.apiOnceInput)
	if err != nil {
		return nil, err
	}
	wishes := startWishes{hasOwnRows: len(in.Params) > 0 || in.From+in.Until != "", appendsAgain: in.AppendAgain}
	run, err := c.checkedStart(in.File, j, start.Options{Backend: in.Backend, RunID: in.RunID, NoAttach: in.NoAttach, Again: in.Again,
		AcceptChanged: in.AcceptChanged, GiveUp: in.GiveUp, LogicalDate: in.LogicalDate, AllowOlder: in.AllowOlder, NoCheck: in.NoCheck}, wishes)
	if err != nil {
		return nil, err
	}
	return c.describeStarted(run), nil
}

// describeStarted names a run also if its status cannot be read. After an error the caller would start another.
func (c *call) describeStarted(run *runhandle.Run) *apiRun {
	if described, err := c.describeRun(run, false); err == nil {
		return described
	}
	return &apiRun{RunID: run.ID, Backend: run.Backend, State: job.StateAccepted}
}

type apiStatusInput struct {
	apiRunInput
	apiValuesInput
	Wait int `query:"wait" range:"0,600" default:"0" doc:"Wait up to this many seconds for the end of the run."`
}

func (c *call) apiGetRun(in *apiStatusInput) (*apiRun, error) {
	run, err := c.findRunInput(in.apiRunInput, "")
	if err != nil {
		return nil, err
	}
	if in.Wait > 0 {
		ctx, cancel := context.WithTimeout(c.ctx, time.Duration(in.Wait)*time.Second)
		defer cancel()
		if _, err := run.Wait(ctx, runhandle.WaitOptions{}); err != nil && ctx.Err() == nil {
			return nil, err
		}
	}
	return c.describeRun(run, in.Values)
}

type apiRunTablesInput struct {
	apiRunTableInput
	apiValuesInput
	apiPageInput
	States []job.State `query:"state" values:"ACCEPTED,RUNNING,SUCCEEDED,FAILED,KILLED" doc:"Only the tables in these states."`
}

type apiRunTables struct {
	RunID  string                  `json:"run_id"`
	Tables []runhandle.TableStatus `json:"tables"`
	Total  int                     `json:"total" doc:"The number of tables on all pages."`
}

func (c *call) apiRunTables(in *apiRunTablesInput) (*apiRunTables, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	tables, err := run.Tables(c.ctx)
	if err != nil {
		return nil, err
	}
	tables = slices.DeleteFunc(tables, func(t runhandle.TableStatus) bool { return in.States != nil && !slices.Contains(in.States, t.State) })
	shown := apiPage(tables, in.apiPageInput)
	for i := range shown {
		if !in.Values {
			shown[i].Result = runhandle.ResultWithoutValues(shown[i].Result)
		}
	}
	return &apiRunTables{run.ID, forUser(c, shown), len(tables)}, nil
}

func (c *call) apiHistory(in *apiRunInput) (*timeline.History, error) {
	run, err := c.findRunInput(*in, "")
	if err != nil {
		return nil, err
	}
	history, err := run.History(c.ctx)
	return forUser(c, history), err
}

func (c *call) apiSettings(in *apiRunInput) (*job.Spec, error) {
	run, err := c.findRunInput(*in, "")
	if err != nil {
		return nil, err
	}
	return run.Spec(c.ctx)
}

type apiLogsInput struct {
	apiRunTableInput
	apiValuesInput
	Container string `query:"container" doc:"Only this container."`
	Failed    bool   `query:"failed" doc:"Only logs with an error, and of these the end."`
	Grep      string `query:"grep" doc:"Only lines that contain this text."`
}

type apiText struct{}

func (apiText) mediaTypes() []string { return []string{"text/plain"} }

func (c *call) apiLogs(in *apiLogsInput) (apiText, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return apiText{}, err
	}
	return apiText{}, c.stream("text/plain", func(w *startedWriter) error {
		return runlog.Write(c.ctx, run, w, runlog.Options{Container: in.Container, Failed: in.Failed, Grep: in.Grep, NoValues: !in.Values})
	})
}

type apiKillInput struct {
	apiRunInput
	Reason string `json:"reason" doc:"Shown on the cluster and in the result."`
}

func (c *call) apiKill(in *apiKillInput) (*apiRun, error) {
	run, err := c.findRunInput(in.apiRunInput, "")
	if err != nil {
		return nil, err
	}
	result, err := c.kill(c.ctx, run, in.Reason)
	if err != nil {
		return nil, err
	}
	return &apiRun{run.ID, run.Backend, result.State, "", nil, forUser(c, runhandle.ResultWithoutValues(result))}, nil
}

type apiResumeInput struct {
	apiRunInput
	ErrorLimit      *int64              `json:"error_limit" range:"0,1000000000000000" doc:"The new limit of dirty rows for the whole run."`
	ErrorPercentage *float64            `json:"error_percentage" range:"0,100" doc:"The new limit as a share of the rows read."`
	MemoryMiB       int                 `json:"memory_mib" range:"1,16777216" doc:"The new size of each container on a cluster."`
	Consistency     plugins.Consistency `json:"consistency" values:"auto,snapshot,split,none" doc:"How the rest of the source is read."`
	FromScratch     bool                `json:"from_scratch" doc:"Remove what the run has written, and start again."`
	AcceptDeleted   bool                `json:"accept_deleted" doc:"Continue although rows of the run were deleted from its target."`
	Table           string              `json:"table" doc:"The tables for from_scratch and accept_deleted: a name or a pattern."`
	NoCheck         bool                `json:"no_check" doc:"Skip the check of source, target and cluster."`
}

func (c *call) apiResume(in *apiResumeInput) (*apiRun, error) {
	if err := c.needEditorUnlessEqual(*in, apiResumeInput{apiRunInput: in.apiRunInput}); err != nil {
		return nil, err
	}
	if in.Table != "" && !in.FromScratch && !in.AcceptDeleted {
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "table", "from_scratch, accept_deleted")
	}
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	run, err = c.resume(run, start.ResumeOptions{ErrorLimit: in.ErrorLimit, ErrorPercentage: in.ErrorPercentage, MemoryMiB: in.MemoryMiB,
		Consistency: in.Consistency, FromScratch: in.FromScratch, AcceptDeleted: in.AcceptDeleted, NoCheck: in.NoCheck})
	if err != nil {
		return nil, err
	}
	return c.describeStarted(run), nil
}

type apiVerifyInput struct {
	apiRunInput
	Table  string `json:"table" doc:"Only these tables of a run with many: a name or a pattern."`
	Values bool   `json:"values" doc:"Also show the rows that differ."`
}

func (c *call) apiVerify(in *apiVerifyInput) (*verification.Result, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	v, err := verification.Verify(c.ctx, run)
	if err == nil && !in.Values {
		v = v.WithoutValues()
	}
	return v, err
}
