package lint

import (
	"go/ast"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

func TestTestsDoNotSleepOrSkip(t *testing.T) {
	for _, f := range parsed(t) {
		if f.Generated() {
			continue
		}
		ast.Inspect(f.Syntax, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			switch {
			case sel.Sel.Name == "Sleep" && isIdent(sel.X, "time"):
				t.Errorf("%s:%d: no sleeping: wait for the event", f.Path, f.Line(sel.Pos()))
			case skips(f, sel) && f.Path != "internal/support/testenv/need.go":
				t.Errorf("%s:%d: no skipping: call testenv.Need, which skips only under go test -short", f.Path, f.Line(sel.Pos()))
			}
			return true
		})
	}
}

// skips reports whether a file with tests or their helpers skips a test, or asks for the flag -short.
func skips(f *File, sel *ast.SelectorExpr) bool {
	isSkip := strings.HasPrefix(sel.Sel.Name, "Skip") && isTestValue(sel.X)
	isShort := sel.Sel.Name == "Short" && isIdent(sel.X, "testing")
	return (isSkip || isShort) && (f.Test() || slices.Contains(f.Imports(), "testing"))
}

func isIdent(expr ast.Expr, name string) bool {
	ident, ok := expr.(*ast.Ident)
	return ok && ident.Name == name
}

func isTestValue(expr ast.Expr) bool {
	if field, ok := expr.(*ast.SelectorExpr); ok {
		return field.Sel.Name == "t" || field.Sel.Name == "T"
	}
	return isIdent(expr, "t") || isIdent(expr, "b") || isIdent(expr, "f") || isIdent(expr, "tb")
}

var unfinished = regexp.MustCompile(`\b(TO` + `DO|FIX` + `ME|XX` + `X)\b|not (yet )?implem` + `ented`)

func TestNothingUnfinished(t *testing.T) {
	for _, f := range parsed(t) {
		if f.Generated() || f.Dir == "test/repo/lint" {
			continue
		}
		if at := unfinished.FindIndex(f.Source); at != nil {
			t.Errorf("%s: unfinished work: %q", f.Path, f.Source[at[0]:at[1]])
		}
	}
}

// The repository carries no trace of the machine it was written on.
func TestNoTraces(t *testing.T) {
	testenv.Need(t, "git")
	out, err := exec.Command("git", "-C", root, "grep", "-nIE", `/`+`work/(main|shared|\.)|maven`+`\.org|proxy\.gol`+`ang|dist/`+`doc`, "--", ".").Output()
	if err == nil {
		t.Errorf("traces of a machine or registry:\n%s", out)
	}
}

func TestFormatted(t *testing.T) {
	cmd := exec.Command("gofmt", "-l", ".")
	cmd.Dir = root
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if len(out) > 0 {
		t.Errorf("not formatted by gofmt:\n%s", out)
	}
}
