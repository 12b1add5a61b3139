package sqlcatalog

// Column is what all systems say about a column. A plugin embeds it in a type with its own fields. Its reader may leave
// out Default, Collation and Comment for a caller that does not need them.
type Column struct {
	Name string
	// Type is the declared type, as the server prints it.
	Type       string
	IsNullable bool
	// HasDefault says that the server has a value for a row that lacks the column. Default is the SQL of that value.
	HasDefault bool
	Default    string
	// IsGenerated says that the server computes the column.
	IsGenerated        bool
	Collation, Comment string
	// IsHidden says that SELECT * leaves the column out.
	IsHidden bool
	// IsDenied says that the account may see the column, but not read it.
	IsDenied bool
}
