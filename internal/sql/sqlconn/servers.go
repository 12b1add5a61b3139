package sqlconn

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// Servers are the settings by which a job names servers and their tables.
type Servers struct {
	// Username and Password log in; a connection may have its own.
	Username string         `json:"username" weft:"alias=user"`
	Password plugins.Secret `json:"password"`
	// Connection lists servers with their tables, as in FlinkX and DataX.
	Connection []Connection `json:"connection"`
	// URL, or Host with Port and Database, names the server in short form.
	URL      Strings `json:"url" weft:"alias=jdbcUrl"`
	Host     string  `json:"host"`
	Port     int     `json:"port"`
	Database string  `json:"database"`
	// Table holds the tables of the short form.
	Table Strings `json:"table"`
	// TLS says how the connection is encrypted.
	TLS TLS `json:"tls"`
	// QueryTimeOut is the seconds until the first row of a query, or for one
	// statement.
	QueryTimeOut int `json:"queryTimeOut"`
	// ConnectTimeout is the seconds for connecting and logging in.
	ConnectTimeout int `json:"connectTimeout" weft:"alias=connectTimeOut"`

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
	// JdbcURL holds the addresses of one server; the first that answers is
	// used.
	JdbcURL Strings `json:"jdbcUrl" weft:"alias=url"`
	// Table holds tables of equal structure; t_[0-31] means 32 of them.
	Table Strings `json:"table"`
	// QuerySQL replaces tables, columns and conditions by queries.
	QuerySQL Strings `json:"querySql"`
	// Schema is the default schema of the tables. In MySQL it is the database.
	Schema string `json:"schema"`
	// Username and Password win over those of the job.
	Username string         `json:"username"`
	Password plugins.Secret `json:"password"`
}

// Strings is a setting that job files give as one text or as a list of texts.
// Empty texts mean "not set" and are left out.
type Strings []string

// UnmarshalJSON takes a string, a list of strings or null.
func (s *Strings) UnmarshalJSON(data []byte) error {
	var list []string
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("[")) {
		if err := json.Unmarshal(data, &list); err != nil {
			return errors.New("want a text or a list of texts")
		}
	} else {
		var one string
		if err := json.Unmarshal(data, &one); err != nil {
			return errors.New("want a text or a list of texts")
		}
		list = []string{one}
	}
	*s = nil
	for _, text := range list {
		if text = strings.TrimSpace(text); text != "" {
			*s = append(*s, text)
		}
	}
	return nil
}
