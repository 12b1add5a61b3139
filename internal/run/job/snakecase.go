package job

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/transform"
)

// AddSnakeCaseSteps lets a step follow the transforms of each table, which spells its names in snake_case. So all transforms
// take the names of the source. The loader calls it once, before AddPartSteps.
func (s *Spec) AddSnakeCaseSteps() {
	if !s.HasTables() {
		s.Transforms = append(s.Transforms, Transform{SnakeCase: true})
	}
	for i := range s.Rules {
		if rule := &s.Rules[i]; !rule.Skip {
			rule.Transforms = append(rule.Transforms, Transform{SnakeCase: true})
		}
	}
}

// HasSnakeCase reports whether the job spells the names of tables and columns in snake_case.
func (s *Spec) HasSnakeCase() bool {
	inRule := func(r Rule) bool { return transform.Steps(r.Transforms).HasSnakeCase() }
	return transform.Steps(s.Transforms).HasSnakeCase() || slices.ContainsFunc(s.Rules, inRule)
}
