package elasticsearch

import (
	"errors"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

func (c *WriterConfig) validateTypes() []plugins.Finding {
	return schemachange.ValidateTypes(c.Types, "", func(typ string) error {
		column := Column{Type: strings.ToLower(typ)}
		if column.role() != "" {
			return errors.New(`only the writer's "column" can make a column the id, the routing or the version`)
		}
		_, err := fieldTypeNamed(column.Type)
		return err
	})
}

func (w *writer) choiceRequest(source []plugins.Column) schemachange.ChoiceRequest {
	return schemachange.ChoiceRequest{Types: w.config.Types, Source: source, Table: schemachange.TableNames(w.setup.Table, w.setup.Definition),
		ManyTables: w.setup.Table != ""}
}

// chooseTypes gives each field without a type in the column list that of the setting types.
func (l *layout) chooseTypes(r schemachange.ChoiceRequest) {
	chosen, _ := schemachange.Choose(r) // checkChosenTypes reports the findings
	for i, choice := range chosen.Of {
		if column := &l.columns[i]; column.Type == "" && column.role() == "" {
			column.Type = strings.ToLower(choice.Type)
		}
	}
}

// checkChosenTypes reports the entries of the setting types that match no column, or that a field cannot follow.
func (w *writer) checkChosenTypes(l *layout, source []plugins.Column, x *index) []plugins.Finding {
	chosen, found := schemachange.Choose(w.choiceRequest(source))
	for i, choice := range chosen.Of {
		spec := l.columns[i]
		wanted, _ := fieldTypeNamed(strings.ToLower(choice.Type)) // Validate has refused unknown types
		warn := func(why, hint string) {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Hint: hint, Text: fmt.Sprintf("types has no effect on column %q: %s", spec.Name, why)})
		}
		switch mapped := x.field(spec.Name).typ; {
		case wanted == "":
		case !l.isField(i):
			warn("it is no field of the document", "")
		case spec.Type != strings.ToLower(choice.Type):
			warn(`the writer's "column" gives it a type`, "remove one of them")
		case mapped != "" && mapped != wanted:
			warn("the mapping has the type "+mapped+", which the server cannot change", "write to a new index, or replace this one through an alias")
		}
	}
	return found
}
