package schemachange

import (
	"errors"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

// ErrNeedsRows asks for a second plan, in which the run reads the rows of the table and builds it anew.
var ErrNeedsRows = errors.New("a column needs another type, so the rows of the target must be converted")

// mayConvert reports whether such a plan could give the columns other types. The old rows may lack another key.
func (p *planner) mayConvert() bool {
	isRekeyed := slices.ContainsFunc(p.plan.Steps, func(s Step) bool { return s.Kind == Rekey })
	return p.CanConvert && !p.HasAllRows && p.CanRebuild && p.IsDeclared && p.Made != nil && p.Policy != Fail && p.Policy != Ignore && !isRekeyed
}

// CanRefill reports whether the source alone could fill the table again.
func CanRefill(m plugins.Migration) bool { return m.HasAllRows && !m.CanConvert }

// DropHint is a way out of a change that a table refuses. Only the user knows whether the table has rows of other
// days or jobs, which the source cannot send again.
func DropHint(m plugins.Migration) string {
	if CanRefill(m) {
		return "drop the table if you need none of its old rows, and the next run creates it again"
	}
	return newTableHint
}

// newTableHint keeps the rows that a run does not replace, such as earlier partitions.
const newTableHint = "copy its rows into a new table, and go on with that"
