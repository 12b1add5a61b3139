package jobedit

import (
	"cmp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// ColumnEdit is what a transform says about one column, with its variables unexpanded.
type ColumnEdit struct {
	// Expression replaces the values, and NewName the name. Both may be empty.
	Expression, NewName string
	Dropped             bool
}

// TransformEditor reads and changes one transform in a text.
type TransformEditor struct {
	text  *jobtext.Text
	path  jobtext.Path
	exact map[string]bool // the names of the columns that the transform gets
}

// Transform returns the editor for the transform of a rule, or for that of the job if rule is -1. m has the columns
// that the transform gets.
func Transform(t *jobtext.Text, rule int, m *outline.ColumnMap) *TransformEditor {
	e := &TransformEditor{text: t, path: rulePath(rule).To("transform"), exact: make(map[string]bool)}
	if rule < 0 {
		e.path = jobtext.ContentPath("transform")
	}
	for _, c := range m.Columns {
		if c.Source != nil {
			e.exact[jobtext.Literal(c.Source.Name)] = true
		}
	}
	return e
}

// means reports whether a name in the text means a column: exactly, or else in another case.
func (e *TransformEditor) means(written, column string) bool {
	return written == column || strings.EqualFold(written, column) && !e.exact[written]
}

// Names returns the names in "columns", "rename", "drop" or "keep", as they are written.
func (e *TransformEditor) Names(part string) (names []string) {
	n := cmp.Or(e.text.Get(e.path.To(part)), &jsontree.Node{})
	for _, m := range n.Members {
		names = append(names, m.Key)
	}
	for _, item := range n.Items {
		names = append(names, item.Text)
	}
	return names
}

// Strays returns the names in the transform that mean none of the columns that it gets: new columns, and mistakes.
func (e *TransformEditor) Strays() (names []string) {
	folded := make(map[string]bool)
	for name := range e.exact {
		folded[strings.ToLower(name)] = true
	}
	for _, name := range slices.Concat(e.Names("columns"), e.Names("rename"), e.Names("drop"), e.Names("keep")) {
		if !folded[strings.ToLower(name)] {
			names, folded[strings.ToLower(name)] = append(names, name), true
		}
	}
	return names
}

// pathOf returns the path of a column's entry in a part, which need not exist.
func (e *TransformEditor) pathOf(part, column string) jobtext.Path {
	names := e.Names(part)
	i := slices.IndexFunc(names, func(written string) bool { return e.means(written, column) })
	switch isList := part == "drop" || part == "keep"; {
	case isList && i < 0:
		return e.path.To(part, len(names))
	case isList:
		return e.path.To(part, i)
	case i < 0:
		return e.path.To(part, column)
	}
	return e.path.To(part, names[i])
}

// Column returns what the transform says about a column. The name is written as in a job; see Literal.
func (e *TransformEditor) Column(name string) ColumnEdit {
	return ColumnEdit{e.text.Text(e.pathOf("columns", name)), e.text.Text(e.pathOf("rename", name)), e.isListed("drop", name) || e.omits(name)}
}

func (e *TransformEditor) isListed(part, name string) bool {
	return e.text.Get(e.pathOf(part, name)) != nil
}

// omits reports whether "keep" leaves out a column that the transform gets.
func (e *TransformEditor) omits(name string) bool {
	return e.exact[name] && len(e.Names("keep")) > 0 && !e.isListed("keep", name)
}

// updateKeep lets "keep" follow the change of a column. The list stays if it becomes empty, because all columns pass without it.
func (e *TransformEditor) updateKeep(name string, to ColumnEdit) error {
	isGone := to.Dropped || !e.exact[name] && to.Expression == ""
	switch {
	case isGone && e.isListed("keep", name):
		return e.text.Remove(e.pathOf("keep", name))
	case !isGone && e.omits(name):
		return e.text.Set(e.pathOf("keep", name), name)
	}
	return nil
}

// SetColumn changes what the transform says about a column. A dropped one loses its expression and its new name.
func (e *TransformEditor) SetColumn(name string, to ColumnEdit) error {
	if err := e.updateKeep(name, to); err != nil {
		return err
	}
	dropped := ""
	if to.Dropped {
		to, dropped = ColumnEdit{}, cmp.Or(e.text.Text(e.pathOf("drop", name)), name)
	}
	if to.NewName == name {
		to.NewName = ""
	}
	return cmp.Or(e.set(e.pathOf("columns", name), to.Expression), e.set(e.pathOf("rename", name), to.NewName), e.set(e.pathOf("drop", name), dropped))
}

// Filter returns the condition for rows.
func (e *TransformEditor) Filter() string { return e.text.Text(e.path.To("where")) }

// SetFilter changes the condition for rows. An empty one keeps all.
func (e *TransformEditor) SetFilter(condition string) error {
	return e.set(e.path.To("where"), condition)
}

// set changes a text. An empty one is removed, with the objects that become empty.
func (e *TransformEditor) set(path jobtext.Path, value string) error {
	if value == e.text.Text(path) {
		return nil
	} else if value != "" {
		return e.text.Set(path, value)
	}
	return cmp.Or(e.text.Remove(path), e.text.RemoveEmpty(path[:len(path)-1]), e.text.RemoveEmpty(e.path))
}

// Mask is a usual way to hide the values of a column. Kind is all, last, first, sha256, md5, hmac, unique or null.
// Key names the key of hmac and unique.
type Mask struct {
	Kind, Key, Expression string
}

// Masks returns the usual masks for a column. keys are those of the job.
func Masks(column string, keys []string) []Mask {
	if e, err := expr.Parse(column); err != nil || strings.ContainsAny(column, "` ") {
		column = expr.Quote(column)
	} else if name, isBare := e.Column(); !isBare || name != column {
		column = expr.Quote(column)
	}
	column = jobtext.Literal(column)
	list := []Mask{{Kind: "all", Expression: "mask(" + column + ")"},
		{Kind: "last", Expression: "mask_show_last_n(" + column + ", 4)"},
		{Kind: "first", Expression: "mask_show_first_n(" + column + ", 1)"},
		{Kind: "sha256", Expression: "sha256(" + column + ")"},
		{Kind: "md5", Expression: "md5(" + column + ")"}}
	for _, key := range keys {
		arguments := "(" + column + ", '" + strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(key) + "')"
		list = append(list, Mask{"hmac", key, "hmac" + arguments}, Mask{"unique", key, "mask_unique" + arguments})
	}
	return append(list, Mask{Kind: "null", Expression: "NULL"})
}
