package mysql

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// WriterConfig holds the settings of the writer. FlinkX's and DataX's
// mysqlwriter keys work unchanged; docs/reference/settings.md
// explains every key.
type WriterConfig struct {
	sqlconfig.Config
	UpdateKey     json.RawMessage `json:"updateKey" level:"advanced" type:"string or object or list of strings" doc:"The key of a table that weft creates. In an existing table the server finds rows by every unique key. With update in a native job, a row is dirty if the row that it finds differs in this key."`
	BatchByteSize int             `json:"batchByteSize" level:"advanced" range:"0" doc:"The most bytes of one INSERT. Default: what the server allows, at most 8 MiB."`
	LoadData      string          `json:"loadData" level:"advanced" values:"auto,never" doc:"auto uses LOAD DATA LOCAL if the server allows it (local_infile)."`
	AutoIncrement string          `json:"autoIncrement" level:"advanced" values:"keep,number" doc:"What happens to 0 in an AUTO_INCREMENT column: keep stores it, and number lets the server give the row the next number. Such a row is new in each run, unless another unique key finds it."`
	// InsertUpdates is for rows that the server numbers. They have no key yet, so the job cannot be repeated as an upsert can.
	InsertUpdates bool `json:"insertUpdates" level:"hidden" doc:"With writeMode insert, a row whose key exists updates that row, as in an export of Sqoop with allowinsert."`

	sqlconfig.Ignored
}

// Values of the setting loadData.
const (
	loadAuto  = "auto"
	loadNever = "never"
)

// Values of the setting autoIncrement.
const (
	keepZero   = "keep"
	numberZero = "number"
)

func newWriterConfig() plugins.Config {
	return &WriterConfig{Config: sqlconfig.NewConfig(1024), LoadData: loadAuto, AutoIncrement: keepZero}
}

// statementMode returns the mode whose statement sends the rows.
func (c *WriterConfig) statementMode(mode sqlconfig.Mode) sqlconfig.Mode {
	if c.InsertUpdates && mode == sqlconfig.Insert {
		return sqlconfig.Upsert
	}
	return mode
}

// server returns the connection settings as a reader's Config.
func (c *WriterConfig) server() *Config {
	return &Config{Config: sqlread.Config{Servers: c.Servers}}
}

// Validate implements plugins.Config. It also fills in tls.mode from the URL's
// parameters, or by default.
func (c *WriterConfig) Validate() []plugins.Finding {
	s := c.server()
	endpoints, found := s.endpoints()
	found = append(found, s.applyParameters(endpoints)...)
	c.TLS = s.TLS
	c.Config.UpdateKey = c.UpdateKey
	// FlinkX takes several lists in updateKey. An existing table needs none of them.
	found = slices.DeleteFunc(c.Config.Validate(endpoints, found, writerSystem.NameLimit), func(f plugins.Finding) bool {
		return f.Key == "updateKey" && bytes.ContainsAny(c.UpdateKey, "[{")
	})
	if c.BatchByteSize < 0 {
		found = append(found, plugins.Misconfigured("batchByteSize", fmt.Sprintf("%d is no number of bytes", c.BatchByteSize), ""))
	}
	found = append(found, c.KeyUnusedByReplace()...)
	if c.LoadData == loadNever && c.Writes() == sqlconfig.Upsert {
		found = append(found, c.Unused("loadData", "with writeMode update, which always uses INSERT"))
	}
	if slices.ContainsFunc(c.Session, endsStrictMode) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "session",
			Text: "the session stays strict, whatever sql_mode says: a value that does not fit its column makes a dirty row, and is not cut or replaced",
			Hint: "cut or replace such values in the reader's SQL: LEFT(name, 20), COALESCE(n, 0)"})
	}
	if c.AutoIncrement == numberZero && c.Syncs() {
		found = append(found, plugins.Misconfigured("autoIncrement", "a sync cannot find a row again that the server has numbered", "remove it"))
	}
	found = append(found, sqlconn.OneOf("autoIncrement", c.AutoIncrement, keepZero, numberZero)...)
	return append(found, sqlconn.OneOf("loadData", c.LoadData, loadAuto, loadNever)...)
}

// assignedMode finds the modes that a statement assigns as a text.
var assignedMode = lazyregexp.New(`\bSQL_MODE\s*:?=\s*['"]([^'"]*)`)

// endsStrictMode reports whether a statement sets a sql_mode in which the server cuts values.
func endsStrictMode(statement string) bool {
	m := assignedMode().FindStringSubmatch(strings.ToUpper(statement))
	return m != nil && !strings.Contains(m[1], "STRICT_") && !strings.Contains(m[1], "TRADITIONAL")
}

// Endpoint implements sqlconfig.Settings: it returns the server with its one table.
func (c *WriterConfig) Endpoint(d plugins.Dialect) (sqlconn.Endpoint, error) {
	endpoints, _ := c.server().endpoints()
	return sqlconfig.OneEndpoint(endpoints, d)
}
