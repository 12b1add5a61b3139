package client

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"os/user"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// location is the source or the target of a copy.
type location struct {
	// side is "reader" or "writer".
	side string
	// name is that of the connection; empty for a URL or a path.
	name       string
	connection siteconf.Connection
	urls       *plugins.URLs
	request    plugins.URLRequest
	// hasOtherPassword says that its password is in the variable of the other side.
	hasOtherPassword bool

	// The rest is set by locate.
	plugins.Address
	plugin plugins.Plugin
	// defaults are the Settings that no flag has asked for.
	defaults plugins.Settings
}

// role names a side for people.
func role(side string) string {
	if side == "writer" {
		return "target"
	}
	return "source"
}

// passwordVariable names the environment variable with the password of a side.
func passwordVariable(side string) string { return "WEFT_" + strings.ToUpper(role(side)) + "_PASSWORD" }

// refuse returns an error about the location. It never repeats the URL.
func (l *location) refuse(hint, format string, args ...any) error {
	return usageError(role(l.side), hint, format, args...)
}

// findLocation reads a URL, a local path, or the name of a connection with a path after it.
func (c *Client) findLocation(side, text, format string) (*location, error) {
	return c.findRequested(side, plugins.URLRequest{URL: text, Writes: side == "writer", Format: format})
}

// findRequested is findLocation for any request, such as one that only reads a target.
func (c *Client) findRequested(side string, request plugins.URLRequest) (*location, error) {
	request.User = c.userName()
	l, text := &location{side: side, request: request}, request.URL
	scheme, isURL := siteconf.SchemeOf(text)
	first, rest, hasPath := strings.Cut(text, "/")
	_, isConnection := c.config.Site.Latest().Connections[first]
	switch {
	case text == "":
		return nil, l.refuse("", "it is empty")
	case siteconf.HasPassword(text):
		return nil, l.refuse("remove it: weft asks for it on a terminal, and reads it from "+passwordVariable(side)+" or from a named connection",
			"the URL has a password, which other users of this machine can see")
	case isConnection:
		connection, p, err := c.config.Site.FindConnection(c.registry, first)
		if err != nil {
			return nil, err
		}
		l.name, l.connection, l.urls, l.request.URL, l.request.Path = first, connection, p.URLs, connection.URL, rest
		if connection.Password != "" { // it is not that of whoever calls
			l.request.User = ""
		}
		if a, _ := p.URLs.Locate(plugins.URLRequest{URL: connection.URL}); a.IsFolder { // it stands for the tables in it
			l.request.URL = strings.TrimSuffix(connection.URL, "/") + "/"
		}
	case !isURL && !isLocalPath(first, hasPath):
		hint := spelling.DidYouMean(first, slices.Sorted(maps.Keys(c.config.Site.Latest().Connections)))
		return nil, l.refuse(cmp.Or(hint, "weft connections lists the names; write ./"+first+" for a new folder"), "%q is neither a connection, nor a file or folder", first)
	default:
		if !isURL {
			l.request.URL = withSQLiteScheme(text)
			scheme, _ = siteconf.SchemeOf(l.request.URL)
		}
		p, ok := c.registry.ForScheme(scheme)
		if !ok {
			return nil, l.refuse(c.schemeHint(scheme), "no plugin has URLs that begin with %s:", scheme)
		}
		l.urls = p.URLs
		if err := l.checkParameters(); err != nil {
			return nil, err
		}
	}
	return l, c.locate(l)
}

// isLocalPath reports whether a text without a scheme is meant as a path. first is its first part. A misspelt connection
// must not become a new folder.
func isLocalPath(first string, hasMore bool) bool {
	_, err := os.Lstat(first)
	return err == nil || first == "" || strings.Contains(first, "${") || !hasMore && strings.ContainsAny(first, ".*")
}

func (c *Client) schemeHint(scheme string) string {
	var known []string
	for _, p := range c.registry.List() {
		if p.URLs != nil {
			known = append(known, p.URLs.Schemes...)
		}
	}
	slices.Sort(known)
	return cmp.Or(spelling.DidYouMean(scheme, known), "one of "+strings.Join(slices.Compact(known), ", "))
}

// userName is the default user of logins.
func (c *Client) userName() string {
	if name, _ := c.config.Getenv("USER"); name != "" {
		return name
	}
	if u, err := user.Current(); err == nil {
		return u.Username
	}
	return ""
}

// locate asks the plugin what the request of a location means.
func (c *Client) locate(l *location) (err error) {
	if l.Address, err = l.urls.Locate(l.request); err != nil {
		hint := "a URL looks like " + l.urls.Example
		if own, ok := errors.AsType[*plugins.Error](err); ok {
			hint = cmp.Or(own.Hint, hint)
		}
		return l.refuse(hint, "%w", err)
	}
	scheme, _ := siteconf.SchemeOf(l.request.URL)
	owner, _ := c.registry.ForScheme(scheme)
	find, ok := c.registry.Reader, false
	if l.request.Writes {
		find = c.registry.Writer
	}
	if l.plugin, ok = find(cmp.Or(l.Plugin, owner.Name)); !ok {
		return l.refuse(l.plugin.Instead, "plugin %s has no %s", owner.Name, l.side)
	}
	if l.Settings = maps.Clone(l.Settings); l.Settings == nil {
		l.Settings = plugins.Settings{}
	}
	if l.name != "" {
		l.leaveToConnection()
	}
	l.locateSheet()
	l.defaults = maps.Clone(l.Settings)
	return nil
}

// leaveToConnection removes the settings that the job gets from the connection.
func (l *location) leaveToConnection() {
	own, _ := l.urls.Locate(plugins.URLRequest{URL: l.connection.URL}) // FindConnection has checked it
	maps.DeleteFunc(l.Settings, func(key string, value any) bool {
		_, isSet := l.connection.Parameter[key]
		text, isText := value.(string)
		return isSet || jobfile.IsServerKey(l.plugin, l.side, key) || isText && key != "path" && own.Settings[key] == text
	})
}

// settings describes the settings of the location's plugin.
func (l *location) settings() []plugins.Setting {
	return jsonconfig.Flatten(jsonconfig.DescribeSide(l.plugin, l.side), "")
}

// has reports whether the plugin has a setting with this very name.
func (l *location) has(key string) bool {
	return slices.ContainsFunc(l.settings(), func(s plugins.Setting) bool { return s.Key == key && !s.Ignored })
}

// object returns the reader or the writer of a job file.
func (l *location) object() object {
	o := object{{"name", l.plugin.Name}}
	if l.name != "" {
		o = append(o, member{"connection", l.name})
	}
	order := slices.Concat(l.urls.ServerKeys, []string{"username", "password", "database"})
	for _, s := range l.settings() {
		order = append(order, s.Key)
	}
	if len(l.Settings) == 0 {
		return o
	}
	return append(o, member{"parameter", ordered(l.Settings, order)})
}
