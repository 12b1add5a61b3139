package hbase

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig has the settings of a reader.
type ReaderConfig struct {
	Config
	Column        []ReaderColumn `json:"column" doc:"The columns to read. Default: the row key, and the cells of the first 10,000 rows."`
	Range         KeyRange       `json:"range" doc:"The row keys to read. Default: all."`
	Start         string         `json:"startRowkey" level:"old" doc:"ChunJun's name for range.startRowkey."`
	End           string         `json:"endRowkey" level:"old" doc:"ChunJun's name for range.endRowkey."`
	IsBinaryKey   bool           `json:"isBinaryRowkey" level:"old" doc:"ChunJun's name for range.isBinaryRowkey."`
	TimeRange     TimeRange      `json:"timeRange" level:"advanced" doc:"The timestamps of the cells to read. Default: all."`
	Mode          string         `json:"mode" weft:"anycase" level:"advanced" values:"normal,multiVersionFixedColumn" doc:"multiVersionFixedColumn delivers one row for each version of a cell: rowkey, column, timestamp, value. If the columns differ in type, value is a string."`
	MaxVersion    int            `json:"maxVersion" level:"advanced" range:"-1,2147483647" doc:"The most versions of a cell in the mode multiVersionFixedColumn. Default: all, as with -1."`
	SkipEmptyRows bool           `json:"skipEmptyRows" doc:"Leaves out rows that have none of the columns. Set it to read a few columns of a wide table, because otherwise the servers send all columns."`
	ScanCacheSize int            `json:"scanCacheSize" weft:"ignored" doc:"weft limits the answers of servers by their size"`
	ScanBatchSize int            `json:"scanBatchSize" weft:"ignored" doc:"weft limits the answers of servers by their size"`

	fields []readField
	keys   hbaseclient.Range
}

// ReaderColumn is one column of a reader.
type ReaderColumn struct {
	Name   string  `json:"name" doc:"rowkey, family:qualifier, or family:* for all cells of a family."`
	Type   string  `json:"type" default:"string" doc:"The type of the value, such as long, decimal(10,2) or bytes."`
	Binary *bool   `json:"binary,omitempty" level:"advanced" doc:"Overrides binary for this column."`
	Format string  `json:"format,omitempty" level:"advanced" doc:"The pattern of a date, such as yyyyMMdd."`
	Value  *Scalar `json:"value,omitempty" level:"advanced" type:"string or number or boolean" doc:"A constant."`
}

// KeyRange selects row keys.
type KeyRange struct {
	Start    string `json:"startRowkey" doc:"The first row key."`
	End      string `json:"endRowkey" doc:"The first row key that is not read."`
	Prefix   string `json:"prefix" doc:"Only row keys that begin with it."`
	IsBinary bool   `json:"isBinaryRowkey" level:"advanced" doc:"\\xNN in these keys is a byte; in JSON write \"\\\\xNN\". Without it, \\xNN is four characters and gives a warning."`
}

// TimeRange selects cells by their timestamps.
type TimeRange struct {
	Start Scalar `json:"start" type:"string or number" doc:"The first timestamp: milliseconds since 1970, or a time in the zone of the job."`
	End   Scalar `json:"end" type:"string or number" doc:"The first timestamp that is not read."`
}

// modeVersions is the mode in which a row of the job is a version of a cell.
const modeVersions = "multiVersionFixedColumn"

// DefaultsOf implements plugins.DialectConfig.
//
// DataX reads binary numbers, and leaves out rows that have none of the columns. FlinkX reads text, and keeps those rows.
// ChunJun has the dialect of FlinkX, so its job must set binary if the cells have binary numbers.
func (c *ReaderConfig) DefaultsOf(d plugins.Dialect) {
	c.dialect, c.Binary, c.SkipEmptyRows = d, d == plugins.DialectDataX, d == plugins.DialectDataX
}

func (c *ReaderConfig) readsVersions() bool { return strings.EqualFold(c.Mode, modeVersions) }

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.validate(&f)
	if len(c.Column) == 0 && (c.isOld() || c.readsVersions()) {
		f.Fail("column", "", `column is missing: HBase has no list of columns, so name them, such as {"name": "info:age", "type": "int"}`)
	}
	var err error
	c.fields = make([]readField, len(c.Column))
	for i, column := range c.Column {
		c.fields[i], err = c.fieldOf(column, i)
		f.Check(columnKey(i), err)
		if cell := c.fields[i].cell; err == nil && cell != "" && !cell.IsFamily() && (cell.Qualifier() == "" || strings.HasSuffix(column.Name, "*")) {
			f.Warn(columnKey(i), "%s is the one cell with the qualifier %q; %s reads the whole family", column.Name, cell.Qualifier(), cell.WholeFamily())
		}
	}
	c.Range.Start, c.Range.End = cmp.Or(c.Range.Start, c.Start), cmp.Or(c.Range.End, c.End)
	c.Range.IsBinary = c.Range.IsBinary || c.IsBinaryKey
	c.keys, err = c.Range.keys()
	f.Check("range", err)
	for _, key := range []string{c.Range.Start, c.Range.End, c.Range.Prefix} {
		if raw, err := unescape(key); err == nil && string(raw) != key && !c.Range.IsBinary {
			f.Warn("range", `the key %.60s is taken as text; to read \xNN as a byte, set "isBinaryRowkey": true`, key)
		}
	}
	if _, _, err := c.TimeRange.millis(time.UTC); !errors.Is(err, errEmptyTimeRange) { // that depends on the zone
		f.Check("timeRange", err)
	}
	switch {
	case c.MaxVersion < -1 || c.MaxVersion > math.MaxInt32:
		f.Fail("maxVersion", "", "maxVersion is %d: write a number of versions, or -1 for all", c.MaxVersion)
	case c.readsVersions():
		f.Check("column", checkVersionFields(c.fields))
	case c.Mode != "" && !strings.EqualFold(c.Mode, modeNormal):
		f.Fail("mode", "", "mode %q is not known: use %s or %s", c.Mode, modeNormal, modeVersions)
	case c.MaxVersion != 0 && c.MaxVersion != 1 && !c.isOld():
		f.Fail("maxVersion", "", "maxVersion needs the mode %s", modeVersions)
	}
	return f
}

func (c *ReaderConfig) fieldOf(spec ReaderColumn, position int) (f readField, err error) {
	typeName := cmp.Or(spec.Type, "string")
	if f.escaped = strings.EqualFold(strings.ReplaceAll(typeName, "_", ""), "binarystring"); f.escaped {
		typeName = "string"
	}
	if f.column, err = c.parseType(typeName); err != nil {
		return f, err
	}
	if f.binary, err = c.isBinary(f.column, spec.Binary); err != nil {
		return f, err
	}
	kind := f.column.Kind
	f.column.Name, f.charset = spec.Name, c.charset
	// The old tools take each empty cell for NULL. A native job keeps an empty text and empty bytes.
	f.emptyIsNull = c.isOld() || kind != plugins.KindString && kind != plugins.KindBytes
	if spec.Format != "" && isDated(kind) {
		if f.pattern, err = textfile.NewDatePattern(spec.Format); err != nil {
			return f, err
		}
	} else if spec.Format != "" && !c.isOld() {
		return f, errors.New("format needs the type date, datetime or timestamp")
	}
	switch {
	case spec.Value != nil && (*spec.Value != "" || spec.Name == "" || !c.isOld()): // user interfaces write "value": "" for a cell
		f.column.Name = cmp.Or(spec.Name, fmt.Sprintf("c%d", position))
		f.constant, f.binary, f.charset = append([]byte{}, *spec.Value...), false, textfile.Charset{}
		return f, f.checkConstant()
	case strings.EqualFold(strings.TrimSpace(spec.Name), rowKeyName):
		f.column.Nullable = false
		return f, nil
	}
	if family, qualifier, ok := strings.Cut(spec.Name, ":"); ok && c.isOld() { // the manual of DataX has "info: age"
		f.column.Name = strings.TrimSpace(family) + ":" + strings.TrimSpace(qualifier)
	}
	if f.cell, err = parseColumn(f.column.Name, !c.isOld()); f.cell.IsFamily() && !c.readsVersions() {
		err = f.asFamily()
	}
	return f, err
}

func (r KeyRange) keys() (hbaseclient.Range, error) {
	var bounds [3][]byte
	for i, text := range []string{r.Start, r.End, r.Prefix} {
		if bounds[i] = []byte(text); r.IsBinary {
			var err error
			if bounds[i], err = unescape(text); err != nil {
				return hbaseclient.Range{}, err
			}
		}
		if len(bounds[i]) > hbaseclient.MaxKeyBytes {
			return hbaseclient.Range{}, fmt.Errorf("a row key of range has %d bytes; HBase allows %d", len(bounds[i]), hbaseclient.MaxKeyBytes)
		}
	}
	keys := hbaseclient.Range{Start: bounds[0], Stop: bounds[1]}.Intersect(hbaseclient.PrefixRange(bounds[2]))
	if keys.IsEmpty() {
		return keys, fmt.Errorf("no row key is in the range (%s): keys are compared byte by byte, and endRowkey is not read", labelOf(keys))
	}
	return keys, nil
}

var errEmptyTimeRange = errors.New("end of timeRange must be later than start")

// millis returns the range as hbaseclient.Scan has it.
func (r TimeRange) millis(zone *time.Location) (from, until int64, err error) {
	if from, err = parseTimestamp(cmp.Or(string(r.Start), "0"), zone); err != nil || r.End == "" {
		return from, 0, err
	}
	if until, err = parseTimestamp(string(r.End), zone); err == nil && until <= from {
		err = errEmptyTimeRange
	}
	return from, until, err
}
