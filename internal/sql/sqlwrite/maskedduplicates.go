package sqlwrite

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
)

// RepeatedMaskAdvice explains a duplicate by a mask; "" if no unique column has one that repeats. A column counts as
// unique if one of the keys has it, or if the server's message names it.
func (m *Mapper) RepeatedMaskAdvice(keys [][]string, message string) string {
	steps, _ := m.Setup.Transform.(transform.Steps)
	for _, c := range m.Setup.Columns {
		isIt := func(name string) bool { return strings.EqualFold(name, c.Name) }
		isUnique := slices.ContainsFunc(slices.Concat(keys...), isIt) || slices.ContainsFunc(strings.FieldsFunc(message, isNotInName), isIt)
		if isUnique && steps.HasRepeatingMask(c.Name) {
			return remedy.InCause(m.Setup, "The mask gives different values of the unique column %s the same result; %s", c.Name, transform.UniqueMaskHint)
		}
	}
	return ""
}

func isNotInName(r rune) bool { return strings.ContainsRune(" .,:=()'\"`", r) }
