package lint

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// The engine and the plugins serve all front ends, so their hints take flags and commands from the package remedy.
func TestHintsSpellNoRemedyByHand(t *testing.T) {
	// Each of these serves one command, and may name the flags of that command.
	ofOneCommand := []string{"client", "cmd", "scripts", "test", "internal/migrate/cutover", "internal/jobfile", "internal/ui"}
	files := slices.DeleteFunc(slices.Clone(parsed(t)), func(f *File) bool {
		isBelow := func(dir string) bool { return strings.HasPrefix(f.Dir+"/", dir+"/") }
		return f.Test() || slices.ContainsFunc(ofOneCommand, isBelow) || f.Dir == "internal/support/remedy"
	})
	for _, place := range spelledRemedies(files) {
		t.Errorf("%s: a hint spells a remedy by hand: use remedy.Hint", place)
	}
}

func TestSpelledRemediesAreFound(t *testing.T) {
	files, err := Parse("testdata/hints")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := spelledRemedies(files), markedLines(files); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}

var hintName = regexp.MustCompile(`^hint$|Hint$`)

// spelledRemedies returns the places at which the text of a hint has a flag, a command that continues a run, both
// spellings of a setting, or the promise that nothing was changed.
func spelledRemedies(files []*File) (places []string) {
	spelled := regexp.MustCompile(`\B--(` + strings.Join(remedy.Flags(), "|") + `)([^a-z-]|$)|weft resume|[;,] in a job\b|nothing was changed|start a new run`)
	parameters := hintParameters(files)
	for _, f := range files {
		placesOf := func(call *ast.CallExpr) []int {
			own := parameters[f.Syntax.Name.Name+"."+lastName(call.Fun)]
			if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
				return slices.Concat(own, parameters[lastName(selector.X)+"."+selector.Sel.Name])
			}
			return own
		}
		ast.Inspect(f.Syntax, func(n ast.Node) bool {
			for _, hint := range hintsIn(n, placesOf) {
				ast.Inspect(hint, func(n ast.Node) bool {
					if text, ok := n.(*ast.BasicLit); ok && spelled.MatchString(literal(text)) {
						places = append(places, fmt.Sprint(f.Path, ":", f.Line(n.Pos())))
					}
					call, isCall := n.(*ast.CallExpr)
					return !isCall || !isSelector(call.Fun, "remedy", "Command")
				})
			}
			return true
		})
	}
	return slices.Compact(places)
}

// hintParameters returns the places of the parameter hint, by the names of package and function.
func hintParameters(files []*File) map[string][]int {
	places := map[string][]int{"remedy.Hint": {0}, "remedy.JobHint": {0}}
	for _, f := range files {
		for _, decl := range f.Syntax.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok {
				continue
			}
			var names []string
			for _, field := range fn.Type.Params.List {
				for _, name := range field.Names {
					names = append(names, name.Name)
				}
			}
			if at := slices.Index(names, "hint"); at >= 0 {
				key := f.Syntax.Name.Name + "." + fn.Name.Name
				places[key] = append(places[key], at)
			}
		}
	}
	return places
}

// hintsIn returns the expressions that a statement or an expression uses as hints.
func hintsIn(n ast.Node, placesOf func(call *ast.CallExpr) []int) (hints []ast.Expr) {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		if hintName.MatchString(lastName(n.Key)) {
			return []ast.Expr{n.Value}
		}
	case *ast.ValueSpec:
		if hintName.MatchString(n.Names[0].Name) {
			return n.Values
		}
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if hintName.MatchString(lastName(left)) && i < len(n.Rhs) {
				hints = append(hints, n.Rhs[i])
			}
		}
	case *ast.CallExpr:
		for i, arg := range n.Args {
			key, isText := n.Args[max(i-1, 0)].(*ast.BasicLit)
			isAttribute := i > 0 && isText && literal(key) == "hint"
			if isAttribute || slices.Contains(placesOf(n), i) {
				hints = append(hints, arg)
			}
		}
	}
	return hints
}
