package sqlconn

import (
	"cmp"
	"errors"
	"net"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// URLForm says how the URLs of a system name tables.
type URLForm struct {
	// Schemes and Example are those of plugins.URLs.
	Schemes []string
	Example string
	// HasSchemas says that a database has schemas.
	HasSchemas bool
	// MayLackPassword says that servers can accept a user without a password.
	MayLackPassword bool
	// Fold gives a name without quotes the case that it has in the catalog. It may be nil.
	Fold func(string) string
	// CutFile separates the URL of a file from the table after it. It is nil for servers.
	CutFile func(text string) (file, table string)
	// OpaquePrefix begins the URLs that have no path, and name their database in another way. It may be empty.
	OpaquePrefix string
}

func (f URLForm) isOpaque(url string) bool {
	return f.OpaquePrefix != "" && strings.HasPrefix(strings.ToLower(url), f.OpaquePrefix)
}

// URLs returns what the URLs of the system mean.
func (s System) URLs(f URLForm) *plugins.URLs {
	return &plugins.URLs{Schemes: f.Schemes, Example: f.Example, ServerKeys: []string{"url", "host", "port", "connection", "tls", "ssh"},
		Locate: func(r plugins.URLRequest) (plugins.Address, error) { return s.locate(f, r) }}
}

func (s System) locate(f URLForm, r plugins.URLRequest) (a plugins.Address, err error) {
	server, user, path, err := f.cutTable(r.URL)
	if err != nil {
		return a, err
	}
	t, err := s.ParseURL(server)
	if err != nil {
		return a, err
	}
	path = naming.JoinPath(path, r.Path)
	names, err := naming.NamesInPath(path)
	if err != nil {
		return a, err
	}
	a.Settings, a.Database = plugins.Settings{"url": server}, cmp.Or(t.Database, t.Parameters["databasename"])
	if a.Database == "" && len(names) > 0 && !s.IsFile && !f.isOpaque(server) {
		a.Database, a.Settings["database"], names = names[0], names[0], names[1:]
	}
	if !s.IsFile && (!t.IntegratedAuth || t.User != "") {
		user = cmp.Or(user, t.User, r.User)
		if user != "" {
			a.Settings["username"] = user
		}
		host, _, _ := net.SplitHostPort(append(t.Addresses, "")[0])
		a.Login, a.MayLackPassword, a.Servers = user+"@"+host, f.MayLackPassword, t.Addresses
	}
	if a.Schema, a.Table, err = s.tableIn(f, names, strings.HasSuffix(path, "/")); err != nil {
		return a, err
	}
	if name := cmp.Or(a.Table, foldAround(r.Table, f.Fold)); name != "" {
		a.Settings["table"] = s.template(Table{Schema: a.Schema, Name: name}, f.Fold)
	}
	if r.Writes {
		a.Settings["create"] = "missing"
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil,
			plugins.LoadReplace: {"mode": "staging"}, plugins.LoadUpsert: {"writeMode": "update"}, plugins.LoadSync: {"mode": "sync"}}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"updateKey": columns} }
	}
	return a, nil
}

// cutTable returns the URL without its user, and without the path that follows its database. The URLs of Oracle's and
// Microsoft's drivers have no such path.
func (f URLForm) cutTable(text string) (server, user, path string, err error) {
	if f.CutFile != nil {
		server, path = f.CutFile(text)
		return server, "", path, nil
	}
	base, query, hasQuery := strings.Cut(text, "?")
	if strings.Contains(base, ";") || f.isOpaque(base) {
		return text, "", "", nil
	}
	u, err := naming.ParseURL(base, "")
	if err != nil {
		return "", "", "", err
	}
	database, path, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
	if server = u.Scheme + "://" + u.Host + "/" + database; hasQuery {
		server += "?" + query
	}
	return server, u.User, path, nil
}

// tableIn reads what follows the database: table, schema.table or schema/table, and schema/ or schema.* for all tables of
// a schema.
func (s System) tableIn(f URLForm, names []string, endsInSlash bool) (schema, table string, err error) {
	if f.HasSchemas && len(names) == 1 && endsInSlash {
		names = append(names, "*")
	}
	if f.HasSchemas && len(names) > 0 {
		text := strings.Join(names, ".")
		if names, err = s.splitName(foldAround(text, f.Fold), false); err != nil {
			return "", "", err
		}
	}
	switch {
	case len(names) > 2, len(names) == 2 && !f.HasSchemas:
		return "", "", errors.New("the URL has more parts than a table needs")
	case len(names) == 2:
		schema, table = names[0], names[1]
	case len(names) == 1:
		table = names[0]
	}
	if table == "*" {
		table = ""
	}
	return schema, table, nil
}

var placeholder = lazyregexp.New(`\{(table|schema)\}|\$\{[^}]*\}`)

// foldAround folds a name, but not its placeholders and variables. fold may be nil.
func foldAround(name string, fold func(string) string) string {
	if fold == nil {
		return name
	}
	folded := fold(placeholder().ReplaceAllString(name, "\x00"))
	for _, kept := range placeholder().FindAllString(name, -1) {
		folded = strings.Replace(folded, "\x00", kept, 1)
	}
	return folded
}

// template is Exact for names that may have {table}, {schema} and variables, which need no quotes.
func (s System) template(t Table, fold func(string) string) string {
	write := func(name string) string {
		if bare := placeholder().ReplaceAllString(name, "0"); s.Exact(Table{Name: bare}, fold) == bare {
			return name
		}
		return s.Exact(Table{Name: name}, fold)
	}
	if t.Schema == "" {
		return write(t.Name)
	}
	return write(t.Schema) + "." + write(t.Name)
}
