package draft

import (
	"cmp"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/plugins"
)

// modes returns the settings of each mode that the writer has.
func (d *Draft) modes(t *jobtext.Text) map[plugins.LoadMode]plugins.Settings {
	return d.exampleAddress(t, "writer", "").Modes
}

// exampleAddress shows what the plugin of a side makes of a path in one of its databases or folders.
func (d *Draft) exampleAddress(t *jobtext.Text, side, path string) plugins.Address {
	p := d.plugin(t, side)
	if p.URLs == nil {
		return plugins.Address{}
	}
	a, _ := p.URLs.Locate(plugins.URLRequest{URL: placeExample(p), Path: path, Writes: true, User: "user", Table: "{table}"}) // without an example it is empty
	return a
}

// Modes returns the modes that the writer has, and the one in effect. That is empty if the settings are those of none.
func (d *Draft) Modes(t *jobtext.Text) (all []plugins.LoadMode, current plugins.LoadMode) {
	modes, settings := d.modes(t), d.Side(t, "writer").Settings
	written := plugins.Settings{}
	for _, mode := range modes {
		for key := range mode {
			for _, s := range settings {
				for _, name := range append([]string{s.Key}, s.Aliases...) {
					if n := t.Get(jobtext.ContentPath("writer", "parameter", name)); s.Key == key && n != nil && string(n.JSON()) != cmp.Or(s.Default, "false") {
						written[key] = n.Value()
					}
				}
			}
		}
	}
	fits := func(mode plugins.LoadMode) bool {
		wanted, ok := modes[mode]
		return ok && jobtext.Format(wanted, "") == jobtext.Format(written, "")
	}
	for _, mode := range []plugins.LoadMode{plugins.LoadEmpty, plugins.LoadAppend, plugins.LoadReplace, plugins.LoadUpsert, plugins.LoadSync} {
		if _, ok := modes[mode]; ok {
			all = append(all, mode)
		}
		if mode != plugins.LoadEmpty && fits(mode) {
			current = mode
		}
	}
	if t.Text(jobtext.SettingPath("requireEmptyTarget")) == "true" && (fits(plugins.LoadEmpty) || fits(plugins.LoadAppend)) {
		current = plugins.LoadEmpty
	}
	return all, current
}

// SetMode says what happens to the rows that the target has, by the rules of copyjob.Build.
func (d *Draft) SetMode(t *jobtext.Text, mode plugins.LoadMode) error {
	modes, p := d.modes(t), d.plugin(t, "writer")
	if _, ok := modes[mode]; !ok {
		return apierror.Refusal("target", "", "the writer has no mode "+string(mode))
	}
	for _, m := range cmp.Or(t.Get(jobtext.ContentPath("writer", "parameter")), &jsontree.Node{}).Members {
		for _, settings := range modes {
			if _, ok := settings[jobfile.KeyOf(p, "writer", m.Key)]; ok {
				if err := t.Remove(jobtext.ContentPath("writer", "parameter", m.Key)); err != nil {
					return err
				}
			}
		}
	}
	if mode != plugins.LoadSync {
		if err := t.Remove(jobedit.SyncPath()); err != nil {
			return err
		}
	}
	return setMode(t, modes, mode)
}

func setMode(t *jobtext.Text, modes map[plugins.LoadMode]plugins.Settings, mode plugins.LoadMode) (err error) {
	if mode != plugins.LoadEmpty {
		err = t.Remove(jobtext.SettingPath("requireEmptyTarget"))
	} else if err = t.Set(jobtext.SettingPath("requireEmptyTarget"), true); jobedit.IsIncremental(t) { // only the first run needs an empty target
		mode = plugins.LoadAppend
	}
	for _, key := range slices.Sorted(maps.Keys(modes[mode])) {
		err = cmp.Or(err, t.Set(jobtext.ContentPath("writer", "parameter", key), modes[mode][key]))
	}
	return err
}

// KeepMode adapts the mode of a writer that needs an empty target, if a change has made the job incremental or full.
func (d *Draft) KeepMode(before, after *jobtext.Text) error {
	if jobedit.IsIncremental(before) != jobedit.IsIncremental(after) {
		if _, mode := d.Modes(after); mode == plugins.LoadEmpty {
			return d.SetMode(after, mode)
		}
	}
	return nil
}

// KeySetting returns the setting in which the writer takes a list of key columns; "" if it has none.
func (d *Draft) KeySetting(t *jobtext.Text) string {
	settingsOf := d.exampleAddress(t, "writer", "").Key
	if settingsOf == nil {
		return ""
	}
	for key, value := range settingsOf([]string{"id"}) {
		if _, isList := value.([]string); isList {
			return key
		}
	}
	return ""
}

// SyncAbility says how a job can keep its tables current.
type SyncAbility struct {
	// IsSync says that the job is a sync, or that PreferSync can make it one when it has a target.
	IsSync bool
	// CanCompare says that the target can change single rows. HasWays says that SetWay works.
	CanCompare, HasWays bool
	// TakesOnlyLog says that no column can be such a way.
	TakesOnlyLog bool
	// ReplacesKeyless says that the target takes tables without a key, by sending all their rows. ComparesKeyless says that
	// it then changes only those that differ.
	ReplacesKeyless, ComparesKeyless bool
}

// SyncAbility says how the writer of a text can keep its tables current.
func (d *Draft) SyncAbility(t *jobtext.Text) SyncAbility {
	writer := d.plugin(t, "writer")
	if jobedit.IsIncremental(t) {
		return SyncAbility{}
	} else if writer.Name == "" {
		return SyncAbility{IsSync: true, CanCompare: true, ReplacesKeyless: true, ComparesKeyless: true}
	}
	_, mode := d.Modes(t)
	can := copyjob.SyncAbilities(d.env, writer)
	return SyncAbility{IsSync: mode == plugins.LoadSync, CanCompare: can.ChangesRows(), HasWays: can.FollowsLog(),
		TakesOnlyLog:    can.FollowsLog() && !can.FollowsColumn(),
		ReplacesKeyless: can.WithoutKey != "", ComparesKeyless: can.WithoutKey == plugins.SyncDifferences}
}

// PreferSync makes the job a sync, unless it is incremental or its writer cannot sync.
func (d *Draft) PreferSync(t *jobtext.Text) error {
	if _, ok := d.modes(t)[plugins.LoadSync]; !ok || jobedit.IsIncremental(t) {
		return nil
	}
	return d.SetMode(t, plugins.LoadSync)
}
