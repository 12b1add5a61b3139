package web

import (
	"cmp"
	"errors"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/plugins"
)

func apiJobOperations() []apiOperation {
	return []apiOperation{
		newOperation("GET /jobs", "listJobs", viewers, shows, (*call).apiListJobs, "List the job files."),
		newOperation("GET /jobs/{file}", "getJob", editors, edits, (*call).apiGetJob, "Read a job file. A mark such as ***hidden-1*** stands for each secret in clear text."),
		newOperation("PUT /jobs/{file}", "saveJob", editors, edits, (*call).apiSaveJob, "Save a job file, also one with mistakes. Marks keep their secrets while the server is the same."),
		newOperation("POST /copy", "buildCopy", editors, connects, (*call).apiBuildCopy, "Build a job from two locations, as weft copy does. It neither saves nor runs the job."),
		newOperation("POST /check", "checkJob", editors, connects, (*call).apiCheck, "Check a job. A mistake is no error: ok is then false."),
		newOperation("POST /plan", "planJob", editors, connects, (*call).apiPlan, "Show what a job would do."),
		newOperation("POST /preview", "previewRows", editors, connects, (*call).apiPreview, "Read up to 20 rows, before and after the transforms. The job may lack its writer."),
		newOperation("GET /positions", "listPositions", editors, shows, (*call).apiListPositions, "List the positions of incremental jobs."),
		newOperation("POST /position", "showPosition", editors, connects, (*call).apiShowPosition, "Show where the next run of an incremental job starts."),
	}
}

type apiJobsInput struct {
	Search string `query:"q" doc:"Words in the file name, the job's name, its source or its target."`
	apiPageInput
}

type apiListedJob struct {
	File        string `json:"file"`
	Name        string `json:"name"`
	Source      string `json:"source" doc:"A connection, or else a plugin."`
	Target      string `json:"target" doc:"A connection, or else a plugin."`
	Mistakes    int    `json:"mistakes"`
	NeedsParams bool   `json:"needs_params"`
}

type apiJobs struct {
	Jobs  []apiListedJob `json:"jobs"`
	Total int            `json:"total" doc:"The number of jobs on all pages."`
}

func (c *call) apiListJobs(in *apiJobsInput) (out apiJobs, err error) {
	files, _, err := c.readJobFiles(c.ctx, nil)
	found := searchFor(in.Search)
	for _, f := range files {
		if found(f.File, f.Name, f.Source, f.Target) {
			f = c.withScheduledParams(f)
			out.Jobs = append(out.Jobs, apiListedJob{f.File, f.Name, f.Source, f.Target, f.Mistakes, f.NeedsParams})
		}
	}
	return apiJobs{apiPage(out.Jobs, in.apiPageInput), len(out.Jobs)}, err
}

type apiFile struct {
	File string `path:"file" doc:"A .json, .yaml or .yml file in the job folder. Write a slash as %2F."`
}

type apiJobFile struct {
	File    string `json:"file"`
	Text    string `json:"text"`
	Version string `json:"version" doc:"Stands for this content of the file, until weft ui ends."`
}

// checkJobName refuses a name that the list of jobs could not have.
func (c *call) checkJobName(file string) error {
	if !fs.ValidPath(file) || !jobfile.HasExtension(file) || strings.Contains("/"+file, "/.") || strings.ContainsRune(file, 0) {
		return c.refusal(http.StatusBadRequest, "api.fileName", "api.fileNameHint", file)
	}
	return nil
}

// readJobVersion returns the content of a job file. If version is set, the file must still have it.
func (c *call) readJobVersion(file, version string) ([]byte, error) {
	if err := c.checkJobName(file); err != nil {
		return nil, err
	}
	info, err := c.jobs.Stat(file)
	if err == nil && (!info.Mode().IsRegular() || info.Size() > maxBody) {
		return nil, c.refusal(http.StatusUnprocessableEntity, "api.noJobFile", "", file)
	}
	content, err := c.jobs.ReadFile(file)
	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case version != "" && (isMissing || err == nil && c.seenDigest(content) != version):
		return nil, c.refusal(http.StatusConflict, "api.changed", "api.changedHint", file)
	case isMissing:
		return nil, c.refusal(http.StatusNotFound, "api.noFile", "api.listHint", file, apiRoot+"/jobs")
	case err != nil:
		return nil, c.refusal(http.StatusUnprocessableEntity, "start.unreadable", "", file, err.Error())
	}
	return content, nil
}

func (c *call) apiGetJob(in *apiFile) (*apiJobFile, error) {
	content, err := c.readJobVersion(in.File, "")
	if err != nil {
		return nil, err
	}
	if jobload.Summarize(c.client, in.File, content) == nil { // such as a site file
		return nil, c.refusal(http.StatusUnprocessableEntity, "api.noJobFile", "", in.File)
	}
	_, text, err := draft.Open(c.client, in.File, content)
	if err != nil {
		return nil, err
	}
	return &apiJobFile{in.File, text.String(), c.seenDigest(content)}, nil
}

type apiSaveInput struct {
	apiFile
	Text    string `json:"text" required:"true" doc:"The new content."`
	Version string `json:"version" doc:"The version that you have read. Without it, the file must not exist."`
}

type apiSavedJob struct {
	File    string `json:"file"`
	Version string `json:"version"`
}

func (c *call) apiSaveJob(in *apiSaveInput) (*apiSavedJob, error) {
	if err := c.checkJobName(in.File); err != nil {
		return nil, err
	}
	edited, _ := draft.New(c.client)
	if in.Version != "" {
		content, err := c.readJobVersion(in.File, in.Version)
		if err != nil {
			return nil, err
		}
		if edited, _, err = draft.Open(c.client, in.File, content); err != nil {
			return nil, err
		}
	}
	err := c.saveDraft(edited, in.File, edited.Read(in.Text))
	if errors.Is(err, fs.ErrExist) && in.Version == "" {
		return nil, c.refusal(http.StatusConflict, "api.exists", "api.existsHint", in.File)
	} else if errors.Is(err, fs.ErrExist) {
		return nil, c.refusal(http.StatusConflict, "api.changed", "api.changedHint", in.File)
	} else if err != nil {
		return nil, err
	}
	return &apiSavedJob{in.File, c.seenDigest(edited.Stored())}, nil
}

// apiJobInput names a job.
type apiJobInput struct {
	File    string            `json:"file" doc:"A job file in the job folder."`
	Version string            `json:"version" doc:"Refuse the file unless it has this version."`
	Text    string            `json:"text" doc:"A job that is not saved. With file, it is a changed text of that file, and may have its marks."`
	Params  map[string]string `json:"params" doc:"The values of the job's variables."`
	Secrets map[string]string `json:"secrets" doc:"Values for ${env:NAME} in the job's secrets, by NAME."`
	Dialect plugins.Dialect   `json:"dialect" values:"native,flinkx,datax" doc:"By default it is detected."`
	Strict  bool              `json:"strict" doc:"Treat warnings and secrets in clear text as errors."`
}

// apiOnceInput has what concerns one run, and not its job.
type apiOnceInput struct {
	From          string `json:"from" doc:"Back-fill an incremental job: read the rows above this value, and keep the position."`
	Until         string `json:"until" doc:"Back-fill an incremental job: read the rows up to and including this value."`
	AcceptDeleted bool   `json:"accept_deleted" doc:"With from, until or again: you have removed the rows that the run would write twice."`

	Rebuild []string `json:"rebuild" doc:"The tables that a sync or a replacing copy builds anew from their source; * for all."`
	Prune   bool     `json:"prune" doc:"Drop the tables and columns that weft has created, and that the source has lost."`
}

func (c *call) loadJobInput(in apiJobInput, r apiOnceInput) (*jobload.Job, error) {
	text, err := c.textOfInput(in)
	if err != nil {
		return nil, err
	}
	file, o := c.loadOptions(in, text)
	o.From, o.Until, o.AcceptDeleted = r.From, r.Until, r.AcceptDeleted
	o.Rebuild, o.Prune = r.Rebuild, r.Prune
	return jobload.Load(c.client, file, o)
}

func (c *call) loadOptions(in apiJobInput, text []byte) (file string, _ jobload.Options) {
	return filepath.Join(c.jobs.Name(), cmp.Or(in.File, "job.json")),
		jobload.Options{Text: append([]byte{}, text...), Params: in.Params, Secrets: in.Secrets, Dialect: in.Dialect, Strict: in.Strict,
			Now: c.loadOptionsFor(in.File, nil).Now}
}

// textOfInput returns the text of a job, with its secrets.
func (c *call) textOfInput(in apiJobInput) (text []byte, err error) {
	switch {
	case in.File == "" && in.Text == "":
		return nil, c.refusal(http.StatusBadRequest, "api.noJob", "")
	case in.File == "" && in.Version != "":
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "version", "file")
	case in.File != "":
		if text, err = c.readJobVersion(in.File, in.Version); err != nil {
			return nil, err
		}
	}
	if in.Text == "" {
		return text, nil
	}
	edited, _ := draft.New(c.client)
	if in.File != "" {
		if edited, _, err = draft.Open(c.client, in.File, text); err != nil {
			return nil, err
		}
	}
	return edited.Reveal(edited.Read(in.Text))
}

type apiTableInput struct {
	apiJobInput
	Table string `json:"table" doc:"Only these tables of a job with many: a name or a pattern."`
}

type apiPlanInput struct {
	apiTableInput
	apiOnceInput
}

type apiCheckInput struct {
	apiPlanInput
	Connect bool `json:"connect" doc:"Also ask the source, the target and the cluster."`
}

func (c *call) apiCheck(in *apiCheckInput) (*checks.Report, error) {
	if in.Table != "" && !in.Connect {
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "table", "connect")
	}
	j, err := c.loadJobInput(in.apiJobInput, in.apiOnceInput)
	if p := c.problemOf(err); p != nil && p.Diagnostics != nil {
		return &checks.Report{Checks: []backend.CheckResult{}, Diagnostics: p.Diagnostics, ExitCode: p.ExitCode}, nil
	} else if p != nil {
		return nil, err
	}
	return checks.Job(c.ctx, c.client, j.WithTable(in.Table), checks.Options{Connect: in.Connect})
}

func (c *call) apiPlan(in *apiPlanInput) (*planning.Plan, error) {
	j, err := c.loadJobInput(in.apiJobInput, in.apiOnceInput)
	if err != nil {
		return nil, err
	}
	return planning.Make(c.ctx, c.client, j.WithTable(in.Table))
}

type apiPreviewInput struct {
	apiJobInput
	Table string `json:"table" doc:"The name of a table of the source. A job with many tables needs it."`
}

func (c *call) apiPreview(in *apiPreviewInput) (*outline.Preview, error) {
	text, err := c.textOfInput(in.apiJobInput)
	if err != nil {
		return nil, err
	}
	file, options := c.loadOptions(in.apiJobInput, text)
	loaded, err := outline.Load(c.client, file, options)
	switch {
	case err != nil:
		return nil, err
	case loaded.IsSingle && in.Table != "":
		return nil, c.refusal(http.StatusBadRequest, "api.needs", "", "table", "job.content[0].tables")
	case loaded.IsSingle:
		return outline.ShortPreview(c.ctx, c.client, loaded, nil)
	case in.Table == "":
		return nil, c.refusal(http.StatusBadRequest, "api.missing", "", "table")
	}
	catalogue, err := outline.ListCatalogue(c.ctx, c.client, loaded)
	if err != nil {
		return nil, err
	}
	list, err := catalogue.Tables(loaded)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(list, func(t tables.Assigned) bool { return t.Label == in.Table })
	if i < 0 {
		return nil, c.refusal(http.StatusNotFound, "api.noTable", "", in.Table)
	}
	return outline.ShortPreview(c.ctx, c.client, loaded, &list[i])
}

type apiPositionsInput struct {
	Backend operation.Backend `query:"backend" values:"local,yarn,kubernetes" default:"local" doc:"Each back end has its own positions."`
	Jobs    []string          `query:"job" doc:"Only the jobs with these names."`
}

type apiPositions struct {
	Positions []position.Position `json:"positions"`
}

func (c *call) apiListPositions(in *apiPositionsInput) (apiPositions, error) {
	rows, err := position.List(c.ctx, c.client, in.Backend, in.Jobs...)
	return apiPositions{append([]position.Position{}, rows...)}, err
}

type apiPositionInput struct {
	apiTableInput
	Backend operation.Backend `json:"backend" values:"local,yarn,kubernetes" doc:"Whose position; default local."`
}

type apiNextPositions struct {
	Job    string             `json:"job"`
	Tables []position.History `json:"tables" doc:"One for each incremental table, also if the job has only one."`
}

func (c *call) apiShowPosition(in *apiPositionInput) (*apiNextPositions, error) {
	j, err := c.loadJobInput(in.apiJobInput, apiOnceInput{})
	if err != nil {
		return nil, err
	}
	on := cmp.Or(in.Backend, operation.Local)
	if j = j.WithTable(in.Table); j.Spec.HasTables() {
		list, err := position.OfTables(c.ctx, c.client, on, j)
		return &apiNextPositions{j.Name, list}, err
	}
	one, err := position.Of(c.ctx, c.client, on, j)
	if err != nil {
		return nil, err
	}
	return &apiNextPositions{j.Name, []position.History{*one}}, nil
}

// apiCopyInput has the fields of copyjob.Options, in their order. So the compiler finds one that is missing.
type apiCopyInput struct {
	Source          string            `json:"source" required:"true" doc:"A URL, a path, or a connection with a path after it."`
	Target          string            `json:"target" required:"true" doc:"A URL, a path, or a connection with a path after it."`
	MoreSources     []string          `json:"more_sources" doc:"Further paths of files, which are one table with the source."`
	Name            string            `json:"name" doc:"The name of the job."`
	Tables          []string          `json:"tables" doc:"Names and patterns; default all."`
	Exclude         []string          `json:"exclude" doc:"Names and patterns of tables to leave out."`
	Schemas         []string          `json:"schemas" doc:"Names and patterns of the schemas of the source; * for all."`
	As              string            `json:"as" doc:"The name of each target, such as shop_{table}."`
	Merge           bool              `json:"merge" doc:"Copy all selected tables into one."`
	Mode            plugins.LoadMode  `json:"mode" values:"empty,append,replace,upsert,sync" doc:"What happens to rows in the target. The default, empty, refuses them."`
	Key             []string          `json:"key" doc:"The columns that identify a row in the target."`
	Deletes         string            `json:"deletes" values:"apply,mark,keep" doc:"What a sync does with rows that the source no longer has."`
	DeletedColumn   string            `json:"deleted_column" doc:"The column in which a sync marks them."`
	AllowMassDelete bool              `json:"allow_mass_delete" doc:"Let a sync delete more than half of a large table."`
	TakeOver        bool              `json:"take_over" doc:"Let a sync change rows that weft has not written."`
	ReplaceOldDay   bool              `json:"replace_old_day" doc:"Let a sync replace the snapshot of a day although it has written a later one."`
	KeepDays        int               `json:"keep_days" doc:"How many daily snapshots stay. A sync removes its older ones."`
	By              []string          `json:"by" doc:"The columns by which a sync reads only recent rows."`
	LookBack        string            `json:"look_back" doc:"How far below its position such a sync reads."`
	CompareEvery    string            `json:"compare_every" doc:"How often such a sync compares all rows."`
	AuditBudget     float64           `json:"audit_budget" doc:"The percentage of the time in which the audit of a sync by log may read."`
	History         string            `json:"history" doc:"copy, now or mergeable: the changes in the log of the source become rows."`
	NewFiles        bool              `json:"new_files" doc:"Reads only the files that the target has not got."`
	Current         bool              `json:"current" doc:"Reads only the current rows of a mergeable history."`
	OnGap           string            `json:"on_gap" doc:"What a sync by log does if the log lacks changes: compare or fail."`
	Every           string            `json:"every" doc:"The interval at which the run repeats a sync or an incremental copy."`
	Partition       []string          `json:"partition" doc:"Partition keys: dt=2026-03-01 names the part of the target that the run loads. Or a column."`
	Format          string            `json:"format" doc:"The format of written files."`
	With            []string          `json:"with" doc:"What created tables also get: indexes, defaults, identity, foreignKeys, or all. schema adds views and the like, and grants privileges."`
	SingleFile      bool              `json:"single_file" doc:"Write one Parquet file in place of a folder."`
	Nested          bool              `json:"nested" doc:"Write arrays as lists in files and topics, and JSON columns as nested values in JSON Lines."`
	EscapeFormulas  bool              `json:"escape_formulas" doc:"Put a quote before the texts of a CSV file that a spreadsheet would execute."`
	Types           []string          `json:"types" doc:"The types of created columns, each as COLUMN=TYPE or SOURCETYPE=TYPE."`
	Query           string            `json:"query" doc:"A SELECT whose result is the source table."`
	Where           string            `json:"where" doc:"An SQL condition on the rows."`
	TableWhere      []string          `json:"table_where" doc:"Conditions for single tables, each as TABLE:CONDITION."`
	Subset          string            `json:"subset" doc:"TABLE or TABLE:CONDITION. Only these rows are copied, with their children and the parents that they need."`
	SubsetRows      int64             `json:"subset_rows" doc:"The largest number of start rows of the subset."`
	SubsetWhole     []string          `json:"subset_whole" doc:"Tables of which the subset has all rows."`
	SubsetChildren  []string          `json:"subset_children" doc:"Tables of which the subset has each row that refers to a copied row."`
	Incremental     string            `json:"incremental" doc:"The column by which later copies find new rows."`
	After           string            `json:"after" doc:"The first incremental copy starts above this value."`
	Drop            []string          `json:"drop" doc:"Columns to leave out, each as COLUMN or TABLE.COLUMN."`
	Mask            []string          `json:"mask" doc:"Columns whose letters and digits are replaced."`
	Columns         []string          `json:"columns" doc:"Changed or added columns, each as NAME=EXPRESSION."`
	Keep            []string          `json:"keep" doc:"The only columns that are copied, as with --columns."`
	Rename          []string          `json:"rename" doc:"New names of columns, each as OLD=NEW."`
	SnakeCase       bool              `json:"snake_case" doc:"Spell the names of tables and columns in snake_case."`
	MaskKey         string            `json:"mask_key" doc:"A reference to the secret with which masks keep unique values unique."`
	Pseudonyms      int               `json:"pseudonyms" range:"1,2" doc:"The version of the results of mask_key. Give a new job 2; without it the job has version 1."`
	HMACKeys        []string          `json:"hmac_keys" doc:"Keys for hmac, each as NAME=REFERENCE."`
	Reader          []string          `json:"reader" doc:"Settings of the reader, each as KEY=VALUE."`
	Writer          []string          `json:"writer" doc:"Settings of the writer, each as KEY=VALUE."`
	Setting         []string          `json:"setting" doc:"Keys of job.setting, each as KEY=VALUE."`
	Files           map[string]string `json:"files" doc:"How files are read, by the keys of the reader, such as fieldDelimiter or sheet."`
	SkipExisting    bool              `json:"skip_existing" doc:"Add only the rows whose keys the target does not have."`
	SchemaOnly      bool              `json:"schema_only" doc:"Create the tables, and copy no rows."`
	DataOnly        bool              `json:"data_only" doc:"In a sync, write only rows, into the tables that an application has created."`
	Slots           int               `json:"slots" range:"1,10000" doc:"By default it suits the back end."`
	Backend         operation.Backend `json:"backend" values:"local,yarn,kubernetes" doc:"Where the job is meant to run; default local."`
	Params          map[string]string `json:"params" doc:"The values of variables, as far as they are known."`
}

type apiCopy struct {
	Job       string   `json:"job"`
	Text      string   `json:"text"`
	Variables []string `json:"password_variables" doc:"The job reads passwords from these. Pass them as secrets, unless weft ui has them in its environment."`
}

func (c *call) apiBuildCopy(in *apiCopyInput) (*apiCopy, error) {
	built, err := copyjob.Build(c.ctx, c.client, copyjob.Options(*in))
	if err != nil {
		return nil, err
	}
	variables := []string{}
	for _, p := range built.Passwords {
		variables = append(variables, p.Variable)
	}
	return &apiCopy{built.Name, string(built.Text), variables}, nil
}
