package location

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Location is the source or the target of a copy.
type Location struct {
	// Side is "reader" or "writer".
	Side string
	// Name is the name of the connection. It is empty for a URL or a path.
	Name       string
	Connection siteconf.Connection
	URLs       *plugins.URLs
	Request    plugins.URLRequest
	// HasOtherPassword says that its password is in the variable of the other side.
	HasOtherPassword bool
	// password is the reference to the variable that has the URL with its password; see FromVariable.
	password string

	// The rest is set by locate.
	plugins.Address
	Provider plugins.Plugin
	// defaults are the Settings that no flag has asked for.
	defaults plugins.Settings
}

// Role names a side for people.
func Role(side string) string {
	if side == "writer" {
		return "target"
	}
	return "source"
}

// Refuse returns an error about the location. It never repeats the URL.
func (l *Location) Refuse(hint, format string, args ...any) error {
	return apierror.Usage(Role(l.Side), hint, format, args...)
}

// Find reads a URL, a local path, or the name of a connection with a path after it.
func Find(env *operation.Env, side, text, format string) (*Location, error) {
	return FindRequested(env, side, plugins.URLRequest{URL: text, Writes: side == "writer", Format: format})
}

// FindRequested finds the location of any request, such as one that only reads a target.
func FindRequested(env *operation.Env, side string, request plugins.URLRequest) (*Location, error) {
	request.User = env.UserName()
	text, password, err := FromVariable(env, Role(side), request.URL)
	if err != nil {
		return nil, err
	}
	request.URL = text
	l := &Location{Side: side, Request: request, password: password}
	scheme, isURL := siteconf.SchemeOf(text)
	first, rest, hasPath := strings.Cut(text, "/")
	_, isConnection := env.Config.Site.Latest().Connections[first]
	switch {
	case text == "":
		return nil, l.Refuse("", "it is empty")
	case siteconf.HasPassword(text):
		return nil, l.Refuse("remove it: weft asks for it on a terminal, and reads it from "+PasswordVariableOf(side)+" or from a named connection. Write a URL in a variable as '${env:NAME}'",
			"the URL has a password, which other users of this machine can see")
	case isConnection:
		connection, p, err := env.Config.Site.FindConnection(env.Registry, first)
		if err != nil {
			return nil, err
		}
		l.Name, l.Connection, l.URLs, l.Request.URL, l.Request.Path = first, connection, p.URLs, connection.URL, rest
		if connection.Password != "" { // it is not that of whoever calls
			l.Request.User = ""
		}
		if a, _ := p.URLs.Locate(plugins.URLRequest{URL: connection.URL}); a.IsFolder { // it stands for the tables in it
			l.Request.URL = strings.TrimSuffix(connection.URL, "/") + "/"
		}
	case !isURL && !isLocalPath(first, hasPath):
		hint := spelling.DidYouMean(first, slices.Sorted(maps.Keys(env.Config.Site.Latest().Connections)))
		return nil, l.Refuse(cmp.Or(hint, "weft connections lists the names; write ./"+first+" for a new folder"), "%q is neither a connection, nor a file or folder", first)
	default:
		if !isURL {
			l.Request.URL = withSQLiteScheme(text)
			scheme, _ = siteconf.SchemeOf(l.Request.URL)
		}
		p, ok := env.Registry.ForScheme(scheme)
		if !ok {
			return nil, l.Refuse(schemeHint(env, scheme), "no plugin has URLs that begin with %s:", scheme)
		}
		l.URLs = p.URLs
		if err := l.checkParameters(); err != nil {
			return nil, err
		}
	}
	return l, Locate(env, l)
}

// isLocalPath reports whether a text without a scheme is meant as a path. first is its first part. A misspelt connection
// must not become a new folder.
func isLocalPath(first string, hasMore bool) bool {
	_, err := os.Lstat(first)
	return err == nil || first == "" || strings.Contains(first, "${") || !hasMore && strings.ContainsAny(first, ".*")
}

func schemeHint(env *operation.Env, scheme string) string {
	var known []string
	for _, p := range env.Registry.List() {
		if p.URLs != nil {
			known = append(known, p.URLs.Schemes...)
		}
	}
	slices.Sort(known)
	return cmp.Or(spelling.DidYouMean(scheme, known), "one of "+strings.Join(slices.Compact(known), ", "))
}

// Locate asks the plugin what the request of a location means.
func Locate(env *operation.Env, l *Location) (err error) {
	if l.Address, err = l.URLs.Locate(l.Request); err != nil {
		hint := "a URL looks like " + l.URLs.Example
		if own, ok := errors.AsType[*plugins.Error](err); ok {
			hint = cmp.Or(own.Hint, hint)
		}
		return l.Refuse(hint, "%w", err)
	}
	scheme, _ := siteconf.SchemeOf(l.Request.URL)
	owner, _ := env.Registry.ForScheme(scheme)
	find, ok := env.Registry.Reader, false
	if l.Request.Writes {
		find = env.Registry.Writer
	}
	if l.Provider, ok = find(cmp.Or(l.Plugin, owner.Name)); !ok {
		return l.Refuse(l.Provider.Instead, "plugin %s has no %s", owner.Name, l.Side)
	}
	l.Settings = maps.Clone(l.Settings)
	if l.Settings == nil {
		l.Settings = plugins.Settings{}
	}
	if l.Name != "" {
		l.leaveToConnection()
	}
	if l.password != "" && !l.Has("password") {
		return l.Refuse("remove it from the variable", "the URL has a password, but plugin %s takes none", l.Provider.Name)
	} else if l.password != "" {
		l.Settings["password"] = l.password
	}
	l.locateSheet()
	l.defaults = maps.Clone(l.Settings)
	return nil
}

// leaveToConnection removes the settings that the job gets from the connection.
func (l *Location) leaveToConnection() {
	own, _ := l.URLs.Locate(plugins.URLRequest{URL: l.Connection.URL}) // FindConnection has checked it
	maps.DeleteFunc(l.Settings, func(key string, value any) bool {
		_, isSet := l.Connection.Parameter[key]
		text, isText := value.(string)
		return isSet || jobfile.IsServerKey(l.Provider, l.Side, key) || isText && key != "path" && own.Settings[key] == text
	})
}

// HasSchemasBelow reports whether the name of a schema may follow the location.
func (l *Location) HasSchemasBelow() bool {
	request := l.Request
	request.Path = path.Join(request.Path, "any") + "/"
	a, err := l.URLs.Locate(request)
	return err == nil && l.Schema == "" && strings.EqualFold(a.Schema, "any")
}

// placeParameters are the parameters of URLs that say where the tables are.
var placeParameters = strings.Fields(`host port socket servername portnumber instancename database databasename
	currentschema search_path warehouse prefix`)

// checkParameters refuses a URL that names two places.
func (l *Location) checkParameters() error {
	_, query, _ := strings.Cut(strings.ReplaceAll(l.Request.URL, ";", "?"), "?")
	values := map[string]map[string]bool{}
	for pair := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '&' || r == '?' }) {
		name, value, _ := strings.Cut(pair, "=")
		if plain, err := url.QueryUnescape(value); err == nil {
			value = plain
		}
		name = strings.ToLower(strings.TrimSpace(name))
		if values[name] == nil {
			values[name] = map[string]bool{}
		}
		values[name][value] = true
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if len(values[name]) > 1 && slices.Contains(placeParameters, name) {
			return l.Refuse("remove one of them", "the URL has the parameter %s twice, with different values", name)
		}
	}
	return nil
}
