package sqldb

import (
	"strconv"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// ValueCheck tests whether the server would refuse or silently change the converted value i. It returns
// "" for a good value. It is not called for NULL.
type ValueCheck func(v *plugins.Vector, i int) (plugins.RowCode, string)

// QuoteValue quotes a value for a message.
func QuoteValue(v *plugins.Vector, i int) string {
	value := special.AppendText(nil, v, i, 6)
	if len(value) > 60 {
		cut := 60
		for cut > 0 && !utf8.RuneStart(value[cut]) {
			cut--
		}
		return strconv.Quote(string(value[:cut])) + "..."
	}
	return strconv.Quote(string(value))
}

// JSONLimits name the JSON that a column takes, but that the functions of its server cannot read. One such value would
// make each query of a field fail for the whole table. Jobs of FlinkX and DataX write it all the same, and so does a
// job whose source is the same system.
type JSONLimits struct {
	// NeedsCharacters says that they fail at \u0000, and at half of a surrogate pair. Both become U+FFFD.
	NeedsCharacters bool
	// MaxDepth is the most levels of arrays and objects; 0 for any. A deeper value makes its row dirty.
	MaxDepth int
}
