package transform

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// hidingFunctions serve only to hide a value. A plain hash may also be a key or a checksum beside its column.
var hidingFunctions = slices.Concat(repeatingMasks, []string{"hmac", "mask_hash", expr.UniqueMask})

var (
	literalStart = lazyregexp.New(`^\s*['"\d-]`)
	// placeholder matches a constant that can only stand for a hidden value, such as '***' or 'xxx-xxxx'.
	placeholder = lazyregexp.New(`(?i)^\s*['"](.*\*\*\*.*|[x#]{3}[-x# ]*|\W?redacted\W?)['"]\s*$`)
	// maskWord matches the part of a name that calls its column a mask.
	maskWord = lazyregexp.New(`masked|redacted|obfuscated|anonymi[sz]ed`)
	// wholeValue matches an expression that changes at most the case and the outer spaces of one column.
	wholeValue = lazyregexp.New("(?i)^\\s*((lower|upper|[lr]?trim)\\s*\\(\\s*)*([\\pL\\w]+|`[^`]+`)[\\s)]*$")
)

// FindMisnamedMask returns an added column that seems meant to hide a column of the source, which still reaches the result
// unchanged. Both names are "" if there is none. A step that renames the original shows that the user wants it.
func (p *Program) FindMisnamedMask() (mask, original string) {
	return p.findBesideOriginal(p.seemsToMask)
}

// FindMisspelledConstant is FindMisnamedMask for a constant that has nearly the name of a column. It may well be a label.
func (p *Program) FindMisspelledConstant() (constant, original string) {
	return p.findBesideOriginal(func(added, source int) bool {
		name := p.Columns[added].Name
		return len(p.origins[added]) == 0 && spelling.IsTypo(name, p.source[source].Name) &&
			slices.ContainsFunc(p.steps.ExpressionsOf(name), literalStart().MatchString)
	})
}

func (p *Program) findBesideOriginal(matches func(added, source int) bool) (name, original string) {
	for added, l := range p.lineage {
		if l.source >= 0 {
			continue
		}
		for source, c := range p.source {
			if !p.isHidden[source] && matches(added, source) && !p.steps.Changes(c.Name) {
				return p.Columns[added].Name, c.Name
			}
		}
	}
	return "", ""
}

// seemsToMask takes the index of a column in the result, and of one in the source.
func (p *Program) seemsToMask(added, source int) bool {
	if p.masksInCall(added, source) {
		return true
	}
	name, origins := p.Columns[added].Name, p.origins[added]
	if len(origins) > 1 || len(origins) == 1 && origins[0].Source != source {
		return false
	}
	original := p.source[source].Name
	isTypo := spelling.IsTypo(name, original)
	folded := spelling.Fold(name)
	isCalledMask := maskWord().MatchString(folded) && maskWord().ReplaceAllString(folded, "") == spelling.Fold(original)
	switch {
	case len(origins) == 0:
		return (isTypo || isCalledMask) && slices.ContainsFunc(p.steps.ExpressionsOf(name), placeholder().MatchString)
	case origins[0].IsMasked:
		return isTypo || isCalledMask || p.callsHidingFunction(added)
	}
	return isCalledMask && p.Columns[added].Kind == plugins.KindString // a flag may say whether the source has masked the value
}

// masksInCall reports whether an added column passes a column of the source to a hiding function, whatever else it reads.
// A hash of several columns does not count, because it may be the signature of the row.
func (p *Program) masksInCall(added, source int) bool {
	isSource := sameName(p.source[source].Name)
	hasSource := func(columns []string) bool { return slices.ContainsFunc(columns, isSource) }
	hasOnlySource := func(columns []string) bool { return len(columns) == 1 && hasSource(columns) }
	if !slices.ContainsFunc(p.origins[added], func(o Origin) bool { return o.Source == source }) {
		return false
	}
	return slices.ContainsFunc(p.steps.ExpressionsOf(p.Columns[added].Name), func(text string) bool {
		e, err := expr.Parse(text)
		if err != nil {
			return false
		}
		return slices.ContainsFunc(e.ColumnsInCalls(repeatingMasks), hasSource) || slices.ContainsFunc(e.ColumnsInCalls(hidingFunctions), hasOnlySource)
	})
}

// RenamedMask is a column of the source that the job leaves out, and whose mask it adds under another name.
type RenamedMask struct{ Original, Mask string }

// RenamedMasks returns them in the order of the source. A nil Program has none.
func (p *Program) RenamedMasks() (found []RenamedMask) {
	if p == nil {
		return nil
	}
	for source, c := range p.source {
		isKept := slices.ContainsFunc(p.lineage, func(l lineage) bool { return l.source == source })
		for added := 0; added < len(p.lineage) && !isKept; added++ {
			if p.lineage[added].source < 0 && p.masksInCall(added, source) {
				found = append(found, RenamedMask{Original: c.Name, Mask: p.Columns[added].Name})
				break
			}
		}
	}
	return found
}

func (p *Program) callsHidingFunction(column int) bool {
	return slices.ContainsFunc(p.steps.ExpressionsOf(p.Columns[column].Name), func(text string) bool {
		e, err := expr.Parse(text)
		return err == nil && slices.ContainsFunc(hidingFunctions, e.Calls)
	})
}

// FindClearCopy returns a column of the result that has the whole clear values of a masked column. Both names are "" if
// there is none. A step that renames the masked column shows that the user wants both.
func (p *Program) FindClearCopy() (copied, masked string) {
	for i := range p.origins {
		source := p.wholeValueOf(i)
		if source < 0 {
			continue
		}
		mask := slices.IndexFunc(p.lineage, func(l lineage) bool { return l.source == source })
		isMasked := mask >= 0 && p.callsHidingFunction(mask) || p.masked[source] != "" && p.isHidden[source] // also by a hash, or under another name
		if isMasked && !p.steps.Renames(p.source[source].Name) {
			return p.Columns[i].Name, p.source[source].Name
		}
	}
	return "", ""
}

// wholeValueOf returns the column of the source whose clear values an expression puts into a column of the result; -1 if
// there is none.
func (p *Program) wholeValueOf(column int) (source int) {
	changesValue := func(text string) bool { return !wholeValue().MatchString(text) }
	origins := p.origins[column]
	if len(origins) != 1 || !origins[0].IsComputed || slices.ContainsFunc(p.steps.ExpressionsOf(p.Columns[column].Name), changesValue) {
		return -1
	}
	return origins[0].Source
}
