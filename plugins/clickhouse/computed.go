package clickhouse

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// The server computes the MATERIALIZED and ALIAS columns of a table. A copy leaves out the columns of the source with those names.

// computedType is the planned type of a column that the run leaves out.
const computedType = "(computed)"

// leftOut returns the planned column for one that the server computes. It takes each value of the source as it is.
func leftOut(from plugins.Column, to column) plugins.Column {
	from.Name, from.Nullable, from.SourceType = to.name, true, computedType
	return from
}

func isLeftOut(c plugins.Column) bool { return c.SourceType == computedType }

// checkComputed refuses the computed columns that the run cannot leave out. The job may have asked for their values, a sync
// compares all columns, and a rebuilt table may no longer compute them.
func (m *migrator) checkComputed() error {
	var refused []string
	needsAll := m.config.syncs() || m.isOld() || len(m.config.Column) > 0 || m.plan.WhyRebuilt != "" ||
		!slices.ContainsFunc(m.wanted, func(c column) bool { return !c.isComputed() })
	for i, c := range m.wanted {
		name := m.source[i].Name
		if c.isComputed() && (needsAll || m.config.part.Has(name) || m.setup.Transform != nil && m.setup.Transform.Changes(name)) {
			refused = append(refused, name)
		}
	}
	if refused == nil {
		return nil
	}
	return fault.Fatal(plugins.ReasonSchema, remedy.Hint("leave out what the server computes with %s", remedy.Drop.To(strings.Join(refused, ","))),
		"the job writes %s, which the server computes in %s", join(refused, identifier), m.subject())
}

// withoutComputed returns an attempt with only the columns that are written, and their places. These are nil if it writes all.
func withoutComputed(a plugins.Attempt) (_ plugins.Attempt, written []int) {
	if !slices.ContainsFunc(a.Target, isLeftOut) {
		return a, nil
	}
	for i, c := range a.Target {
		if !isLeftOut(c) {
			written = append(written, i)
		}
	}
	a.Columns, a.Target = pick.At(a.Columns, written), pick.At(a.Target, written)
	return a, written
}

// narrow hides all but some columns of a batch. restore shows them again, and keeps the changes of the others.
func narrow(b *plugins.Batch, places []int) (restore func()) {
	all := b.Columns
	b.Columns = pick.At(all, places)
	return func() {
		for i, at := range places {
			all[at] = b.Columns[i]
		}
		b.Columns = all
	}
}
