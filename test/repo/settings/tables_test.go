package settings

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/lint"
)

// marked finds a generated table. "a b without c d" selects the settings that a and b have in common,
// except those of c and those of d. A name is a side (mysql.reader), or both sides of a plugin (mysql).
// "databases" stands for the four plugins of database servers.
// A final "like e at LINK" only names the optional settings that e has too, and links to its table.
var marked = regexp.MustCompile(`(?s)(<!-- make generate: settings of (.*?) -->\n).*?(<!-- end of settings -->)`)

func TestTablesAreCurrent(t *testing.T) {
	pages, err := lint.GlobPlugins(root, "README.md")
	if err != nil {
		t.Fatal(err)
	}
	site := slices.DeleteFunc(jobfile.SiteSettings(), func(o plugins.Setting) bool { // the table of job.setting has these
		section, _, _ := strings.Cut(o.Key, ".")
		return slices.Contains([]string{"job", "yarn", "am", "timeout", "dirty"}, section)
	})
	all, shown := append(sides(), side{which: "site", settings: site}), map[string]bool{}
	for _, page := range append(pages, root+"/docs/reference/settings.md") {
		old, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		text := marked.ReplaceAllStringFunc(string(old), func(block string) string {
			m := marked.FindStringSubmatch(block)
			selection, like, _ := strings.Cut(m[2], " like ")
			of, without, _ := strings.Cut(selection, " without ")
			groups := common(t, all, strings.Fields(of))
			for name := range strings.FieldsSeq(without) {
				others := common(t, all, []string{name})
				groups = slices.DeleteFunc(groups, func(g group) bool { return slices.Contains(others, g) })
			}
			var reference string
			if name, link, ok := strings.Cut(like, " at "); ok {
				var keys []string
				groups, keys = withoutRepeated(groups, common(t, all, []string{name}))
				plugin, _, _ := strings.Cut(name, ".")
				reference = fmt.Sprintf("These further settings are [as in `%s`](%s): %s.\n\n", plugin, link, code(keys))
			}
			for _, g := range groups {
				shown[g.text] = true
			}
			return m[1] + table(groups) + reference + m[3]
		})
		switch {
		case text == string(old):
		case os.Getenv("WEFT_REWRITE") == "":
			t.Errorf("%s has stale tables of settings: run make generate", page)
		default:
			if err := os.WriteFile(page, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, s := range all {
		for _, g := range groupsOf(s) {
			if !shown[g.text] && s.plugin.Name != "print" && s.plugin.Name != "null" { // they are stream with other defaults
				t.Errorf("no page has this setting of %s: %s", s, g.text)
			}
		}
	}
}

// group is a setting with those inside it.
type group struct {
	key     string
	level   plugins.Level
	ignored bool
	text    string // rows; only the keys if it is ignored
}

func groupsOf(s side) (list []group) {
	for _, o := range s.settings {
		switch {
		case strings.Contains(o.Key, "."):
			list[len(list)-1].text += row(o)
		case o.Ignored:
			list = append(list, group{o.Key, o.Level, true, code(append([]string{o.Key}, o.Aliases...))})
		default:
			list = append(list, group{o.Key, o.Level, false, row(o)})
		}
	}
	return list
}

// common returns the settings that are equal in all named sides.
func common(t *testing.T, all []side, names []string) (list []group) {
	t.Helper()
	isFirst := true
	for _, s := range all {
		own := []string{s.String(), s.plugin.Name}
		if slices.Contains([]string{"mysql", "postgresql", "oracle", "sqlserver"}, s.plugin.Name) {
			own = append(own, "databases", "databases."+s.which)
		}
		if !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(own, name) }) {
			continue
		}
		groups := groupsOf(s)
		if isFirst {
			list, isFirst = groups, false
		}
		list = slices.DeleteFunc(list, func(g group) bool { return !slices.Contains(groups, g) })
	}
	if isFirst {
		t.Fatalf("%v names no reader or writer", names)
	}
	return list
}

// withoutRepeated removes the optional settings that another table has, and returns their keys.
func withoutRepeated(groups, others []group) (rest []group, keys []string) {
	for _, g := range groups {
		if g.level != plugins.LevelRequired && !g.ignored && slices.Contains(others, g) {
			keys = append(keys, g.key)
		} else {
			rest = append(rest, g)
		}
	}
	return rest, keys
}

func table(groups []group) string {
	var rows string
	var ignored []string
	for _, level := range []plugins.Level{plugins.LevelRequired, plugins.LevelCommon, plugins.LevelAdvanced, plugins.LevelOld} {
		for _, g := range groups {
			switch {
			case g.level != level:
			case g.ignored:
				ignored = append(ignored, g.text)
			default:
				rows += g.text
			}
		}
	}
	if rows != "" {
		rows = "\n| setting | level | type | default | meaning |\n|---|---|---|---|---|\n" + rows
	}
	if ignored != nil {
		rows += "\nThese keys of old jobs have no effect: " + strings.Join(ignored, ", ") + ".\n"
	}
	return rows + "\n"
}

// markup finds the characters that Markdown would not show.
var markup = regexp.MustCompile(`[\\*<|\[$]|\b_|_\b`)

func row(o plugins.Setting) string {
	key, level, meaning := code([]string{o.Key}), string(o.Level), markup.ReplaceAllString(o.Doc, `\$0`)
	if o.Aliases != nil {
		key += " (" + code(o.Aliases) + ")"
	}
	switch {
	case o.Unless != nil:
		level = "**required** without " + strings.ReplaceAll(code(o.Unless), ",", " or")
	case o.Level == plugins.LevelRequired:
		level = "**required**"
	case o.Level == plugins.LevelOld:
		level = "old jobs"
	}
	if o.Ignored {
		meaning = "No effect: " + meaning + "."
	}
	kind := o.Type
	switch {
	case o.Values != nil:
		kind = code(o.Values)
	case o.Min != nil && o.Max != nil:
		kind += fmt.Sprintf(", %d to %d", *o.Min, *o.Max)
	case o.Min != nil:
		kind += fmt.Sprintf(", at least %d", *o.Min)
	case o.Max != nil:
		kind += fmt.Sprintf(", at most %d", *o.Max)
	}
	value := ""
	if o.Default != "" {
		value = code([]string{o.Default})
	} else if o.Type == "boolean" {
		value = "`false`"
	}
	return fmt.Sprintf("| %s | %s | %s | %s | %s |\n", key, level, kind, value, meaning)
}

func code(words []string) string { return "`" + strings.Join(words, "`, `") + "`" }
