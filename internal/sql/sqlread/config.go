package sqlread

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Config holds the settings that all readers of SQL databases have, under the
// keys of FlinkX and DataX. A plugin embeds it into its own.
type Config struct {
	sqlconn.Servers
	Column        sqlconn.Columns    `json:"column" type:"string or list of strings or objects" doc:"The columns to read, as names or objects. Default: all, as with \"*\"."`
	Where         string             `json:"where" doc:"A condition in SQL that selects the rows."`
	SplitPk       string             `json:"splitPk" doc:"The column by which the table is split. Default: the primary key."`
	CustomSQL     string             `json:"customSql" weft:"alias=query" doc:"A query in place of table. column selects from its result. In FlinkX jobs the columns keep the order of the query if column lists as many."`
	IncreColumn   jobsetting.Text    `json:"increColumn" type:"string or number" doc:"Makes the job incremental: each run reads only the rows that are new in this column. It holds a number, date or time that grows. Give its name, or its index in column from 0."`
	StartLocation jobsetting.Text    `json:"startLocation" type:"string or number" doc:"Where the first incremental run starts, exclusive: a number, 2006-01-02 15:04:05 in the job's time zone, or a time in seconds (10 digits), milliseconds (13) or microseconds (16). Later runs ignore it."`
	PositionName  string             `json:"positionName" level:"advanced" doc:"The name of the incremental position (watermark). Runs with the same name continue where the last of them ended. Default: weft derives one from the job."`
	Reread        plugins.Reread     `json:"reread" level:"advanced" values:"window,all,nothing" doc:"Which rows the writer of an incremental job removes, so that the run reads them again: those of earlier runs with the same target and preSql, all, or none that the target needs. Set it only if weft asks for it."`
	LookBack      jobsetting.Text    `json:"lookBack" level:"advanced" type:"string or number" doc:"How far below its position an incremental upsert reads, to find late commits. The default is 1h for times, also as numbers since 1970, and 1000 rows for other numbers. With 0, no run looks for late rows or for NULLs."`
	UseMaxFunc    bool               `json:"useMaxFunc" level:"advanced" doc:"Leaves the rows with the newest value of increColumn to the next run, because more rows may still get this value. startLocation is then inclusive."`
	Session       jobsetting.Strings `json:"session" level:"advanced" type:"string or list of strings" doc:"SQL statements that run first on every connection. They cannot change the formats in which weft transfers values."`
	ReadTimeout   int                `json:"readTimeout" level:"advanced" range:"0,604800" doc:"Seconds that the server may be silent within a result."`
	Polling       bool               `json:"polling" level:"old" doc:"With --poll, the job repeats every pollingInterval milliseconds. Otherwise it runs once, with a warning."`

	preview time.Duration // see LimitToPreview
}

// Ignored are settings of FlinkX, ChunJun and DataX that have no effect here.
type Ignored struct {
	FetchSize          json.RawMessage `json:"fetchSize" weft:"ignored" doc:"rows always stream"`
	PollingInterval    json.RawMessage `json:"pollingInterval" weft:"ignored" doc:"without --poll, a run reads what is there and ends"`
	PollingFromMax     json.RawMessage `json:"pollingFromMax" weft:"ignored" doc:"a run reads what is there and ends"`
	AccumulatorSeconds json.RawMessage `json:"requestAccumulatorInterval" weft:"ignored" doc:"the newest value is asked for once"`
	IncreColumnType    json.RawMessage `json:"increColumnType" weft:"ignored" doc:"the database says what the column is"`
	OrderByColumn      json.RawMessage `json:"orderByColumn" weft:"ignored,alias=isOrderBy" doc:"splits are read in the order of the table's key"`
	Properties         json.RawMessage `json:"properties" weft:"ignored" doc:"put parameters of the connection into jdbcUrl"`
	SplitFactor        json.RawMessage `json:"splitFactor" weft:"ignored" doc:"there are always more splits than channels"`
	SplitStrategy      json.RawMessage `json:"splitStrategy" weft:"ignored" doc:"tables are cut into ranges that hold about as many rows"`
	MandatoryEncoding  json.RawMessage `json:"mandatoryEncoding" weft:"ignored" doc:"the database is read as Unicode"`
}

// NewConfig returns the settings with their defaults.
func NewConfig() Config { return Config{Servers: sqlconn.NewServers(), ReadTimeout: 600} }

// Login returns a reader's login for one address of a target.
func (c *Config) Login(system sqlconn.System, e sqlconn.Endpoint, t sqlconn.Target, address string) (sqlconn.Login, error) {
	login, err := c.Servers.Login(system, e, t, address)
	login.IdleTimeout = system.Timeout(t, "sockettimeout", c.ReadTimeout, 600)
	return login, err
}

// HasQueries reports whether the job has querySql, which is run unchanged.
func (c *Config) HasQueries() bool {
	return slices.ContainsFunc(c.Connection, func(connection sqlconn.Connection) bool { return len(connection.QuerySQL) > 0 })
}

// Validate checks all settings except servers and tables, and removes a trailing ';' from where.
// unbalanced works like sqltext.Syntax.Unbalanced.
func (c *Config) Validate(unbalanced func(condition string) string) []plugins.Finding {
	found := append(c.Column.Validate("column"), c.Column.FormatFindings()...)
	if c.Dialect() == plugins.DialectFlinkX && strings.Contains(c.SplitPk, "(") { // ROW_NUMBER(id)
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "splitPk",
			Text: fmt.Sprintf("%q is ignored: weft splits by the table's own key, not by row numbers", c.SplitPk)})
		c.SplitPk = ""
	}
	if strings.ContainsAny(c.SplitPk, "(), ") {
		found = append(found, plugins.Misconfigured("splitPk", fmt.Sprintf("%q is no single column", c.SplitPk),
			"leave splitPk out: a composite primary key is found and used by itself"))
	}
	c.Where = strings.TrimRight(c.Where, ";\uff1b \t\r\n") // as DataX does, the full-width one too
	if why := unbalanced(c.Where); why != "" {
		found = append(found, plugins.Misconfigured("where", fmt.Sprintf("%q is no whole condition: %s", c.Where, why), ""))
	}
	if c.CustomSQL != "" && c.SplitPk == "" && len(c.Session) == 0 && strings.Contains(strings.TrimRight(c.CustomSQL, "; \n\t"), ";\n") {
		found = append(found, plugins.Misconfigured("customSql", "there is more than one statement in it", ""))
	}
	if c.HasQueries() && (c.CustomSQL != "" || c.Where != "" || c.SplitPk != "" || c.IncreColumn != "") {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "connection[0].querySql",
			Text: "with querySql the settings column, where, splitPk, customSql and increColumn have no effect"})
	}
	if c.Dialect() == plugins.DialectNative && c.Where+c.SplitPk != "" && sqltext.IsOrdered(c.CustomSQL) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "customSql",
			Text: "the rows may lose the order of ORDER BY: where and splitPk make the query a subquery",
			Hint: "to keep the order, put the condition into the query, and use neither of them"})
	}
	if c.Polling {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "polling",
			Text: "a run reads what is there and ends; it does not poll", Hint: "add --poll, or run the job by a schedule: the position is kept between runs"})
	}
	found = append(found, c.validateIncrement()...)
	found = append(found, sqlconn.ValidateSeconds("queryTimeOut", c.QueryTimeOut)...)
	found = append(found, sqlconn.ValidateSeconds("connectTimeout", c.ConnectTimeout)...)
	return append(found, sqlconn.ValidateSeconds("readTimeout", c.ReadTimeout)...)
}

func (c *Config) validateIncrement() []plugins.Finding {
	switch {
	case c.Reread != "" && c.Reread != plugins.RereadWindow && c.Reread != plugins.RereadAll && c.Reread != plugins.RereadNothing:
		return []plugins.Finding{plugins.Misconfigured("reread", "reread must be window, all or nothing", "")}
	case !c.hasValidLookBack():
		return []plugins.Finding{plugins.Misconfigured("lookBack", "lookBack is no duration and no whole number from 0 on", "write 90m for times, or 5000 for numbers")}
	case c.LookBack != "" && (c.Dialect() == plugins.DialectFlinkX || c.Dialect() == plugins.DialectDataX):
		return []plugins.Finding{plugins.Misconfigured("lookBack", "only a native job looks back", "remove lookBack")}
	case c.IncreColumn == "" && c.Reread != "":
		return []plugins.Finding{plugins.Misconfigured("reread", "reread without increColumn", "name the column that grows in increColumn")}
	case c.IncreColumn == "" && c.StartLocation != "" && (c.Dialect() == plugins.DialectFlinkX || c.Dialect() == plugins.DialectDataX):
		c.StartLocation = ""
		return []plugins.Finding{{Severity: plugins.Warn, Key: "startLocation", Text: "startLocation has no effect without increColumn: all rows are read"}}
	case c.IncreColumn == "" && c.StartLocation != "":
		return []plugins.Finding{plugins.Misconfigured("startLocation", "startLocation without increColumn", "name the column that grows in increColumn")}
	case c.IncreColumn == "" && c.PositionName != "":
		return []plugins.Finding{plugins.Misconfigured("positionName", "positionName without increColumn", "name the column that grows in increColumn")}
	case c.IncreColumn != "" && c.Column.All() && isNumber(string(c.IncreColumn)):
		return []plugins.Finding{plugins.Misconfigured("increColumn", "a number counts in column, which names none", "give the column's name")}
	case c.IncreColumn == "" && c.LookBack != "":
		return []plugins.Finding{{Severity: plugins.Warn, Key: "lookBack", Text: "lookBack has no effect without increColumn"}}
	case c.StartLocation != "":
		return []plugins.Finding{{Severity: plugins.Note, Key: "startLocation", Text: "this is for the job's first run; later ones go on where the last one ended",
			Hint: "under another name the job starts there again"}}
	}
	return nil
}

func isNumber(text string) bool {
	return text != "" && strings.Trim(text, "0123456789") == ""
}
