package clickhouse

import (
	"cmp"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// OldConnection is the object in which DataX, Addax, FlinkX and ChunJun name the server and the table.
type OldConnection struct {
	JdbcURL  jobsetting.Strings `json:"jdbcUrl" level:"old" type:"string or list of strings" doc:"The URL of the server, such as jdbc:clickhouse://host:8123/database."`
	Table    jobsetting.Strings `json:"table" level:"old" type:"string or list of strings" doc:"The name of the table."`
	QuerySQL jobsetting.Strings `json:"querySql" level:"old" type:"string or list of strings" doc:"A query in place of table."`
	Schema   string             `json:"schema" level:"old" doc:"The database of the table."`
	Username string             `json:"username" level:"old" doc:"The user of ClickHouse."`
	Password plugins.Secret     `json:"password" level:"old" doc:"The password of that user."`
}

func (c *Connection) isOld() bool {
	return c.dialect == plugins.DialectDataX || c.dialect == plugins.DialectFlinkX
}

// DefaultsOf implements plugins.DialectConfig.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) {
	c.dialect = d
	c.Final = !c.isOld() // the old tools read without FINAL, so they return each version of a row
}

// DefaultsOf implements plugins.DialectConfig.
func (c *WriterConfig) DefaultsOf(d plugins.Dialect) {
	if c.dialect = d; c.isOld() {
		c.SchemaChange, c.EmptyAsNull = "fail", true
	}
}

const sqlName = "([\\pL_][\\pL\\d_]*|`[^`]+`|\"[^\"]+\")"

var (
	oldColumnName = lazyregexp.New("^" + sqlName + "$")
	oldTableName  = lazyregexp.New("^(?:" + sqlName + `\.)?` + sqlName + "$")
	jdbcPrefix    = lazyregexp.New(`^jdbc:(?:clickhouse|ch)(?::(https?))?://`)
)

func bareName(name string) string { return strings.Trim(name, "`\" ") }

// adoptOldConnection fills the native settings. It may be repeated.
func (c *Connection) adoptOldConnection() (f fault.Findings) {
	if len(c.Old) == 0 {
		return nil
	}
	old := c.Old[0]
	f.Refuse(!c.isOld(), "connection", "only jobs of DataX and FlinkX have connection", "use address, database and table")
	f.Refuse(len(c.Old) > 1 || len(old.Table)+len(old.QuerySQL) > 1, "connection", "connection has several servers, tables or queries",
		"write one job for each, or one query with UNION ALL")
	f.Refuse(len(old.JdbcURL) != 1, "connection[0].jdbcUrl", "jdbcUrl must have exactly one URL", "")
	if f != nil {
		return f
	}
	if old.Username != "" {
		c.Username, c.Password = old.Username, old.Password
	}
	f = c.adoptURL(old.JdbcURL[0])
	if c.Database = c.urlDatabase; len(old.Table) == 0 {
		return f
	}
	name := oldTableName().FindStringSubmatch(old.Table[0])
	f.Refuse(name == nil, "connection[0].table", fmt.Sprintf("%q is not the name of one table", old.Table[0]),
		"put an unusual name into backticks; a reader can have a query instead")
	if name != nil {
		c.Database, c.Table = cmp.Or(bareName(name[1]), old.Schema, c.urlDatabase), bareName(name[2])
	}
	return f
}

// tuningParameters are the parameters of a JDBC URL that change no row. The driver ignores those of MySQL.
const tuningParameters = `socket_timeout connection_timeout connect_timeout dataTransferTimeout keepAliveTimeout timeToLiveMillis
	compress decompress buffer_size apache_buffer_size client_name max_partitions_per_insert_block
	useUnicode characterEncoding rewriteBatchedStatements`

// adoptURL quotes no value, because a URL may have a password.
func (c *Connection) adoptURL(text string) (f fault.Findings) {
	const key = "connection[0].jdbcUrl"
	prefix := jdbcPrefix().FindStringSubmatch(text)
	u, err := url.Parse(jdbcPrefix().ReplaceAllString(text, "//"))
	var parameters url.Values
	if err == nil {
		parameters, err = url.ParseQuery(u.RawQuery)
	}
	if prefix == nil || err != nil || u.Hostname() == "" || u.User != nil || strings.Contains(u.Host, ",") {
		f.Refuse(true, key, "jdbcUrl is not the URL of one server", "write jdbc:clickhouse://host:8123/database")
		return f
	}
	scheme, port := "http", "8123"
	if prefix[1] == "https" || strings.EqualFold(parameters.Get("ssl"), "true") {
		scheme, port = "https", "8443"
	}
	c.Address = scheme + "://" + net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
	c.urlDatabase = cmp.Or(strings.Trim(u.Path, "/"), "default")
	for _, name := range slices.Sorted(maps.Keys(parameters)) {
		switch name + "=" + strings.ToLower(parameters.Get(name)) {
		case "ssl=true", "ssl=false", "sslmode=strict", "use_server_time_zone=true":
		default:
			f.Refuse(!slices.Contains(strings.Fields(tuningParameters), name), key, fmt.Sprintf("the parameter %s of jdbcUrl is not supported", name),
				"remove it. Use username, password and ca beside connection, and the user's profile for settings of the server")
		}
	}
	return f
}

// adoptOldKeys may be repeated.
func (c *ReaderConfig) adoptOldKeys() (f fault.Findings) {
	if f = c.adoptOldConnection(); f != nil || len(c.Old) == 0 {
		return f
	}
	isDataX := c.dialect == plugins.DialectDataX
	switch queries := c.Old[0].QuerySQL; {
	case len(queries) > 0:
		c.Query, c.Column, c.Where, c.SplitPk = queries[0], nil, "", ""
	case c.Query != "" || c.Table == "":
	case isDataX && slices.ContainsFunc(c.Column.names(), isExpression):
		c.selectByQuery(strings.Join(c.Column, ","))
		c.SplitPk = ""
	case c.Database != c.urlDatabase && c.Where != "": // tables in the condition are those of the URL's database
		c.selectByQuery(cmp.Or(join(c.Column.names(), func(name string) string { return identifier(bareName(name)) }), "*"))
	}
	if c.Query != "" {
		c.Database, c.Table = c.urlDatabase, ""
	}
	c.Where = c.oldCondition()
	for i, name := range c.Column {
		c.Column[i] = bareName(name)
	}
	return nil
}

func isExpression(column string) bool {
	return !oldColumnName().MatchString(column) || slices.Contains([]string{"null", "true", "false"}, strings.ToLower(column))
}

func (c *ReaderConfig) oldCondition() string { return strings.TrimRight(c.Where, "; \t\r\n") }

func (c *ReaderConfig) selectByQuery(list string) {
	table := identifier(c.Database) + "." + identifier(c.Table)
	if c.Final {
		table += " FINAL"
	}
	c.Query = fmt.Sprintf("SELECT %s FROM %s WHERE (%s\n)", list, table, cmp.Or(c.oldCondition(), "1"))
	c.Column, c.Where = nil, ""
}

// adoptOldKeys may be repeated.
func (c *WriterConfig) adoptOldKeys() (f fault.Findings) {
	if f = c.adoptOldConnection(); f != nil || !c.isOld() {
		return f
	}
	if mode := strings.ToLower(strings.TrimSpace(c.WriteMode)); mode == "insert" || mode == "" {
		c.WriteMode = modeAppend
	}
	f.Refuse(c.WriteMode != modeAppend, "writeMode", fmt.Sprintf("DataX and FlinkX have no mode %q for ClickHouse", c.WriteMode),
		`write insert. To replace all rows, add "preSql": ["TRUNCATE TABLE @table"]`)
	f.Refuse(len(c.Column) == 0, "column", "column is missing", `list the table's columns, or write ["*"]`)
	for i, name := range c.Column {
		c.Column[i] = bareName(name)
	}
	return f
}

// userStatement completes a statement of preSql or postSql. The old tools run it in the database of the URL,
// and insert the table as the job spells it, so that @table_local works.
func (c *Connection) userStatement(text string) ([]byte, url.Values) {
	table := identifier(c.Table)
	if len(c.Old) > 0 {
		if old := c.Old[0]; old.Schema == "" && len(old.Table) > 0 {
			table = old.Table[0]
		} else {
			table = identifier(c.Database) + "." + table
		}
	}
	return []byte(strings.ReplaceAll(text, "@table", table)), url.Values{"database": {cmp.Or(c.urlDatabase, c.Database)}}
}
