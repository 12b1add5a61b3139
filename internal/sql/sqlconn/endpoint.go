package sqlconn

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// System is how jobs name the servers and tables of one database system.
type System struct {
	// Name begins the short form of its URLs: "mysql" for mysql://host/.
	Name string
	// Port is the one that its servers listen on by default.
	Port int
	// Example is a URL, for hints.
	Example string
	// ParseURL reads a URL. Its errors never quote it: it may hold a password.
	ParseURL func(text string) (Target, error)
	// Quotes enclose names that contain a dot.
	Quotes sqltext.Quotes
	// TableForm says how a table is written, for messages: "table or
	// schema.table, in double quotes".
	TableForm string
	// ThreePartNames says that a table may be written as database.schema.table.
	ThreePartNames bool
	// TimeoutUnit is that of the timeouts in its URLs: "ms" or "s".
	TimeoutUnit string
	// IsFile is true if an address is a file, without a login.
	IsFile bool
	// IgnoresCase says that names which differ only in case mean one table.
	IgnoresCase bool
	// DatabaseIsSchema says that a database has no schemas, and that a statement can name a table of another database as
	// database.table. A name without a database then means the same table for every account.
	DatabaseIsSchema bool
	// UserIsSchema says that a table without a schema belongs to the user who logs in. Jobs of
	// two users then mean two tables, each with its own incremental position.
	UserIsSchema bool
	// DefaultSchema is the usual schema of a table that is named without one, in other systems.
	DefaultSchema string
	// DefaultsToUser says that the user's name is the default database, and a schema that comes before DefaultSchema.
	DefaultsToUser bool
	// LineageScheme is the system's name in OpenLineage; "" for Name.
	LineageScheme string
	// Identify asks a server who it is. If the system has schemas, the answer includes the database. It may be nil.
	Identify func(context.Context, RowQuery) (plugins.Site, error)
	// FindRelation looks up a table or a view for Access.Find, and Syntax reads the queries of jobs and views.
	FindRelation func(ctx context.Context, query RowQuery, name sqltext.Name, schema string) (Relation, error)
	Syntax       sqltext.Syntax
	// FindWait is that of plugins.Resource. It may be nil.
	FindWait func(context.Context, RowQuery) (string, error)
}

// Endpoint is one server of the job with what is read or written there.
type Endpoint struct {
	// Key is the setting that names the endpoint; empty for the short form.
	Key string
	// Targets are the ways to reach it, to be tried in this order.
	Targets  []Target
	User     string
	Password plugins.Secret
	// Tables are those of the endpoint; none if there are Queries.
	Tables  []Table
	Queries []string

	system      System
	jumpAddress string // empty without a jump host
}

// Len returns how many tables, or queries, the endpoint has.
func (e Endpoint) Len() int { return max(len(e.Tables), len(e.Queries)) }

// DatabaseIsSchema is that of the endpoint's System.
func (e Endpoint) DatabaseIsSchema() bool { return e.system.DatabaseIsSchema }

// defaultSchema returns the usual schema of a table that neither its name nor the URL gives one.
func (e Endpoint) defaultSchema() string {
	if e.system.UserIsSchema {
		return strings.ToUpper(e.User)
	}
	return e.system.DefaultSchema
}

// urlKey is the key of the setting that holds the endpoint's URLs.
func (e Endpoint) urlKey() string {
	if e.Key == "" {
		return "url"
	}
	return e.Key + ".jdbcUrl"
}

// setLogin sets the account, unless it is already set.
func (e *Endpoint) setLogin(user string, secret plugins.Secret) {
	if e.User != "" {
		return
	}
	e.User = user
	if e.Password.Empty() {
		e.Password = secret
	}
}

// Endpoints parses and validates the long and the short form. schema is the default schema; ""
// takes it from the URL. A non-empty query replaces the tables.
func (s *Servers) Endpoints(system System, schema, query string) ([]Endpoint, []plugins.Finding) {
	r := resolver{Servers: s, system: system, schema: schema, query: query}
	list := make([]Endpoint, 0, len(s.Connection)+1)
	found := s.SSH.validate(system)
	for i, connection := range s.Connection {
		e, f := r.endpoint(fmt.Sprintf("connection[%d]", i), connection)
		list, found = append(list, e), append(found, f...)
	}
	switch short := r.shortForm(); {
	case len(s.Connection) == 0 || len(short.JdbcURL) > 0 && (len(s.Table) > 0 || query != ""):
		e, f := r.endpoint("", short)
		list, found = append(list, e), append(found, f...)
		if len(list) > 1 {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "url",
				Text: "url stands beside connection: a native job reads both, FlinkX and DataX jobs read what connection names"})
		}
	case len(short.JdbcURL) > 0:
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "url", Text: "url has no effect beside connection, which names the servers"})
	case len(s.Table) > 0 && !r.isTableUsed():
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "table", Text: "table has no effect beside connection, which names the tables"})
	}
	return list, found
}

// resolver turns settings into endpoints.
type resolver struct {
	*Servers
	system        System
	schema, query string
}

// isTableUsed reports whether a connection without tables of its own takes those of the
// short form.
func (r resolver) isTableUsed() bool {
	return slices.ContainsFunc(r.Connection, func(connection Connection) bool { return len(connection.Table) == 0 && len(connection.QuerySQL) == 0 }) && r.query == ""
}

// shortForm returns the settings url, host, port, database and table as a
// connection.
func (r resolver) shortForm() Connection {
	connection := Connection{JdbcURL: r.URL, Table: r.Table}
	if len(connection.JdbcURL) == 0 && r.Host != "" {
		port := strconv.Itoa(cmp.Or(r.Port, r.system.Port))
		connection.JdbcURL = jobsetting.Strings{r.system.Name + "://" + net.JoinHostPort(r.Host, port) + "/"}
	}
	return connection
}

func (r resolver) endpoint(key string, connection Connection) (Endpoint, []plugins.Finding) {
	e := Endpoint{Key: key, User: connection.Username, Password: connection.Password, system: r.system, jumpAddress: r.SSH.address()}
	var found []plugins.Finding
	if len(connection.JdbcURL) == 0 {
		found = append(found, plugins.Misconfigured(e.urlKey(), "no server is named", r.system.Example))
	}
	for i, text := range connection.JdbcURL {
		t, err := r.system.ParseURL(text)
		if err != nil {
			found = append(found, plugins.Misconfigured(fmt.Sprintf("%s[%d]", e.urlKey(), i), err.Error(), r.system.Example))
			continue
		}
		t.Database = cmp.Or(t.Database, r.Database)
		e.Targets = append(e.Targets, t)
	}
	if len(e.Targets) > 0 { // one valid URL is enough, as in DataX
		for i := range found {
			found[i].Severity = plugins.Warn
			found[i].Text = "this address is left out: " + found[i].Text
		}
	}
	found = append(found, r.complete(&e, connection)...)
	return e, found
}

// complete sets the account, and the tables or queries.
func (r resolver) complete(e *Endpoint, connection Connection) []plugins.Finding {
	var found []plugins.Finding
	schema := cmp.Or(connection.Schema, r.schema)
	if e.User != "" && e.Password.Empty() {
		e.Password = r.Password // in FlinkX, user and password have separate defaults
	}
	e.setLogin(r.Username, r.Password)
	if len(e.Targets) > 0 {
		e.setLogin(e.Targets[0].User, e.Targets[0].Password)
		if !e.Targets[0].HasSearchPath {
			schema = cmp.Or(schema, e.Targets[0].Schema)
		}
	}
	if e.User == "" && !r.system.IsFile && !(len(e.Targets) > 0 && e.Targets[0].IntegratedAuth) {
		found = append(found, plugins.Misconfigured("username", "no user name is given", ""))
	}
	e.Queries = connection.QuerySQL
	if len(e.Queries) == 0 && r.query != "" {
		e.Queries = []string{r.query}
	}
	if len(e.Queries) > 0 {
		return found
	}
	key := strings.TrimPrefix(e.Key+".table", ".")
	if len(connection.Table) == 0 && e.Key != "" && len(r.shortForm().JdbcURL) == 0 {
		connection.Table, key = r.Table, "table"
	}
	for i, text := range connection.Table {
		names := []string{text}
		if r.dialect == plugins.DialectDataX {
			names = r.system.splitList(text) // TableExpandUtil.splitTables
		}
		for _, name := range names {
			tables, err := r.system.ParseTables(strings.TrimSpace(name), schema)
			if err == nil {
				err = r.system.useDatabase(strings.TrimSpace(name), e.Targets)
			}
			if err != nil {
				found = append(found, plugins.Misconfigured(fmt.Sprintf("%s[%d]", key, i), err.Error(), ""))
			}
			e.Tables = append(e.Tables, tables...)
		}
	}
	if len(connection.Table) == 0 {
		key = strings.TrimPrefix(e.Key+".table", ".")
		found = append(found, plugins.Misconfigured(key, "no table is named, and no query either", ""))
	}
	return found
}
