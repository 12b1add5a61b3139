package plugins

// Layout says where the columns of a reader take their values. A field that does not apply is zero.
type Layout struct {
	// Paths has the place of each column in a record. The first element names a whole part of the record, and the
	// others lead into it: {"value"} contains {"value", "address", "city"}. A column without a path shares no value.
	Paths [][]string
	// Generated has the SQL expression of each column that the source computes from other columns, by its name.
	Generated map[string]string
	// Query is the SELECT that gives the columns. PicksByName is false if they are all of its result, in that order.
	Query       string
	PicksByName bool
}
