package stream

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig are the reader's settings.
type ReaderConfig struct {
	Column           []ColumnConfig `json:"column" level:"required" doc:"The columns to generate."`
	Rows             int64          `json:"rows" level:"required" unless:"sliceRecordCount" doc:"The number of rows, shared among the channels."`
	SliceRecordCount Counts         `json:"sliceRecordCount" level:"old" type:"number or string or list of numbers or strings" doc:"In place of rows: a list with the rows of each split (FlinkX), or one number for each channel (DataX). 0, FlinkX's endless stream, is refused."`
	Seed             uint64         `json:"seed" range:"0" doc:"The same seed gives the same rows, in any number of splits and after any resume."`
	NullRatio        float64        `json:"nullRatio" range:"0,1" doc:"The share of NULLs in columns that have none of their own."`
	PermitsPerSecond any            `json:"permitsPerSecond" weft:"ignored" doc:"setting.speed.record limits the rows a second"`

	tool plugins.Dialect // whose values they are; "" in native jobs
}

// DefaultsOf implements plugins.DialectConfig.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) {
	if d != plugins.DialectNative {
		c.tool = d
	}
}

// ColumnConfig is one column to generate.
type ColumnConfig struct {
	Name      string   `json:"name" doc:"The name of the column. Default: c0, c1 and so on."`
	Type      string   `json:"type" doc:"id (1, 2, 3 over the whole run), bool, byte, short, int, long, uint64, float, double, decimal(p,s), biginteger, char, string(n), bytes(n), date, time(f), datetime(f), timestamp(f), json, or a name of FlinkX or DataX."`
	Value     *Literal `json:"value" type:"string or number or boolean" doc:"The same value for every row. The string \"null\" is NULL."`
	Random    string   `json:"random" doc:"\"min,max\" of numbers, dates and times, or of the length of strings and bytes. For a bool it has the shares of true and false: \"9,1\" is true nine times out of ten."`
	NullRatio *float64 `json:"nullRatio" range:"0,1" doc:"The share of NULLs in this column."`
	// DateFormat is DataX's pattern of a date value.
	DateFormat string `json:"dateFormat" weft:"ignored" doc:"values are read as 2006-01-02 15:04:05"`
}

// Literal is a value that a job may write as text, number or boolean.
type Literal string

// UnmarshalJSON takes a string, number, boolean or null.
func (l *Literal) UnmarshalJSON(data []byte) error {
	var text string
	switch {
	case json.Unmarshal(data, &text) == nil:
		*l = Literal(text)
	case len(data) > 0 && data[0] != '[' && data[0] != '{':
		*l = Literal(data)
	default:
		return fmt.Errorf("a value is text, a number, true or false, not %s", data)
	}
	return nil
}

// Counts are numbers of rows. The job may write one number, text, or a list of
// either; PerChannel tells one number from a list.
type Counts struct {
	List       []int64
	PerChannel bool
}

// UnmarshalJSON takes 100, "100", [100, "200"].
func (c *Counts) UnmarshalJSON(data []byte) error {
	items := []Literal{""}
	c.PerChannel = !bytes.HasPrefix(bytes.TrimSpace(data), []byte("["))
	var err error
	if c.PerChannel {
		err = items[0].UnmarshalJSON(data)
	} else {
		err = json.Unmarshal(data, &items)
	}
	if err != nil {
		return fmt.Errorf("row counts: %w", err)
	}
	c.List = nil
	for _, item := range items {
		n, err := strconv.ParseInt(strings.TrimSpace(string(item)), 10, 64)
		if err != nil {
			return fmt.Errorf("row count %q is no whole number", item)
		}
		c.List = append(c.List, n)
	}
	return nil
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	var findings []plugins.Finding
	bad := func(key, hint, format string, args ...any) {
		findings = append(findings, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonConfig,
			Key: key, Text: fmt.Sprintf(format, args...), Hint: hint})
	}
	if len(c.Column) == 0 {
		bad("column", "", "no columns to generate")
	}
	switch {
	case c.Rows < 0:
		bad("rows", "", "%d rows cannot be generated", c.Rows)
	case c.Rows > 0 && len(c.SliceRecordCount.List) > 0:
		bad("rows", "give one of them", "both rows and sliceRecordCount are given")
	case c.Rows == 0 && len(c.SliceRecordCount.List) == 0:
		bad("rows", "say how many rows", "a stream without end is no batch job")
	}
	for i, n := range c.SliceRecordCount.List {
		if n <= 0 {
			bad(fmt.Sprintf("sliceRecordCount[%d]", i), "say how many rows", "a count of %d means a stream without end, which is no batch job", n)
		}
	}
	if !isRatio(c.NullRatio) {
		bad("nullRatio", "", "a share of %v is not between 0 and 1", c.NullRatio)
	}
	for i := range c.Column {
		key := fmt.Sprintf("column[%d]", i)
		if r := c.Column[i].NullRatio; r != nil && !isRatio(*r) {
			bad(key+".nullRatio", "", "a share of %v is not between 0 and 1", *r)
		}
		if _, err := newColumn(c, i, plugins.Setup{Dialect: c.tool}); err != nil {
			bad(key, "", "%v", err)
		}
		if _, err := parseType(c.Column[i].Type); errors.Is(err, plugins.ErrUnknownType) {
			findings = append(findings, plugins.Finding{Severity: plugins.Warn, Key: key + ".type",
				Text: fmt.Sprintf("%v; jobs of FlinkX and DataX get random text, native ones are refused", err)})
		}
	}
	return findings
}

func isRatio(x float64) bool { return x >= 0 && x <= 1 }

// WriterConfig are the settings of the writers.
type WriterConfig struct {
	Print          *bool   `json:"print" level.print:"advanced" level.null:"advanced" doc:"Prints the rows to standard output. Otherwise they are dropped." doc.stream:"Prints the rows to standard output. Otherwise they are dropped. It is true in DataX jobs."`
	FieldDelimiter string  `json:"fieldDelimiter" weft:"alias=writeDelimiter" level.null:"hidden" doc:"The string between the values. Default: a tab; in FlinkX jobs |."`
	NullFormat     *string `json:"nullFormat" level.null:"hidden" default:"NULL" doc:"How NULL is printed. In FlinkX and DataX jobs the default is null."`
	Path           string  `json:"path" level:"old" doc:"Refused. To write files, use the hdfs plugin with a file:// path."`
	FileName       string  `json:"fileName" weft:"ignored" doc:"files are written by the hdfs plugin"`
	Encoding       string  `json:"encoding" weft:"ignored" doc:"what is printed is UTF-8"`
	Column         any     `json:"column" weft:"ignored" doc:"all columns are printed"`
	BatchInterval  any     `json:"batchInterval" weft:"ignored" doc:"batches are cut by the engine"`
	RecordsToSleep any     `json:"recordNumBeforeSleep" weft:"ignored" doc:"use setting.speed to go slowly"`
	SleepTime      any     `json:"sleepTime" weft:"ignored" doc:"use setting.speed to go slowly"`
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	if c.Path == "" {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Fail, Reason: plugins.ReasonConfig, Key: "path",
		Text: "this writer makes no files", Hint: `use the hdfs writer with a path such as "file:///tmp/out"`}}
}
