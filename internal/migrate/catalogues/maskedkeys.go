package catalogues

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// checkMaskedKeys refuses a foreign key with a unique mask if the column to which it refers lacks that mask. Its values
// would refer to other rows.
func (s *leakSearch) checkMaskedKeys(parent *member) error {
	for _, k := range s.ways.referrers[keyOf(parent.Schema, parent.Name)] {
		child := s.byName[keyOf(k.Schema, k.Table)]
		if child == nil {
			continue
		}
		key, parentKey := child.steps.UniqueMaskKey(k.Name), parent.steps.UniqueMaskKey(k.Detail)
		if key != "" && key != parentKey && (parentKey != "" || parent.shows(k.Detail)) {
			referred := parent.Name + "." + k.Detail
			return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "transform",
				Err: fmt.Errorf("%s.%s refers to %s, but the job masks them differently, so rows would refer to other rows", child.Name, k.Name, referred)}).
				WithAdvice(remedy.Hint("mask both with the same key: add %s", remedy.Mask.To(k.Detail).For(parent.Name)))
		}
	}
	return nil
}

// maskReferrersHint names the flag that masks all columns which refer to one with a unique mask.
func (s *leakSearch) maskReferrersHint(parent *member, column string) plugins.Advice {
	var masks []plugins.Advice
	for _, k := range s.ways.referrers[keyOf(parent.Schema, parent.Name)] {
		if child := s.byName[keyOf(k.Schema, k.Table)]; strings.EqualFold(k.Detail, column) && child.shows(k.Name) {
			masks = append(masks, remedy.Hint("%s", remedy.Mask.To(k.Name).For(child.Name)))
		}
	}
	return remedy.Hint("mask the columns that refer to it with the same key: add %s", remedy.Join(" ", masks...))
}

// isLostByMask reports whether a key or a sequence of the source has a column whose mask repeats values.
func (p *tablePair) isLostByMask(objects []inventory.Object, name string) bool {
	steps := transform.Steps(p.Spec.Transforms)
	return slices.ContainsFunc(objects, func(o inventory.Object) bool {
		switch {
		case o.Name != name:
			return false
		case o.Kind == inventory.Sequences:
			return steps.HasRepeatingMask(o.Name)
		}
		return o.Kind == inventory.Keys && steps.HasRepeatingMask(o.Detail)
	})
}
