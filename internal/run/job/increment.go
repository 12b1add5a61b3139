package job

import (
	"strconv"

	"github.com/weft-hadoop/weft/plugins"
)

// Range is what a back-fill reads: the values of increColumn above From, up to and including Until.
// Both are written like startLocation. Without From it begins where the first run of the job begins.
// Without Until it ends at the position.
type Range struct {
	// From and Until bound the values that a back-fill reads. From is exclusive, and Until inclusive.
	From  string `json:"from,omitempty"`
	Until string `json:"until,omitempty"`
}

// Removal asks the job's writer what it removes. It does no I/O.
func (s *Spec) Removal(registry *plugins.Registry) (plugins.Removal, error) {
	writer, err := s.NewWriter(registry, "check", nil, nil)
	if err != nil || writer == nil {
		return plugins.Removal{}, err
	}
	defer func() { _ = writer.Close() }() // it has opened nothing
	return plugins.RemovalOf(writer), nil
}

// Range returns what an incremental run reads; nil for other runs.
func (p *Plan) Range() *ReadRange {
	if p == nil || p.Increment == nil {
		return nil
	}
	n := p.Increment
	r := &ReadRange{Column: p.Stream.Source.Column, From: n.From, Until: n.Until, Kind: n.Kind, Position: p.Stream.ID, KeepsPosition: n.KeepsPosition}
	r.RowsLookedBack = n.RowsLookedBack
	if r.From == "" && n.Source.Start != nil {
		r.From, r.Inclusive = *n.Source.Start, n.Source.Inclusive && *n.Source.Start != ""
	}
	if p.HidesPosition {
		r.From, r.Until, r.IsHidden = "", "", true
	}
	return r
}

// String describes the range and its position for people.
func (r *ReadRange) String() string {
	text := r.Rows() + "; position " + r.Position
	if r.KeepsPosition {
		text += " stays"
	}
	if r.RowsLookedBack > 0 {
		text += "; rows of the look-back: " + strconv.FormatInt(r.RowsLookedBack, 10)
	}
	return text
}

// Rows says which rows the range has.
func (r *ReadRange) Rows() string {
	text := r.Column + " up to " + r.Until
	switch {
	case r.IsHidden:
		text = "a range of the hidden column " + r.Column
	case r.Inclusive && r.Until != "":
		text = r.Column + " from " + r.From + " up to " + r.Until
	case r.Until == "" || r.Until == r.From:
		text = "no " + r.Column + " is new"
		if r.From != "" {
			text += " after " + r.From
		}
	case r.From != "":
		text = r.Column + " after " + r.From + " up to " + r.Until
	}
	switch r.Kind {
	case WindowAgain:
		text += ", again, because the target loses these rows"
	case BackFill:
		text += ", as a back-fill"
	}
	return text
}
