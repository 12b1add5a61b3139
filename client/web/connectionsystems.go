package web

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/formfield"
	"github.com/weft-hadoop/weft/plugins"
)

// system is a tile, and the form of its connections.
type system struct {
	// ID is the name of its plugin, or one of the pages' own systems.
	ID, Title string
	plugins.Form
}

// The pages' own systems are a folder of this machine, and one that takes any URL.
const folderSystem, otherSystem = "file", "other"

// systems are the tiles in their order. The last one is otherSystem.
type systems []system

// systemsOf returns the systems that some plugins declare, and the pages' own.
func systemsOf(list []plugins.Plugin) (all systems) {
	for _, p := range list {
		if form := p.Presentation.Form; form != nil {
			s := system{p.Name, cmp.Or(p.Presentation.Title, p.Name), *form}
			if len(s.Schemes) == 0 && p.URLs != nil {
				s.Schemes = p.URLs.Schemes
			}
			if len(s.Schemes) > 0 {
				all = append(all, s)
			}
		}
	}
	return append(all,
		system{folderSystem, "Local folder", plugins.Form{Schemes: []string{"file", "csv", "txtfile"}, // these plugins have no tile
			Fields: []plugins.FormField{formfield.Needed(formfield.Optional("path", "Folder", "/data/shop"))}}},
		system{otherSystem, "Any URL", plugins.Form{Mark: "://", Fields: []plugins.FormField{
			formfield.Needed(formfield.Optional("url", "URL", "postgresql://etl@dwh:5432/reports?sslmode=verify-full")), formfield.Password}}})
}

// translated returns the systems with other texts.
func (all systems) translated(translate func(english string) string) systems {
	all = slices.Clone(all)
	for i := range all {
		s := &all[i]
		s.Title, s.FoldedLabel, s.Fields = translate(s.Title), translate(s.FoldedLabel), slices.Clone(s.Fields)
		for j, f := range s.Fields {
			s.Fields[j].Label = translate(f.Label)
		}
	}
	return all
}

// systems returns them in the language of the call.
func (c *call) systems() systems {
	return c.tiles.translated(func(english string) string { return c.chinese.describe(english, c.lang).Text })
}

// style returns the colours of the marks. The Content-Security-Policy refuses them in the pages themselves.
func (all systems) style() (sheet string) {
	for _, s := range all {
		if s.Color != "" {
			sheet += fmt.Sprintf(".system-mark[data-system=%q] { background: %s; }\n", s.ID, s.Color)
		}
	}
	return sheet
}

// named returns the system of a scheme or a plugin, or else the one that takes any URL.
func (all systems) named(name string) system {
	return all[slices.IndexFunc(all, func(s system) bool { return s.ID == name || slices.Contains(s.Schemes, name) || s.ID == otherSystem })]
}

func (all systems) ofURL(address string) system {
	scheme, _ := siteconf.SchemeOf(address)
	return all.named(scheme)
}

func (s system) hasField(name string) bool {
	return slices.ContainsFunc(s.Fields, func(f plugins.FormField) bool { return f.Name == name && f.Setting == nil })
}

// isLocal reports whether the system is a file or a folder of this machine.
func (s system) isLocal() bool { return s.hasField("path") }

// pathOfField returns the place of its value in a connection; nil for a part of the URL.
func pathOfField(f plugins.FormField) jobtext.Path {
	if f.Setting == nil && f.Name == "password" {
		return jobtext.Path{"password"}
	} else if f.Setting == nil {
		return nil
	}
	path := jobtext.Path{"parameter"}
	for _, key := range f.Setting {
		path = path.To(key)
	}
	return path
}

// join makes a URL of the fields.
func (s system) join(form url.Values) string {
	parts, usualPort := map[string]string{}, ""
	for _, f := range s.Fields {
		if f.Setting != nil {
			continue
		}
		if parts[f.Name] = strings.TrimSpace(form.Get(f.Name)); f.Name == "port" {
			usualPort = f.Example
		}
	}
	if s.ID == otherSystem {
		return parts["url"]
	}
	scheme, server := s.Schemes[0], parts["host"]+parts["bucket"]
	switch {
	case s.ID == folderSystem:
		return "file://" + strings.TrimSuffix(parts["path"], "/") + "/"
	case s.isLocal():
		return scheme + ":" + parts["path"]
	case s.NeedsPort && server == "":
		return scheme + "://" + url.PathEscape(parts["database"])
	case s.NeedsPort:
		parts["port"] = cmp.Or(parts["port"], usualPort)
	}
	if strings.Contains(server, ":") && net.ParseIP(server) != nil {
		server = "[" + server + "]"
	}
	if parts["port"] != "" {
		server += ":" + parts["port"]
	}
	if parts["user"] != "" {
		server = url.User(parts["user"]).String() + "@" + server
	}
	if parts["tls"] != "" {
		scheme = s.TLSScheme
	}
	if parts["database"] != "" {
		server += "/" + url.PathEscape(parts["database"])
	} else if parts["folder"] != "" {
		server += strings.TrimSuffix("/"+strings.Trim(parts["folder"], "/"), "/") + "/"
	}
	return scheme + "://" + server
}

// split undoes join. A URL that the fields of its system cannot hold belongs to the system that takes any.
func (all systems) split(address string) (system, url.Values) {
	s := all.ofURL(address)
	scheme, rest, _ := strings.Cut(address, ":")
	rest = strings.TrimPrefix(rest, "//")
	parts := url.Values{"path": {rest}, "url": {address}}
	server, path, _ := strings.Cut(rest, "/")
	if path == "" && s.NeedsPort && s.hasField("database") {
		server, path = "", server
	}
	if u, err := url.Parse("//" + server); err == nil {
		parts.Set("host", u.Hostname())
		parts.Set("bucket", u.Host)
		parts.Set("port", u.Port())
		parts.Set("user", u.User.Username())
	}
	if database, err := url.PathUnescape(path); err == nil {
		parts.Set("database", database)
	}
	if strings.Contains(rest, "/") {
		parts.Set("folder", "/"+path)
	}
	if scheme == s.TLSScheme {
		parts.Set("tls", "true")
	}
	if s.join(parts) != address {
		s = all.named(otherSystem)
	}
	return s, parts
}
