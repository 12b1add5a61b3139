package jobfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// transformSQL reads the transformer of ChunJun: a SELECT in the SQL of Flink.
// Whole numbers have 64 bits, and an overflow makes the row dirty. In Flink an INT wraps around instead.
func (l *loader) transformSQL(transformer *jsontree.Node, path string, reader *jsontree.Node) {
	for i := range transformer.Members {
		if m := &transformer.Members[i]; m.Key != "transformSql" {
			l.fail(diag.KeyPlace(m), diag.CodeUnknownKey, path+"."+m.Key, fmt.Sprintf("unknown key %q", m.Key), `a transformer of ChunJun has only "transformSql"; those of DataX are a list`)
		}
	}
	n, key := transformer.Get("transformSql"), path+".transformSql"
	if n == nil || n.Scalar() && strings.TrimSpace(n.Text) == "" || !l.isTransformText(n, key, "transformSql") {
		return
	}
	const hint = `weft runs a plain SELECT with WHERE; write other logic as a "transform", or in the reader's customSql`
	query, err := expr.ParseSelect(n.Text)
	if err != nil {
		l.failInExpression(n, diag.CodeUnsupported, key, err, hint)
		return
	}
	if err := unlikeFlink(query); err != nil {
		l.failInExpression(n, diag.CodeUnsupported, key, err, `replace "transformer" by a "transform", which has weft's rules`)
		return
	}
	if name := cmp.Or(reader.At("table.tableName"), reader.At("parameter.table.tableName")); name != nil && !strings.EqualFold(name.Text, query.From) {
		l.fail(diag.Whole(n), diag.CodeValue, key, fmt.Sprintf("transformSql selects from %q, but the reader's table.tableName is %q", query.From, name.Text), "")
		return
	}
	l.spec.Transforms = append(l.spec.Transforms, l.selectOf(query, n))
}

// selectOf returns the transform of a SELECT, which is the text of n.
func (l *loader) selectOf(query *expr.Select, n *jsontree.Node) job.Transform {
	t := job.Transform{IsSelect: true, Places: &transform.Places{File: l.origin.File, Step: l.placeAt(n.Start)}}
	offsets, from := jsontree.Offsets(l.text, n), len("select")
	placeOf := func(text string) transform.Place {
		at := strings.Index(n.Text[from:], text)
		if at < 0 { // it has lost a qualifier
			return t.Places.Step
		}
		from += at + len(text)
		return l.placeOf(text, offsets[from-len(text):])
	}
	for i, item := range query.Items {
		c := transform.Computed{Expression: "*"}
		if item.Expr != nil {
			c = transform.Computed{Name: cmp.Or(item.Name, fmt.Sprintf("EXPR$%d", i)), Expression: item.Expr.String()}
		}
		t.Columns, t.Places.Columns = append(t.Columns, c), append(t.Places.Columns, placeOf(c.Expression))
	}
	if query.Where != nil {
		t.Where = query.Where.String()
		t.Places.Where = placeOf(t.Where)
	}
	return t
}

// likeInFlink are the operations that give the results of Flink 1.16. test/oldjobs compares them.
var likeInFlink = []string{"=", "<>", "!=", "<", "<=", ">", ">=", "and", "or", "not", "is null", "in", "between", "like", "case", "case of", "negative", "positive", "+", "-", "*", "%", "||",
	"abs", "char_length", "character_length", "coalesce", "concat", "concat_ws", "lower", "ltrim", "md5", "mod", "nullif",
	"replace", "rtrim", "sha1", "sha256", "substr", "substring", "trim", "upper"}

// otherInFlink says how Flink differs in some of the others.
var otherInFlink = map[string]string{
	"/":    "Flink divides whole numbers without a fraction",
	"if":   "Flink pads the shorter of two constant texts; write CASE",
	"cast": "Flink converts by other rules",
}

// unlikeFlink returns an error for the first operation of a SELECT that Flink may compute differently.
func unlikeFlink(query *expr.Select) error {
	for _, item := range append(slices.Clip(query.Items), expr.Item{Expr: query.Where}) {
		if item.Expr == nil {
			continue
		}
		for _, o := range item.Expr.Operations() {
			if why := whyUnlikeFlink(o); why != "" {
				return &expr.Error{Offset: o.Offset, Message: fmt.Sprintf("%s is not supported in transformSql: %s", strings.ToUpper(o.Name), why)}
			}
		}
	}
	return nil
}

// whyUnlikeFlink returns "" if the operation gives the results of Flink.
func whyUnlikeFlink(o expr.Operation) string {
	switch operands := o.Literals; {
	case !slices.Contains(likeInFlink, o.Name):
		return cmp.Or(otherInFlink[o.Name], "Flink may compute it differently")
	case o.Name == "like" && len(operands) == 2 && (operands[1] == "" || strings.Contains(operands[1], `\`)):
		return "a backslash escapes nothing in Flink; write a constant pattern without one, or add ESCAPE"
	case o.Name == "replace" && len(operands) > 1 && operands[1] == "":
		return "Flink also replaces an empty text; search for a constant that is not empty"
	case strings.HasPrefix(o.Name, "substr") && len(operands) == 3 && operands[2] == "":
		return "Flink gives NULL for a negative length; write a constant length"
	}
	return ""
}
