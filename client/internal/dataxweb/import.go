package dataxweb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// Options configure an import.
type Options struct {
	Client *operation.Env
	// Folder is the absolute path of the job folder.
	Folder string
	// Key is the setting datasource.aes.key of DataX-Web.
	Key string
	// Zone is the time zone of its machines. DatabaseZone is the zone of the times in its tables.
	Zone, DatabaseZone *time.Location
	Now                time.Time
}

// Outcome says what an import has done with a file or a connection.
type Outcome string

// The outcomes.
const (
	Written   Outcome = "written"
	Updated   Outcome = "updated"
	Unchanged Outcome = "unchanged"
	// Kept says that a person may have edited it. A job file gets only its new position.
	Kept Outcome = "kept"
	// Removed says that a person has removed or renamed the file of an earlier import. It is not written again.
	Removed Outcome = "removed"
	// Skipped says that the job is none of DataX, or that DataX-Web no longer has it.
	Skipped Outcome = "skipped"
)

// Report is the result of an import.
type Report struct {
	Jobs        []Job        `json:"jobs"`
	Connections []Connection `json:"connections"`
}

// Job is what has become of a job of DataX-Web.
type Job struct {
	ID    int64  `json:"id"`
	Title string `json:"title"`
	// File is its job file or its draft in the job folder; empty if it has neither.
	File    string  `json:"file"`
	Outcome Outcome `json:"outcome"`
	// NeedsPerson has the reasons why it must not run yet. Advice has what else a person should know.
	NeedsPerson []string `json:"needs_person"`
	Advice      []string `json:"advice"`
	// MissedRuns is the number of runs that Continue would start at the time of the import.
	MissedRuns int `json:"missed_runs"`
	// IsActive says that DataX-Web still starts it, so its position is not final.
	IsActive bool `json:"active_in_datax_web"`
}

// Connection is a named connection that the jobs or the data sources need.
type Connection struct {
	Name    string  `json:"name"`
	Outcome Outcome `json:"outcome"`
}

type importer struct {
	Options
	folder    team.Folder
	decrypter decrypter
	state     *state
	// passwords has the password of each connection, by login.key.
	passwords map[string]string
	report    Report
}

func refuse(op, hint, format string, args ...any) error {
	return &errcode.Error{Code: errcode.Usage, Op: op, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// Import writes the job files, the connections and the secret files. It may be repeated.
func Import(ctx context.Context, d *Database, o Options) (*Report, error) {
	im := &importer{Options: o, folder: team.Folder{Jobs: o.Folder}, decrypter: newDecrypter(o.Key), passwords: map[string]string{},
		report: Report{Jobs: []Job{}, Connections: []Connection{}}}
	if err := d.checkKey(im.decrypter); err != nil {
		return nil, err
	}
	if outer, _, isFound := team.FolderOf(im.path("any.json")); isFound && outer != im.folder {
		return nil, refuse("import into "+o.Folder, "import into "+outer.Jobs+". Each project becomes a folder there", "it is inside the job folder of a team")
	}
	if err := cmp.Or(os.MkdirAll(o.Folder, 0o755), im.folder.Create()); err != nil {
		return nil, refuse("import into "+o.Folder, "", "%w", err)
	}
	var stopped error
	err := team.Update(im.folder.Path(stateName), func(s *state) error {
		if s.Jobs == nil {
			s.Jobs, s.Connections = map[string]importedJob{}, map[string]string{}
		}
		im.state = s
		stopped = im.importAll(ctx, d)
		return nil // the state must have what was written before an error
	})
	return &im.report, errors.Join(stopped, err)
}

func (im *importer) importAll(ctx context.Context, d *Database) error {
	if err := connections.Reload(im.Client); err != nil {
		return err
	}
	im.addDataSources(d.dataSources)
	var jobs []*translation
	gone := maps.Clone(im.state.Jobs)
	for _, r := range d.jobs {
		t := &translation{row: r, id: r.number("id"), history: d.histories[r.number("id")], secrets: map[string]string{},
			schedule: fileSchedule{Params: map[string]string{}, Paused: true}}
		t.file = im.fileOf(t)
		jobs = append(jobs, t)
		delete(gone, t.key())
	}
	knowsStarted := slices.ContainsFunc(jobs, im.wasStarted)
	for _, t := range parentsFirst(jobs) {
		if knowsStarted && len(t.parents) == 0 && !im.wasStarted(t) {
			t.advise("it was stopped in DataX-Web, so leave its schedule paused unless you want it to run")
		}
		if err := cmp.Or(ctx.Err(), im.importJob(ctx, t)); err != nil {
			return err
		}
	}
	for key, known := range gone {
		if _, err := os.Stat(im.path(known.File)); err == nil {
			id, _, _ := strings.Cut(key, " ")
			im.report.Jobs = append(im.report.Jobs, Job{ID: row{"id": id}.number("id"), File: known.File, Outcome: Skipped,
				NeedsPerson: []string{}, Advice: []string{"DataX-Web no longer has this job: remove its file if you do not need it"}})
		}
	}
	slices.SortFunc(im.report.Jobs, func(a, b Job) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.File, b.File)) })
	return nil
}

func (im *importer) importJob(ctx context.Context, t *translation) (err error) {
	known := im.state.Jobs[t.key()]
	known.File, known.WasStarted = t.file, im.wasStarted(t)
	im.state.Jobs[t.key()] = known
	im.translate(t)
	t.findActivity()
	job := Job{ID: t.id, Title: t.row["job_desc"], Outcome: Skipped, IsActive: t.isActive}
	if t.root == nil {
		_, t.hasFile, err = readIfExists(im.path(t.file)) // a person may have written it
	} else {
		if len(t.parents) > 0 {
			im.takeParents(t)
		} else {
			im.takeTimes(t)
		}
		text := t.text()
		if err := im.check(t, text); err != nil {
			return err
		}
		t.shape = team.NameFor(withPosition(text, t.position.path, ""))
		if t.isActive && im.mayDoubleRows(t, text) {
			t.schedule.StillRunsIn = "DataX-Web"
		}
		missed := im.countMissedRuns(t)
		job.File, job.Outcome, err = im.store(ctx, t, t.text())
		if t.hasFile = job.File == t.file; t.hasFile {
			job.MissedRuns = missed
		}
	}
	job.NeedsPerson, job.Advice = append([]string{}, t.blockers...), append([]string{}, t.advice...)
	im.report.Jobs = append(im.report.Jobs, job)
	return err
}

// mayDoubleRows reports whether a job has an increment or appends. That is unknown for a job with mistakes, so it counts too.
func (im *importer) mayDoubleRows(t *translation, text string) bool {
	s := jobload.Summarize(im.Client, t.file, []byte(text))
	return t.position.path != nil || s == nil || s.MayAppend || s.NeedsParams || s.Mistakes > 0
}

// check loads the job, and plans its schedule, as the server will.
func (im *importer) check(t *translation, text string) error {
	if t.lacksValues {
		return nil // each variable of its increment would be one more reason
	}
	j, err := jobload.Load(im.Client, im.path(t.file), jobload.Options{Text: []byte(text), Dialect: plugins.DialectDataX, Now: im.Now.In(im.Zone)})
	if problem, ok := errors.AsType[*apierror.Error](err); ok {
		t.takeDiagnostics(problem.Diagnostics)
		return nil
	}
	if err != nil {
		return err
	}
	t.takeDiagnostics(j.Diagnostics)
	if zone, err := time.LoadLocation(j.Spec.Masked().Setting.Zone); err == nil && t.isZoned && !isSameZone(zone, im.Zone, im.Now) {
		t.block("its own time zone is not %s, so its variables would get other times than DataX-Web gives them", im.Zone)
	}
	mayAppend := jobload.Summarize(im.Client, t.file, []byte(text)).MayAppend
	if len(t.parents) > 0 && (t.hasWindow || mayAppend && !j.UsesClock) {
		t.advise("DataX-Web runs it after each start of its parent by hand. weft does not if that could load the same rows again")
	}
	if t.missingEnd != "" && mayAppend {
		t.block("its condition has the start of its increment but not the end, so a late run appends rows that the next one reads again: "+
			`add "end": %q to "params", and AND COLUMN < '${end}' to the condition, or <= if it has > for the start`, t.missingEnd)
	}
	if t.times == "" || len(t.blockers) > 0 {
		return nil
	}
	return im.checkSchedule(t, text)
}

// checkSchedule blocks a job whose schedule the server would refuse. That check needs a file.
func (im *importer) checkSchedule(t *translation, text string) error {
	trial := im.folder.Path("datax-web-trial.json")
	if err := os.WriteFile(trial, []byte(text), 0o600); err != nil {
		return err
	}
	_, err := schedules.Plan(im.Client, trial, schedules.Options{At: t.times, Zone: im.Zone.String(), Scheduler: schedules.Server})
	if problem, ok := errors.AsType[*errcode.Error](err); ok {
		t.block("%s", withHint(problem.Err.Error(), problem.Hint))
	} else if err != nil {
		t.block("%v", err)
	}
	return os.Remove(trial)
}

func (t *translation) takeDiagnostics(list []diag.Diagnostic) {
	for _, d := range list {
		switch {
		case strings.HasPrefix(d.Key, "schedule") && len(t.blockers) > 0: // its times have their reason already
		case d.Severity == plugins.Fail:
			t.block("%s", withHint(d.Text, d.Hint))
		case d.Severity == plugins.Warn:
			t.advise("%s", withHint(d.Text, d.Hint))
		}
	}
}

func withHint(text, hint string) string { return strings.TrimSuffix(text+"; "+hint, "; ") }

// isSameZone compares two zones in both halves of a year.
func isSameZone(a, b *time.Location, now time.Time) bool {
	for _, at := range []time.Time{now, now.AddDate(0, 6, 0)} {
		if at.In(a).Format(time.DateTime) != at.In(b).Format(time.DateTime) {
			return false
		}
	}
	return true
}
