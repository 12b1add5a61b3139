package transform

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// The versions of the results of mask_unique. Targets store the results, so those of a version never change.
const (
	FirstPseudonyms  = expr.FirstPseudonyms
	NewestPseudonyms = expr.NewestPseudonyms
)

// Pseudonyms returns the version of the results of mask_unique.
func (list Steps) Pseudonyms() int {
	version := FirstPseudonyms
	for _, s := range list {
		version = max(version, s.Pseudonyms)
	}
	return version
}

// SetPseudonyms gives the step of a job its version. The first one is not stored, so the digests of old jobs stay.
func (s *Step) SetPseudonyms(version int) {
	s.Pseudonyms = version
	if version == FirstPseudonyms {
		s.Pseudonyms = 0
	}
}

// CallsUniqueMask reports whether a column has mask_unique in its expression.
func (list Steps) CallsUniqueMask() bool {
	calls := func(c Computed) bool {
		e, err := expr.Parse(c.Expression)
		return err == nil && e.Calls(expr.UniqueMask)
	}
	return slices.ContainsFunc(list, func(s Step) bool { return slices.ContainsFunc(s.Columns, calls) })
}

// Pseudonyms returns the version on which the result depends; 0 if there is none. Integers and bytes are alike in all versions.
func (p *Program) Pseudonyms() int {
	if !p.masksTexts {
		return 0
	}
	return p.env.Pseudonyms
}

// notePseudonyms takes the expression of a column.
func (c *compiler) notePseudonyms(e *expr.Expr, program *expr.Program) {
	isText := func(input int) bool { return c.Columns[input].Kind == plugins.KindString }
	hasTexts := program.Result().Kind == plugins.KindString || slices.ContainsFunc(program.Inputs(), isText)
	c.masksTexts = c.masksTexts || hasTexts && e.Calls(expr.UniqueMask)
}
