package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

var numberKinds = []plugins.Kind{
	plugins.KindInt64, plugins.KindUint64, plugins.KindFloat32, plugins.KindFloat64, plugins.KindDecimal,
}

// protectTexts keeps the numbers of a target from changing the texts of a source that has types. The rule needs no
// record of earlier types, so it holds in any target, whoever has made it.
func protectTexts(spec *job.Spec, plan *job.Plan) error {
	if spec.Dialect == plugins.DialectDataX || spec.Dialect == plugins.DialectFlinkX {
		return nil
	}
	for i, to := range plan.Target {
		switch from := &plan.Columns[i]; {
		case !HasOwnType(*from):
		case from.Nested != "" && to.Nested != "":
			if err := checkNestedTexts(*from, to); err != nil {
				return err
			}
		case from.Kind == plugins.KindString && slices.Contains(numberKinds, to.Kind),
			from.Kind == plugins.KindJSON && to.Kind == plugins.KindJSON: // a writer may convert the parts
			from.KeepsSpelling = true
		}
	}
	return nil
}

// HasOwnType reports whether somebody has chosen the type of a column. A guessed type does not count. Neither does the
// text of a constant, or of a folder such as month=03.
func HasOwnType(c plugins.Column) bool {
	return !c.IsInferred && c.Constant == nil && c.SourceType != filesource.FolderType
}

// checkNestedTexts refuses a list, map or struct that has texts where the target has numbers.
func checkNestedTexts(from, to plugins.Column) error {
	if from.Nested == to.Nested {
		return nil
	}
	source, err := hivetype.TypeOf(from)
	if err != nil {
		return err
	}
	target, err := hivetype.TypeOf(to)
	if err != nil || !turnsTextIntoNumber(source, target) {
		return err
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonSchema,
		Err: fmt.Errorf("column %q is %s, and the target's %s would change texts such as 007",
			from.Name, from.Nested, to.Nested)}).
		WithAdvice(remedy.Hint("give the target the type of the source, or write to a new table. To convert the texts, add %s", remedy.Column.To(from.Name+"=cast("+from.Name+" as string)")))
}

func turnsTextIntoNumber(from, to *hivetype.Type) bool {
	if from.Nesting != to.Nesting {
		return false
	}
	for i, part := range from.Parts {
		at := i
		if from.Nesting == hivetype.Struct {
			at = slices.IndexFunc(to.Names, func(name string) bool { return strings.EqualFold(name, from.Names[i]) })
		}
		if at >= 0 && turnsTextIntoNumber(part, to.Parts[at]) {
			return true
		}
	}
	return from.Value.Kind == plugins.KindString && slices.Contains(numberKinds, to.Value.Kind)
}
