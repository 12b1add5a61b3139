package web

import (
	"cmp"
	"strings"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
)

// namedCause is the cause of a failure as each role may read it. It has only fixed words and the names of tables, columns and
// constraints. No part of it comes from a message, because servers quote rows.
type namedCause struct {
	// kind is runFailure.Kind.
	kind, code string
	side       fault.Side
	// table is the table that has failed, or whose columns are missing. otherTables counts the further failed ones.
	table       string
	otherTables int

	missingTable, missingColumns, constraint string
}

// causeOfResult describes a run that has failed. from and to may be empty.
func causeOfResult(r *client.Result, from, to client.Endpoint) namedCause {
	cause := causeOfTable(leadingCause(r), from, to)
	for _, t := range r.Tables {
		if t.State == client.Failed && cause.table != "" && t.Table != cause.table {
			cause.otherTables++
		}
	}
	return cause
}

// causeOfRound describes a round that has failed.
func causeOfRound(r *job.RoundEnd, from, to client.Endpoint) namedCause {
	return causeOfTable(client.TableResult{Table: r.Table, Reason: r.Reason, Hint: r.Hint, Advice: r.Advice, Facts: r.Facts}, from, to)
}

func causeOfTable(t client.TableResult, from, to client.Endpoint) namedCause {
	facts := t.Facts // Failure would read the words of an old run
	cause := namedCause{kind: causeKind(t), code: errcode.OfReason(t.Reason), side: facts.Side, table: t.Table,
		missingTable: facts.MissingTable, missingColumns: facts.MissingColumns, constraint: facts.Constraint}
	isSource := from.Host != "" && strings.Contains(facts.Connection, from.Host)
	isTarget := to.Host != "" && strings.Contains(facts.Connection, to.Host)
	if cause.side == "" && isSource != isTarget {
		cause.side = map[bool]fault.Side{true: fault.Source, false: fault.Target}[isSource]
	}
	if cause.missingColumns != "" {
		cause.table = cmp.Or(cause.table, map[fault.Side]string{fault.Source: from.ShownObject(), fault.Target: to.ShownObject()}[cause.side])
	}
	return cause
}

// causeText says a cause in the user's language.
func (c *call) causeText(cause namedCause) string {
	side, table := string(cause.side), cause.table
	text := errcode.MeaningOf(cause.code)
	switch {
	case side != "" && cause.missingColumns != "":
		text, side = c.text("named.columns."+side, cause.missingColumns), ""
	case side != "" && cause.missingTable != "":
		text, side = c.text("named.table."+side, cause.missingTable), ""
	case cause.kind != "":
		text = c.text("cause." + cause.kind)
	}
	if side != "" {
		text = c.text("named.at."+side, text)
	}
	if cause.constraint != "" {
		text = c.text("named.constraint", text, cause.constraint)
	}
	if table != "" {
		text = c.text("named.ofTable", table, text)
	}
	if cause.otherTables > 0 {
		text = c.text("named.others", cause.otherTables, text)
	}
	return text
}
