package client

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/backend/local"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// In this file, side is "reader" or "writer".

// Side is the reader or the writer of a JobText.
type Side struct {
	// Plugin is empty if the text names none that exists. Connection is the name of its connection, or empty.
	Plugin, Connection string
	// Settings describes the plugin's settings, without those that the connection decides.
	Settings []plugins.Setting
	// LoginKeys are the settings that say where and how the plugin logs in.
	LoginKeys []string
	// CanList says that Draft.Tables and Draft.TestLogin work with the plugin.
	CanList bool
}

func (d *Draft) plugin(t *JobText, side string) plugins.Plugin {
	if p, ok := jobfile.SidePlugin(side, t.Get(ContentPath(side)), d.client.registry, d.client.config.Site); ok {
		return p
	}
	return plugins.Plugin{}
}

func isLoginKey(p plugins.Plugin, side, key string) bool {
	key = jobfile.KeyOf(p, side, key)
	return key == "username" || key == "database" || jobfile.IsServerKey(p, side, key) || jobfile.IsSecretKey(p, side, key)
}

// Side describes the reader or the writer.
func (d *Draft) Side(t *JobText, side string) Side {
	l := &location{side: side, plugin: d.plugin(t, side)}
	s := Side{Plugin: l.plugin.Name, Connection: t.Text(ContentPath(side, "connection")), CanList: l.plugin.Source != nil}
	for _, setting := range l.settings() {
		key := setting.Key[:strings.IndexAny(setting.Key+".", ".[")]
		isLogin := isLoginKey(l.plugin, side, key)
		if isLogin && s.Connection != "" && t.Get(ContentPath(side, "parameter", key)) == nil {
			continue
		}
		if s.Settings = append(s.Settings, setting); isLogin && key == setting.Key {
			s.LoginKeys = append(s.LoginKeys, key)
		}
	}
	return s
}

// JobSettings describes the keys of job.setting.
func JobSettings() []plugins.Setting { return jobfile.JobSettings() }

// URLExamples returns URLs of databases and folders, one for each kind that the plugins have.
func (c *Client) URLExamples() (examples []string) {
	for _, p := range c.registry.List() {
		if url := placeExample(p); url != "" {
			examples = append(examples, url)
		}
	}
	slices.Sort(examples)
	return slices.Compact(examples)
}

// placeExample returns the example of a plugin's URL without its table, or nothing.
func placeExample(p plugins.Plugin) string {
	if p.URLs == nil {
		return ""
	}
	url, _, _ := strings.Cut(p.URLs.Example, ", ")
	return url[:max(strings.LastIndexByte(url, '/'), 0)]
}

// SetPlugin replaces the reader or the writer by one of a plugin, without settings. A new writer needs an empty
// target. The rules for tables are removed if a reader has no tables.
func (d *Draft) SetPlugin(t *JobText, side, name string) error {
	err := t.Set(ContentPath(side), block{{"name", name}, {"parameter", object{}}})
	switch {
	case err != nil:
		return err
	case side == "writer":
		return setMode(t, d.modes(t), plugins.LoadEmpty)
	case d.plugin(t, side).Source == nil:
		return t.Remove(ContentPath("tables"))
	}
	return nil
}

// SetLocation points the reader or the writer to a URL or a named connection, as CopyOptions has them. The old login
// is removed. If the plugin stays the same, so do its other settings. Otherwise a new target must be empty.
// password may be empty. After an error the text may be partly changed.
func (d *Draft) SetLocation(t *JobText, side, where, password string) (err error) {
	defer func() {
		if _, isPublic := errors.AsType[*Error](err); !isPublic {
			err = publicError(err, nil)
		}
	}()
	if siteconf.HasPassword(where) {
		return refuseDraft(role(side), "remove it from the URL, and enter it as the password", "the URL has a password")
	}
	l, err := d.client.findRequested(side, plugins.URLRequest{URL: where, Writes: side == "writer", SingleFile: true, Nested: true})
	if err != nil {
		return err
	}
	rules, isWhole := t.Get(ContentPath("tables")), l.Table != "" && !l.IsFolder || l.Schema != ""
	switch {
	case rules != nil && side == "reader" && l.Table != "" && !l.IsFolder && !hasPlaceholder(l.Settings):
		if err := selectOnly(t, l); err != nil {
			return err
		}
		rules = t.Get(ContentPath("tables"))
	case rules != nil && l.Table != "" && !l.IsFolder && !hasPlaceholder(l.Settings):
		return l.refuse("end its URL with the database, with schema/ or with the folder; tables are chosen and named afterwards", "it is one table, but the job has rules for many")
	case rules != nil && side == "writer" && (l.Table == "" || !hasPlaceholder(l.Settings)):
		l.request.Table = "{table}"
		if err := d.client.locate(l); err != nil {
			return err
		}
	}
	if d.plugin(t, side).Name == l.plugin.Name {
		err = replaceLogin(t, l, isWhole)
	} else if err = t.Set(ContentPath(side), l.block()); err == nil && side == "writer" {
		err = setMode(t, l.Modes, plugins.LoadEmpty)
	}
	for i := 0; side == "reader" && l.Schema != "" && i < rules.Len(); i++ {
		err = cmp.Or(err, t.Set(ContentPath("tables", i, "schema"), l.Schema))
	}
	if err != nil || password == "" {
		return err
	}
	return d.SetSecret(t, ContentPath(side, "parameter", "password"), password)
}

// block is l.object with room for more settings.
func (l *location) block() block {
	b := block(l.object())
	if parameter, ok := b[len(b)-1].value.(object); ok {
		b[len(b)-1].value = block(parameter)
	}
	return b
}

// replaceLogin gives a side the server and the place of a location. isWhole also takes its other settings.
func replaceLogin(t *JobText, l *location, isWhole bool) error {
	parameter := ContentPath(l.side, "parameter")
	err := t.Remove(ContentPath(l.side, "connection"))
	if l.name != "" {
		err = cmp.Or(err, t.Set(ContentPath(l.side, "connection"), l.name))
	}
	err = cmp.Or(err, t.Set(ContentPath(l.side, "name"), l.plugin.Name))
	isReplaced := func(key string) bool { return key == "path" || isLoginKey(l.plugin, l.side, key) }
	for _, m := range cmp.Or(t.Get(parameter), &JobNode{}).Members {
		if isReplaced(m.Key) {
			err = cmp.Or(err, t.Remove(parameter.To(m.Key)))
		}
	}
	for _, m := range ordered(l.Settings, nil) {
		if isWhole || isReplaced(m.key) {
			err = cmp.Or(err, t.Set(parameter.To(m.key), m.value))
		}
	}
	return err
}

// secretsFolder is always on this machine, where file permissions protect it.
func (c *Client) secretsFolder() string {
	if local.IsOnObjectStore(c.stateDir) {
		return filepath.Join(defaultStateDir(&c.config), "secrets")
	}
	return filepath.Join(c.stateDir, "secrets")
}

// isStoredPassword reports whether a reference is one of SetSecret, or of a named connection.
func (c *Client) isStoredPassword(reference string) bool {
	if strings.HasPrefix(c.config.FileOf(reference), c.secretsFolder()+"/") {
		return true
	}
	for _, named := range c.config.Site.Latest().Connections {
		for _, value := range named.Settings() {
			if text, ok := value.(string); ok && slices.Contains(jobfile.ReferencesIn(text), reference) {
				return true
			}
		}
	}
	return false
}

// SetSecret sets a secret for the server that the text names now. A reference or a variable is written as it is. Any
// other value goes into a new file in the folder secrets of Options.StateDir, which only the user can read. The file
// of a password that is replaced before Save is removed.
func (d *Draft) SetSecret(t *JobText, path JobPath, value string) error {
	if slices.ContainsFunc(jobfile.ReferencesIn(value), d.client.isStoredPassword) {
		return refuseDraft(path.String(), "enter the password itself, or use the named connection", "this stored password belongs to another server")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if jobfile.IsClear(value) {
		file, err := d.client.storeSecret("", value)
		if err != nil {
			return err
		}
		value, d.unsaved = "file:"+Literal(file), append(d.unsaved, file)
	}
	if err := t.Set(path, value); err != nil {
		return err
	}
	d.allow(d.survey(t.text).ValueAt(t.Get(path).Start))
	d.unsaved = slices.DeleteFunc(d.unsaved, func(file string) bool {
		return !strings.Contains(t.String(), filepath.Base(file)) && os.Remove(file) == nil
	})
	return nil
}

// storeSecret writes a new file that only the user can read, and returns its path. Its name begins with prefix.
func (c *Client) storeSecret(prefix, value string) (string, error) {
	file := filepath.Join(c.secretsFolder(), prefix+strings.ToLower(rand.Text()[:12]))
	if err := cmp.Or(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(value+"\n"), 0o600)); err != nil {
		return "", publicError(errcode.New(errcode.Usage, "store the password", err), nil)
	}
	return file, nil
}

// ForgetPasswords removes the secrets of a reader or a writer if a change has given it another server.
func (d *Draft) ForgetPasswords(before, after *JobText) (removed bool, err error) {
	old := map[string]jobfile.TextValue{}
	for _, v := range d.survey(before.text).Values {
		old[v.Pointer] = v
	}
	for _, v := range slices.Backward(d.survey(after.text).Values) {
		if was, ok := old[v.Pointer]; ok && v.IsSecret && v.Text != "" && was.Text == v.Text && was.Server != v.Server {
			removed, err = true, cmp.Or(err, after.Remove(pathAt(after.root, v.Start)))
		}
	}
	return removed, err
}

// pathAt returns the path of the value at an offset.
func pathAt(n *JobNode, offset int) JobPath {
	for i, item := range n.Items {
		if item.Start <= offset && offset < item.End {
			return JobPath{i}.To(pathAt(item, offset)...)
		}
	}
	for _, m := range n.Members {
		if m.Value.Start <= offset && offset < m.Value.End {
			return JobPath{m.Key}.To(pathAt(m.Value, offset)...)
		}
	}
	return nil
}

// isIncremental reports whether the reader or a rule has a column for increments.
func isIncremental(t *JobText) bool {
	found := t.Get(ContentPath("reader", "parameter", "increColumn")) != nil
	for _, rule := range cmp.Or(t.Get(ContentPath("tables")), &JobNode{}).Items {
		found = found || rule.Get("reader").Get("increColumn") != nil
	}
	return found
}

// modes returns the settings of each mode that the writer has.
func (d *Draft) modes(t *JobText) map[plugins.LoadMode]plugins.Settings {
	return d.exampleAddress(t, "writer", "").Modes
}

// exampleAddress shows what the plugin of a side makes of a path in one of its databases or folders.
func (d *Draft) exampleAddress(t *JobText, side, path string) plugins.Address {
	p := d.plugin(t, side)
	if p.URLs == nil {
		return plugins.Address{}
	}
	a, _ := p.URLs.Locate(plugins.URLRequest{URL: placeExample(p), Path: path, Writes: true, User: "user", Table: "{table}"}) // without an example it is empty
	return a
}

// Modes returns the modes that the writer has, and the one in effect. That is empty if the settings are those of none.
func (d *Draft) Modes(t *JobText) (all []plugins.LoadMode, current plugins.LoadMode) {
	modes, settings := d.modes(t), d.Side(t, "writer").Settings
	written := plugins.Settings{}
	for _, mode := range modes {
		for key := range mode {
			for _, s := range settings {
				for _, name := range append([]string{s.Key}, s.Aliases...) {
					if n := t.Get(ContentPath("writer", "parameter", name)); s.Key == key && n != nil && string(n.JSON()) != cmp.Or(s.Default, "false") {
						written[key] = n.Value()
					}
				}
			}
		}
	}
	fits := func(mode plugins.LoadMode) bool {
		wanted, ok := modes[mode]
		return ok && jobText(wanted, "") == jobText(written, "")
	}
	for _, mode := range []plugins.LoadMode{plugins.LoadEmpty, plugins.LoadAppend, plugins.LoadReplace, plugins.LoadUpsert, plugins.LoadSync} {
		if _, ok := modes[mode]; ok {
			all = append(all, mode)
		}
		if mode != plugins.LoadEmpty && fits(mode) {
			current = mode
		}
	}
	if t.Text(SettingPath("requireEmptyTarget")) == "true" && (fits(plugins.LoadEmpty) || fits(plugins.LoadAppend)) {
		current = plugins.LoadEmpty
	}
	return all, current
}

// SetMode says what happens to the rows that the target has, by the rules of BuildCopy.
func (d *Draft) SetMode(t *JobText, mode plugins.LoadMode) error {
	modes, p := d.modes(t), d.plugin(t, "writer")
	if _, ok := modes[mode]; !ok {
		return refuseDraft("target", "", "the writer has no mode "+string(mode))
	}
	for _, m := range cmp.Or(t.Get(ContentPath("writer", "parameter")), &JobNode{}).Members {
		for _, settings := range modes {
			if _, ok := settings[jobfile.KeyOf(p, "writer", m.Key)]; ok {
				if err := t.Remove(ContentPath("writer", "parameter", m.Key)); err != nil {
					return err
				}
			}
		}
	}
	if mode != plugins.LoadSync {
		if err := t.Remove(SyncPath()); err != nil {
			return err
		}
	}
	return setMode(t, modes, mode)
}

func setMode(t *JobText, modes map[plugins.LoadMode]plugins.Settings, mode plugins.LoadMode) (err error) {
	if mode != plugins.LoadEmpty {
		err = t.Remove(SettingPath("requireEmptyTarget"))
	} else if err = t.Set(SettingPath("requireEmptyTarget"), true); isIncremental(t) { // only the first run needs an empty target
		mode = plugins.LoadAppend
	}
	for _, key := range slices.Sorted(maps.Keys(modes[mode])) {
		err = cmp.Or(err, t.Set(ContentPath("writer", "parameter", key), modes[mode][key]))
	}
	return err
}

// KeepMode adapts the mode of a writer that needs an empty target, if a change has made the job incremental or full.
func (d *Draft) KeepMode(before, after *JobText) error {
	if isIncremental(before) != isIncremental(after) {
		if _, mode := d.Modes(after); mode == plugins.LoadEmpty {
			return d.SetMode(after, mode)
		}
	}
	return nil
}

// Tables lists the tables of the reader in a schema, or in its own. The rest of the job may be missing.
func (d *Draft) Tables(ctx context.Context, t *JobText, schema string) ([]plugins.Table, error) {
	return d.listTables(ctx, t, "reader", schema)
}

// TestLogin logs in to the server of the reader or the writer. It returns the number of a reader's tables, or -1.
func (d *Draft) TestLogin(ctx context.Context, t *JobText, side string) (tables int, err error) {
	if side == "reader" {
		list, err := d.Tables(ctx, t, t.SourceSchema())
		return len(list), err
	}
	if _, err = d.listTables(ctx, t, side, ""); err != nil && plugins.ReasonOf(err) == plugins.ReasonNotFound && t.Get(ContentPath(side, "parameter", "path")) != nil {
		err = nil // the run creates the folder
	}
	return -1, err
}

// listTables lists with the reader, or with a reader that has the login of the writer.
func (d *Draft) listTables(ctx context.Context, t *JobText, side, schema string) (_ []plugins.Table, err error) {
	reader, err := d.readerOf(t, side)
	if err != nil {
		return nil, err
	}
	op := d.client.begin("")
	defer op.end(&err)
	return op.listWith(ctx, role(side), reader, schema, d.Params(t))
}

// readerOf returns the text of a reader that has the login of a side, with its secrets.
func (d *Draft) readerOf(t *JobText, side string) (string, error) {
	text, err := d.Reveal(t)
	if err != nil {
		return "", err
	}
	open, p := NewJobText(string(text)), d.plugin(t, side)
	var reader, parameter object
	for _, key := range []string{"name", "connection"} {
		if raw := open.Raw(ContentPath(side, key)); raw != "" {
			reader = append(reader, member{key, raw})
		}
	}
	for _, m := range cmp.Or(open.Get(ContentPath(side, "parameter")), &JobNode{}).Members {
		if m.Key == "path" && side == "writer" && m.Value.Kind == jsontree.String {
			folder, _, _ := strings.Cut(strings.ReplaceAll(m.Value.Text, "{schema}", "{table}"), "{table}")
			parameter = append(parameter, member{m.Key, folder[:strings.LastIndexByte(folder, '/')+1]})
		} else if side == "reader" || isLoginKey(p, side, m.Key) {
			parameter = append(parameter, member{m.Key, open.Raw(ContentPath(side, "parameter", m.Key))})
		}
	}
	return jobText(append(reader, member{"parameter", parameter}), ""), nil
}
