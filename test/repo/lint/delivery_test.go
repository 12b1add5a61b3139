package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins/all"
)

// engineFolders have the code that must work with any plugin.
var engineFolders = []string{"am", "container", "client/internal/backend", "internal/ledger", "internal/run", "internal/tablesync", "internal/check", "internal/cdc"}

func isIn(f *File, folders ...string) bool {
	isBelow := func(folder string) bool { return strings.HasPrefix(f.Dir+"/", folder+"/") }
	return !f.Test() && !strings.HasSuffix(f.Dir, "test") && slices.ContainsFunc(folders, isBelow)
}

// A formula over the other fields of TargetInfo is a guess, and is wrong for some target.
func TestEngineAsksTheDeclaredDelivery(t *testing.T) {
	for _, f := range parsed(t) {
		if isIn(f, engineFolders...) || isIn(f, "client") {
			for _, n := range guessesOfDelivery(f.Syntax) {
				t.Errorf("%s:%d: this guesses how a target delivers its rows: ask plugins.Delivery", f.Path, f.Line(n.Pos()))
			}
		}
	}
}

// guessesOfDelivery finds each comparison of a field that is only a message or a function.
func guessesOfDelivery(file ast.Node) (found []ast.Node) {
	isField := func(e ast.Expr, names ...string) bool {
		selector, isSelector := e.(*ast.SelectorExpr)
		return isSelector && slices.Contains(names, selector.Sel.Name)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if n, isBinary := n.(*ast.BinaryExpr); isBinary {
			isComparison := n.Op == token.EQL || n.Op == token.NEQ
			if isComparison && (isField(n.X, "IrreversibleRows", "CheckCommit", "DuplicateRows") || isField(n.Y, "EffectivelyOnce")) {
				found = append(found, n)
			}
		}
		return true
	})
	return found
}

// doctorOfSite checks the servers of a site, and names them in its report.
const doctorOfSite = "client/internal/backend/doctor.go"

// A plugin in another module is in no list of names.
func TestEngineKnowsNoPluginByName(t *testing.T) {
	var names []string
	for _, p := range all.List(all.Needs{Printed: io.Discard}) {
		names = append(names, p.Name)
	}
	for _, f := range parsed(t) {
		if isIn(f, engineFolders...) && f.Path != doctorOfSite {
			for _, n := range usesOfNames(f.Syntax, names) {
				t.Errorf("%s:%d: this names a plugin: add a field to plugins.Traits, SourceInfo or TargetInfo", f.Path, f.Line(n.Pos()))
			}
		}
	}
}

// usesOfNames finds each text that is one of the names, wherever it stands. hdfs, stream and null are also a scheme, a verb
// and a value.
func usesOfNames(file ast.Node, names []string) (found []ast.Node) {
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, isLiteral := n.(*ast.BasicLit); isLiteral {
			text, _ := strconv.Unquote(literal.Value) // a number is no name
			if slices.Contains(names, text) && !slices.Contains([]string{"hdfs", "stream", "null"}, text) {
				found = append(found, n)
			}
		}
		return true
	})
	return found
}

func TestRulesOfDeliveryFindTheirFaults(t *testing.T) {
	for _, code := range []string{`info.IrreversibleRows != ""`, `info.CheckCommit == nil`, `level == plugins.EffectivelyOnce`,
		`s.Plugin == "hive"`, `[]string{"mysql", "other"}`, `settingsOf(spec.Writer, "hive")`, `map[string]bool{"hive": true}`,
		`func() { const system = "mysql" }`} {
		e, err := parser.ParseExpr(code)
		if err != nil || len(guessesOfDelivery(e))+len(usesOfNames(e, []string{"hive", "mysql"})) != 1 {
			t.Errorf("%s is not found once: %v", code, err)
		}
	}
}
