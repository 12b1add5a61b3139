package expr

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Error is a mistake in an expression. Parse, ParseSelect and Compile return no other errors.
type Error struct {
	// Offset is the place of the mistake in the parsed text, in bytes from 0.
	Offset int
	// Message says what is wrong.
	Message string
}

// Error implements error with the message.
func (e *Error) Error() string { return e.Message }

func errorAt(offset int, format string, args ...any) *Error {
	return &Error{Offset: offset, Message: fmt.Sprintf(format, args...)}
}

// Expr is a parsed expression. It does not change, so goroutines may share it.
type Expr struct {
	text string
	root *syntax
}

// Parse parses an expression.
func Parse(text string) (*Expr, error) {
	p := newParser(text)
	root := p.expression()
	if p.token.kind != tokenEnd {
		p.unexpected("an operator or the end")
	}
	if p.err != nil {
		return nil, p.err
	}
	if len(p.qualifiers) > 0 {
		return nil, errorAt(p.qualifiers[0].at, "a column takes no table in front: leave it out, or put a name with a dot in backticks")
	}
	return &Expr{text: text, root: root}, nil
}

// String returns the text of the expression.
func (e *Expr) String() string { return e.text }

// Column returns the name of the column, if the expression is nothing else.
func (e *Expr) Column() (name string, ok bool) {
	if e.root.form != formColumn {
		return "", false
	}
	return e.root.text, true
}

// Columns returns the names of the columns that the expression uses, once each and as written.
func (e *Expr) Columns() []string { return e.root.columns() }

// ColumnsInCalls returns the columns that stand within each call of one of these functions.
func (e *Expr) ColumnsInCalls(functions []string) (calls [][]string) {
	e.root.walk(func(s *syntax) {
		if s.form == formCall && slices.Contains(functions, s.text) {
			calls = append(calls, s.columns())
		}
	})
	return calls
}

func (s *syntax) columns() []string {
	var names []string
	seen := map[string]bool{}
	s.walk(func(s *syntax) {
		if s.form == formColumn && !seen[s.text] {
			seen[s.text] = true
			names = append(names, s.text)
		}
	})
	return names
}

// Calls reports whether the expression calls the function with this name in lower case.
func (e *Expr) Calls(function string) bool {
	found := false
	e.root.walk(func(s *syntax) { found = found || s.form == formCall && s.text == function })
	return found
}

// ReadsOnlyThrough reports whether each column of the expression stands within a call of one of these functions.
func (e *Expr) ReadsOnlyThrough(functions []string) bool {
	var isExposed func(*syntax) bool
	isExposed = func(s *syntax) bool {
		isCovered := s.form == formCall && slices.Contains(functions, s.text)
		return s.form == formColumn || !isCovered && slices.ContainsFunc(s.args, isExposed)
	}
	return !isExposed(e.root)
}

// Operation is a function, an operator or a cast in an expression.
type Operation struct {
	// Name is in lower case, such as "substr", "/", "like", "is null", "case" or "cast".
	Name string
	// Offset is its place in the parsed text.
	Offset int
	// To is the type of a cast, and nil for all else.
	To *plugins.Column
	// Literals has the text of each operand that is a text or a number without a sign, and "" for the others.
	Literals []string
}

// Operations lists what the expression computes, outer operations first.
func (e *Expr) Operations() []Operation {
	var list []Operation
	e.root.walk(func(s *syntax) {
		if s.form == formCall || s.form == formOperator || s.form == formCast {
			o := Operation{Name: s.text, Offset: s.at, To: s.to, Literals: make([]string, len(s.args))}
			for i, arg := range s.args {
				if arg.form == formText || arg.form == formNumber && !strings.HasPrefix(arg.text, "-") {
					o.Literals[i] = arg.text
				}
			}
			list = append(list, o)
		}
	})
	return list
}

// Quote returns a column's name as an expression spells it.
func Quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// Find returns the index of the column with this name, or else of the only column whose name
// differs in case.
func Find(columns []plugins.Column, name string) (int, error) {
	if i := slices.IndexFunc(columns, func(c plugins.Column) bool { return c.Name == name }); i >= 0 {
		if slices.ContainsFunc(columns[i+1:], func(c plugins.Column) bool { return c.Name == name }) {
			return 0, fmt.Errorf("two columns have the name %q: give one of them another name in the reader", name)
		}
		return i, nil
	}
	found := -1
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = c.Name
		if !strings.EqualFold(c.Name, name) {
			continue
		}
		if found >= 0 {
			return 0, fmt.Errorf("%q can mean the columns %q and %q: write it in the same case as one of them", name, names[found], c.Name)
		}
		found = i
	}
	if found >= 0 {
		return found, nil
	}
	if nearest := spelling.Nearest(name, names); nearest != "" {
		return 0, fmt.Errorf("there is no column %q: did you mean %q?", name, nearest)
	}
	return 0, fmt.Errorf("there is no column %q", name)
}
