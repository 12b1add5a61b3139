package clickhouse

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/syncconfig"
)

// Connection has the settings that reader and writer share.
type Connection struct {
	Address  string         `json:"address" level:"required" example:"http://host:8123" doc:"The HTTP interface of one server: http://host:8123 or https://host:8443."`
	Database string         `json:"database" doc:"The database of the table."`
	Table    string         `json:"table" level:"required" unless.reader:"query" doc:"The name of the table."`
	Username string         `json:"username" default:"default" doc:"The user of ClickHouse."`
	Password plugins.Secret `json:"password" doc:"The user's password. Write ${env:NAME}, file:/path or ${secret:ALIAS} to keep it out of the job file."`
	CA       string         `json:"ca" level:"advanced" doc:"A PEM file with the authorities that may sign the server's certificate. Default: those of the system."`

	Old []OldConnection `json:"connection" level:"old" doc:"The server and the table, in jobs of DataX and FlinkX."`

	writes  bool
	dialect plugins.Dialect
	// urlDatabase is the database in jdbcUrl. The table may be in another one.
	urlDatabase string
}

// Columns are names. FlinkX writes each as an object.
type Columns []string

// UnmarshalJSON implements json.Unmarshaler.
func (c *Columns) UnmarshalJSON(data []byte) error {
	*c = nil
	for _, entry := range gjson.ParseBytes(data).Array() {
		name := cmp.Or(entry.Str, entry.Get("name").Str)
		if name == "" || entry.Get("value").Type != gjson.Null || entry.Get("format").String() != "" {
			return errors.New("each column is a name, without value and format; a query can add constants and change formats")
		}
		*c = append(*c, name)
	}
	return nil
}

// names returns nil for all columns.
func (c Columns) names() []string {
	if slices.Equal(c, Columns{"*"}) {
		return nil
	}
	return c
}

// server returns host:port, or "" for a wrong address.
func (c *Connection) server() string {
	u, err := url.Parse(c.Address)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Scheme != "http" && u.Scheme != "https" {
		return ""
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme]))
}

func (c *Connection) subject() string {
	if c.Table == "" {
		return "the query"
	}
	return "table " + c.Database + "." + c.Table
}

func (c *Connection) validate() (f fault.Findings) {
	f.Refuse(c.server() == "", "address", "address is no URL, or has a user or parameters", "write http://host:8123")
	return f
}

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Column        Columns  `json:"column" type:"string or list of strings" doc:"The columns to read. Default: all."`
	Where         string   `json:"where" doc:"A condition in SQL that selects the rows."`
	Query         string   `json:"query" weft:"alias=customSql" doc:"A query in place of table."`
	SplitPk       string   `json:"splitPk" doc:"A column of integers by which the rows are split. Default: the first of the sorting key, or else the partitions."`
	Final         bool     `json:"final" level:"advanced" doc:"Reads a table whose engine merges rows with FINAL."`
	BinaryColumns []string `json:"binaryColumns" level:"advanced" doc:"The String columns that hold bytes, not UTF-8."`

	IncreColumn   string          `json:"increColumn" doc:"Makes the job incremental: each run reads only the rows that are new in this column. It holds an integer, a date or a time that grows."`
	StartLocation jobsetting.Text `json:"startLocation" type:"string or number" doc:"The value after which the first incremental run starts. Later runs ignore it."`
	PositionName  string          `json:"positionName" level:"advanced" doc:"The name of the incremental position (watermark). Runs with the same name continue where the last of them ended. Default: weft derives one from the job."`
	Reread        plugins.Reread  `json:"reread" level:"advanced" values:"window,all,nothing" doc:"Which rows the writer of an incremental job removes, so that the run reads them again: those of earlier runs with the same target and preSql, all, or none that the target needs. Set it only if weft asks for it."`
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	if f := c.adoptOldKeys(); f != nil {
		return f
	}
	f := c.validate()
	f.Refuse((c.Table == "") == (c.Query == ""), "table", "the reader needs either table or query", "")
	f.Refuse(c.IncreColumn != "" && c.isOld(), "increColumn", "only a native job reads ClickHouse incrementally", "select the new rows in where")
	f.Refuse(c.IncreColumn != "" && c.Query != "", "increColumn", "an incremental job needs a table, and no query", "create a view, or select the rows in where")
	f.Advise(c.IncreColumn == "" && (c.StartLocation != "" || c.PositionName != ""), "increColumn",
		"only an incremental job has startLocation and positionName", remedy.Hint("add %s", remedy.Incremental))
	f.OneOf("reread", cmp.Or(string(c.Reread), "all"), "window", "all", "nothing")
	return f
}

// The values of WriterConfig.WriteMode.
const modeAppend, modeOverwrite, modeSync = "append", "overwrite", "sync"

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Connection
	WriteMode    string                 `json:"writeMode" values:"append,overwrite,sync" doc:"overwrite replaces all rows. sync does so too, but refuses foreign rows and a mass delete. With sync.by it adds only the changes."`
	Column       Columns                `json:"column" type:"string or list of strings" level:"advanced" doc:"The table's column for each column of the reader. Default: the reader's names."`
	Key          []string               `json:"key" doc:"The columns of ORDER BY in a new table. Default: the primary key of the source."`
	Partition    []string               `json:"partition" doc:"day=2026-03-01 names the part of the table that the run loads. Other entries are expressions of PARTITION BY in a new table, such as toYYYYMM(created)."`
	Types        map[string]string      `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"price\": \"Decimal(12,2)\"}. auto gives a column the type that weft chooses."`
	SchemaChange string                 `json:"schemaChange" values:"add,fail" doc:"add follows the changes of the source. It is the default for tables that weft has created or synced."`
	AtLeastOnce  bool                   `json:"atLeastOnce" level:"advanced" doc:"Inserts directly into the table. That works with every engine, but a fault may double rows."`
	PreSQL       jobsetting.Strings     `json:"preSql" level:"advanced" type:"string or list of strings" doc:"SQL that runs once, before the first row. @table stands for the table."`
	PostSQL      jobsetting.Strings     `json:"postSql" level:"advanced" type:"string or list of strings" doc:"SQL that runs once, after the commit."`
	EmptyAsNull  bool                   `json:"emptyAsNull" level:"old" doc:"Blank texts become NULL in columns of other types."`
	Sync         rowsync.RecentSettings `json:"sync" keys:"allowMassDelete,takeOver,replaceOldDay,keepDays,by,lookBack,compareEvery,onGap" when:"writeMode=sync" level:"advanced" doc:"The settings of mode sync."`

	// part has the entries of Partition with a value, and expressions has the others.
	part        plugins.Part
	expressions []string
}

func (c *WriterConfig) syncs() bool { return c.WriteMode == modeSync }

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	if f := c.adoptOldKeys(); f != nil {
		return f
	}
	f := append(c.validate(), c.Sync.Validate()...)
	f.Refuse(c.Table == "", "table", "table is missing", "")
	f.Refuse(c.WriteMode != modeAppend && c.WriteMode != modeOverwrite && !c.syncs(), "writeMode", fmt.Sprintf("%q is none of append, overwrite, sync", c.WriteMode), "")
	f.Refuse(!slices.Contains([]string{"", "add", "fail"}, c.SchemaChange), "schemaChange", fmt.Sprintf("%q is none of add, fail", c.SchemaChange), "")
	var err error
	c.part, c.expressions, err = plugins.SplitPartition(c.Partition)
	f.Check("partition", err)
	f = append(f, c.Sync.ValidatePart(c.part)...)
	f = append(f, c.validateTypes()...)
	if c.syncs() && len(f) == 0 {
		return c.SyncSettings().ValidateFor(abilities)
	}
	return f
}

var _ syncconfig.Config = (*WriterConfig)(nil)

// SyncSettings implements syncconfig.Config.
func (c *WriterConfig) SyncSettings() syncconfig.Settings { return c.Sync }
