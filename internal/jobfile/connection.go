package jobfile

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// placeKeys are the settings from the URL of a connection that a job may replace.
var placeKeys = []string{"username", "database", "path"}

// KeyOf returns the name of a setting for each of its spellings. An unknown key is unchanged.
func KeyOf(p plugins.Plugin, side, key string) string {
	if f, ok := configFields(p, side).Find(key); ok {
		return f.Name
	}
	return key
}

func configFields(p plugins.Plugin, side string) *jsonconfig.FieldSet {
	newConfig := p.NewReaderConfig
	if side == "writer" {
		newConfig = p.NewWriterConfig
	}
	if newConfig == nil || jsonconfig.Element(reflect.TypeOf(newConfig())).Kind() != reflect.Struct {
		return &jsonconfig.FieldSet{}
	}
	return jsonconfig.FieldsOf(jsonconfig.Element(reflect.TypeOf(newConfig())))
}

// IsServerKey reports whether a setting decides which server gets the login.
func IsServerKey(p plugins.Plugin, side, key string) bool {
	return p.URLs != nil && slices.Contains(p.URLs.ServerKeys, KeyOf(p, side, key))
}

// namesConnection reports whether the "connection" beside the parameters of a side counts. The old tools ignore that key.
func (l *loader) namesConnection(use *jsontree.Node) bool {
	return l.Dialect == plugins.DialectNative || l.Dialect == plugins.DialectDataX && use.Kind == jsontree.String
}

// namedConnection is a sign of DataX, because a job of FlinkX cannot name a connection.
func namedConnection(root *jsontree.Node) string {
	for _, which := range []string{"reader", "writer"} {
		if use := contentOf(root).Get(which).Get("connection"); use != nil && use.Kind == jsontree.String {
			return "a named connection"
		}
	}
	return ""
}

// listsOnlySources reports whether the list of servers of a DataX job has nothing but tables and queries.
func listsOnlySources(servers *jsontree.Node) bool {
	isOther := func(m jsontree.Member) bool { return m.Key != "table" && m.Key != "querySql" }
	return len(servers.Items) > 0 && !slices.ContainsFunc(servers.Items, func(server *jsontree.Node) bool {
		return server.Kind != jsontree.Object || slices.ContainsFunc(server.Members, isOther)
	})
}

// useConnection returns the name of the plugin and the settings of a side that names a connection. name is the job's
// own, or nil. It reports errors, and returns nil after them.
func (l *loader) useConnection(which string, use, name, parameter *jsontree.Node) (_, _ *jsontree.Node) {
	path := contentPath + which + ".connection"
	if use.Kind != jsontree.String || l.Registry == nil {
		l.fail(diag.Whole(use), diag.CodeType, path, `"connection" must be the name of a connection in a site file`, `a list of servers belongs into "parameter"`)
		return nil, nil
	}
	p, settings, err := l.connectionSettings(which, use.Text, name)
	if err != nil {
		f := plugins.FindingOf("", err)
		l.fail(diag.Whole(use), diag.CodeValue, path, f.Text, f.Hint)
		return nil, nil
	}
	hasSecret := slices.ContainsFunc(slices.Collect(maps.Keys(settings)), func(key string) bool { return IsSecretKey(p, which, key) })
	merged := &jsontree.Node{Kind: jsontree.Object, Start: parameter.Start, End: parameter.End}
	for i := range parameter.Members {
		m := &parameter.Members[i]
		key := KeyOf(p, which, m.Key)
		if url, ok := settings["url"].(string); ok && m.Key == "connection" && l.Dialect == plugins.DialectDataX && listsOnlySources(m.Value) {
			for _, server := range m.Value.Items {
				setText(server, "jdbcUrl", url, use)
			}
			delete(settings, "url")
			continue
		}
		if IsServerKey(p, which, key) || key == "username" && hasSecret {
			l.fail(diag.KeyPlace(m), diag.CodeValue, contentPath+which+".parameter."+m.Key, fmt.Sprintf("%q cannot be set here: connection %s decides where and how weft logs in", m.Key, use.Text),
				"set it in the site file, or name the server without a connection")
			return nil, nil
		}
		delete(settings, key)
	}
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		text, _ := json.Marshal(settings[key]) // it comes from JSON, or is a plain value
		value, _ := jsontree.Parse(text, jsontree.Standard)
		merged.Members = append(merged.Members, jsontree.Member{Key: key, Value: value})
	}
	moveTo(merged.Members, use)
	merged.Members = append(merged.Members, parameter.Members...)
	return &jsontree.Node{Kind: jsontree.String, Text: p.Name, Start: use.Start, End: use.End}, merged
}

// moveTo gives members the place of another node, so that their errors point to it.
func moveTo(members []jsontree.Member, to *jsontree.Node) {
	var move func(n *jsontree.Node)
	move = func(n *jsontree.Node) {
		n.Start, n.End = to.Start, to.End
		for _, item := range n.Items {
			move(item)
		}
		moveTo(n.Members, to)
	}
	for i := range members {
		members[i].KeyStart, members[i].KeyEnd = to.Start, to.End
		move(members[i].Value)
	}
}

// connectionSettings returns the plugin of one side, and the settings that a connection gives it, by their own names.
func (l *loader) connectionSettings(which, connection string, name *jsontree.Node) (plugins.Plugin, plugins.Settings, error) {
	c, owner, err := l.Site.FindConnection(l.Registry, connection)
	if err != nil {
		return owner, nil, err
	}
	a, err := owner.URLs.Locate(plugins.URLRequest{URL: c.URL, Writes: which == "writer"})
	if err != nil {
		return owner, nil, siteconf.ConfigError("", "connection %s: %w", connection, err)
	}
	p := owner
	if name != nil {
		if p, _ = l.findPlugin(which, name.Text); p.Name != owner.Name && p.URLs != owner.URLs {
			return p, nil, siteconf.ConfigError(`remove "name"`, "connection %s is one of %s, not of %q", connection, owner.Name, name.Text)
		}
	} else if a.Plugin != "" {
		p, _ = l.findPlugin(which, a.Plugin)
	}
	settings := plugins.Settings{}
	for key, value := range a.Settings {
		if IsServerKey(p, which, key) || slices.Contains(placeKeys, key) {
			settings[key] = value
		}
	}
	for key, value := range c.Settings() {
		if text, _ := value.(string); IsSecretKey(p, which, key) && !secrettext.IsReference(text) {
			return p, nil, siteconf.ConfigError("use ${env:NAME}, file:/path or ${secret:ALIAS}", "connection %s in %s: %q is a secret in clear text",
				connection, l.Site.Origin("connections."+connection), key)
		}
		settings[KeyOf(p, which, key)] = value
	}
	return p, settings, nil
}

// IsSecretKey reports whether a setting is a secret, or names a file with one.
func IsSecretKey(p plugins.Plugin, side, key string) bool {
	f, ok := configFields(p, side).Find(key)
	return ok && f.Type == jsonconfig.SecretType || secrettext.KeyName().MatchString(key)
}

// ParseSource is Parse without the writer, and without validating the reader. The Spec serves only to look at the source.
func ParseSource(file string, text []byte, o Options) (*job.Spec, []diag.Diagnostic) {
	o.readerOnly = true
	return Parse(file, text, o)
}

// ParseReader is ParseSource for the "reader" of a native job alone.
func ParseReader(text []byte, o Options) (*job.Spec, []diag.Diagnostic) {
	return ParseSource("reader", slices.Concat([]byte(`{"weft": 1, "job": {"content": [{"reader": `), text, []byte(`}]}}`)), o)
}
