package checkpoint

import (
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Division ends a split after its accepted units, and adds the splits that have the rest of its rows. It is one
// record, so a successor knows both changes or none.
type Division struct {
	// Split is the one that ends, and Units the number of its units.
	Split int `json:"split"`
	Units int `json:"units"`
	// Parts have the ids after those of the plan and of all earlier parts.
	Parts []plugins.Split `json:"parts"`
}

// divide applies a Division.
func (s *State) divide(d *Division) error {
	split := s.split(d.Split)
	if d.Units != split.Units || split.Done() {
		return errors.New("a division does not follow the last unit of its split")
	}
	for _, part := range d.Parts {
		if n := len(s.Parts); part.ID <= d.Split || n > 0 && part.ID != s.Parts[n-1].ID+1 {
			return errors.New("a part does not follow the one before it")
		}
		s.Parts = append(s.Parts, part)
	}
	split.Divided = true
	s.Divisions = append(s.Divisions, d)
	return nil
}

// AllSplits returns the splits of the plan and the parts of divided ones. Element i has the id i.
func (s *State) AllSplits(plan *job.Plan) []plugins.Split {
	return append(slices.Clip(plan.Splits), s.Parts...)
}
