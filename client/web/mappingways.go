package web

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/outline"
	"github.com/weft-hadoop/weft/internal/plan/tables"
)

// way is how the runs of a job keep one table current.
type way struct {
	// Kind names its texts: compare, replace, changed, added or log in a sync, and otherwise all or grown.
	Kind string
	// Value stands for it in the job.
	Value string
}

// runName returns the name that a selected table has in a run.
func (m *mapping) runName(t tables.Assigned) string {
	return cmp.Or(m.outline.Rules()[t.Rule].As, t.Label)
}

// waysOf returns the way of a selected table, and all that the user can choose from.
func (m *mapping) waysOf(ability draft.SyncAbility, t tables.Assigned, key outline.TableKey) (current way, all []way) {
	value := jobedit.Growth(m.text, t.Rule)
	switch {
	case !ability.IsSync:
		all = []way{{"all", ""}}
	case !ability.CanCompare && !ability.HasWays:
		return way{Kind: "replace"}, nil
	case len(key.Columns) == 0 && ability.ReplacesKeyless:
		return keylessWay(ability), nil
	case !ability.HasWays:
		return way{Kind: "compare"}, nil
	default:
		all = []way{{"compare", jobedit.WayCompare}}
		if !ability.CanCompare {
			all[0].Kind = "replace"
		}
		value = jobedit.Way(m.text, []string{m.runName(t), t.Name, t.Schema + "." + t.Name}, key.Growing)
	}
	by := func(value string) way {
		switch {
		case !ability.IsSync:
			return way{"grown", value}
		case value == jobedit.WayLog:
			return way{"log", value}
		case slices.Contains(key.Columns, value):
			return way{"added", value}
		}
		return way{"changed", value}
	}
	if ability.IsSync && key.HasLog {
		all = append(all, by(jobedit.WayLog))
	}
	for _, column := range key.Growing { // amounts and foreign keys do not grow
		if m.outline.CanGrow && !(ability.IsSync && ability.TakesOnlyLog) && (slices.Contains(key.Times, column) || slices.Equal(key.Columns, []string{column})) {
			all = append(all, by(column))
		}
	}
	if value == all[0].Value {
		return all[0], all
	}
	if !slices.Contains(all, by(value)) {
		all = append(all, by(value))
	}
	return by(value), all
}

// keylessWay returns the way of a table without a key.
func keylessWay(ability draft.SyncAbility) way {
	if ability.ComparesKeyless {
		return way{Kind: "compare"}
	}
	return way{Kind: "replace"}
}

// fileChoice is the setting that says how one file is read: its sheet, or its encoding.
type fileChoice struct {
	Key, Value string
	Options    []string
}

// fileChoiceOf returns nil for a table without such a setting.
func (m *mapping) fileChoiceOf(t tables.Assigned, key outline.TableKey) *fileChoice {
	choice := &fileChoice{Key: "sheet", Options: slices.Clone(key.Sheets)}
	if slices.Contains([]string{".csv", ".tsv", ".txt", ".gz", ".bz2", ".zst", ".zip"}, strings.ToLower(path.Ext(t.Data))) {
		choice = &fileChoice{Key: "encoding", Options: []string{"UTF-8", "UTF-16", "GB18030", "Big5", "Shift_JIS", "EUC-KR", "Windows-1250", "Windows-1251", "Windows-1252"}}
	}
	if len(choice.Options) == 0 {
		return nil
	}
	if choice.Value = jobedit.ReaderSetting(m.text, t.Rule, choice.Key); choice.Value != "" && !slices.Contains(choice.Options, choice.Value) {
		choice.Options = append(choice.Options, choice.Value)
	}
	return choice
}
