package siteconf

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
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
	url = secrettext.ReferenceExpr().ReplaceAllStringFunc(url, func(ref string) string { return strings.ReplaceAll(ref, ":", "") })
	if scheme, _ := SchemeOf(url); secrettext.IsURLWithPassword(url) || scheme == "jdbc:oracle" || scheme == "sqlite" || scheme == "jdbc:sqlite" {
		return secrettext.IsURLWithPassword(url)
	}
	_, rest, hasServer := strings.Cut(url, "://")
	if !hasServer {
		rest = url
	}
	return anyLogin().MatchString(rest)
}

// checkConnections refuses wrong names, and secrets in clear text.
func checkConnections(list *jsontree.Node) (found []diag.Issue) {
	if list == nil {
		return nil
	}
	for i := range list.Members {
		m := &list.Members[i]
		fail := func(at diag.Place, text, hint string) {
			found = append(found, diag.Issue{At: at, Code: diag.CodeSiteValue, Severity: plugins.Fail, Key: "connections." + m.Key, Text: "connection " + m.Key + ": " + text, Hint: hint})
		}
		if !connectionName().MatchString(m.Key) {
			fail(diag.KeyPlace(m), "a name begins with a letter, and has only letters, digits, _ and -", "")
		}
		switch url := m.Value.Get("url"); {
		case url == nil || url.Text == "":
			fail(diag.KeyPlace(m), `"url" is missing`, `"url": "mysql://etl@db1/shop"`)
		case HasPassword(url.Text):
			fail(diag.NoPlace, "the URL has a password", `move it into a file or a variable, and set "password": "file:/path" or "${env:NAME}"`)
		}
		jsontree.Visit(m.Value, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
			isClearPassphrase := pointer == "/parameter/ssh/passphrase" && !secrettext.IsReference(n.Text)
			if isClearPassphrase || pointer != "/url" && secrettext.IsClearSecret(key, n.Text) {
				fail(diag.NoPlace, fmt.Sprintf("%q is a secret in clear text", key), "use ${env:NAME}, file:/path or ${secret:ALIAS}")
			}
		})
	}
	return found
}

// FindConnection returns a named connection, and the plugin that knows its URL.
func (s *Site) FindConnection(registry *plugins.Registry, name string) (Connection, plugins.Plugin, error) {
	s = s.Latest()
	c, ok := s.Connections[name]
	if !ok {
		hint := spelling.DidYouMean(name, slices.Sorted(maps.Keys(s.Connections)))
		if hint == "" {
			hint = "weft connections lists the names"
		}
		return c, plugins.Plugin{}, ConfigError(hint, "no site file has a connection named %q", name)
	}
	scheme, _ := SchemeOf(c.URL)
	p, ok := registry.ForScheme(scheme)
	if !ok {
		return c, p, ConfigError("", "connection %s in %s: no plugin has URLs that begin with %s:", name, s.Origin("connections."+name), scheme)
	}
	a, err := p.URLs.Locate(plugins.URLRequest{URL: c.URL})
	if err == nil && (a.Table != "" && !a.IsFolder || a.Schema != "") {
		err = errors.New("the URL must end with a server, a database or a folder")
	}
	if err != nil {
		return c, p, ConfigError("", "connection %s in %s: %w", name, s.Origin("connections."+name), err)
	}
	return c, p, nil
}

// ConfigError returns a fatal error in the settings of a connection.
func ConfigError(hint, format string, args ...any) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Hint: hint, Err: fmt.Errorf(format, args...)}
}
