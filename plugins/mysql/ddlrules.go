package mysql

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// This file gives a table checks, generated columns, and indexes with expressions or options.

var (
	_ sqlddl.RuleKeeper       = ddl{}
	_ sqlddl.GenerationFitter = ddl{}
)

// AddRule implements sqlddl.RuleKeeper.
func (d ddl) AddRule(t *sqlddl.Table, r sqlddl.Rule) []string {
	if r.Kind == sqlddl.RuleCheck {
		return alterSQL(t, []string{strings.TrimSpace("ADD CONSTRAINT " + quote(r.Name) + " CHECK (" + r.Text + ") " + r.Attributes)})
	}
	kind, rest := scanShown(r.Text).Cut("(")
	words := "ADD " + pick.If(r.Unique, "UNIQUE", kind.Text())
	return alterSQL(t, []string{strings.TrimSpace(words) + " KEY " + quote(r.Name) + " " + rest.Text()})
}

// DropRule implements sqlddl.RuleKeeper.
func (d ddl) DropRule(t *sqlddl.Table, r sqlddl.Rule) []string {
	if r.Kind == sqlddl.RuleCheck {
		return alterSQL(t, []string{pick.If(d.IsMariaDB(), "DROP CONSTRAINT ", "DROP CHECK ") + quote(r.Name)})
	}
	return []string{d.DropIndex(t, plugins.Index{Name: r.Name})}
}

// adaptRules removes the rules that the server would ignore or refuse. The definition has a line in Omitted for each.
func (d ddl) adaptRules(source *plugins.Definition) (found []plugins.Finding) {
	source.Checks = slices.DeleteFunc(slices.Clone(source.Checks), func(check plugins.Check) bool {
		return !d.EnforcesChecks || d.IsMariaDB() && check.Attributes != "" // it lacks NOT ENFORCED
	})
	for i, check := range source.Checks {
		source.Checks[i].Expression = d.adaptExpression(source, check.Expression)
	}
	var indexes []plugins.OtherIndex
	for _, other := range source.OtherIndexes {
		index := parseIndex(scanShown("KEY i " + other.Text))
		hasParser := !findClause(index.options, "WITH").IsEmpty()
		if d.family.IsRelative() || index.hasExpression() && !d.IndexesExpressions || hasParser && source.Product != d.Product {
			continue
		}
		_, options := index.whole.Group()
		other.Text = strings.TrimSpace(strings.TrimSuffix(other.Text, options.Text()) + d.indexOptions(index))
		indexes = append(indexes, other)
	}
	source.OtherIndexes = indexes
	for i := range source.Columns {
		c := &source.Columns[i]
		if c.Generated == nil {
			continue
		}
		c.Generated = &plugins.Generated{Expression: d.adaptExpression(source, c.Generated.Expression), IsStored: c.Generated.IsStored}
		if name := differingFunction(scanShown(c.Generated.Expression)); name != "" && source.Product != d.Product {
			found = append(found, sqlddl.Warning("", "a generated column becomes a plain one: %s has other results in MySQL than in MariaDB", name))
			c.Generated = nil
		}
	}
	return found
}

// adaptExpression removes the _utf8mb4 that MySQL 8 puts before each text. MariaDB would store _utf8mb4'é' as 'xC3xA9'.
func (d ddl) adaptExpression(source *plugins.Definition, text string) string {
	if d.ReadsIntroducers || source.Product == "mariadb" {
		return text
	}
	text = shownSyntax.UnwrapMySQLComments(text)
	c := shownSyntax.Tokens(text)
	for i, t := range slices.Backward(c) {
		if t.Text[0] == '\'' && i > 0 && c[i-1].Text[0] == '_' {
			text = text[:c[i-1].Offset] + text[t.Offset:]
		}
	}
	return text
}

// indexOptions returns those of an index in the words of this server.
func (d ddl) indexOptions(index shownIndex) string {
	hidden, options := filterClauses(index.options, "INVISIBLE", "IGNORED")
	return strings.TrimSpace(joinClauses(options, " ") + " " + pick.If(hidden != nil, d.HiddenIndex, ""))
}

var differingFunctions = lazyregexp.New(`^(?i)(json_\w+|regexp\w*|st_\w+)$`)

// differingFunction returns the first function of an expression whose results may differ between MySQL and MariaDB.
func differingFunction(expression sqltext.Tokens) string {
	for _, t := range expression {
		if differingFunctions().MatchString(t.Text) {
			return t.Text
		}
	}
	return ""
}

// FitGenerated implements sqlddl.GenerationFitter. It tries the expression in a temporary table.
func (d ddl) FitGenerated(ctx context.Context, query sqlddl.Query, t *sqlddl.Table, g plugins.Generated) (plugins.Generated, string, error) {
	switch {
	case d.family.IsRelative():
		return g, "weft creates none in " + d.family.Name, nil
	case !d.ShowsGeneration:
		return g, "the target is too old for that", nil
	}
	if g.Zone != "" {
		if seasons, err := seasonsOf(ctx, query, d.applicationZone); seasons != g.Zone || err != nil {
			return g, "its stored values depend on the time zone of the source, and the target has another one", err
		}
		if winter, summer, _ := strings.Cut(strings.Trim(g.Zone, "[]"), " "); winter != summer && !d.TakesOffsets && !d.CopiesInstants {
			return g, "MySQL before 8.0.19 would then move the times from the end of summer time", nil
		}
		g.Zone = ""
	}
	columns, expression := []string{"_weft_plain int PRIMARY KEY"}, scanShown(g.Expression)
	for _, c := range t.Columns {
		if expression.Mentions(c.Name) {
			columns = append(columns, d.columnSQL(sqlddl.Column{Name: c.Name, Type: c.Type, Collation: c.Collation}, ""))
		}
	}
	columns = append(columns, d.columnSQL(sqlddl.Column{Name: "_weft_generated", Type: "longblob", Generated: &g}, ""))
	_, err := query(ctx, "CREATE TEMPORARY TABLE _weft_trial ("+strings.Join(columns, ", ")+") ENGINE = InnoDB")
	if err == nil {
		_, err = query(ctx, "DROP TEMPORARY TABLE _weft_trial")
		return g, "", err
	}
	const errNoDatabase = 1046
	if wire.IsServerError(err, wire.ErrDatabaseDenied, errNoDatabase, wire.ErrPreventedByOption) { // the account has no temporary tables
		_, err = query(ctx, "SELECT "+g.Expression+" FROM (SELECT "+nullColumns(t)+") weft_trial WHERE FALSE")
	}
	if refusal := wire.ServerErrorOf(err); refusal != nil {
		return g, "the target refuses it: " + refusal.Message, nil
	}
	return g, "", err
}

func nullColumns(t *sqlddl.Table) string {
	columns := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = "NULL AS " + quote(c.Name)
	}
	return strings.Join(columns, ", ")
}

// fitRules follows Shape, and the choice of the rules. MariaDB keeps the check of a column in that column, and has no
// generated column that is NOT NULL.
func (d ddl) fitRules(t *sqlddl.Table) {
	for i := range t.Columns {
		c := &t.Columns[i]
		c.NotNull = c.NotNull && (c.Generated == nil || !d.IsMariaDB())
		check, words := filterClauses(parseAttributes(c.Attributes), "CHECK")
		if check == nil {
			continue
		}
		condition, _ := check[0].Group()
		at := slices.IndexFunc(t.Rules, func(r sqlddl.Rule) bool { return r.Name == c.Name && r.Text == condition.Text() })
		if at >= 0 && d.IsMariaDB() {
			t.Rules = slices.Delete(t.Rules, at, at+1)
		} else {
			c.Attributes = joinClauses(words, " ")
		}
	}
}
