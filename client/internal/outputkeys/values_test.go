package outputkeys

import (
	"go/ast"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/weaker"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

// values returns the blocks that list the values of a string type. A constant without a comment is only named.
func (s *sources) values(of reflect.Type) []string {
	if of == reflect.TypeFor[plugins.RemedyKind]() {
		return s.kindsOfRemedies()
	}
	var rows, others []string
	packages := slices.Compact([]string{of.PkgPath(), reflect.TypeFor[job.Result]().PkgPath()}) // job adds reasons to those of plugins
	for _, c := range s.constants(of, packages...) {
		if of == reflect.TypeFor[weaker.Code]() {
			c.comment = weaker.Code(c.value).Message()
		}
		if c.comment == "" {
			others = append(others, c.value)
		} else {
			rows = append(rows, reference.Row(reference.Code(c.value), meaningOf(c)))
		}
	}
	switch {
	case others == nil:
		return []string{reference.Table("value | meaning", rows...)}
	case rows == nil:
		return []string{"The values are " + reference.Code(others...) + "."}
	}
	return []string{reference.Table("value | meaning", rows...), "The other values are " + reference.Code(others...) + "."}
}

// meaningOf returns the comment of a constant without the name at its start.
func meaningOf(c constant) string {
	text := strings.TrimPrefix(c.comment, c.name)
	for _, verb := range []string{": ", " is ", " says that ", " means that "} {
		if rest, found := strings.CutPrefix(text, verb); found {
			return markdownOf(rest)
		}
	}
	return markdownOf(strings.TrimSpace(text))
}

// kindsOfRemedies lists the kinds that are declared as a constant or as a variable with a comment, and then those that are flags.
func (s *sources) kindsOfRemedies() []string {
	kind, ofRemedy := reflect.TypeFor[plugins.RemedyKind](), reflect.TypeFor[remedy.Remedy]().PkgPath()
	var rows, named []string
	for _, c := range append(s.constants(kind, kind.PkgPath(), ofRemedy), s.remedyVariables(ofRemedy)...) {
		if c.comment != "" {
			rows, named = append(rows, reference.Row(reference.Code(c.value), inWordsOfJSON(meaningOf(c), reflect.TypeFor[plugins.Remedy]()))), append(named, c.value)
		}
	}
	flags := slices.DeleteFunc(remedy.Flags(), func(flag string) bool { return slices.Contains(named, flag) })
	slices.Sort(flags)
	return []string{reference.Table("value | meaning", rows...),
		"Each other kind is the name of a flag, and stands for that flag or for the setting behind it. With a `run` it is a flag of `weft resume`. " +
			"These kinds are " + reference.Code(flags...) + "."}
}

// remedyVariables finds declarations of the form Accept = Remedy{Kind: "accept"}.
func (s *sources) remedyVariables(importPath string) (list []constant) {
	for _, d := range s.declarations(importPath) {
		for _, spec := range d.Specs {
			if v, ok := spec.(*ast.ValueSpec); ok && len(v.Values) == 1 && literalKind(v.Values[0]) != "" {
				list = append(list, constant{v.Names[0].Name, literalKind(v.Values[0]), oneLine(v.Doc)})
			}
		}
	}
	return list
}

func literalKind(value ast.Expr) string {
	composite, ok := value.(*ast.CompositeLit)
	if !ok || len(composite.Elts) != 1 {
		return ""
	}
	if pair, ok := composite.Elts[0].(*ast.KeyValueExpr); ok {
		if literal, ok := pair.Value.(*ast.BasicLit); ok {
			return strings.Trim(literal.Value, `"`)
		}
	}
	return ""
}
