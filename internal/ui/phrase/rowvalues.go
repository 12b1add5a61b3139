package phrase

import "github.com/weft-hadoop/weft/internal/support/lazyregexp"

var (
	// valuesBeforeName is how MySQL shows values. The name of the key or the column follows.
	valuesBeforeName = lazyregexp.New(`(?s)(Duplicate entry |[Ii]ncorrect \w+ value: )'.*'( for (?:key|column) )`)
	// valuesAtEnd is how the other servers, and the refusal of a batch, begin to show values.
	valuesAtEnd = lazyregexp.New(`(?s)(Failing row contains |Key \([^=]*\)=|duplicate key value is |Truncated value: |Truncated incorrect \w+ value: |` +
		`invalid input (?:syntax|value) for [^:]*: |dup key: |Preview of field's value: |rows refused, the first, row \d+ of the batch, column "[^"]*": \w+: ).*`)
)

// WithoutRowValues removes the values of rows that servers quote in their messages. Unlike WithoutValues it keeps names,
// and the keys that weft shows.
func WithoutRowValues(text string) string {
	text = valuesBeforeName().ReplaceAllString(text, "${1}"+Omitted+"${2}")
	return valuesAtEnd().ReplaceAllString(text, "${1}"+Omitted)
}
