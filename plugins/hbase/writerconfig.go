package hbase

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// WriterConfig has the settings of a writer.
type WriterConfig struct {
	Config
	Column          []WriterColumn         `json:"column" doc:"The columns to write. Default: those of the reader."`
	Family          string                 `json:"family" doc:"The family of columns whose names have none. A column without a family is not written as a cell, but can supply the row key or the timestamp."`
	RowKey          RowKey                 `json:"rowkeyColumn" weft:"alias=rowkey" type:"string or list of objects" doc:"The row key: an expression such as md5($(id))_$(day), or a list of parts. Default: the column named rowkey, or else the primary key of the source, joined by _."`
	RowKeyExpress   RowKey                 `json:"rowkeyExpress" level:"old" type:"string or list of objects" doc:"ChunJun's name for rowkeyColumn."`
	Version         Version                `json:"versionColumn" level:"advanced" doc:"The timestamp of the cells, with one of the following keys. Default: the start of the run."`
	VersionIndex    *int                   `json:"versionColumnIndex" level:"old" doc:"ChunJun's name for versionColumn.index."`
	VersionName     string                 `json:"versionColumnName" level:"old" doc:"ChunJun's name for versionColumn.name."`
	VersionValue    Scalar                 `json:"versionColumnValue" level:"old" type:"string or number" doc:"ChunJun's name for versionColumn.value."`
	NullMode        string                 `json:"nullMode" weft:"anycase" values:"skip,empty,delete" doc:"skip writes no cell for NULL, so an older value stays. empty writes an empty cell. delete removes the older value, except with versionColumn; it is the default of --upsert."`
	WAL             bool                   `json:"walFlag" level:"advanced" doc:"Servers write their log before they answer (SYNC_WAL), whatever the table's DURABILITY is. With false a region server that dies loses rows."`
	TTL             int64                  `json:"ttl" level:"advanced" range:"0,1000000000000000" doc:"The lifetime of the written cells in milliseconds, counted from their timestamp. Default: that of the family."`
	Truncate        bool                   `json:"truncate" doc:"Empties the table before the load and keeps its regions. It needs the privilege C or A, and is not undone if the run fails. weft refuses to truncate the table that the job reads."`
	Mode            string                 `json:"mode" weft:"anycase" level:"advanced" values:"normal,multiVersionFixedColumn,sync" doc:"multiVersionFixedColumn takes the four columns of the reader's mode of that name, and writes each row as one version of a cell. sync writes the cells that differ, and deletes the rows that the source lacks."`
	Sync            rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`
	WriteBufferSize int64                  `json:"writeBufferSize" weft:"ignored" doc:"weft sends each batch and waits for the result of each row"`

	key []keyTerm
	// sourceKey is the row key of a job that names no other.
	sourceKey []keyTerm
	// keyHasNoCells says that the columns of the row key are not written as cells, too.
	keyHasNoCells bool
}

// WriterColumn is one column of a writer.
type WriterColumn struct {
	Name   string `json:"name" level:"required" doc:"family:qualifier, rowkey, or family:* for a JSON object of cells."`
	Type   string `json:"type" doc:"The type of the value. Default: that of the reader's column."`
	Binary *bool  `json:"binary" level:"advanced" doc:"Overrides binary for this column."`
	Index  *int   `json:"index" level:"advanced" doc:"The reader's column, from 0. Default: the one at the same position."`
}

// RowKey is a list of parts, or one part that has an expression.
type RowKey []KeyPart

// KeyPart is a column of the reader, or a constant.
type KeyPart struct {
	Index  Scalar  `json:"index" level:"advanced" type:"string or number" doc:"The reader's column, from 0."`
	Value  *Scalar `json:"value" level:"advanced" type:"string or number or boolean" doc:"A constant."`
	Type   string  `json:"type" level:"advanced" doc:"The type of the part. Default: that of the reader's column."`
	Binary *bool   `json:"binary" level:"advanced" doc:"Overrides binary for this part."`

	expression string
}

// UnmarshalJSON implements json.Unmarshaler.
func (k *RowKey) UnmarshalJSON(data []byte) error {
	if data[0] == '"' {
		*k = RowKey{{}}
		return json.Unmarshal(data, &(*k)[0].expression)
	}
	if json.Unmarshal(data, (*[]KeyPart)(k)) != nil {
		return errors.New(`an expression such as "$(id)" is expected, or a list such as [{"index": 0, "type": "string"}]`)
	}
	return nil
}

// Version says where the timestamp of cells comes from.
type Version struct {
	Index *int   `json:"index" doc:"The reader's column, from 0. It holds milliseconds or a time."`
	Name  string `json:"name" doc:"The name of such a column, in the writer or the reader."`
	Value Scalar `json:"value" type:"string or number" doc:"Milliseconds since 1970, a time, or \"now\" for the clock of the region server."`
}

// Values of settings.
const (
	nullSkip   = "skip"
	nullEmpty  = "empty"
	nullDelete = "delete"
	versionNow = "now"
)

// maxTTL keeps the sum of a timestamp and a TTL from overflowing in the server, which would hide the cell.
const maxTTL = 1e15

// DefaultsOf implements plugins.DialectConfig.
//
// FlinkX and DataX write binary numbers. Unlike these tools, an old job uses the write-ahead log by default, and gives its
// cells the time of the run. So a failed server loses no row, and a repeated unit adds no version.
func (c *WriterConfig) DefaultsOf(d plugins.Dialect) {
	c.dialect = d
	c.Binary = c.isOld()
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	var f fault.Findings
	c.validate(&f)
	c.validateColumns(&f)
	c.validateKey(&f)
	c.validateVersion(&f)
	c.validateSync(&f)
	if c.NullMode = strings.ToLower(cmp.Or(c.NullMode, nullSkip)); !slices.Contains([]string{nullSkip, nullEmpty, nullDelete}, c.NullMode) {
		f.Fail("nullMode", "", "nullMode %q is not known: use delete, skip or empty", c.NullMode)
	}
	switch {
	case c.writesVersions() && (len(c.Column) > 0 || c.key != nil || c.Version != Version{} || c.Family != ""):
		f.Fail("mode", "", "the mode %s takes row key, column and timestamp from each row: remove column, family, rowkeyColumn and versionColumn", modeVersions)
	case c.Mode != "" && !strings.EqualFold(c.Mode, modeNormal) && !c.writesVersions() && !c.syncs():
		f.Fail("mode", "", "mode %q is not known: use %s, %s or %s", c.Mode, modeNormal, modeVersions, modeSync)
	}
	if c.TTL < 0 || c.TTL > maxTTL {
		f.Fail("ttl", "", "ttl is %d: write from 1 to %d milliseconds", c.TTL, int64(maxTTL))
	}
	if !c.WAL {
		f.Warn("walFlag", "without the write-ahead log a region server that dies loses rows, also after the run has succeeded")
	}
	return f
}

func (c *WriterConfig) writesVersions() bool { return strings.EqualFold(c.Mode, modeVersions) }

// cellOf returns the cell that a column's name means; "" if the name has no family.
func (c *WriterConfig) cellOf(name string) (hbaseclient.Column, error) {
	switch {
	case strings.Contains(name, ":"):
		return parseColumn(name, !c.isOld())
	case c.Family == "":
		return "", nil
	}
	return hbaseclient.ParseColumn(c.Family + ":" + name)
}

func (c *WriterConfig) validateColumns(f *fault.Findings) {
	if strings.Contains(c.Family, ":") {
		f.Fail("family", "", "the name of a family has no colon")
	}
	for i := range c.Column {
		spec := &c.Column[i]
		if c.dialect == plugins.DialectFlinkX { // its user interfaces write an index that it does not read
			spec.Index = nil
		}
		if spec.Name == "" {
			f.Fail(columnKey(i), "", "the column has no name: write family:qualifier")
		}
		if strings.Contains(spec.Name, "$(") && c.dialect == plugins.DialectFlinkX {
			f.Fail(columnKey(i), "", "%q takes its qualifier from another column, which is not supported", spec.Name)
		}
		if (spec.Index == nil) != (c.Column[0].Index == nil) {
			f.Fail(columnKey(i), "", "either all columns have an index, or none")
		}
		_, err := c.cellOf(spec.Name)
		f.Check(columnKey(i), cmp.Or(err, c.checkType(spec.Type, spec.Binary)))
	}
}

func (c *WriterConfig) checkType(name string, binary *bool) error {
	if name == "" {
		return nil
	}
	column, err := c.parseType(name)
	if err == nil {
		_, err = c.isBinary(column, binary)
	}
	return err
}

func (c *WriterConfig) validateKey(f *fault.Findings) {
	const setting = "rowkeyColumn"
	parts := c.RowKey
	if len(parts) == 0 {
		parts = c.RowKeyExpress
	}
	var err error
	switch c.key = nil; {
	case len(parts) == 0:
		if len(c.Column) > 0 && !slices.ContainsFunc(c.Column, isRowKeyColumn) && c.isOld() {
			f.Check(setting, errNoRowKey)
		}
		return
	case parts[0].expression != "":
		// FlinkX writes no cells for the columns of rowkeyColumn. ChunJun writes them, and is known by its key rowkeyExpress.
		c.keyHasNoCells = c.dialect == plugins.DialectFlinkX && len(c.RowKey) > 0
		c.key, err = parseKeyExpression(parts[0].expression, c.dialect == plugins.DialectFlinkX)
		f.Check(setting, err)
		return
	case c.dialect == plugins.DialectFlinkX:
		c.keyHasNoCells = len(c.RowKey) > 0
		expression, err := c.keyExpressionOf(parts)
		if err == nil {
			c.key, err = parseKeyExpression(expression, true)
		}
		f.Check(setting, err)
		return
	}
	for i, part := range parts {
		index, err := strconv.Atoi(cmp.Or(string(part.Index), "-1"))
		if err != nil || index < -1 || index == -1 && part.Value == nil {
			err = errors.New("a part of the row key needs the index of a column, from 0, or a value")
		}
		f.Check(fmt.Sprintf("%s[%d]", setting, i), cmp.Or(err, c.checkType(part.Type, part.Binary)))
		c.key = append(c.key, keyTerm{part: &parts[i], index: index})
	}
	if !slices.ContainsFunc(c.key, func(t keyTerm) bool { return t.index >= 0 }) {
		f.Check(setting, errConstantKey)
	}
}

// keyExpressionOf turns a list of parts into an expression, as FlinkX does. Their types have no effect.
func (c *WriterConfig) keyExpressionOf(parts RowKey) (expression string, _ error) {
	for _, part := range parts {
		switch index, err := strconv.Atoi(cmp.Or(string(part.Index), "-1")); {
		case err != nil || index < -1 || index >= len(c.Column):
			return "", fmt.Errorf("index %s is none of the %d entries of column", part.Index, len(c.Column))
		case index >= 0:
			expression += "$(" + c.Column[index].Name + ")"
		case part.Value != nil:
			expression += string(*part.Value)
		}
	}
	if !strings.Contains(expression, "$(") {
		return "", errConstantKey
	}
	return expression, nil
}

var errConstantKey = errors.New("the row key has no column, so each row would replace the one before")

var errNoRowKey = errors.New(`the row key is missing, and the source delivers no primary key: name its columns with --key; in a job, set rowkeyColumn, such as "$(id)"`)

func isRowKeyColumn(c WriterColumn) bool { return strings.EqualFold(c.Name, rowKeyName) }

func (c *WriterConfig) validateVersion(f *fault.Findings) {
	v := &c.Version
	*v = Version{cmp.Or(v.Index, c.VersionIndex), cmp.Or(v.Name, c.VersionName), cmp.Or(v.Value, c.VersionValue)}
	if v.Index != nil && *v.Index == -1 { // in DataX this means that value is used
		v.Index = nil
	}
	switch fromColumn := v.Index != nil || v.Name != ""; {
	case fromColumn && c.isOld():
		v.Value = ""
	case fromColumn && v.Value != "", v.Index != nil && v.Name != "":
		f.Fail("versionColumn", "", "versionColumn takes only one of index, name and value")
	case v.Value != "" && v.Value != versionNow:
		_, err := parseTimestamp(string(v.Value), time.UTC)
		f.Check("versionColumn", err)
	}
}
