package plugins

// List describes a column whose values are arrays.
//
// In a string column of a source, each text is an array as PostgreSQL spells it. In a json column of a target, a
// Converter makes a list of JSON from such a text. Numbers and booleans in that list are those of JSON, bytes are
// base64, and times follow ISO 8601. In a json column of a source, it only tells weft diff the type of the elements.
type List struct {
	// Element describes the innermost values.
	Element Column `json:"element"`
	// Dimensions is how deep the lists are nested. A source only declares it, so its values may differ. It is 0 in a target
	// that takes any depth.
	Dimensions int `json:"dimensions,omitempty"`
	// EmptyForNull says that the lists of a target cannot be NULL. A NULL becomes the empty list, and counts as adjusted.
	EmptyForNull bool `json:"emptyForNull,omitempty"`
	// TextForMisfit says that a target also takes a string of JSON. An array that the list cannot hold becomes its own
	// text, and counts as adjusted.
	TextForMisfit bool `json:"textForMisfit,omitempty"`
	// MayBecomeText says that weft has chosen the type of a target's column, and changes it to a text if it refuses an array.
	MayBecomeText bool `json:"mayBecomeText,omitempty"`
}

// IsArray reports whether the texts of a source's column are arrays that List describes.
func (c Column) IsArray() bool { return c.Kind == KindString && c.List != nil }

// AsText returns the column without List and IsUUID, so that each target takes its texts as texts.
func (c Column) AsText() Column {
	c.List, c.IsUUID = nil, false
	return c
}
