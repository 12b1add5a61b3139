package jobfile

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// transformers reads "transformer": a list in DataX, an object in ChunJun.
func (l *loader) transformers(m *jsontree.Member, content *jsontree.Node) {
	path := contentPath + m.Key
	switch {
	case jsontree.IsEmpty(m.Value):
	case l.Dialect == plugins.DialectNative:
		l.fail(diag.KeyPlace(m), diag.CodeUnsupported, path, `a native job has no "transformer"`, `write a "transform"`)
	case content.Get("transform") != nil:
		l.fail(diag.KeyPlace(m), diag.CodeValue, path, `the job has both "transformer" and "transform"`, "keep one of them")
	case m.Value.Kind == jsontree.Object:
		l.transformSQL(m.Value, path, content.Get("reader"))
	case m.Value.Kind != jsontree.Array:
		l.fail(diag.Whole(m.Value), diag.CodeType, path, fmt.Sprintf(`"transformer" must be a list, not %s`, m.Value.Kind), "")
	case len(m.Value.Items) > maxTransformEntries:
		l.fail(diag.KeyPlace(m), diag.CodeValue, path, fmt.Sprintf(`"transformer" has more than %d entries`, maxTransformEntries), "")
	default:
		for i, item := range m.Value.Items {
			l.transformer(item, fmt.Sprintf("%s[%d]", path, i))
		}
	}
}

// transformer reads one transformer of DataX.
func (l *loader) transformer(n *jsontree.Node, path string) {
	t, at := &transform.Transformer{}, diag.Begin(n)
	if name := n.Get("name"); name != nil {
		t.Name, at = name.Text, diag.Whole(name)
	}
	if !slices.Contains(transform.TransformerNames, t.Name) {
		hint := "weft has " + strings.Join(transform.TransformerNames, ", ")
		if t.Name == "dx_groovy" {
			hint = `weft does not run code from a job file; replace "transformer" by a "transform" with SQL expressions`
		}
		l.fail(at, diag.CodeUnsupported, path, fmt.Sprintf("transformer %q is not supported", t.Name), hint)
		return
	}
	index, paras := n.At("parameter.columnIndex"), n.At("parameter.paras")
	if index == nil {
		l.fail(at, diag.CodeValue, path+".parameter.columnIndex", t.Name+" has no columnIndex", "it counts the reader's columns from 0")
		return
	}
	var err error
	if t.Column, err = strconv.Atoi(index.Text); err != nil || t.Column < 0 {
		l.fail(diag.Whole(index), diag.CodeValue, path+".parameter.columnIndex", "columnIndex must be a whole number from 0 on", "")
		return
	}
	if paras != nil {
		if at = diag.Whole(paras); slices.ContainsFunc(paras.Items, func(item *jsontree.Node) bool { return item.Kind == jsontree.Null || !item.Scalar() }) {
			l.fail(at, diag.CodeType, path+".parameter.paras", "paras must be a list of strings", "")
			return
		}
		for _, item := range paras.Items {
			t.Arguments = append(t.Arguments, item.Text)
		}
	}
	if err := t.Check(); err != nil {
		l.fail(at, diag.CodeValue, path+".parameter.paras", fmt.Sprintf("%s: %v", t.Name, err), "")
		return
	}
	if t.Name == "dx_digest" {
		l.warnOfDigestCase(t, paras, path+".parameter.paras")
	}
	l.spec.Transforms = append(l.spec.Transforms, job.Transform{Transformer: t, Places: &transform.Places{File: l.origin.File, Step: l.placeAt(index.Start)}})
}

// warnOfDigestCase warns of the words that DataX accepts in any case, but then takes for the other choice.
func (l *loader) warnOfDigestCase(t *transform.Transformer, paras *jsontree.Node, key string) {
	for i, word := range [][2]string{{"md5", "SHA-1"}, {"toUpperCase", "lower case"}} {
		if given := t.Arguments[i]; given != word[0] && strings.EqualFold(given, word[0]) {
			l.note(diag.Whole(paras.Items[i]), diag.CodeApproximated, plugins.Warn, key, fmt.Sprintf("%q gives %s, as in DataX", given, word[1]),
				fmt.Sprintf("only %q gives what it says", word[0]))
		}
	}
}
