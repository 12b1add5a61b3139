package plugins

// Comparer is a Transform that tells what its filter demands of the reader's columns. A reader may leave out the rows that
// cannot pass. The filter still sees all others.
type Comparer interface {
	// Comparisons returns some conditions that hold in each row which passes.
	Comparisons() []Comparison
}

// Comparison says that the value of a column is not NULL, and has a relation to constants.
type Comparison struct {
	Column   string
	Operator Operator
	// Values has one constant, unless the operator is OneOf.
	Values []Constant
}

// Operator is that of a Comparison. A strict one is reported as if it included its end.
type Operator int

// The operators.
const (
	OneOf Operator = iota
	AtLeast
	AtMost
)

// Constant is a number or a text, as the filter spells it.
type Constant struct {
	Text     string
	IsNumber bool
}
