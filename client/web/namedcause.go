package web

import (
	"cmp"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/client/internal/team/scheduler"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/ui/page"
)

// namedCause is the cause of a failure as each role may read it. Its texts have only fixed words, the names of tables, columns and
// constraints, and the paths of the job. No part of them comes from a message, because servers quote rows.
type namedCause struct {
	code string
	// kind is runFailure.Kind if that says more than the code.
	kind string
	// table is the table that has failed, or whose columns are missing. otherTables counts the further failed ones.
	table       string
	otherTables int
	facts       job.Facts
}

// causeOfResult describes a run that has failed. from and to may be empty.
func causeOfResult(r *job.Result, from, to route.Endpoint) namedCause {
	cause := causeOfTable(leadingCause(r), from, to)
	for _, t := range r.Tables {
		if t.State == job.StateFailed && cause.table != "" && t.Table != cause.table {
			cause.otherTables++
		}
	}
	return cause
}

// causeOfRound describes a round that has failed.
func causeOfRound(r *job.RoundEnd, from, to route.Endpoint) namedCause {
	return causeOfTable(job.TableResult{Table: r.Table, Reason: r.Reason, Hint: r.Hint, Advice: r.Advice, Facts: r.Facts}, from, to)
}

// causeOfPlanned describes a run of the scheduler, which may have been refused before it had a folder.
func causeOfPlanned(r *scheduler.Run) namedCause {
	details := cmp.Or(r.Details, new(scheduler.Details))
	return namedCause{code: r.Code, table: details.Table, facts: details.Facts}
}

// causeOfProblem describes a refused request.
func causeOfProblem(p *apierror.Error) namedCause { return namedCause{code: p.Code, facts: p.Facts} }

func causeOfTable(t job.TableResult, from, to route.Endpoint) namedCause {
	facts := t.Facts // Failure would read the words of an old run
	isSource := from.Host != "" && strings.Contains(facts.Connection, from.Host)
	isTarget := to.Host != "" && strings.Contains(facts.Connection, to.Host)
	if facts.Side == "" && isSource != isTarget {
		facts.Side = map[bool]fault.Side{true: fault.Source, false: fault.Target}[isSource]
	}
	cause := namedCause{code: errcode.OfReason(t.Reason), table: t.Table, facts: facts}
	if kind := causeKind(t); kind != causeKinds[t.Reason.General()] {
		cause.kind = kind
	}
	if facts.MissingColumns != "" {
		cause.table = cmp.Or(cause.table, map[fault.Side]string{fault.Source: from.ShownObject(), fault.Target: to.ShownObject()}[facts.Side])
	}
	return cause
}

// causeText says a cause in the user's language.
func (c *call) causeText(cause namedCause) string {
	text := c.missingText(cause)
	if text == "" {
		text = c.kindText(cause)
		if side := cause.facts.Side; side != "" {
			text = c.text("named.at."+string(side), text)
		}
	}
	if cause.facts.Constraint != "" {
		text = c.text("named.constraint", text, cause.facts.Constraint)
	}
	if cause.table != "" {
		text = c.text("named.ofTable", cause.table, text)
	}
	if cause.otherTables > 0 {
		text = c.text("named.others", cause.otherTables, text)
	}
	return text
}

// missingText names what the source or the target lacks; "" if the facts have no such thing.
func (c *call) missingText(cause namedCause) string {
	switch facts, side := cause.facts, string(cause.facts.Side); {
	case facts.MissingFile != "":
		return c.text("named.file", facts.MissingFile)
	case side == "":
	case facts.MissingColumns != "":
		return c.text("named.columns."+side, facts.MissingColumns)
	case facts.MissingTable != "":
		return c.text("named.table."+side, facts.MissingTable)
	case facts.Connection != "" && cause.code == errcode.NotFound:
		return c.text("named.database." + side)
	}
	return ""
}

// kindText says what has happened, by the fact that says most, or else by the code.
func (c *call) kindText(cause namedCause) string {
	switch facts := cause.facts; {
	case facts.Refusal != "":
		return c.text("refusal." + string(facts.Refusal))
	case facts.DirtyCodes != "":
		text, joint := c.text("cause.dirty"), "named.dirty"
		for code := range strings.SplitSeq(facts.DirtyCodes, ", ") {
			if key := "dirty.code." + code; c.text(key) != key { // a plugin may have a code of its own
				text, joint = c.text(joint, text, c.text(key)), "named.and"
			}
		}
		return text
	case cause.kind != "":
		return c.text("cause." + cause.kind)
	case facts.Obstacle == job.NewerLoad:
		return c.text("cause.newerLoad")
	case facts.Question != nil:
		return strings.TrimRight(c.text("question."+string(facts.Question.Kind)), ".。")
	case facts.Obstacle == job.LateSource:
		return c.text("cause.late")
	}
	return c.text("cause." + page.CauseOf(cause.code).Kind)
}

// stepText says what an operator can do about a cause.
func (c *call) stepText(cause namedCause) string {
	step := page.CauseOf(cause.code).Step
	switch facts := cause.facts; {
	case facts.Refusal != "":
		return c.text("refusal." + string(facts.Refusal) + ".step")
	case facts.Obstacle == job.NewerLoad:
		step = "none"
	case facts.Obstacle == job.LateSource && facts.MissingFile == "":
		step = "later"
	case cause.code == errcode.ErrorLimit || cause.code == errcode.Unfinished: // an operator needs no answer to their questions
	case facts.Question != nil || cause.kind != "":
		step = "decide"
	}
	return c.text("step." + step)
}

// explanation stands beside the message of a failure, or in its place.
type explanation struct {
	// Named is the cause for a user who sees no values, or who does not read English.
	Named string
	// Step is set for a user who sees no values.
	Step string
}

func (c *call) explanationOf(cause namedCause) (e explanation) {
	if !c.seesValues() {
		e.Step = c.stepText(cause)
	}
	if !c.seesValues() || c.lang != page.English {
		e.Named = c.causeText(cause)
	}
	return e
}

// explainedText is an explanation and the message in one text, which may have several lines.
func (c *call) explainedText(cause namedCause, message string) string {
	switch e := c.explanationOf(cause); {
	case e.Step != "":
		return c.text("named.withStep", e.Named, e.Step)
	case e.Named != "" && !c.isAPI():
		return c.text("named.original", e.Named, message)
	}
	return message
}

// explainRun explains the failure of a run, or of its last round. whole has all texts and facts. code is set if the run has no result.
func (c *call) explainRun(v *runView, whole *backend.Status, code string) {
	switch {
	case code != "":
		v.Failure.explanation = c.explanationOf(namedCause{code: code})
	case v.Failure != nil && whole.Result.State == job.StateFailed:
		v.Failure.explanation = c.explanationOf(causeOfResult(whole.Result, v.from, v.to))
	case v.FailedRound() != nil:
		v.Round = c.explanationOf(causeOfRound(whole.Rounds.Last, v.from, v.to))
	}
}

// explainTables returns the explanations of the failed tables, by their names.
func (c *call) explainTables(v *runView, rows []runTable) map[string]explanation {
	explained := map[string]explanation{}
	for _, r := range rows {
		if r.State == job.StateFailed {
			cause := causeOfTable(r.TableResult, v.from, v.to)
			cause.table = "" // its row names it
			explained[r.Table] = c.explanationOf(cause)
		}
	}
	return explained
}
