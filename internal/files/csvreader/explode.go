package csvreader

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// With explode, each element of a nested list is a row, with the keys of its parent. Package textfile puts the element in
// place of the list. Its keys are then flattened, so id and items_id are different columns.

// findParents is findRowsPath, unless the first file is one object that has the exploded list.
func (s *sampler) findParents(ctx context.Context, c *Config) error {
	if c.Explode == "" || c.Has("rowsPath") || c.SkipLines > 0 || len(s.sample) == 0 {
		return s.findRowsPath(ctx, c)
	}
	unexploded := *c
	unexploded.Explode = ""
	var whole *outline
	err := s.withText(ctx, &unexploded, s.sample[0], func(text *textfile.Text) (_ bool, err error) {
		whole, err = readOutline(ctx, text)
		return false, err
	})
	switch {
	case whole == nil:
		return err
	case !textfile.HasPath(whole.text, c.Explode):
		return s.findRowsPath(ctx, &unexploded)
	case whole.hasLines:
		s.found.RowsPath = textfile.WholeObject
	}
	return nil
}

// leadsToElements reports whether a path of keys is that of the exploded list, or its beginning.
func (o *objects) leadsToElements(path []byte) bool {
	if o.exploded == "" || len(path) > len(o.exploded) {
		return false
	}
	return strings.HasPrefix(o.exploded+".", dotted(string(path))+".")
}

// parentsOf returns the keys that are no columns if all their values are null. The exploded list is one of them, also in
// a night in which it has no elements.
func (c *Config) parentsOf(keys []string) map[string]bool {
	if !c.Flatten && c.Explode == "" {
		return nil
	}
	parents, o := parentKeys(keys), objects{exploded: c.Explode}
	for _, key := range keys {
		parents[key] = parents[key] || len(keys) > 1 && o.leadsToElements([]byte(key))
	}
	return parents
}

// warnOfMissingList is for a sample without the exploded list. That may be a quiet night, or a typing error.
func (t *typeSample) warnOfMissingList() {
	list := t.config.Explode
	isInList := func(key string) bool { return strings.HasPrefix(dotted(key)+".", list+".") }
	if list == "" || len(t.found.Fields) == 0 || slices.ContainsFunc(t.found.Fields, isInList) {
		return
	}
	hint := spelling.DidYouMean(list, t.found.Fields)
	if hint == "" {
		hint = "give the keys that lead to the list, with dots between them"
	}
	t.warn("explode", remedy.Hint("%s", hint), "the first objects have no list at %.200q, so each of them is one row", list)
}
