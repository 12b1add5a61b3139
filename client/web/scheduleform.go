package web

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// The forms of a schedule begin with all that is installed, and change only what they show.

// scheduleForm is the schedule of a job as its forms show it.
type scheduleForm struct {
	// Options has the installed Params, without those in the job file.
	schedules.Options
	// written is the "schedule" in the job file, which may be empty. InFile says that the server of a team follows it.
	written jobfile.Schedule
	InFile  bool
	// After has the parents of the job. Others has the jobs that could become one.
	After, Others []string
	Variables     []draft.Variable
}

// variableField begins the name of the field for a variable of a schedule.
const variableField = "variable:"

// clockVariables get their values from the planned time.
var clockVariables = []string{"today", "yesterday", "now", "previousStart"}

// scheduleFormOf returns the form for a job file, which may be empty for a new job. text is its saved or its edited text.
func (c *call) scheduleFormOf(file string, text []byte) (f *scheduleForm, err error) {
	f = &scheduleForm{}
	if file != "" {
		f.Options, err = schedules.InstalledOptions(c.ctx, c.client, filepath.Join(c.jobs.Name(), file))
	}
	if s, _ := jobfile.ReadSchedule(file, text, nil); s != nil { // the page shows a mistake elsewhere
		f.written, f.InFile = *s, s.HasStarts() && c.team != nil
	}
	if f.InFile {
		s := f.written
		f.Options, f.After = schedules.Options{At: s.At, Zone: cmp.Or(s.Zone, f.Zone), Submit: s.Submit}, s.After
	} else if f.At == "" {
		f.At = "0 2 * * *"
	}
	if d, t, err := draft.Open(c.client, file, text); err == nil {
		f.addVariables(d.Variables(t))
	}
	return f, err
}

// savedScheduleForm is scheduleFormOf for the text that a file has now.
func (c *call) savedScheduleForm(file string) (*scheduleForm, error) {
	text, _ := c.jobs.ReadFile(file) // a schedule may have lost its file
	return c.scheduleFormOf(file, text)
}

// values returns the variables that a start gets.
func (f *scheduleForm) values() map[string]string {
	values := map[string]string{}
	maps.Copy(values, f.written.Params)
	maps.Copy(values, f.Params)
	return values
}

// addVariables lists those that the job uses, and then the others that have a value.
func (f *scheduleForm) addVariables(used []draft.Variable) {
	values := f.values()
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if !slices.ContainsFunc(used, func(v draft.Variable) bool { return v.Name == name }) {
			used = append(used, draft.Variable{Name: name, IsSecret: secrettext.KeyName().MatchString(name)})
		}
	}
	for _, v := range used {
		v.Value, v.IsSet = values[v.Name]
		if v.IsSecret = v.IsSecret || secrettext.IsURLWithPassword(v.Value); v.IsSecret {
			v.Value = ""
		}
		if v.IsSet || !slices.Contains(clockVariables, v.Name) {
			f.Variables = append(f.Variables, v)
		}
	}
}

// postedValues returns the values after the changes of the request. A field that is missing or unchanged keeps its value.
func (c *call) postedValues(f *scheduleForm) map[string]string {
	values := f.values()
	for _, v := range f.Variables {
		switch value := c.r.PostFormValue(variableField + v.Name); {
		case !c.r.PostForm.Has(variableField+v.Name) || value == v.Value:
		case value == "":
			delete(values, v.Name)
		default:
			values[v.Name] = value
		}
	}
	return values
}

// postedOptions returns the options after the changes of the request.
func (c *call) postedOptions(f *scheduleForm) schedules.Options {
	o := f.Options
	o.At, o.Submit = strings.TrimSpace(c.r.PostFormValue("at")), c.r.PostFormValue("submit") != ""
	o.Scheduler, o.Zone = schedules.Scheduler(c.r.PostFormValue("scheduler")), ""
	if c.team != nil {
		o.Scheduler, o.Zone = schedules.Server, strings.TrimSpace(c.r.PostFormValue("zone"))
	}
	o.Params = c.postedValues(f)
	maps.DeleteFunc(o.Params, func(name, value string) bool { // a copy would hide a later change of the file
		written, isWritten := f.written.Params[name]
		return isWritten && written == value
	})
	return o
}

// postedParents returns the parents after the changes of the request.
func (c *call) postedParents(f *scheduleForm) (after []string) {
	if !c.r.PostForm.Has("after") {
		return f.After
	}
	for _, file := range c.r.PostForm["after"] {
		if file != "" && !slices.Contains(after, file) {
			after = append(after, file)
		}
	}
	return after
}

// addOthers fills scheduleForm.Others.
func (c *call) addOthers(f *scheduleForm, file string) {
	for _, j := range c.team.dispatcher.Jobs() {
		if j.Schedule != nil && j.File != file && !slices.Contains(f.After, j.File) {
			f.Others = append(f.Others, j.File)
		}
	}
}

// writeSchedule saves the posted schedule in the job file, which is the only place for parents.
func (c *call) writeSchedule(file string, f *scheduleForm, after []string) error {
	o, values := c.postedOptions(f), c.postedValues(f)
	if o.At == "" { // the first parent has the times and their zone
		o.Zone = ""
	}
	hasNewSecret := slices.ContainsFunc(f.Variables, func(v draft.Variable) bool { return v.IsSecret && o.Params[v.Name] != "" })
	if hasNewSecret || o.Dialect != "" || o.Strict {
		return c.refusal(http.StatusBadRequest, "schedule.notInFile", "schedule.notInFileHint")
	}
	if err := c.team.dispatcher.CheckSchedule(file, o, after); err != nil {
		return c.withVariableHint(err)
	}
	var changes []schedules.Change
	change := func(isChanged, isSet bool, value any, key ...any) {
		if !isSet {
			value = nil
		}
		if isChanged {
			changes = append(changes, schedules.Change{Key: jobtext.Path(key), Value: value})
		}
	}
	change(o.At != f.written.At, o.At != "", o.At, "at")
	change(o.Zone != f.written.Zone, o.Zone != "", o.Zone, "zone")
	change(!slices.Equal(after, f.written.After), len(after) > 0, after, "after")
	change(o.Submit != f.written.Submit, o.Submit, true, "submit")
	for _, v := range f.Variables {
		value, isSet := values[v.Name]
		written, isWritten := f.written.Params[v.Name]
		change(value != written || isSet != isWritten, isSet, value, "params", v.Name)
	}
	return c.withVariableHint(c.editSeenFile(func(d *draft.Draft, t *jobtext.Text) error { return changeSchedule(d, t, changes) }))
}

func changeSchedule(d *draft.Draft, t *jobtext.Text, changes []schedules.Change) error {
	text, err := schedules.Changed(t.String(), changes)
	if err == nil {
		*t = *d.Read(text)
	}
	return err
}

// withVariableHint lets an error about a variable without a value name the field of the form, in place of a flag.
func (c *call) withVariableHint(err error) error {
	if problem, isKnown := errors.AsType[*apierror.Error](err); isKnown && problem.Code == diag.CodeMissingVariable {
		return &apierror.Error{Code: problem.Code, ExitCode: problem.ExitCode, Message: problem.Message, Hint: c.text("schedule.variableHint")}
	}
	return err
}
