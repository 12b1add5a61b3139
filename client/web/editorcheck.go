package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// checkedView is the summary of the step "review".
type checkedView struct {
	OK      bool
	Problem *apierror.Error
	// Failures, Warnings and Notes have each finding once.
	Failures, Warnings, Notes []finding
	Passed                    []backend.CheckResult
	Tables                    []checkedTable
	More                      int
	Lacks                     []job.Lack
}

// finding is a message with the tables or columns that it is about.
type finding struct {
	operation.Remark
	Subjects []string
	Remedy   *remedyButtons
}

// Some joins the first subjects.
func (f finding) Some() string {
	const shown = 12
	if len(f.Subjects) > shown {
		return strings.Join(f.Subjects[:shown], ", ") + ", …"
	}
	return strings.Join(f.Subjects, ", ")
}

type checkedTable struct {
	planning.TablePlan
	Way way
}

func (c *call) checkDraft(e *editor) error {
	j, err := e.load()
	if err != nil {
		return err
	}
	report, err := checks.Job(c.ctx, c.client, j, checks.Options{Connect: true})
	if err != nil {
		return err
	}
	plan, planErr := planning.Make(c.ctx, c.client, j)
	v := &checkedView{OK: report.OK}
	for _, d := range report.Diagnostics {
		v.add("", operation.Remark{Grade: d.Severity.String(), Text: d.Text, Hint: d.Hint, Advice: d.Advice})
	}
	planned := remarksOf(plan)
	for _, r := range report.Checks {
		if r.Grade == "OK" {
			v.Passed = append(v.Passed, r)
		} else if r.Subject != "cluster" || r.Grade == "FAIL" || c.client.HasCluster() {
			v.add(r.Table, asPlanned(r, planned[r.Table]))
		}
	}
	if planErr == nil {
		v.addPlan(plan)
		v.Problem = c.problemOf(e.findWays(v.Tables))
	} else if report.OK { // otherwise the check has named the cause
		problem := c.problemOf(planErr)
		v.OK = false
		v.add("", operation.Remark{Grade: "FAIL", Text: problem.Message, Hint: problem.Hint, Advice: problem.Advice})
	}
	for _, list := range [][]finding{v.Failures, v.Warnings, v.Notes} {
		for i, f := range list {
			list[i].Hint = c.spellHint(e.text, f.Hint, f.Advice)
			if f.Grade != "NOTE" {
				list[i].Remedy = e.buttonsFor(j, remedy.Of(f.Hint, f.Advice))
			}
		}
	}
	for i, lack := range v.Lacks {
		v.Lacks[i].Hint = c.spellHint(e.text, lack.Hint, lack.Advice)
	}
	return c.fragment("editor.checked", v)
}

// remarksOf returns the remarks of a plan by their tables. The plan may be nil.
func remarksOf(plan *planning.Plan) map[string][]operation.Remark {
	if plan == nil {
		return nil
	}
	remarks := map[string][]operation.Remark{"": slices.Concat(plan.Remarks, plan.Target)}
	for _, t := range plan.Tables {
		remarks[t.Table] = t.Remarks
	}
	return remarks
}

// asPlanned returns a result in the words of the plan, if that has the same finding. The check has joined its key and its text.
func asPlanned(r backend.CheckResult, planned []operation.Remark) operation.Remark {
	for _, remark := range planned {
		if remark.Grade == r.Grade && job.MessageOf(plugins.Finding{Key: remark.Key, Text: remark.Text}) == r.Message {
			return remark
		}
	}
	return operation.Remark{Grade: r.Grade, Text: r.Message, Hint: r.Hint, Advice: r.Advice}
}

func (v *checkedView) addPlan(plan *planning.Plan) {
	shown := planViewOf(plan)
	v.OK = v.OK && plan.ExitCode == 0 // only the plan looks for rows in the target
	v.More, v.Lacks = shown.More, plan.Lacks
	for _, t := range shown.Tables {
		v.Tables = append(v.Tables, checkedTable{TablePlan: t})
		if len(plan.Tables) == 0 {
			t.Table = ""
		}
		for _, r := range t.Remarks {
			v.add(t.Table, r)
		}
	}
}

var aboutColumns = lazyregexp.New(`^columns? (".*?"(?: and \d+ more)?): (.+)$`)

var stepOfFailure = lazyregexp.New(`^((E\d+ )?(\w+|describe \w+): )+`)

// withoutStep removes the setting with which the check begins a failure, and the step with which the plan does.
func withoutStep(text string) string { return stepOfFailure().ReplaceAllString(text, "") }

// adviceOnInferredType ends the cause of a row that does not fit an inferred type. A dirty row is stored with only its words.
const adviceOnInferredType = "give one in fieldTypes, or set inferRows to 0"

// spellCause returns the cause of a dirty row with the name of the control for its type. textOf returns the job, or nil.
func (c *call) spellCause(cause string, textOf func() *jobtext.Text) string {
	if !strings.Contains(cause, adviceOnInferredType) {
		return cause
	}
	if text := textOf(); text == nil || !text.IsNative() || text.IsYAML() {
		return cause
	}
	return strings.ReplaceAll(cause, adviceOnInferredType, c.text("control.otherType", c.text("editor.step.columns")))
}

// add lists a finding, or adds its table to an equal one.
func (v *checkedView) add(subject string, r operation.Remark) {
	if about, rest, _ := strings.Cut(r.Text, "."+subject+": "); rest != "" && strings.HasPrefix(about, "table ") && strings.Count(about, " ") == 1 {
		r.Text = rest
	}
	if m := aboutColumns().FindStringSubmatch(r.Text); m != nil {
		subject, r.Text = strings.TrimSpace(subject+" ("+strings.ReplaceAll(m[1], `"`, "")+")"), m[2]
	}
	list := cmp.Or(map[string]*[]finding{"FAIL": &v.Failures, "WARN": &v.Warnings}[r.Grade], &v.Notes)
	i := slices.IndexFunc(*list, func(f finding) bool {
		return f.Text == r.Text || r.Grade == "FAIL" && f.Hint == r.Hint && withoutStep(f.Text) == withoutStep(r.Text)
	})
	if i < 0 {
		i, *list = len(*list), append(*list, finding{Remark: r})
	}
	if f := &(*list)[i]; subject != "" && !slices.Contains(f.Subjects, subject) {
		f.Subjects = append(f.Subjects, subject)
	}
}

// findWays says how each table is kept current. The plan knows it for an existing target, and the source for a new one.
func (e *editor) findWays(checked []checkedTable) error {
	if !e.text.IsNative() {
		return nil
	}
	m := &mapping{call: e.call, draft: e.draft, name: e.name()}
	if err := m.use(e.text, true); err != nil || m.source == nil {
		return err
	}
	var sources []tables.Assigned
	var planned []*checkedTable
	for i := range checked {
		if at := slices.IndexFunc(m.tables, func(t tables.Assigned) bool { return t.IsSelected() && m.runName(t) == checked[i].Table }); at >= 0 {
			sources, planned = append(sources, m.tables[at]), append(planned, &checked[i])
		}
	}
	keys, err := outline.Keys(e.ctx, e.client, m.outline, sources)
	if err != nil {
		return err
	}
	ability := e.draft.SyncAbility(e.text)
	for i, t := range planned {
		t.Way, _ = m.waysOf(ability, sources[i], keys[i])
		isHidden := func(column string) bool { return slices.Contains(t.Hidden, column) }
		switch {
		case !ability.IsSync:
		case t.says(rowsync.NoteReplaces):
			t.Way = way{Kind: "replace"}
		case t.says(rowsync.NoteCreates) && slices.ContainsFunc(keys[i].Columns, isHidden) && !t.createsKey():
			t.Way = keylessWay(ability)
		case t.says(rowsync.NoteCompares) && t.Way.Kind == "replace", isHidden(t.Way.Value):
			t.Way = way{Kind: "compare"}
		}
	}
	return nil
}

func (t *checkedTable) says(note plugins.Reason) bool {
	return slices.ContainsFunc(t.Remarks, func(r operation.Remark) bool { return r.Reason == note })
}

func (t *checkedTable) createsKey() bool {
	return strings.Contains(strings.Join(t.DDL, " "), "PRIMARY KEY")
}
