package elasticsearch

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// The values of writeMode.
const (
	modeIndex  = "index"
	modeCreate = "create"
	modeUpdate = "update"
	modeUpsert = "upsert"
	modeDelete = "delete"
	modeSync   = "sync"
)

// WriterConfig has the settings of the writer.
type WriterConfig struct {
	Connection
	Index         string                 `json:"index" level:"required" doc:"An index, alias or data stream. logs-{created|yyyy.MM.dd} takes the date from a column, in the job's time zone."`
	Type          string                 `json:"type" weft:"alias=indexType" level:"advanced" doc:"The mapping type of a new index in Elasticsearch 6. Default: _doc."`
	Column        []Column               `json:"column" type:"list of strings or objects" doc:"A field for each column of the reader, by position. If the list has the reader's names in another order, they match by name. Default: the reader's names."`
	Types         map[string]string      `json:"types" level:"advanced" doc:"The types of created columns, by the name or the type of the source's column: {\"price\": \"decimal(12,2)\", \"tinyint(1)\": \"boolean\"}. auto gives a column the type that weft chooses."`
	IDColumn      []textfile.ColumnSpec  `json:"idColumn" type:"list of strings or numbers or objects" keys:"name,index,value" doc:"The columns of the document id. Default: the column _id, or else the primary key of the source. An append generates the ids."`
	IDDelimiter   string                 `json:"idDelimiter" weft:"alias=keyDelimiter" level:"advanced" doc:"The string between the parts of an id. Inside a part it gets a backslash."`
	RoutingColumn []textfile.ColumnSpec  `json:"routingColumn" weft:"alias=esPartitionColumn" level:"advanced" type:"list of strings or numbers or objects" keys:"name,index,value" doc:"The columns of the routing value. Default: the column _routing."`
	WriteMode     string                 `json:"writeMode" weft:"anycase,alias=actionType" values:"index,create,update,upsert,delete,sync" default:"index" doc:"index replaces a document, and create only adds one. update changes the job's fields, and upsert also adds missing documents. sync writes the documents that differ, and deletes those that the source lacks. A data stream takes only create."`
	Sync          rowsync.RecentSettings `json:"sync" level:"advanced" doc:"The settings of mode sync."`
	WriteNull     bool                   `json:"writeNull" weft:"alias=enableWriteNull" level:"advanced" doc:"false leaves out fields that are NULL, and objects that have only such fields. An update then keeps the old value."`
	Pipeline      string                 `json:"pipeline" level:"advanced" doc:"The ingest pipeline."`
	DataStream    bool                   `json:"dataStream" level:"advanced" doc:"Says that index is a data stream. Rows need @timestamp."`
	Template      string                 `json:"template" level:"advanced" doc:"The name of an index template. If it is missing, weft creates it from the columns."`
	Dynamic       bool                   `json:"dynamic" level:"advanced" doc:"Lets the server choose the types of new fields."`
	Settings      Object                 `json:"settings" level:"advanced" type:"object or string" doc:"The settings of an index or template that weft creates."`
	Cleanup       bool                   `json:"cleanup" weft:"alias=truncate" doc:"Deletes the index with its mapping and aliases before the load."`
	Replace       bool                   `json:"replace" doc:"Replaces all documents, and keeps the mapping, the settings and the aliases. Behind an alias it builds a new index, and switches in one step. cleanup wins over it."`
	FastLoad      bool                   `json:"fastLoad" level:"advanced" doc:"Turns off refresh and replicas during the load."`
	Alias         Names                  `json:"alias" type:"string or list of strings" doc:"Aliases that the index gets after a successful load."`
	AliasMode     string                 `json:"aliasMode" values:"append,exclusive" doc:"exclusive takes the aliases from other indices in the same step."`
	BatchSize     int                    `json:"batchSize" weft:"alias=bulkAction" level:"advanced" range:"1" doc:"The most documents in one request."`
	Splitter      string                 `json:"splitter" level:"old" doc:"The string between the elements of a column with \"array\": true."`

	IDs            []textfile.ColumnSpec `json:"ids" level:"old" type:"list of strings or numbers or objects" keys:"name,index,value" doc:"ChunJun's form of idColumn. It makes upsert the default."`
	PrimaryKeyInfo Object                `json:"primaryKeyInfo" level:"old" type:"object or string" doc:"DataX's form of idColumn and idDelimiter: {\"column\": [...], \"fieldDelimiter\": \",\"}."`
	FieldDelimiter string                `json:"fieldDelimiter" level:"old" doc:"DataX's default for the fieldDelimiter of primaryKeyInfo."`
	URLParams      map[string]string     `json:"urlParams" level:"advanced" doc:"Further parameters of bulk requests."`
	KeptSettings   Names                 `json:"includeSettingKeys" level:"advanced" type:"string or list of strings" doc:"The settings that cleanup takes over from the deleted index."`
	MappingDynamic string                `json:"dstDynamic" level:"advanced" values:"true,false,strict,runtime" doc:"The parameter dynamic of a mapping that weft creates."`
	DeleteBy       any                   `json:"deleteBy" level:"old" doc:"Refused. Delete the rows in a second job with writeMode delete."`

	OldClient  any `json:"discovery" weft:"ignored,alias=discoveryFilter,compression,multiThread,esVersion,masterTimeout" doc:"these are settings of DataX's client"`
	OldRetries any `json:"trySize" weft:"ignored,alias=tryInterval,retryTimes,sleepTimeInMilliSecond" doc:"retryFor limits the retries"`
	OldErrors  any `json:"ignoreWriteError" weft:"ignored,alias=ignoreParseError" doc:"refused documents are dirty rows; errorLimit says how many are allowed"`

	name indexName
}

func defaultWriterConfig() *WriterConfig {
	return &WriterConfig{Connection: defaultConnection(), IDDelimiter: "_", WriteNull: true, AliasMode: "append",
		BatchSize: plugins.DefaultBatchRows, Splitter: "-,-", KeptSettings: Names{"number_of_shards", "number_of_replicas"}}
}

// DefaultsOf implements plugins.DialectConfig.
//
// FlinkX leaves the mapping to the server. FlinkX and DataX join the parts of an id without a delimiter, so an old job does
// too, and finds the documents that its tool has written.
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
		f.Refuse(true, "index", fmt.Sprintf("index %q %v", c.Index, err), "")
	}
	modes := []string{modeIndex, modeCreate, modeUpdate, modeUpsert, modeDelete, modeSync}
	c.validateSync(&f)
	f = append(f, c.validateTypes()...)
	f.Refuse(!slices.Contains(modes, c.WriteMode), "writeMode", fmt.Sprintf("writeMode %q is none of %s", c.WriteMode, strings.Join(modes, ", ")), "")
	f.Refuse(c.DataStream && c.WriteMode != modeCreate, "writeMode", "a data stream only takes writeMode create", "")
	f.Refuse(c.Pipeline != "" && !c.replaces(), "pipeline", "a pipeline needs writeMode index or create", "")
	f.Refuse(c.Cleanup && !c.creates(), "cleanup", "cleanup leaves no documents to "+c.WriteMode, "")
	c.Replace = c.Replace && !c.Cleanup
	f.Refuse(c.Replace && !c.creates(), "replace", "replace leaves no documents to "+c.WriteMode, "")
	if c.DataStream || c.name.dated() {
		const needsOne = " needs one index, not a data stream or a name with a date"
		f.Refuse(c.Cleanup, "cleanup", "cleanup"+needsOne, "")
		f.Refuse(c.Replace, "replace", "replace"+needsOne, "")
		f.Refuse(c.FastLoad, "fastLoad", "fastLoad"+needsOne, "")
		f.Refuse(len(c.Alias) > 0, "alias", "alias"+needsOne, "")
	}
	for _, alias := range c.Alias {
		if err := checkIndexName(strings.ToLower(alias)); err != nil {
			f.Refuse(true, "alias", fmt.Sprintf("alias %q %v", alias, err), "")
		}
	}
	if err := checkIndexName(c.Template); c.Template != "" && err != nil {
		f.Refuse(true, "template", fmt.Sprintf("template %q %v", c.Template, err), "")
	}
	f.Refuse(!slices.Contains([]string{"", "append", "exclusive"}, c.AliasMode), "aliasMode", "aliasMode must be append or exclusive", "")
	f.Refuse(!slices.Contains([]string{"", "true", "false", "strict", "runtime"}, c.MappingDynamic), "dstDynamic", "dstDynamic must be true, false, strict or runtime", "")
	f.Refuse(c.BatchSize < 1, "batchSize", "batchSize must be at least 1", "")
	f.Refuse(c.DeleteBy != nil, "deleteBy", "deleteBy is not supported", `delete these rows in a second job with "writeMode": "delete"`)
	f.Refuse(c.dialect == plugins.DialectNative && len(c.IDColumn) > 1 && (c.IDDelimiter == "" || strings.Contains(c.IDDelimiter, `\`)),
		"idDelimiter", "idDelimiter must not be empty or contain a backslash: different rows could get the same id", "")
	for i, column := range c.Column {
		if err := column.validate(); err != nil {
			f.Refuse(true, fmt.Sprintf("column[%d]", i), err.Error(), "")
		}
		f.Refuse(column.Array && c.Splitter == "", "splitter", "splitter must not be empty", "")
	}
	return f
}

// translateOldKeys fills the settings from the forms that FlinkX, ChunJun and DataX have.
// In DataX a column called pk is the id, and the mode update also adds missing documents.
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
func (c *WriterConfig) replaces() bool { return c.action() == modeIndex || c.action() == modeCreate }

// action returns the writeMode with which rows are sent.
func (c *WriterConfig) action() string {
	if c.syncs() {
		return modeIndex
	}
	return c.WriteMode
}

// creates says that the job can add documents, and so needs no existing index.
func (c *WriterConfig) creates() bool { return c.replaces() || c.WriteMode == modeUpsert }
