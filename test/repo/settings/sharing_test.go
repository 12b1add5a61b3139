package settings

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// usedSetting is a setting with all readers and writers that describe it in the same way.
type usedSetting struct {
	plugins.Setting
	users []side
}

// usedSettings returns each setting of the plugins once, except those that have no effect.
func usedSettings(all []side) (list []*usedSetting) {
	byCells := map[string]*usedSetting{}
	for _, s := range all {
		for _, o := range inOrderOfLevels(s.settings) {
			if o.Ignored {
				continue
			}
			cells := cellsOf(o)
			if byCells[cells] == nil {
				byCells[cells] = &usedSetting{Setting: o}
				list = append(list, byCells[cells])
			}
			byCells[cells].users = append(byCells[cells].users, s)
		}
	}
	return list
}

func (u *usedSetting) isUsedBy(s side) bool {
	return slices.ContainsFunc(u.users, func(user side) bool { return user.String() == s.String() })
}

func (u *usedSetting) pluginNames() (names []string) {
	for _, s := range u.users {
		names = append(names, s.plugin.Name)
	}
	return slices.Compact(names)
}

// The headings of the three tables of a section.
const (
	forBoth   = "reader and writer"
	forReader = "reader"
	forWriter = "writer"
)

// which says whether readers, writers or both have the setting.
func (u *usedSetting) which() string {
	if slices.ContainsFunc(u.users, func(s side) bool { return s.which != u.users[0].which }) {
		return forBoth
	}
	return u.users[0].which
}

// family is a section of settings that several plugins share.
type family struct {
	title string
	// has reports whether a shared setting belongs here. The first family that has it gets it.
	has func(u *usedSetting) bool
}

var families = []family{
	{"Settings of a sync", func(u *usedSetting) bool { return outerKey(u.Setting) == "sync" }},
	{"Settings of SQL databases", isOnlyOf("mysql", "oracle", "postgresql", "sqlite", "sqlserver")},
	{"Settings of files", isOnlyOf("csv", "ftp", "hdfs", "hive", "oss", "s3", "sftp", "txtfile")},
	{"Other shared settings", func(*usedSetting) bool { return true }},
}

func isOnlyOf(names ...string) func(*usedSetting) bool {
	return func(u *usedSetting) bool {
		return !slices.ContainsFunc(u.users, func(s side) bool { return !slices.Contains(names, s.plugin.Name) })
	}
}

// section returns the title of the section in which the setting stands: that of its only plugin, or of a family.
func (u *usedSetting) section() string {
	if names := u.pluginNames(); len(names) == 1 {
		return names[0]
	}
	return families[slices.IndexFunc(families, func(f family) bool { return f.has(u) })].title
}

// usersText names the plugins of a shared setting. In the table for both sides, it marks a plugin that has it on only one.
func (u *usedSetting) usersText() string {
	names := u.pluginNames()
	for i, name := range names {
		own := slices.DeleteFunc(slices.Clone(u.users), func(s side) bool { return s.plugin.Name != name })
		if len(own) == 1 && u.which() == forBoth {
			names[i] += " (" + own[0].which + ")"
		}
	}
	return strings.Join(names, ", ")
}
