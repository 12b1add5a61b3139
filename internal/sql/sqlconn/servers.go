package sqlconn

import (
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Servers are the settings by which a job names servers and their tables.
type Servers struct {
	Username       string             `json:"username" weft:"alias=user" level.sqlite:"hidden" doc:"The user. It is needed unless the URL has the login."`
	Password       plugins.Secret     `json:"password" level.sqlite:"hidden" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	Connection     []Connection       `json:"connection" level:"advanced" keys.writer:"jdbcUrl,table,schema,username,password" doc:"Servers with their tables, in place of url and table. All tables of all servers are read. The outer table is ignored if each server has its own." doc.writer:"The form of url and table that FlinkX and DataX have: one server with one table."`
	URL            jobsetting.Strings `json:"url" weft:"alias=jdbcUrl" level:"required" type:"string or list of strings" unless:"host,connection" doc:"The JDBC URL. Those of a list are tried in order; a writer uses the first server that accepts writes." doc.mysql:"jdbc:mysql://host:3306/database or mysql://host/database. Those of a list are tried in order; a writer uses the first server that accepts writes." doc.postgresql:"jdbc:postgresql://host:5432/database or postgresql://host/database. Those of a list are tried in order; a writer uses the first server that accepts writes." doc.oracle:"jdbc:oracle:thin:@//host:1521/service, or another URL of Oracle's driver. Those of a list are tried in order; a writer uses the first server that accepts writes." doc.sqlserver:"jdbc:sqlserver://host:1433;databaseName=database. Those of a list are tried in order; a writer uses the first server that accepts writes." doc.sqlite:"jdbc:sqlite:/path/file.db or sqlite:/path/file.db. A writer that creates its table also creates the file."`
	Host           string             `json:"host" level:"advanced" level.sqlite:"hidden" doc:"The name or address of the server, in place of url."`
	Port           int                `json:"port" level:"advanced" level.sqlite:"hidden" default.mysql:"3306" default.postgresql:"5432" default.oracle:"1521" default.sqlserver:"1433" doc:"The port of host."`
	Database       string             `json:"database" level:"advanced" level.sqlite:"hidden" doc:"The database, if no URL names it." doc.oracle:"The service name, if no URL names it."`
	Table          jobsetting.Strings `json:"table" level:"required" type:"string or list of strings" unless.reader:"customSql,connection" unless.writer:"connection" doc:"A table, or several with equal columns, which are matched by name. t_[0-31] means 32 tables, and t_[0-9]+ every table whose whole name matches. A join or an alias needs a query." doc.writer:"The table. It must exist, unless the setting create allows creating it."`
	TLS            tlsconfig.TLS      `json:"tls" level:"advanced" level.sqlite:"hidden" doc:"How the connection is encrypted."`
	SSH            SSH                `json:"ssh" level:"advanced" level.sqlite:"hidden" doc:"An SSH jump host through which weft reaches the servers. It resolves their names."`
	QueryTimeOut   int                `json:"queryTimeOut" level:"advanced" range:"0,604800" doc:"Seconds until the first row of a result, for each query of the catalogue, and for each statement of a writer."`
	ConnectTimeout int                `json:"connectTimeout" weft:"alias=connectTimeOut" level:"advanced" range:"0,604800" level.sqlite:"hidden" doc:"Seconds for connecting and logging in."`

	dialect plugins.Dialect
}

// DefaultsOf implements plugins.DialectConfig.
func (s *Servers) DefaultsOf(d plugins.Dialect) { s.dialect = d }

// Dialect returns the job's dialect.
func (s *Servers) Dialect() plugins.Dialect { return s.dialect }

// NewServers returns the settings with their defaults.
func NewServers() Servers { return Servers{QueryTimeOut: 1000, ConnectTimeout: 10} }

// Connection is one server with its tables or queries.
type Connection struct {
	JdbcURL  jobsetting.Strings `json:"jdbcUrl" weft:"alias=url" level:"required" type:"string or list of strings" doc:"The URLs of one server. The first that answers is used."`
	Table    jobsetting.Strings `json:"table" type:"string or list of strings" doc:"The tables on this server." doc.writer:"The table."`
	QuerySQL jobsetting.Strings `json:"querySql" type:"string or list of strings" doc:"Queries in place of tables. They run unchanged and must deliver the same types. column, where and splitPk have no effect then."`
	Schema   string             `json:"schema" level:"advanced" doc:"The schema of tables that are named without one. In MySQL it is the database."`
	Username string             `json:"username" level:"advanced" level.sqlite:"hidden" doc:"The user on this server. Default: the outer username."`
	Password plugins.Secret     `json:"password" level:"advanced" level.sqlite:"hidden" doc:"The password of that user. Default: the outer password."`
}
