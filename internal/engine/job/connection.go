package job

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Connection is a server with its login, under a name in a site file.
type Connection struct {
	URL string `json:"url"`
	// Password is a reference.
	Password    string `json:"password"`
	Description string `json:"description"`
	// Parameter has further settings of reader and writer.
	Parameter map[string]any `json:"parameter"`
}

// Settings returns Parameter with the password.
func (c Connection) Settings() plugins.Settings {
	settings := plugins.Settings{}
	if maps.Copy(settings, c.Parameter); c.Password != "" {
		settings["password"] = c.Password
	}
	return settings
}

var (
	connectionName = lazyregexp.New(`^\pL[\pL\pN_-]*$`)
	urlScheme      = lazyregexp.New(`^(?i:(jdbc:(?:jtds:)?)?([a-z][a-z0-9+]+)):`)
	// anyLogin also finds a password with characters that a URL should have encoded. A port is none.
	anyLogin = lazyregexp.New(`^[^/:\[;?$]*:(?:\d*[^\d/,;?@][^@]*|\d+)@`)
)

// SchemeOf returns the scheme of a URL as plugins.URLs has it, or "file" for a path. isURL is false for a path.
func SchemeOf(text string) (scheme string, isURL bool) {
	switch m := urlScheme().FindStringSubmatch(text); {
	case m == nil:
		return "file", false
	case m[1] != "":
		return "jdbc:" + strings.ToLower(m[2]), true
	default:
		return strings.ToLower(m[2]), true
	}
}

// HasPassword reports whether a URL holds a password.
func HasPassword(url string) bool {
	url = referenceExpr().ReplaceAllStringFunc(url, func(ref string) string { return strings.ReplaceAll(ref, ":", "") })
	if scheme, _ := SchemeOf(url); isURLWithPassword(url) || scheme == "jdbc:oracle" || scheme == "sqlite" || scheme == "jdbc:sqlite" {
		return isURLWithPassword(url)
	}
	_, rest, hasServer := strings.Cut(url, "://")
	if !hasServer {
		rest = url
	}
	return anyLogin().MatchString(rest)
}

// checkConnections refuses wrong names, and secrets in clear text.
func checkConnections(list *jsontree.Node) (found []issue) {
	if list == nil {
		return nil
	}
	for i := range list.Members {
		m := &list.Members[i]
		fail := func(at place, text, hint string) {
			found = append(found, issue{at: at, code: CodeSiteValue, severity: plugins.Fail, key: "connections." + m.Key, text: "connection " + m.Key + ": " + text, hint: hint})
		}
		if !connectionName().MatchString(m.Key) {
			fail(keyPlace(m), "a name begins with a letter, and has only letters, digits, _ and -", "")
		}
		switch url := m.Value.Get("url"); {
		case url == nil || url.Text == "":
			fail(keyPlace(m), `"url" is missing`, `"url": "mysql://etl@db1/shop"`)
		case HasPassword(url.Text):
			fail(noPlace, "the URL has a password", `move it into a file or a variable, and set "password": "file:/path" or "${env:NAME}"`)
		}
		visit(m.Value, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
			if pointer != "/url" && isClearSecret(key, n.Text) {
				fail(noPlace, fmt.Sprintf("%q is a secret in clear text", key), "use ${env:NAME}, file:/path or ${secret:ALIAS}")
			}
		})
	}
	return found
}

func isClearSecret(key, text string) bool {
	return text != "" && isSecret(key, text) && !isReference(text)
}

// FindConnection returns a named connection, and the plugin that knows its URL.
func (s *Site) FindConnection(registry *plugins.Registry, name string) (Connection, plugins.Plugin, error) {
	c, ok := s.Connections[name]
	if !ok {
		hint := spelling.DidYouMean(name, slices.Sorted(maps.Keys(s.Connections)))
		if hint == "" {
			hint = "weft connections lists the names"
		}
		return c, plugins.Plugin{}, configError(hint, "no site file has a connection named %q", name)
	}
	scheme, _ := SchemeOf(c.URL)
	p, ok := registry.ForScheme(scheme)
	if !ok {
		return c, p, configError("", "connection %s in %s: no plugin has URLs that begin with %s:", name, s.Origin("connections."+name), scheme)
	}
	a, err := p.URLs.Locate(plugins.URLRequest{URL: c.URL})
	if err == nil && (a.Table != "" && !a.IsFolder || a.Schema != "") {
		err = errors.New("the URL must end with a server, a database or a folder")
	}
	if err != nil {
		return c, p, configError("", "connection %s in %s: %w", name, s.Origin("connections."+name), err)
	}
	return c, p, nil
}

func configError(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: fmt.Errorf(format, args...)}
}

// placeKeys are the settings from the URL of a connection that a job may replace.
var placeKeys = []string{"username", "database", "path"}

// KeyOf returns the name of a setting for each of its spellings. An unknown key is unchanged.
func KeyOf(p plugins.Plugin, side, key string) string {
	if f, ok := configFields(p, side).find(key); ok {
		return f.name
	}
	return key
}

func configFields(p plugins.Plugin, side string) *fieldSet {
	newConfig := p.NewReaderConfig
	if side == "writer" {
		newConfig = p.NewWriterConfig
	}
	if newConfig == nil || element(reflect.TypeOf(newConfig())).Kind() != reflect.Struct {
		return &fieldSet{}
	}
	return fieldsOf(element(reflect.TypeOf(newConfig())))
}

// IsServerKey reports whether a setting decides which server gets the login.
func IsServerKey(p plugins.Plugin, side, key string) bool {
	return p.URLs != nil && slices.Contains(p.URLs.ServerKeys, KeyOf(p, side, key))
}

// useConnection returns the name of the plugin and the settings of a side that names a connection. name is the job's
// own, or nil. It reports errors, and returns nil after them.
func (l *loader) useConnection(which string, use, name, parameter *jsontree.Node) (_, _ *jsontree.Node) {
	path := contentPath + which + ".connection"
	if use.Kind != jsontree.String || l.Registry == nil {
		l.fail(whole(use), CodeType, path, `"connection" must be the name of a connection in a site file`, `a list of servers belongs into "parameter"`)
		return nil, nil
	}
	p, settings, err := l.connectionSettings(which, use.Text, name)
	if err != nil {
		f := plugins.FindingOf("", err)
		l.fail(whole(use), CodeValue, path, f.Text, f.Hint)
		return nil, nil
	}
	hasSecret := slices.ContainsFunc(slices.Collect(maps.Keys(settings)), func(key string) bool { return IsSecretKey(p, which, key) })
	merged := &jsontree.Node{Kind: jsontree.Object, Start: parameter.Start, End: parameter.End}
	for i := range parameter.Members {
		m := &parameter.Members[i]
		key := KeyOf(p, which, m.Key)
		if IsServerKey(p, which, key) || key == "username" && hasSecret {
			l.fail(keyPlace(m), CodeValue, contentPath+which+".parameter."+m.Key, fmt.Sprintf("%q cannot be set here: connection %s decides where and how weft logs in", m.Key, use.Text),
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
		return owner, nil, configError("", "connection %s: %w", connection, err)
	}
	p := owner
	if name != nil {
		if p, _ = l.findPlugin(which, name.Text); p.Name != owner.Name && p.URLs != owner.URLs {
			return p, nil, configError(`remove "name"`, "connection %s is one of %s, not of %q", connection, owner.Name, name.Text)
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
		if text, _ := value.(string); IsSecretKey(p, which, key) && !isReference(text) {
			return p, nil, configError("use ${env:NAME}, file:/path or ${secret:ALIAS}", "connection %s in %s: %q is a secret in clear text",
				connection, l.Site.Origin("connections."+connection), key)
		}
		settings[KeyOf(p, which, key)] = value
	}
	return p, settings, nil
}

// IsSecretKey reports whether a setting is a secret, or names a file with one.
func IsSecretKey(p plugins.Plugin, side, key string) bool {
	f, ok := configFields(p, side).find(key)
	return ok && f.typ == secretType || secretKey().MatchString(key)
}

// ParseSource is Parse without the writer, and without validating the reader. The Spec serves only to look at the source.
func ParseSource(file string, text []byte, o LoadOptions) (*Spec, []Diagnostic) {
	o.readerOnly = true
	return Parse(file, text, o)
}

// ParseReader is ParseSource for the "reader" of a native job alone.
func ParseReader(text []byte, o LoadOptions) (*Spec, []Diagnostic) {
	return ParseSource("reader", slices.Concat([]byte(`{"weft": 1, "job": {"content": [{"reader": `), text, []byte(`}]}}`)), o)
}
