package tables

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// A tool for online schema changes fills a copy of a table, and then swaps the two. The copy, the old table and the
// tool's own logs are shadow tables. They have the rows of the original, but the rule of that table does not match them.

// toolName matches the names that only such a tool gives. A group has the name of the original, if the name tells it.
var toolName = lazyregexp.New(`^(?:` + strings.Join([]string{
	`_(.+?)_(?:gh[ock]|(?:\d{14}|rev)_del)`,          // gh-ost
	`_(.+)_(?:chkpnt|old_\d{8}_\d{6})`,               // Spirit
	`lhm(?:n|a(?:_\d+){6,7})_(.+)`,                   // Large Hadron Migrator
	`__osc_(?:new|old|chg|tmp)_(.+)`,                 // OnlineSchemaChange
	`__(?:oak|arc)_(.+)`,                             // oak-online-alter-table
	`pgosc_(?:[as]t_(.+)_[0-9a-f]{6}|op_table_(.+))`, // pg-osc
	`_vt_[a-zA-Z]+_[0-9a-f]{32}_\d{14}_?`,            // Vitess
	`_[0-9a-f_]{36}_\d{14}_vrepl`,                    // older Vitess
}, "|") + `)$`)

// repackName matches the tables of pg_repack, with their schema.
var repackName = lazyregexp.New(`^repack\.(?:table|log)_\d+$`)

// plainName matches names of pt-online-schema-change, Spirit and gh-ost that a person may also choose.
var plainName = lazyregexp.New(`^_(.+)_(?:new|old|del)$`)

// A name of maxNameLength characters may have been cut to fit MySQL. It then has at least keptLength of the original's.
const maxNameLength, keptLength = 64, 40

// shadowName is what the name of a shadow table tells.
type shadowName struct {
	// stem is the name of the original; "" if it may be any table.
	stem string
	// isCertain says that a tool has given the name.
	isCertain, isCut bool
}

func parseShadowName(t plugins.Table) (n shadowName, ok bool) {
	n.isCut = strings.HasPrefix(t.Name, "_") && utf8.RuneCountInString(t.Name) == maxNameLength
	ofTool, plain := toolName().FindStringSubmatch(t.Name), plainName().FindStringSubmatch(t.Name)
	switch {
	case repackName().MatchString(nameOf(t, true)):
		n.isCertain = true
	case ofTool != nil:
		n.stem, n.isCertain = cmp.Or(ofTool[1:]...), true
	case plain != nil:
		n.stem = plain[1]
	case n.isCut:
		n.stem = t.Name
	default:
		return n, false
	}
	return n, true
}

// fits reports whether the original may have this name. A tool adds underscores until it finds a name that is free.
func (n shadowName) fits(original string) bool {
	stem, original := strings.TrimLeft(n.stem, "_"), strings.TrimLeft(original, "_")
	return strings.EqualFold(stem, original) || n.isCut && len(stem) >= keptLength && strings.HasPrefix(original, stem[:keptLength])
}

// shadowSearch has the tables that each rule of a job has taken.
type shadowSearch struct {
	Options
	taken [][]plugins.Table
	// isHistory leaves out the shadows of all tables, because each would be a gap when it vanishes.
	isHistory bool
}

// selected returns the tables of a rule, without the shadows of tables that the job does not copy as they are.
func (s shadowSearch) selected(ctx context.Context, rule int) (tables []plugins.Table, _ error) {
	for _, t := range s.taken[rule] {
		isShadow, err := s.isShadow(ctx, rule, t)
		if err != nil {
			return nil, err
		}
		if !isShadow {
			tables = append(tables, t)
		} else if s.Log != nil {
			s.Log.Warn(fmt.Sprintf("table %s is left out: it looks like the shadow table of an online schema change, "+
				"and may vanish, or have values that the job hides or leaves out", nameOf(t, true)), "subject", "tables",
				"hint", remedy.Hint("if it is a table of your own, add its name to %s, as in %s", remedy.Table, remedy.Table.To("*,"+t.Name)))
		}
	}
	return tables, nil
}

func (s shadowSearch) isShadow(ctx context.Context, rule int, t plugins.Table) (bool, error) {
	name, ok := parseShadowName(t)
	if !ok || slices.ContainsFunc(s.Spec.Rules[rule].Match, func(entry string) bool { return strings.EqualFold(entry, t.Name) }) {
		return false, nil
	}
	for i, other := range s.Spec.Rules {
		steps := transform.Steps(slices.Concat(s.Spec.Transforms, other.Transforms))
		isLimited := s.isHistory || other.Skip || other.As != "" && i == rule || steps.Filter() != "" ||
			other.Reader["/column"] != nil || other.Reader["/where"] != nil
		if !isLimited && len(steps) == 0 {
			continue
		}
		for _, original := range s.taken[i] {
			if original == t || name.stem != "" && (original.Schema != t.Schema || !name.fits(original.Name)) {
				continue
			}
			columns, err := catalogues.Columns(ctx, catalogues.Options(s.Options), rule, t)
			if err != nil || columns == nil {
				return false, err
			}
			if name.isCertain || len(columns) == 0 { // without columns, the swap has just happened
				return true, nil
			}
			originals, err := catalogues.Columns(ctx, catalogues.Options(s.Options), rule, original)
			if err != nil {
				return false, err
			}
			if mayShow(columns, originals, steps, isLimited) {
				return true, nil
			}
		}
	}
	return false, nil
}

// mayShow reports whether a table with these columns may show what the job keeps back of the original. isLimited says
// that the job does so whatever columns the steps hide.
func mayShow(columns, originals map[string]bool, steps transform.Steps, isLimited bool) bool {
	others := map[string]bool{}
	for name := range originals {
		switch {
		case !steps.Hides(name):
			others[name] = true
		case columns[name]:
			return true
		default: // the change may rename it
			isLimited = true
		}
	}
	return len(originals) == 0 || isLimited && catalogues.HasMost(columns, others)
}
