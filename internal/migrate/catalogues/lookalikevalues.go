package catalogues

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/internal/transform/hiddenvalues"
	"github.com/weft-hadoop/weft/plugins"
)

// valueCheck asks an SQL database whether the columns of a new table share more than their names with hidden ones. Files
// and topics are not asked, because the next one has other rows of the same kind.
type valueCheck struct {
	*lookalikeSearch
	table job.Table
	// canWait says that the next run looks at the table again before it reads any row.
	canWait bool
	// hasEmptyColumn says that a column has passed only because it has no value yet.
	hasEmptyColumn bool
	// evidence says what the values show; "" if they show nothing.
	evidence string
	// err is an error that a retry may end. After any other error a column stays suspect.
	err error
}

func (g newTableGuard) newValueCheck(t job.Table) *valueCheck {
	c := &valueCheck{lookalikeSearch: g.lookalikeSearch, table: t}
	if one, err := g.Spec.ForTable(t); err == nil && g.hasState && !one.ReadsHistory(g.Registry) {
		settings, err := tablesync.SettingsOf(one, g.Registry)
		c.canWait = err == nil && !settings.HasLog()
	}
	return c
}

// isSuspect reports whether a column of the table may show what a rule hides under that name.
func (c *valueCheck) isSuspect(ctx context.Context, r *hidingRule, name string) bool {
	if !c.Spec.ReaderTraits(c.Registry).IsSQLDatabase {
		return true
	}
	suspect, err := c.compare(ctx, r, name)
	if err != nil && plugins.ClassOf(err) == plugins.Transient {
		c.err = err
	}
	return suspect || err != nil
}

func (c *valueCheck) compare(ctx context.Context, r *hidingRule, name string) (isSuspect bool, _ error) {
	columns, err := c.describeTable(ctx, c.table)
	shown, exists := columnNamed(columns, name)
	if !exists {
		return true, err
	}
	var holders []holder
	for _, t := range r.tables {
		originals, err := c.describeTable(ctx, t)
		if err != nil {
			return true, err
		}
		if hidden, exists := columnNamed(originals, name); exists {
			if isTwin(columns, originals, name) {
				return true, nil
			}
			holders = append(holders, holder{t, []plugins.Column{hidden}})
		}
	}
	if holders == nil {
		return true, nil
	}
	if shown.Kind == plugins.KindBool { // a flag such as "sends mail"
		return slices.ContainsFunc(holders, func(h holder) bool { return h.columns[0].Kind == plugins.KindBool }), nil
	}
	return c.compareValues(ctx, holder{c.table, []plugins.Column{shown}}, holders)
}

// suspectRows limits what is read of a column that its name accuses.
const suspectRows = 1_000_000

// compareValues takes holders with one column each.
func (c *valueCheck) compareValues(ctx context.Context, shown holder, hidden []holder) (isSuspect bool, _ error) {
	index, _, err := c.indexValues(ctx, hidden)
	if err != nil {
		return true, err
	}
	comparisons, err := c.compareWith(ctx, index, shown, suspectRows)
	if err != nil {
		return true, err
	}
	if !comparisons[0].HasShownValues() {
		c.hasEmptyColumn = true
		return !c.canWait, nil
	}
	column := shown.columns[0]
	isNoText := func(h holder) bool { return h.columns[0].Kind != plugins.KindString }
	if isNoText(shown) && slices.ContainsFunc(hidden, isNoText) { // other salaries are as secret
		return true, nil
	}
	switch comparisons[0].Verdict() {
	case hiddenvalues.Copied:
		c.evidence = column.Name + " has some of the hidden values"
	case hiddenvalues.SameForm:
		c.evidence = column.Name + " has values of the same form"
	case hiddenvalues.Unrelated:
		return false, nil
	}
	return true, nil
}

func columnNamed(columns []plugins.Column, name string) (_ plugins.Column, exists bool) {
	at := slices.IndexFunc(columns, func(c plugins.Column) bool { return strings.EqualFold(c.Name, name) })
	if at < 0 {
		return plugins.Column{}, false
	}
	return columns[at], true
}

// isTwin reports whether a table may hold other rows of the same kind as the original, like a shard or an archive. Nearly
// all tables have an id and times, so integers and times count only if the table has all columns of the original.
func isTwin(columns, originals []plugins.Column, hidden string) bool {
	names, telling, hasAll := map[string]bool{}, map[string]bool{}, true
	for _, c := range originals {
		_, exists := columnNamed(columns, c.Name)
		names[c.Name], hasAll = exists, hasAll && exists
		isUsual := slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindUint64, plugins.KindDatetime, plugins.KindTimestamp}, c.Kind)
		if !isUsual && !strings.EqualFold(c.Name, hidden) {
			telling[c.Name] = true
		}
	}
	return hasAll || len(telling) > 0 && HasMost(names, telling)
}
