package job

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/transform"
)

// Pseudonyms returns the version of the results of mask_unique.
func (s *Spec) Pseudonyms() int { return transform.Steps(s.Transforms).Pseudonyms() }

// HasOpenPseudonyms reports whether the job calls mask_unique, and the user has chosen no version.
func (s *Spec) HasOpenPseudonyms() bool {
	if s.HasChosenPseudonyms || len(s.Transforms) == 0 { // the keys are in the transform of the job
		return false
	}
	calls := func(r Rule) bool { return transform.Steps(r.Transforms).CallsUniqueMask() }
	return transform.Steps(s.Transforms).CallsUniqueMask() || slices.ContainsFunc(s.Rules, calls)
}

// WithPseudonyms returns a copy of a job that HasOpenPseudonyms, with a version.
func (s *Spec) WithPseudonyms(version int) *Spec {
	other := *s
	other.Transforms = slices.Clone(s.Transforms)
	other.Transforms[0].SetPseudonyms(version)
	return &other
}
