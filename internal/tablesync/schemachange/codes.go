package schemachange

import "slices"

// The first file of a job may have only postal codes such as 10115, so that weft creates a column of integers. That column
// becomes a text when 01067 or A-1 arrives. Its old values keep their digits.

// NeedsTextForCodes reports whether a wanted column has codes, while the table has the integer that weft has guessed.
func (r Request) NeedsTextForCodes(want Column) bool {
	if want.Source == nil || !want.Source.HasCodes || want.Choice.Type != "" || r.WasDeclared || r.Policy == Ignore {
		return false
	}
	made, have := r.Made.Column(want.Name), r.Have.Column(want.Name)
	isWhole := func(c *Column) bool {
		values := r.Parse(c.Type)
		return isExact(values) && values.Scale == 0
	}
	// The design may have the text already, while the integer was left in the table.
	return made != nil && have != nil && isWhole(have) && (isWhole(made) || made.Left != "")
}

// HasNewCodes reports whether some column needs a text for its codes. That is a reason to rebuild the table.
func (r Request) HasNewCodes() bool {
	return r.Want != nil && slices.ContainsFunc(r.Want.Columns, r.NeedsTextForCodes)
}
