package clickhouse

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Only the server knows which declarations of the owner fit the new types of a rebuild. So weft tries them one by one.

// piece is a part of a definition.
type piece struct {
	text string
	// name names it in messages. It is empty if the table cannot do without it.
	name string
	// element is its place in the list of columns and indexes; -1 for a clause after that list.
	element int
	// substitute stands in its place while it is left out.
	substitute string
	isLeftOut  bool
}

// piecesOf takes what follows the name in CREATE TABLE.
func piecesOf(text string) (pieces []piece) {
	d := parseDefinition(text)
	var needed string
	for _, clause := range d.clauses() {
		p := piece{text: clause, element: -1}
		switch keyword, _, _ := strings.Cut(clause, " "); {
		case keyword == "ORDER" && d.clause("ENGINE =") == "MergeTree": // any other engine merges rows by it
			p.name, p.substitute = clause, orderClause(nil)
		case slices.Contains([]string{"PARTITION", "PRIMARY", "SAMPLE", "TTL"}, keyword):
			p.name = clause
		case keyword == "ORDER", keyword == "ENGINE":
			needed += " " + clause
		}
		pieces = append(pieces, p)
	}
	for i, c := range d.columns {
		attributes := clausesOf(d.attributes[c.name], "COMMENT", "CODEC", "STATISTICS", "TTL", "SETTINGS")
		head := piece{text: identifier(c.name) + " " + c.typeName, element: i}
		if words := d.attributes[c.name]; len(words) > 0 && slices.Contains([]string{"MATERIALIZED", "ALIAS", "EPHEMERAL"}, words[0]) {
			head.text, attributes = d.declaration(c), nil
			if !mentions(needed, c.name) {
				head.name = fmt.Sprintf("the %s column %q", words[0], c.name)
			}
		}
		pieces = append(pieces, head)
		for _, attribute := range attributes {
			pieces = append(pieces, piece{text: attribute, name: fmt.Sprintf("%s of column %q", attribute, c.name), element: i})
		}
	}
	for i, other := range d.others {
		p, words := piece{text: other, element: len(d.columns) + i}, splitOutside(other, ' ')
		if !isVersionColumn(column{name: words[0]}) {
			p.name = words[0] + " " + words[1]
		}
		pieces = append(pieces, p)
	}
	return pieces
}

// definitionOf undoes piecesOf.
func definitionOf(pieces []piece) string {
	var elements, clauses []string
	last := -1
	for _, p := range pieces {
		if p.isLeftOut {
			p.text = p.substitute
		}
		switch {
		case p.text == "":
		case p.element < 0:
			clauses = append(clauses, p.text)
		case p.element == last:
			elements[len(elements)-1] += " " + p.text
		default:
			elements, last = append(elements, p.text), p.element
		}
	}
	return "(" + strings.Join(elements, ", ") + ") " + strings.Join(clauses, " ")
}

// reduce returns as much of a definition as create takes, and names the rest.
func (w *writer) reduce(definition string, create func(definition string) error) (_ string, lost []string, _ error) {
	pieces := piecesOf(definition)
	for i, p := range pieces {
		pieces[i].isLeftOut = p.name != ""
	}
	if err := create(definitionOf(pieces)); isRefusal(err) {
		return "", nil, fault.Fatal(plugins.ReasonSchema, "the table is unchanged. Change it by hand, or write to a new table",
			"%s must be rebuilt (%s), but its engine and its ORDER BY do not take the new columns: %v", w.subject(), w.design.Rebuild.Why, err)
	} else if err != nil {
		return "", nil, err
	}
	for hasGrown := true; hasGrown; { // a piece may need a later one
		hasGrown, lost = false, nil
		for i := range pieces {
			p := &pieces[i]
			if !p.isLeftOut {
				continue
			}
			p.isLeftOut = false
			switch err := create(definitionOf(pieces)); {
			case isRefusal(err):
				p.isLeftOut, lost = true, append(lost, p.name)
			case err != nil:
				return "", nil, err
			default:
				hasGrown = true
			}
		}
	}
	return definitionOf(pieces), lost, nil
}

// tryDefinition creates a temporary table, which nobody else sees.
func (w *writer) tryDefinition(ctx context.Context, definition string) error {
	name := "weft_trial_" + rand.Text()
	if err := w.exec(ctx, "CREATE TEMPORARY TABLE %s %s", name, definition); err != nil {
		return err
	}
	return w.exec(ctx, "DROP TEMPORARY TABLE IF EXISTS %s", name)
}

// checkLosses refuses a rebuild that would lose a declaration of the owner. If the run accepts that, it warns.
func (m *migrator) checkLosses(ctx context.Context) ([]plugins.Finding, error) {
	r := m.design.Rebuild
	if r == nil {
		return nil, nil
	}
	try := func(definition string) error { return m.tryDefinition(ctx, definition) }
	refusal := try(r.Definition)
	switch {
	case refusal == nil:
	case !isRefusal(refusal) && plugins.ReasonOf(refusal) != plugins.ReasonPermission:
		return nil, refusal
	case try(definitionOf(piecesOf(m.table.definition))) != nil: // such a table cannot be temporary, so createModel must find out
		refusal = nil
	default:
		definition, lost, err := m.reduce(r.Definition, try)
		if err != nil {
			return nil, err
		}
		r.Definition, m.losses = definition, append(m.losses, lost...)
	}
	if m.losses != nil && !m.driver.Rebuild {
		return nil, m.refuseLosses(m.losses, refusal)
	}
	if err := m.tryViews(ctx); err != nil {
		return nil, err
	}
	for _, step := range m.plan.Steps {
		if step.Kind == schemachange.Retype && m.driver.Made.Column(step.Old.Name) == nil {
			m.losses = append(m.losses, fmt.Sprintf("the type %s of column %q", step.Old.Type, step.Old.Name))
		}
	}
	if m.losses == nil {
		return nil, nil
	}
	return []plugins.Finding{{Severity: plugins.Warn, Reason: plugins.ReasonLoss, Text: m.describeLosses(m.losses)}}, nil
}

func (w *writer) describeLosses(lost []string) string {
	return fmt.Sprintf("the rebuilt %s does not keep %s", w.subject(), strings.Join(lost, "; "))
}

// refuseLosses takes the answer of the server to the whole definition. That may be nil.
func (w *writer) refuseLosses(lost []string, answer error) error {
	text := strings.Join(lost, "; ")
	if answer != nil {
		text += ": " + answer.Error()
	}
	return fault.Fatal(plugins.ReasonLoss, remedy.Hint("the table is unchanged. To give that up, %s", schemachange.RebuildHint(w.setup.Migration)),
		"%s must be rebuilt (%s), and cannot keep %s", w.subject(), w.design.Rebuild.Why, text)
}

// warnInHint adds to a hint that advises a rebuild what that would lose. It plans that rebuild, so m must be new.
func (m *migrator) warnInHint(ctx context.Context, refusal error) error {
	hint := remedy.OfError(refusal)
	if m.setup.Migration.Rebuild || !remedy.Offers(hint, remedy.Rebuild) || plugins.ReasonOf(refusal) == plugins.ReasonLoss {
		return refusal
	}
	m.setup.Migration.Rebuild = true
	if _, _, err := m.complete(ctx); err == nil && m.losses != nil {
		return remedy.Attach(remedy.Hint("%s. That gives up %s", hint, strings.Join(m.losses, "; ")), refusal)
	}
	return refusal
}
