package elasticsearch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of writeMode.
const (
	modeIndex  = "index"
	modeCreate = "create"
	modeUpdate = "update"
	modeUpsert = "upsert"
	modeDelete = "delete"
)

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Connection
	Index         string                `json:"index" doc:"index, alias or data stream; logs-{column|yyyy.MM.dd} takes a date from each row"`
	Type          string                `json:"type" weft:"alias=indexType" doc:"mapping type; only Elasticsearch 6 has it"`
	Column        []Column              `json:"column" doc:"a field for each column of the reader; default: the reader's names"`
	IDColumn      []textfile.ColumnSpec `json:"idColumn" doc:"columns that form the document id"`
	IDDelimiter   string                `json:"idDelimiter" weft:"alias=keyDelimiter" doc:"text between the parts of an id"`
	RoutingColumn []textfile.ColumnSpec `json:"routingColumn" weft:"alias=esPartitionColumn" doc:"columns that form the routing value"`
	WriteMode     string                `json:"writeMode" weft:"alias=actionType" doc:"index (default), create, update, upsert or delete"`
	WriteNull     bool                  `json:"writeNull" weft:"alias=enableWriteNull" doc:"write NULL as null; false leaves the field out"`
	Pipeline      string                `json:"pipeline" doc:"ingest pipeline"`
	DataStream    bool                  `json:"dataStream" doc:"index names a data stream"`
	Template      string                `json:"template" doc:"name of an index template to create from the columns, if it is missing"`
	Dynamic       bool                  `json:"dynamic" doc:"let the server choose the types of new fields"`
	Settings      Object                `json:"settings" doc:"settings of an index or template that weft creates"`
	Cleanup       bool                  `json:"cleanup" weft:"alias=truncate" doc:"delete the index before the load and create it again"`
	FastLoad      bool                  `json:"fastLoad" doc:"turn off refresh and replicas during the load"`
	Alias         Names                 `json:"alias" doc:"aliases that the index gets after the load"`
	AliasMode     string                `json:"aliasMode" doc:"append, or exclusive to take the aliases from all other indices"`
	BatchSize     int                   `json:"batchSize" weft:"alias=bulkAction" doc:"most documents in one request"`
	Splitter      string                `json:"splitter" doc:"text between the elements of a column with \"array\": true"`

	IDs            []textfile.ColumnSpec `json:"ids" doc:"ChunJun's form of idColumn"`
	PrimaryKeyInfo Object                `json:"primaryKeyInfo" doc:"DataX's form of idColumn and idDelimiter"`
	FieldDelimiter string                `json:"fieldDelimiter" doc:"DataX's default for primaryKeyInfo.fieldDelimiter"`
	URLParams      map[string]string     `json:"urlParams" doc:"further parameters of bulk requests"`
	KeptSettings   Names                 `json:"includeSettingKeys" doc:"settings that cleanup takes over from the deleted index"`
	MappingDynamic string                `json:"dstDynamic" doc:"the parameter dynamic of the mapping: true, false or strict"`
	DeleteBy       any                   `json:"deleteBy" doc:"not supported: use a second job with writeMode delete"`

	OldClient  any `json:"discovery" weft:"ignored,alias=discoveryFilter,compression,multiThread,esVersion,masterTimeout"`
	OldRetries any `json:"trySize" weft:"ignored,alias=tryInterval,retryTimes,sleepTimeInMilliSecond" doc:"retryFor limits the retries"`
	OldErrors  any `json:"ignoreWriteError" weft:"ignored,alias=ignoreParseError" doc:"refused documents are dirty rows; errorLimit says how many are allowed"`

	name indexName
}

func defaultWriterConfig() *WriterConfig {
	return &WriterConfig{Connection: defaultConnection(), IDDelimiter: "_", WriteNull: true, AliasMode: "append",
		BatchSize: plugins.DefaultBatchRows, Splitter: "-,-", KeptSettings: Names{"number_of_shards", "number_of_replicas"}}
}

// DefaultsOf implements plugins.DialectConfig.
func (c *WriterConfig) DefaultsOf(d plugins.Dialect) {
	c.Connection.DefaultsOf(d)
	c.Dynamic = d == plugins.DialectFlinkX
	if d != plugins.DialectNative {
		c.IDDelimiter = ""
	}
	if d == plugins.DialectDataX {
		c.Timeout, c.millis = 600_000, true
	}
}

// Validate implements plugins.Config.
func (c *WriterConfig) Validate() []plugins.Finding {
	f := c.validate()
	c.translateOldKeys()
	var err error
	if c.name, err = parseIndexName(c.Index); err != nil {
		f.refuse(true, "index", fmt.Sprintf("index %q %v", c.Index, err), "")
	}
	modes := []string{modeIndex, modeCreate, modeUpdate, modeUpsert, modeDelete}
	f.refuse(!slices.Contains(modes, c.WriteMode), "writeMode", fmt.Sprintf("writeMode %q is none of %s", c.WriteMode, strings.Join(modes, ", ")), "")
	f.refuse(c.DataStream && c.WriteMode != modeCreate, "writeMode", "a data stream only takes writeMode create", "")
	f.refuse(c.Pipeline != "" && !c.replaces(), "pipeline", "a pipeline needs writeMode index or create", "")
	f.refuse(c.Cleanup && !c.creates(), "cleanup", "cleanup leaves no documents to "+c.WriteMode, "")
	if c.DataStream || c.name.dated() {
		const needsOne = " needs one index, not a data stream or a name with a date"
		f.refuse(c.Cleanup, "cleanup", "cleanup"+needsOne, "")
		f.refuse(c.FastLoad, "fastLoad", "fastLoad"+needsOne, "")
		f.refuse(len(c.Alias) > 0, "alias", "alias"+needsOne, "")
	}
	for _, alias := range c.Alias {
		if err := checkIndexName(strings.ToLower(alias)); err != nil {
			f.refuse(true, "alias", fmt.Sprintf("alias %q %v", alias, err), "")
		}
	}
	if err := checkIndexName(c.Template); c.Template != "" && err != nil {
		f.refuse(true, "template", fmt.Sprintf("template %q %v", c.Template, err), "")
	}
	f.refuse(!slices.Contains([]string{"", "append", "exclusive"}, c.AliasMode), "aliasMode", "aliasMode must be append or exclusive", "")
	f.refuse(!slices.Contains([]string{"", "true", "false", "strict", "runtime"}, c.MappingDynamic), "dstDynamic", "dstDynamic must be true, false, strict or runtime", "")
	f.refuse(c.BatchSize < 1, "batchSize", "batchSize must be at least 1", "")
	f.refuse(c.DeleteBy != nil, "deleteBy", "deleteBy is not supported", `delete these rows in a second job with "writeMode": "delete"`)
	f.refuse(c.dialect == plugins.DialectNative && len(c.IDColumn) > 1 && (c.IDDelimiter == "" || strings.Contains(c.IDDelimiter, `\`)),
		"idDelimiter", "idDelimiter must not be empty or contain a backslash: different rows could get the same id", "")
	for i, column := range c.Column {
		if err := column.validate(); err != nil {
			f.refuse(true, fmt.Sprintf("column[%d]", i), err.Error(), "")
		}
		f.refuse(column.Array && c.Splitter == "", "splitter", "splitter must not be empty", "")
	}
	return f
}

// translateOldKeys fills the settings from the forms that FlinkX, ChunJun and DataX have.
func (c *WriterConfig) translateOldKeys() {
	if len(c.Column) == 1 && c.Column[0].Name == "*" {
		c.Column = nil
	}
	for i, column := range c.Column {
		if column.Name == "pk" && c.dialect == plugins.DialectDataX {
			c.Column[i].Type = "id"
		}
	}
	info := gjson.ParseBytes(c.PrimaryKeyInfo)
	switch columns := info.Get("column").Array(); {
	case len(columns) > 0:
		c.IDColumn, c.IDDelimiter = nil, cmp.Or(c.FieldDelimiter, c.IDDelimiter)
		if own := info.Get("fieldDelimiter"); own.Type == gjson.String {
			c.IDDelimiter = own.Str
		}
		for _, name := range columns {
			c.IDColumn = append(c.IDColumn, textfile.ColumnSpec{Name: name.Str, Index: -1})
		}
	case len(c.IDs) > 0:
		c.IDColumn, c.IDDelimiter = c.IDs, cmp.Or(c.IDDelimiter, "_")
	}
	if c.WriteMode = strings.ToLower(c.WriteMode); c.dialect == plugins.DialectFlinkX && (c.WriteMode == "append" || c.WriteMode == "insert") {
		c.WriteMode = "" // ChunJun decides by ids
	}
	switch {
	case c.WriteMode == "" && c.DataStream:
		c.WriteMode = modeCreate
	case c.WriteMode == "" && len(c.IDs) > 0, c.WriteMode == modeUpdate && (len(c.IDs) > 0 || c.dialect == plugins.DialectDataX):
		c.WriteMode = modeUpsert
	case c.WriteMode == "":
		c.WriteMode = modeIndex
	}
}

// replaces says that a row becomes a whole document.
func (c *WriterConfig) replaces() bool { return c.WriteMode == modeIndex || c.WriteMode == modeCreate }

// creates says that the job can add documents, and so needs no existing index.
func (c *WriterConfig) creates() bool { return c.replaces() || c.WriteMode == modeUpsert }
