package schemachange

import "strings"

// WithoutKeys begins the last sentence of a hint, which names the flags that leave the foreign keys of a table out.
const WithoutKeys = "To do without the foreign keys"

// WithoutKeysAdvice returns that sentence of a hint, after a full stop; "" if the hint lacks it.
func WithoutKeysAdvice(hint string) string {
	if at := strings.Index(hint, WithoutKeys); at >= 0 {
		return ". " + hint[at:]
	}
	return ""
}
