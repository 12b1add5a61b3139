package mysql

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file compares SHOW CREATE TABLE with an exact design. A server may respell an expression or ignore an option. So
// such a text counts only if the source has changed it, and no run repeats the ALTER TABLE of the run before.

// WhyRebuilt implements sqlddl.Shaper. ALTER TABLE can do all, except for what the old rows or a lost column would refuse.
func (d ddl) WhyRebuilt(ctx context.Context, query sqlddl.Query, old, next *sqlddl.Table) (string, error) {
	if d.family.IsRelative() {
		return "", nil
	}
	have, err := showTable(ctx, query, next.Name, d.family)
	if err != nil {
		return "", err
	}
	method := parsePartitioning(have.partitioning).method
	for _, shown := range have.columns {
		c := next.Column(shown.name)
		switch {
		case c == nil && old.Column(shown.name) != nil && method.From(3).Mentions(shown.name):
			return "the source has lost the column " + quote(shown.name) + ", by which the table is partitioned", nil
		case c != nil && findClause(shown.attributes, "SRID").Text() != findClause(parseAttributes(c.Attributes), "SRID").Text():
			return "column " + quote(c.Name) + " has another SRID", nil
		}
	}
	return "", nil
}

// adjuster is the state of one call of Adjust.
type adjuster struct {
	ddl
	have      *shownTable
	old, next *sqlddl.Table
	steps     []sqlddl.Adjustment
}

// Adjust implements sqlddl.Shaper.
func (d ddl) Adjust(ctx context.Context, query sqlddl.Query, old, next *sqlddl.Table, isLoaded bool) ([]sqlddl.Adjustment, error) {
	if d.family.IsRelative() {
		return nil, nil
	}
	have, err := showTable(ctx, query, next.Name, d.family)
	if err != nil { // CREATE TABLE gives a planned table all that its rows need
		return nil, pick.If(!isLoaded && wire.IsServerError(err, wire.ErrNoSuchTable), nil, err)
	}
	a := &adjuster{ddl: d, have: have, old: old, next: next}
	stored, wanted := parsePartitioning(have.partitioning), parsePartitioning(scanShown(next.Partitioning))
	if next.Partitioning == "" && old.Partitioning == "" { // the partitions are the user's
		wanted = stored
	}
	if !isLoaded {
		a.add("the partitions for its new rows", widenPartitions(stored, wanted))
		a.add("rid of an old check", a.checkRemovals()...)
		return a.steps, nil
	}
	a.add("the order and the attributes of its source's columns", a.columnClauses()...)
	a.add("the options of its source", a.optionClauses()...)
	a.add("the order and the options of its source's indexes", a.indexClauses()...)
	if old.Partitioning == next.Partitioning && stored.method.IsEmpty() == wanted.method.IsEmpty() && partitionNames(stored.parts) == partitionNames(wanted.parts) {
		return a.steps, nil
	}
	clauses, err := settlePartitions(stored, wanted, func(partition string) (bool, error) {
		rows, err := query(ctx, "SELECT 1 FROM "+next.Name.Quoted(quotes)+" PARTITION ("+quote(partition)+") LIMIT 1")
		return len(rows) == 0, err
	})
	step := sqlddl.Adjustment{What: "the partitions of its source"}
	for _, clause := range clauses {
		step.Statements = append(step.Statements, alterSQL(next, []string{clause})...)
	}
	return pick.If(clauses == nil, a.steps, append(a.steps, step)), err
}

// add makes one statement of some clauses.
func (a *adjuster) add(what string, clauses ...string) {
	if len(clauses) > 0 && clauses[0] != "" {
		a.steps = append(a.steps, sqlddl.Adjustment{What: what, Statements: alterSQL(a.next, clauses)})
	}
}

// exactWords are the attributes that only Column.Attributes has, beside a collation and a check.
var exactWords = []string{"INVISIBLE", "SRID", "REF_SYSTEM_ID", "COLUMN_FORMAT", "STORAGE"}

// checkOf returns the check that a column of MariaDB should have in its declaration.
func (a *adjuster) checkOf(shown shownColumn, c *sqlddl.Column) string {
	stored, wanted := findClause(shown.attributes, "CHECK"), findClause(parseAttributes(c.Attributes), "CHECK")
	was := cmp.Or(a.old.Column(c.Name), new(sqlddl.Column))
	switch {
	case c.Type == "json" && a.JsonIsText:
		return "CHECK (json_valid(" + quote(shown.name) + "))"
	case was.Attributes == c.Attributes && was.Type == c.Type && !stored.IsEmpty():
		return stored.Text()
	}
	return wanted.Text()
}

// checkRemovals returns the clauses that remove the checks of columns which could refuse the new rows.
func (a *adjuster) checkRemovals() (clauses []string) {
	for _, shown := range a.have.columns {
		check, others := filterClauses(shown.attributes, "CHECK")
		if c := a.next.Column(shown.name); c != nil && check != nil && check[0].Text() != a.checkOf(shown, c) {
			clauses = append(clauses, "MODIFY "+a.declaration(shown, others))
		}
	}
	return clauses
}

// declaration repeats a column with other attributes. MySQL shows a collation that the column has only inherited.
func (a *adjuster) declaration(shown shownColumn, attributes []sqltext.Tokens) string {
	if findClause(attributes, "CHARACTER").IsEmpty() && findClause(attributes, "COLLATE").From(1).Name() == a.next.Collation &&
		findClause(a.have.options, "COLLATE").From(2).Name() == a.next.Collation {
		_, attributes = filterClauses(attributes, "COLLATE")
	}
	return strings.TrimSpace(quote(shown.name) + " " + shown.declared + " " + joinClauses(attributes, " "))
}

// wantedAttributes returns those of a stored column, with the exact words of its design.
func (a *adjuster) wantedAttributes(shown shownColumn, c *sqlddl.Column) []sqltext.Tokens {
	words := parseAttributes(c.Attributes)
	texts, rest := filterClauses(shown.attributes, "CHARACTER", "COLLATE")
	if a.MarksCollations && c.Collation == a.next.Collation && a.hasDefaultCollation(shown) {
		texts = nil
		if named := findClause(words, "COLLATE"); !named.IsEmpty() {
			charset, _, _ := strings.Cut(c.Collation, "_")
			texts = []sqltext.Tokens{scanShown("CHARACTER SET " + charset), named}
		}
	}
	_, rest = filterClauses(rest, append([]string{"CHECK"}, exactWords...)...)
	words, _ = filterClauses(words, exactWords...)
	return slices.Concat(texts, rest, words, parseAttributes(a.checkOf(shown, c)))
}

// hasDefaultCollation reports whether both a stored column and its table have the collation of the designed table.
func (a *adjuster) hasDefaultCollation(shown shownColumn) bool {
	charset, _, _ := strings.Cut(a.next.Collation, "_")
	isTables := findClause(a.have.options, "DEFAULT", "CHARSET").From(3).Name() == charset &&
		cmp.Or(findClause(a.have.options, "COLLATE").From(2).Name(), a.next.Collation) == a.next.Collation
	return isTables && cmp.Or(findClause(shown.attributes, "COLLATE").From(1).Name(), a.next.Collation) == a.next.Collation &&
		cmp.Or(findClause(shown.attributes, "CHARACTER").From(2).Name(), charset) == charset
}

// columnClauses repeats each column that has another place or other attributes. It never changes a type.
func (a *adjuster) columnClauses() (clauses []string) {
	stored := slices.DeleteFunc(slices.Clone(a.have.columns), func(c shownColumn) bool { return a.next.Column(c.name) == nil })
	place := " FIRST"
	for i := range a.next.Columns {
		c := &a.next.Columns[i]
		at := slices.IndexFunc(stored, func(shown shownColumn) bool { return strings.EqualFold(shown.name, c.Name) })
		if at < 0 {
			continue
		}
		shown := stored[at]
		wanted := a.declaration(shown, a.wantedAttributes(shown, c))
		if at > 0 || !hasSameWords(wanted, a.declaration(shown, shown.attributes)) {
			clauses = append(clauses, "MODIFY "+wanted+pick.If(at > 0, place, ""))
		}
		stored = slices.Delete(stored, at, at+1)
		place = " AFTER " + quote(shown.name)
	}
	return clauses
}

// hasSameWords compares two declarations of a column, whose attributes may have any order.
func hasSameWords(a, b string) bool {
	sorted := func(text string) (words []string) {
		for _, attribute := range parseAttributes(text) {
			words = append(words, attribute.Canonical())
		}
		return slices.Sorted(slices.Values(words))
	}
	return slices.Equal(sorted(a), sorted(b))
}

// otherResets has the values that remove the options of MySQL that MariaDB lacks.
var otherResets = map[string]string{"COMPRESSION": "''", "ENCRYPTION": "'N'", "AUTOEXTEND_SIZE": "0", "ENGINE_ATTRIBUTE": "''"}

// optionClauses sets the options of the source, and resets those that it has lost.
func (a *adjuster) optionClauses() (clauses []string) {
	wanted := formOfDesign(a.next).Options
	for _, option := range wanted {
		if !slices.ContainsFunc(a.have.options, func(stored sqltext.Tokens) bool { return strings.EqualFold(stored.Text(), option) }) {
			clauses = append(clauses, option)
		}
	}
	isKnown, before := !strings.HasPrefix(a.old.Options, "?"), formIn(a.old.Options).Options
	for _, stored := range a.have.options {
		name := optionName(stored.Text())
		isIt := func(option string) bool { return optionName(option) == name }
		reset := cmp.Or(commonOptions[name], otherResets[name], pick.If(stored[0].Text[0] == '`', "DEFAULT", ""))
		if reset != "" && !slices.ContainsFunc(wanted, isIt) && (slices.ContainsFunc(before, isIt) || !isKnown && commonOptions[name] != "") {
			clauses = append(clauses, name+" = "+reset)
		}
	}
	return clauses
}

// indexClauses drops and adds the first index that has another place or declaration, and all after it. The server then
// builds only those that differ.
func (a *adjuster) indexClauses() (clauses []string) {
	before := formIn(a.old.Options)
	var wanted []shownIndex
	for _, text := range formOfDesign(a.next).Indexes {
		if index := parseIndex(scanShown(text)); a.have.index(index.name) != nil {
			wanted = append(wanted, index)
		}
	}
	stored := slices.DeleteFunc(slices.Clone(a.have.indexes), func(index shownIndex) bool {
		return !slices.ContainsFunc(wanted, func(other shownIndex) bool { return strings.EqualFold(other.name, index.name) })
	})
	isMoved := false
	for i, index := range wanted {
		declaration := a.have.index(index.name).whole
		isChanged := !index.hasExpression() && before.declarationOf(index.name) != index.whole.Text() && declaration.Canonical() != index.whole.Canonical()
		if isChanged {
			declaration = index.whole
		}
		if index.name == primaryKeyName {
			if isChanged {
				clauses = append(clauses, "DROP PRIMARY KEY", "ADD "+declaration.Text())
			}
			continue
		}
		if isMoved = isMoved || isChanged || stored[i].name != index.name; isMoved {
			clauses = append(clauses, "DROP KEY "+quote(index.name), "ADD "+declaration.Text())
		}
	}
	if a.have.hasNeedlessCounterIndex() {
		clauses = append(clauses, "DROP KEY "+quote(counterIndex))
	}
	if clauses == nil {
		return nil
	}
	// MySQL skips a statement that only moves indexes.
	return append(clauses, "COMMENT "+cmp.Or(findClause(a.have.options, "COMMENT").From(2).Text(), "''"))
}
