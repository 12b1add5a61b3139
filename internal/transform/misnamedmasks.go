package transform

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// hidingFunctions serve only to hide a value. A plain hash may also be a key or a checksum beside its column.
var hidingFunctions = slices.Concat(repeatingMasks, []string{"hmac", "mask_hash", expr.UniqueMask})

var literalStart = lazyregexp.New(`^\s*['"\d-]`)

// FindMisnamedMask returns an added column that seems meant to hide a column of the source, which still reaches the result
// unchanged. Both names are "" if there is none. A step that renames the original shows that the user wants it.
func (p *Program) FindMisnamedMask() (mask, original string) {
	for added, l := range p.lineage {
		if l.source >= 0 {
			continue
		}
		for source, c := range p.source {
			if !p.isHidden[source] && p.seemsToMask(added, source) && !p.steps.Changes(c.Name) {
				return p.Columns[added].Name, c.Name
			}
		}
	}
	return "", ""
}

// seemsToMask takes the index of a column in the result, and of one in the source.
func (p *Program) seemsToMask(added, source int) bool {
	name, origins := p.Columns[added].Name, p.origins[added]
	if len(origins) == 0 {
		return spelling.IsTypo(name, p.source[source].Name) && slices.ContainsFunc(p.steps.ExpressionsOf(name), literalStart().MatchString)
	}
	if len(origins) > 1 || origins[0].Source != source || !origins[0].IsMasked {
		return false
	}
	return spelling.IsTypo(name, p.source[source].Name) || slices.ContainsFunc(p.steps.ExpressionsOf(name), func(text string) bool {
		e, err := expr.Parse(text)
		return err == nil && slices.ContainsFunc(hidingFunctions, e.Calls)
	})
}
