package settings

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

const howToReadSettings = "On the command line, `--setting KEY=VALUE` sets a [job setting](#job-settings), and `-D KEY=VALUE` a [site setting](#site-settings). " +
	"`--reader` and `--writer` set those of a plugin. [Job files](../topics/job-files.md) shows where they stand in a file. " +
	"`weft plugins show mysql --all` prints the settings of one plugin.\n\n" +
	"The column *level* says who needs a setting. Every job needs a **required** one, or every job that has the object around it. " +
	"Many jobs need a common one, and few an advanced one. The level \"old jobs\" is only for jobs of FlinkX and DataX.\n\n" +
	"A name in parentheses is another spelling of the key. The defaults hold for jobs with `\"weft\": 1`. A secret is a string that weft never shows. " +
	"A duration is a string such as `\"90s\"` or `\"1h30m\"`. `null` means that a key is not set."

func TestReferenceOfSettings(t *testing.T) {
	all := slices.DeleteFunc(sides(), func(s side) bool { return s.which == "setting" })
	slices.SortStableFunc(all, func(a, b side) int { return cmp.Compare(a.plugin.Name, b.plugin.Name) })
	list := slices.SortedFunc(slices.Values(builtIns()), func(a, b plugins.Plugin) int { return cmp.Compare(a.Name, b.Name) })
	used := usedSettings(all)

	page := reference.NewPage("settings.md", "Settings", "the descriptions of the settings in the code")
	page.Add(howToReadSettings, contentsOfSettings(list))
	page.Add("## Keys of a job file", tableOfFileKeys(t))
	page.Add("## Job settings", "These are the keys of `job.setting`.", tableOfSettings(jobfile.JobSettings()), ignoredKeysText("`job.setting`", jobfile.JobSettings()))
	addSiteSettings(page)
	for _, p := range list {
		page.Add("## "+p.Name, "This plugin "+reference.Escape(p.Summary)+".")
		addTables(page, used, p.Name)
		for _, s := range all {
			if s.plugin.Name == p.Name {
				page.Add(sharedKeysText(used, s), ignoredKeysText("the "+s.which, s.settings))
			}
		}
	}
	for _, f := range families {
		page.Add("## "+f.title, "The last column names the plugins that have the setting. A key has several rows if plugins differ in it.")
		addTables(page, used, f.title)
	}
	page.WantCurrent(t)
}

func contentsOfSettings(list []plugins.Plugin) string {
	var names, shared []string
	for _, p := range list {
		names = append(names, reference.Link(p.Name, p.Name))
	}
	for _, f := range families {
		shared = append(shared, reference.Link(f.title, f.title))
	}
	return "- [Keys of a job file](#keys-of-a-job-file), [Job settings](#job-settings), [Site settings](#site-settings)\n" +
		"- Plugins: " + strings.Join(names, ", ") + "\n- Shared by several plugins: " + strings.Join(shared, ", ")
}

// addSiteSettings gives no row to a site setting that is only the default of a job setting.
func addSiteSettings(page *reference.Page) {
	var own []plugins.Setting
	var defaults []string
	ofJob := jobfile.JobSettings()
	for _, o := range jobfile.SiteSettings() {
		isOfJob := slices.ContainsFunc(ofJob, func(other plugins.Setting) bool {
			return other.Key == strings.TrimPrefix(o.Key, "job.") && other.Doc == o.Doc
		})
		if isOfJob {
			defaults = append(defaults, o.Key)
		} else {
			own = append(own, o)
		}
	}
	page.Add("## Site settings", "These stand in a site file, such as [conf/weft-site.json](../../conf/weft-site.json).", tableOfSettings(own),
		"A site can also set the defaults of these [job settings](#job-settings), which a job writes without `job.`: "+reference.Code(defaults...)+".")
}

// addTables adds the settings of one section, with a table for each side.
func addTables(page *reference.Page, used []*usedSetting, section string) {
	for _, which := range []string{forBoth, forReader, forWriter} {
		header := settingHeader
		list := slices.DeleteFunc(slices.Clone(used), func(u *usedSetting) bool { return u.section() != section || u.which() != which })
		if len(list) == 0 {
			continue
		}
		isShared := len(list[0].pluginNames()) > 1
		if isShared { // the rows of one key come from several plugins, and belong together
			header += " | plugins"
			slices.SortStableFunc(list, func(a, b *usedSetting) int { return cmp.Compare(a.Key, b.Key) })
		}
		var rows []string
		for _, u := range list {
			cells := []string{cellsOf(u.Setting)}
			if isShared {
				cells = append(cells, u.usersText())
			}
			rows = append(rows, reference.Row(cells...))
		}
		page.Add("### "+section+": "+which, reference.Table(header, rows...))
	}
}

// sharedKeysText names the settings that a reader or writer shares with other plugins, and links to their sections.
func sharedKeysText(used []*usedSetting, s side) string {
	var items string
	for _, f := range families {
		var keys []string
		for _, u := range used {
			if u.section() == f.title && u.isUsedBy(s) {
				keys = append(keys, outerKey(u.Setting))
			}
		}
		if keys != nil {
			slices.Sort(keys)
			items += "\n- " + reference.Link(f.title, f.title) + ": " + reference.Code(slices.Compact(keys)...)
		}
	}
	if items == "" {
		return ""
	}
	return "The " + s.which + " shares these settings with other plugins" + requiredKeysText(used, s) + ":\n" + items
}

func requiredKeysText(used []*usedSetting, s side) string {
	var keys []string
	for _, u := range used {
		if u.isUsedBy(s) && u.section() != s.plugin.Name && u.Level == plugins.LevelRequired && u.Key == outerKey(u.Setting) {
			keys = append(keys, u.Key)
		}
	}
	if keys == nil {
		return ""
	}
	return " (required: " + reference.Code(keys...) + ")"
}

// schemaNode is the part of a JSON Schema that describes keys.
type schemaNode struct {
	Description string
	// Properties has a node for each key, or true for a key that another part of the schema describes.
	Properties map[string]json.RawMessage
	Items      json.RawMessage
	Then       *schemaNode
}

// tableOfFileKeys lists the keys around the settings, which only the JSON Schema describes.
func tableOfFileKeys(t *testing.T) string {
	text, err := json.Marshal(jobfile.Schema(nil))
	if err != nil {
		t.Fatal(err)
	}
	meanings := map[string]string{}
	collectFileKeys(meanings, "", text)
	var rows []string
	for _, key := range slices.Sorted(maps.Keys(meanings)) {
		rows = append(rows, reference.Row(reference.Code(key), reference.Escape(meanings[key])))
	}
	return reference.Table("key | meaning", rows...)
}

func collectFileKeys(meanings map[string]string, path string, schema json.RawMessage) {
	var node schemaNode
	if json.Unmarshal(schema, &node) != nil { // true, or no schema at all
		return
	}
	if key := strings.TrimPrefix(path, "."); node.Description != "" && !strings.HasSuffix(key, "[]") {
		meanings[key] = node.Description
	}
	if path == ".job.setting" { // it has its own section
		return
	}
	if strings.HasSuffix(path, ".tables[].transform") { // it has the keys of the job's transform
		return
	}
	collectFileKeys(meanings, path+"[]", node.Items)
	for key, inner := range node.Properties {
		collectFileKeys(meanings, path+"."+key, inner)
	}
	if path == "" { // only a native job has the keys below "job"
		collectFileKeys(meanings, ".job", node.Then.Properties["job"])
	}
}
