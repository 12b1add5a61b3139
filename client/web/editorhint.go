package web

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/plugins"
)

// The wizard shows the hints of the engine with all their words. It only spells a setting as its control, and makes a
// button of the flags of a single run.

// spellHint returns a hint in which each setting that the forms can change has the name of its control.
func (c *call) spellHint(text *jobtext.Text, hint string, advice plugins.Advice) string {
	if !text.IsNative() || text.IsYAML() {
		return hint
	}
	var words strings.Builder
	var controls []string
	for _, part := range remedy.Of(hint, advice).Parts() {
		if control, step := c.controlOf(text, remedy.Remedy(part.Remedy)); control != "" {
			part.Text = c.text("control.inStep", control, c.text("editor.step."+step))
			controls = append(controls, part.Text)
		}
		words.WriteString(part.Text)
	}
	if c.lang != page.English && controls != nil { // the words of the hint are English
		return c.text("named.original", strings.Join(controls, "\n"), hint)
	}
	return words.String()
}

// spellProblem is problemOf with spellHint.
func (c *call) spellProblem(text *jobtext.Text, err error) *apierror.Error {
	if err == nil {
		return nil
	}
	problem := *c.problemOf(err)
	problem.Hint = c.spellHint(text, problem.Hint, problem.Advice)
	return &problem
}

// controlOf returns the label and the value of the control that carries out a remedy, and its step. It returns nothing
// if there is no such control.
func (c *call) controlOf(text *jobtext.Text, r remedy.Remedy) (control, step string) {
	with := func(label, value string) string {
		if value == "" {
			return label
		}
		return label + ": " + value
	}
	column := strings.Trim(r.Table+"."+r.Value, ".")
	readsFiles, hasRules := text.Raw(readerPath("infer")) == "true", text.Get(jobtext.ContentPath("tables")) != nil
	switch field, isType := strings.CutPrefix(r.Key, "fieldTypes."); {
	case r.Kind == plugins.RemedyReader && isType && readsFiles:
		return with(c.text("columns.typeOf", field), r.Value), "columns"
	case r.Is(remedy.Reader("dateOrder", "")) && readsFiles:
		order := map[string]string{"DMY": c.text("control.dayFirst"), "MDY": c.text("control.monthFirst")}[r.Value]
		return with(c.labelOf(r.Key), cmp.Or(order, r.Value)), "tables"
	case r.Is(remedy.Reader("sheet", ""), remedy.Reader("encoding", "")) && hasRules:
		return with(c.text("tables.readAs"), r.Value), "tables"
	case r.Kind == plugins.RemedyReader && r.Table == "" && !hasRules && !strings.Contains(r.Key, "."):
		return with(c.labelOf(r.Key), r.Value), "source"
	case r.Is(remedy.With) && r.Value != "schema":
		return c.text("editor.createAll"), "target"
	case r.Is(remedy.Append, remedy.Replace, remedy.Upsert):
		return c.text("editor.mode." + string(r.Kind)), "target"
	case r.Is(remedy.Every):
		return c.text("when.continuous"), "review"
	case r.Is(remedy.Exclude) && hasRules:
		return with(c.text("tables.deselectFound"), r.Value), "tables"
	case r.Is(remedy.Mask):
		return with(c.text("control.mask"), column), "columns"
	case r.Is(remedy.Drop):
		return with(c.text("columns.drop"), column), "columns"
	case r.Is(remedy.Column):
		return with(c.text("columns.own"), column), "columns"
	}
	return "", ""
}

// remedyButtons start one run with the flags that a hint proposes. The job does not keep these.
type remedyButtons struct {
	Words string
	// Local and Cluster are the addresses of the buttons. Cluster is empty if there is none.
	Local, Cluster string
}

// buttonsFor returns nil for a hint without such flags.
func (e *editor) buttonsFor(j *jobload.Job, hint plugins.Advice) *remedyButtons {
	r := jobload.RemedyOfRunIn(hint)
	if r == nil {
		return nil
	}
	fields := url.Values{"checked": {e.checkedDigest(j)}, "rebuild": r.Rebuild}
	for _, p := range r.Permissions {
		fields.Add("permit", string(p))
	}
	b := &remedyButtons{Words: r.Words, Local: "/editor/start/local?" + fields.Encode()}
	if e.client.HasCluster() {
		b.Cluster = "/editor/start/cluster?" + fields.Encode()
	}
	return b
}

// checkedDigest stands for the source, the target and the rules that a check has seen, also behind a named connection.
func (e *editor) checkedDigest(j *jobload.Job) string {
	from, to := route.Endpoints(j.Spec.Masked())
	return e.seenDigest(fmt.Append(nil, from, to, e.draft.Params(e.text), e.text.Raw(jobtext.ContentPath())))
}

// withCheckedRemedy gives a job the remedy of the button that was clicked, unless that was meant for another job.
func (e *editor) withCheckedRemedy(j *jobload.Job) (*jobload.Job, error) {
	fields := e.r.URL.Query()
	if len(fields) > 0 && fields.Get("checked") != e.checkedDigest(j) {
		return nil, e.refusal(http.StatusConflict, "review.outdated", "review.outdatedHint")
	}
	return withRemedy(j, fields)
}
