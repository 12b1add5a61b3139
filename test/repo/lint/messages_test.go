package lint

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// No code decides by the words of weft's own messages, or edits them: errors and results have fields for that.
// Only internal/upgrade may, because the data of earlier releases has only texts. A search for the words of a
// server or a library is allowed. If weft uses the same words, a comment on that line says "words of" whom they are.
func TestNoCodeReadsOwnMessages(t *testing.T) {
	// These files shorten or hide texts for display, whoever has written them. They decide nothing.
	exceptions := []string{"client/web/editorcheck.go", "client/web/mappingcolumns.go", "internal/run/job/warning.go", "internal/ui/phrase/withoutvalues.go"}
	// A hint of a plugin, or one that has passed through a cluster, may have only its text.
	exceptions = append(exceptions, "internal/support/remedy/plaintext.go")
	used := map[string]bool{}
	for _, place := range readersOfMessages(parsed(t)) {
		file, _, _ := strings.Cut(place, ":")
		if used[file] = true; !slices.Contains(exceptions, file) {
			t.Errorf("%s searches or edits a message of weft: give the error, the finding or the result a field", place)
		}
	}
	for _, file := range exceptions {
		if !used[file] {
			t.Errorf("%s needs no exception any more", file)
		}
	}
}

// The sample has each way in which weft once read its messages, and searches that are allowed.
func TestReadersOfMessagesAreFound(t *testing.T) {
	files, err := Parse("testdata/messages")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := readersOfMessages(files), markedLines(files); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}

// markedLines returns the places of a sample that end in the comment "refused".
func markedLines(files []*File) (places []string) {
	for _, f := range files {
		for i, line := range strings.Split(string(f.Source), "\n") {
			if strings.HasSuffix(line, "// refused") {
				places = append(places, fmt.Sprint(f.Path, ":", i+1))
			}
		}
	}
	return places
}

var (
	searchFunction = regexp.MustCompile(`^(Contains|Cut|CutPrefix|CutSuffix|HasPrefix|HasSuffix|Index|LastIndex|Replace|ReplaceAll|Split|SplitN|SplitSeq|TrimPrefix|TrimSuffix|Count)$`)
	patternMethod  = regexp.MustCompile(`^(MatchString|Find\w*String\w*|ReplaceAllString\w*|Replace)$`)
	// ownText names the fields and variables that only weft fills. anyText names those that may quote a server.
	ownText = regexp.MustCompile(`^([hH]int|[aA]dvice|Why[A-Z]\w*|\w+Because)$`)
	anyText = regexp.MustCompile(`^([cC]ause|[mM]essage|[wW]hy|Text)$`)
	// someWords is what tells a piece of a sentence from a name, a number or a keyword of SQL.
	someWords   = regexp.MustCompile(`[a-z]{2,} [a-z%]| [a-z]{2,}|[a-z]{2,} $|--[a-z]|^[a-z]+[A-Z][a-z]`)
	patternSign = regexp.MustCompile(`\\[a-zA-Z]|[][()|?*+^$.\\]`)
)

// messageSearch finds the calls and comparisons that look into messages.
type messageSearch struct {
	// values has the expression of each constant and of each variable of a package, by its name.
	values map[string][]ast.Expr
	// written has all texts that weft may print.
	written string
}

// search is a call or a comparison that looks for needles in a haystack.
type search struct {
	haystack ast.Expr
	needles  []ast.Expr
}

// isOfTests reports whether a file is no part of the program.
func isOfTests(f *File) bool {
	return f.Test() || strings.HasPrefix(f.Dir, "test/") || strings.HasSuffix(f.Dir, "test") || strings.HasPrefix(f.Dir, "scripts")
}

func readersOfMessages(files []*File) (places []string) {
	files = slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		return isOfTests(f) || f.Generated() || f.Dir == upgradePackage
	})
	s := &messageSearch{values: map[string][]ast.Expr{}}
	var written strings.Builder
	for _, f := range files {
		s.collect(f, &written)
	}
	s.written = written.String()
	for _, f := range files {
		for _, decl := range f.Syntax.Decls {
			for _, line := range s.linesIn(f, decl) {
				places = append(places, fmt.Sprint(f.Path, ":", line))
			}
		}
	}
	return slices.Compact(places)
}

// collect notes the named values of a file, and the texts that are not only searched for.
func (s *messageSearch) collect(f *File, written *strings.Builder) {
	ast.Inspect(f.Syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ValueSpec:
			for i, value := range n.Values {
				name := f.Syntax.Name.Name + "." + n.Names[i].Name
				s.values[name] = append(s.values[name], value)
			}
		case *ast.BasicLit:
			written.WriteString(literal(n) + "\x00")
		case *ast.CallExpr:
			_, isSearch := searchOf(n)
			return !isSearch && !isSelector(n.Fun, "lazyregexp", "New") && !isSelector(n.Fun, "regexp", "MustCompile")
		}
		return true
	})
}

func literal(e *ast.BasicLit) string {
	text, _ := strconv.Unquote(e.Value) // a number gives no text
	return text
}

func searchOf(n ast.Node) (_ search, isSearch bool) {
	switch n := n.(type) {
	case *ast.BinaryExpr:
		return search{n.X, []ast.Expr{n.Y}}, n.Op == token.EQL || n.Op == token.NEQ
	case *ast.CallExpr:
		call, ok := n.Fun.(*ast.SelectorExpr)
		switch {
		case !ok || len(n.Args) == 0:
		case isIdent(call.X, "strings"):
			return search{n.Args[0], n.Args[1:min(2, len(n.Args))]}, searchFunction.MatchString(call.Sel.Name)
		default:
			return search{n.Args[0], []ast.Expr{call.X}}, patternMethod.MatchString(call.Sel.Name)
		}
	}
	return search{}, false
}

// linesIn returns the lines of a declaration that look into a message of weft.
func (s *messageSearch) linesIn(f *File, decl ast.Decl) (lines []int) {
	locals := map[string]ast.Expr{}
	ast.Inspect(decl, func(n ast.Node) bool {
		if assign, ok := n.(*ast.AssignStmt); ok && len(assign.Lhs) == len(assign.Rhs) {
			for i, left := range assign.Lhs {
				if name, ok := left.(*ast.Ident); ok && assign.Tok == token.DEFINE {
					locals[name.Name] = assign.Rhs[i]
				}
			}
		}
		found, isSearch := searchOf(n)
		if !isSearch {
			return true
		}
		isOwn, mayBeOwn := hasName(found.haystack, ownText, locals), hasName(found.haystack, anyText, locals) || hasError(found.haystack, locals)
		if !isOwn && !mayBeOwn {
			return true
		}
		pieces := s.piecesOf(f.Syntax.Name.Name, found.needles, 0)
		hasOwnWords := slices.ContainsFunc(pieces, func(piece string) bool {
			return someWords.MatchString(piece) && (isOwn || strings.Contains(s.written, piece))
		})
		_, isCall := n.(*ast.CallExpr)
		seeksMessage := isCall && slices.ContainsFunc(found.needles, func(e ast.Expr) bool {
			return hasError(e, nil) || hasName(e, regexp.MustCompile(`^(Hint|Cause|Message)$`), nil)
		})
		hasWord := slices.ContainsFunc(pieces, regexp.MustCompile(`[a-z]{3}|--`).MatchString)
		line := f.Line(n.Pos())
		if (hasOwnWords || seeksMessage || isOwn && hasWord) && !strings.Contains(strings.Split(string(f.Source), "\n")[line-1], "words of ") {
			lines = append(lines, line)
		}
		return true
	})
	return lines
}

// isMadeOf reports whether a test holds for a text, or for one that it is made of. It follows each local variable once.
func isMadeOf(e ast.Expr, locals map[string]ast.Expr, test func(ast.Expr) bool) bool {
	if test(e) {
		return true
	}
	switch e := e.(type) {
	case *ast.Ident:
		return locals[e.Name] != nil && isMadeOf(locals[e.Name], nil, test)
	case *ast.BinaryExpr:
		return isMadeOf(e.X, locals, test) || isMadeOf(e.Y, locals, test)
	case *ast.CallExpr:
		call, ok := e.Fun.(*ast.SelectorExpr)
		return ok && isIdent(call.X, "strings") && len(e.Args) > 0 && isMadeOf(e.Args[0], locals, test)
	}
	return false
}

func hasName(e ast.Expr, names *regexp.Regexp, locals map[string]ast.Expr) bool {
	return isMadeOf(e, locals, func(e ast.Expr) bool { return names.MatchString(lastName(e)) })
}

func hasError(e ast.Expr, locals map[string]ast.Expr) bool {
	return isMadeOf(e, locals, func(e ast.Expr) bool {
		call, ok := e.(*ast.CallExpr)
		return ok && len(call.Args) == 0 && lastName(call.Fun) == "Error"
	})
}

// lastName returns the name of a variable or a field; "" for any other expression.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// piecesOf returns the literal texts in some expressions, and in the named values that they use.
func (s *messageSearch) piecesOf(pkg string, list []ast.Expr, depth int) (pieces []string) {
	for _, e := range list {
		ast.Inspect(e, func(n ast.Node) bool {
			owner, name := pkg, ""
			switch n := n.(type) {
			case *ast.BasicLit:
				pieces = append(append(pieces, literal(n)), patternSign.Split(literal(n), -1)...)
			case *ast.Ident:
				name = n.Name
			case *ast.SelectorExpr:
				owner, name = lastName(n.X), n.Sel.Name
			}
			if name != "" && depth < 2 {
				pieces = append(pieces, s.piecesOf(owner, s.values[owner+"."+name], depth+1)...)
			}
			return name == ""
		})
	}
	return pieces
}
