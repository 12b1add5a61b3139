package tablefiles

import (
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

func (c *WriterConfig) validateTypes() []plugins.Finding {
	const hint = "write a type as Hive does, such as bigint, decimal(18,2) or array<string>"
	return schemachange.ValidateTypes(c.Types, hint, func(typ string) error {
		_, err := hivetype.Parse(typ)
		return err
	})
}

// chooseTypes sets what declaredType returns. A type in the column list comes before one of the setting types.
func (w *Writer) chooseTypes(source []plugins.Column) (found []plugins.Finding) {
	w.chosen, found = schemachange.Choose(schemachange.ChoiceRequest{Types: w.config.Types, Source: source, ManyTables: w.setup.Table != "",
		Table: schemachange.TableNames(w.setup.Table, w.setup.Definition)})
	for i, spec := range w.config.Column[:min(len(w.config.Column), len(source))] {
		if choice := &w.chosen.Of[i]; spec.Type != "" && choice.Type != "" {
			choice.Type = ""
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "types", Hint: "remove one of them",
				Text: fmt.Sprintf("types has no effect on column %q, because the writer's column list gives it a type", spec.Name)})
		}
	}
	return found
}

// declaredType returns the type that the job gives a column of the reader; "" for none.
func (w *Writer) declaredType(i int) string {
	if len(w.config.Column) > 0 && w.config.Column[i].Type != "" {
		return w.config.Column[i].Type
	}
	return w.chosen.Of[i].Type
}

// usualDecimal is advised for numbers without a limit. A value with more digits makes its row dirty.
const usualDecimal = "decimal(38,20)"

// noteBetterTypes names the texts of Parquet and ORC files that could be numbers or lists. Other programs read these
// files, so only the user may change their types.
func (w *Writer) noteBetterTypes(source, target []plugins.Column) {
	w.betterTypes = nil
	if w.config.typed == nil || plugins.RulesOf(w.setup.Dialect, "text") != "" {
		return
	}
	for i, c := range source {
		better := plugins.BetterType{Column: target[i].Name, Type: "string"}
		switch {
		case target[i].Kind != plugins.KindString || w.declaredType(i) != "":
			continue
		case c.IsArray():
			better.Better = hivetype.ListOf(c).String()
		case c.Kind == plugins.KindDecimal && c.Precision == 0 && !isSizedAfresh(target[i]): // the plan warns of a new text
			better.Better = usualDecimal
		default:
			continue
		}
		hint := schemachange.TypeHint(c.Name, better.Better)
		if w.config.mode == filetarget.Append {
			hint = remedy.Hint("%s for a new folder", hint)
		}
		better.Hint, better.Advice = hint.Fields()
		w.betterTypes = append(w.betterTypes, better)
	}
}
