package draft

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/jobedit"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/plugins"
)

// In this package, side is "reader" or "writer".

// Side is the reader or the writer of a text.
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

func (d *Draft) plugin(t *jobtext.Text, side string) plugins.Plugin {
	if p, ok := jobfile.SidePlugin(side, t.Get(jobtext.ContentPath(side)), d.env.Registry, d.env.Config.Site); ok {
		return p
	}
	return plugins.Plugin{}
}

func isLoginKey(p plugins.Plugin, side, key string) bool {
	key = jobfile.KeyOf(p, side, key)
	return key == "username" || key == "database" || jobfile.IsServerKey(p, side, key) || jobfile.IsSecretKey(p, side, key)
}

// Side describes the reader or the writer.
func (d *Draft) Side(t *jobtext.Text, side string) Side {
	l := &location.Location{Side: side, Provider: d.plugin(t, side)}
	s := Side{Plugin: l.Provider.Name, Connection: t.Text(jobtext.ContentPath(side, "connection")), CanList: l.Provider.Source != nil}
	for _, setting := range l.KnownSettings() {
		key := setting.Key[:strings.IndexAny(setting.Key+".", ".[")]
		isLogin := isLoginKey(l.Provider, side, key)
		if isLogin && s.Connection != "" && t.Get(jobtext.ContentPath(side, "parameter", key)) == nil {
			continue
		}
		s.Settings = append(s.Settings, setting)
		if isLogin && key == setting.Key {
			s.LoginKeys = append(s.LoginKeys, key)
		}
	}
	return s
}

// URLExamples returns URLs of databases and folders, one for each kind that the plugins have.
func URLExamples(env *operation.Env) (examples []string) {
	for _, p := range env.Registry.List() {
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
func (d *Draft) SetPlugin(t *jobtext.Text, side, name string) error {
	err := t.Set(jobtext.ContentPath(side), jobtext.Block{{Key: "name", Value: name}, {Key: "parameter", Value: jobtext.Object{}}})
	switch {
	case err != nil:
		return err
	case side == "writer":
		return setMode(t, d.modes(t), plugins.LoadEmpty)
	case d.plugin(t, side).Source == nil:
		return t.Remove(jobtext.ContentPath("tables"))
	}
	return nil
}

// SetLocation points the reader or the writer to a URL or a named connection, as copyjob.Options has them. The old login
// is removed. If the plugin stays the same, so do its other settings. Otherwise a new target must be empty.
// password may be empty. After an error the text may be partly changed.
func (d *Draft) SetLocation(t *jobtext.Text, side, where, password string) (err error) {
	defer func() {
		if _, isPublic := errors.AsType[*apierror.Error](err); !isPublic {
			err = apierror.From(err, nil)
		}
	}()
	if siteconf.HasPassword(where) {
		return apierror.Refusal(location.Role(side), "remove it from the URL, and enter it as the password", "the URL has a password")
	}
	l, err := location.FindRequested(d.env, side, plugins.URLRequest{URL: where, Writes: side == "writer", SingleFile: true, Nested: true})
	if err != nil {
		return err
	}
	rules, isWhole := t.Get(jobtext.ContentPath("tables")), l.Table != "" && !l.IsFolder || l.Schema != ""
	switch {
	case rules != nil && side == "reader" && l.Table != "" && !l.IsFolder && !jobtext.HasPlaceholder(l.Settings):
		if err := selectOnly(t, l); err != nil {
			return err
		}
		rules = t.Get(jobtext.ContentPath("tables"))
	case rules != nil && l.Table != "" && !l.IsFolder && !jobtext.HasPlaceholder(l.Settings):
		return l.Refuse("end its URL with the database, with schema/ or with the folder; tables are chosen and named afterwards", "it is one table, but the job has rules for many")
	case rules != nil && side == "writer" && (l.Table == "" || !jobtext.HasPlaceholder(l.Settings)):
		l.Request.Table = "{table}"
		if err := location.Locate(d.env, l); err != nil {
			return err
		}
	}
	if d.plugin(t, side).Name == l.Provider.Name {
		err = replaceLogin(t, l, isWhole)
	} else if err = t.Set(jobtext.ContentPath(side), l.Block()); err == nil && side == "writer" {
		err = setMode(t, l.Modes, plugins.LoadEmpty)
	}
	for i := 0; side == "reader" && l.Schema != "" && i < rules.Len(); i++ {
		err = cmp.Or(err, t.Set(jobtext.ContentPath("tables", i, "schema"), l.Schema))
	}
	if err != nil || password == "" {
		return err
	}
	return d.SetSecret(t, jobtext.ContentPath(side, "parameter", "password"), password)
}

// replaceLogin gives a side the server and the place of a location. isWhole also takes its other settings.
func replaceLogin(t *jobtext.Text, l *location.Location, isWhole bool) error {
	parameter := jobtext.ContentPath(l.Side, "parameter")
	err := t.Remove(jobtext.ContentPath(l.Side, "connection"))
	if l.Name != "" {
		err = cmp.Or(err, t.Set(jobtext.ContentPath(l.Side, "connection"), l.Name))
	}
	err = cmp.Or(err, t.Set(jobtext.ContentPath(l.Side, "name"), l.Provider.Name))
	isReplaced := func(key string) bool { return key == "path" || isLoginKey(l.Provider, l.Side, key) }
	for _, m := range cmp.Or(t.Get(parameter), &jsontree.Node{}).Members {
		if isReplaced(m.Key) {
			err = cmp.Or(err, t.Remove(parameter.To(m.Key)))
		}
	}
	for _, m := range jobtext.Ordered(l.Settings, nil) {
		if isWhole || isReplaced(m.Key) {
			err = cmp.Or(err, t.Set(parameter.To(m.Key), m.Value))
		}
	}
	return err
}

// Tables lists the tables of the reader in a schema, or in its own. The rest of the job may be missing.
func (d *Draft) Tables(ctx context.Context, t *jobtext.Text, schema string) ([]plugins.Table, error) {
	return d.listTables(ctx, t, "reader", schema)
}

// TestLogin logs in to the server of the reader or the writer. It returns the number of a reader's tables, or -1.
func (d *Draft) TestLogin(ctx context.Context, t *jobtext.Text, side string) (tables int, err error) {
	if side == "reader" {
		list, err := d.Tables(ctx, t, jobedit.SourceSchema(t))
		return len(list), err
	}
	if _, err = d.listTables(ctx, t, side, ""); err != nil && plugins.ReasonOf(err) == plugins.ReasonNotFound && t.Get(jobtext.ContentPath(side, "parameter", "path")) != nil {
		err = nil // the run creates the folder
	}
	return -1, err
}

// listTables lists with the reader, or with a reader that has the login of the writer.
func (d *Draft) listTables(ctx context.Context, t *jobtext.Text, side, schema string) (_ []plugins.Table, err error) {
	reader, err := d.readerOf(t, side)
	if err != nil {
		return nil, err
	}
	op := d.env.Begin("")
	defer op.End(&err)
	return connect.ListWith(ctx, op, location.Role(side), reader, schema, d.Params(t))
}

// readerOf returns the text of a reader that has the login of a side, with its secrets.
func (d *Draft) readerOf(t *jobtext.Text, side string) (string, error) {
	text, err := d.Reveal(t)
	if err != nil {
		return "", err
	}
	open, p := jobtext.New(string(text)), d.plugin(t, side)
	var reader, parameter jobtext.Object
	for _, key := range []string{"name", "connection"} {
		if raw := open.Raw(jobtext.ContentPath(side, key)); raw != "" {
			reader = append(reader, jobtext.Member{Key: key, Value: raw})
		}
	}
	for _, m := range cmp.Or(open.Get(jobtext.ContentPath(side, "parameter")), &jsontree.Node{}).Members {
		if m.Key == "path" && side == "writer" && m.Value.Kind == jsontree.String {
			folder, _, _ := strings.Cut(strings.ReplaceAll(m.Value.Text, "{schema}", "{table}"), "{table}")
			parameter = append(parameter, jobtext.Member{Key: m.Key, Value: folder[:strings.LastIndexByte(folder, '/')+1]})
		} else if side == "reader" || isLoginKey(p, side, m.Key) {
			parameter = append(parameter, jobtext.Member{Key: m.Key, Value: open.Raw(jobtext.ContentPath(side, "parameter", m.Key))})
		}
	}
	return jobtext.Format(append(reader, jobtext.Member{Key: "parameter", Value: parameter}), ""), nil
}
