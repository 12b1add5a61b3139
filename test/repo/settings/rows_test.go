package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

const settingHeader = "setting | level | type | default | meaning"

// inOrderOfLevels sorts settings by the level of their outermost key, so that an object stays together with its keys.
func inOrderOfLevels(settings []plugins.Setting) []plugins.Setting {
	levels := []plugins.Level{plugins.LevelRequired, plugins.LevelCommon, plugins.LevelAdvanced, plugins.LevelOld}
	rank := map[string]int{}
	for _, o := range settings {
		rank[o.Key] = slices.Index(levels, o.Level)
	}
	return slices.SortedStableFunc(slices.Values(settings), func(a, b plugins.Setting) int {
		return cmp.Compare(rank[outerKey(a)], rank[outerKey(b)])
	})
}

// outerKey returns "column" for the setting "column[].name".
func outerKey(o plugins.Setting) string {
	key, _, _ := strings.Cut(o.Key, ".")
	return strings.TrimSuffix(key, "[]")
}

func tableOfSettings(settings []plugins.Setting) string {
	var rows []string
	for _, o := range inOrderOfLevels(settings) {
		if !o.Ignored {
			rows = append(rows, reference.Row(cellsOf(o)))
		}
	}
	return reference.Table(settingHeader, rows...)
}

// ignoredKeysText names the keys that have no effect. It is empty if there is none.
func ignoredKeysText(where string, settings []plugins.Setting) string {
	var keys []string
	for _, o := range settings {
		if o.Ignored {
			keys = append(append(keys, o.Key), o.Aliases...)
		}
	}
	if keys == nil {
		return ""
	}
	return "These keys of old jobs have no effect in " + where + ": " + reference.Code(keys...) + "."
}

// cellsOf returns the cells of settingHeader. Two plugins share a setting if this text is equal.
func cellsOf(o plugins.Setting) string {
	key := reference.Code(o.Key)
	if o.Aliases != nil {
		key += " (" + reference.Code(o.Aliases...) + ")"
	}
	return strings.Join([]string{key, levelOf(o), typeOf(o), defaultOf(o), reference.Escape(o.Doc)}, " | ")
}

func levelOf(o plugins.Setting) string {
	switch {
	case o.Unless != nil:
		return "**required** without " + strings.ReplaceAll(reference.Code(o.Unless...), ",", " or")
	case o.Level == plugins.LevelRequired:
		return "**required**"
	case o.Level == plugins.LevelOld:
		return "old jobs"
	}
	return string(o.Level)
}

func typeOf(o plugins.Setting) string {
	switch {
	case o.Values != nil:
		return reference.Code(o.Values...)
	case o.Min != nil && o.Max != nil:
		return fmt.Sprintf("%s, %d to %d", o.Type, *o.Min, *o.Max)
	case o.Min != nil:
		return fmt.Sprintf("%s, at least %d", o.Type, *o.Min)
	case o.Max != nil:
		return fmt.Sprintf("%s, at most %d", o.Type, *o.Max)
	}
	return o.Type
}

func defaultOf(o plugins.Setting) string {
	switch {
	case o.Default != "":
		return reference.Code(o.Default)
	case o.Type == "boolean":
		return "`false`"
	}
	return ""
}
