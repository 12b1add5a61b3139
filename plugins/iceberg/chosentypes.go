package iceberg

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

var primitiveType = lazyregexp.New(`^(boolean|int|long|float|double|date|time|timestamp|timestamptz|string|uuid|binary|decimal\([1-9]\d?,\d\d?\))$`)

// parseChosenType reads a value of the setting types. Its parts have no ids yet.
func parseChosenType(text string) (fieldType, error) {
	name := strings.ToLower(strings.ReplaceAll(text, " ", ""))
	if inner, isList := strings.CutPrefix(name, "list<"); isList && strings.HasSuffix(inner, ">") {
		element, err := parseChosenType(strings.TrimSuffix(inner, ">"))
		return fieldType{name: "list", parts: []field{{Name: "element", Type: element}}}, err
	}
	t := fieldType{name: name}
	if _, err := (field{Type: t}).tree(); err != nil || !primitiveType().MatchString(name) {
		return t, fmt.Errorf("%.100q is no type of Iceberg", text)
	}
	return t, nil
}

func (c *WriterConfig) validateTypes() fault.Findings {
	const hint = "use boolean, int, long, float, double, decimal(P,S), date, time, timestamp, timestamptz, string, uuid, binary or list<TYPE>"
	return schemachange.ValidateTypes(c.Types, hint, func(text string) error {
		_, err := parseChosenType(text)
		return err
	})
}

// chooseTypes sets the choices that newField follows. made may be nil.
func (w *writer) chooseTypes(columns []plugins.Column, made *schemachange.Stored) (found []plugins.Finding) {
	w.chosen, found = schemachange.Choose(schemachange.ChoiceRequest{Types: w.config.Types, Source: columns, Names: w.fieldNames(columns),
		Table:   schemachange.TableNames(w.setup.Table, w.setup.Definition),
		Earlier: made.EarlierChoices(), IsDeclared: schemachange.HasDeclaredTypes(w.setup.Definition, columns), ManyTables: w.setup.Table != ""})
	return found
}

// withIDs gives the parts of a chosen type the next ids.
func (m *metadata) withIDs(t fieldType) fieldType {
	for i := range t.parts {
		m.LastColumn++
		t.parts[i].ID = m.LastColumn
		t.parts[i].Type = m.withIDs(t.parts[i].Type)
	}
	return t
}

// valuesOf is schemachange.Request.Parse. It takes what fieldType.spelling returns. An unknown type has no Kind.
func valuesOf(spelling string) plugins.Column {
	if strings.Contains(spelling, "<") {
		return plugins.Column{Kind: plugins.KindJSON, Nested: spelling}
	}
	t, err := field{Type: fieldType{name: spelling}}.tree()
	if err != nil {
		return plugins.Column{}
	}
	return t.Column()
}
