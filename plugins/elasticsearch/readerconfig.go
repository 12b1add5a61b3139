package elasticsearch

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Index     Names                 `json:"index" level:"required" type:"string or list of strings" doc:"Indices, aliases, data streams or patterns."`
	Type      Names                 `json:"type" weft:"alias=indexType" level:"advanced" type:"string or list of strings" doc:"Mapping types of Elasticsearch 6. Default: all."`
	Query     Object                `json:"query" type:"object or string" doc:"A query in the server's language, such as {\"range\": {\"total\": {\"gt\": 0}}}. Default: all documents."`
	Column    []textfile.ColumnSpec `json:"column" type:"list of strings or objects" keys:"name,type,value,format" doc:"The fields to read, as names or objects. Default: _id and all fields, sorted by name."`
	BatchSize int                   `json:"batchSize" level:"advanced" range:"0" doc:"The most documents in one answer. Default: about 2 MiB, and for a scroll at most 1000."`
	Search    []Object              `json:"search" level:"old" type:"list of objects or strings" doc:"Addax's form of query: a list with the body of one search."`
	Scroll    bool                  `json:"scroll" weft:"timed" level:"advanced" doc:"Always reads with a scroll. After a fault a split is then read again from its start. In jobs of Addax a lifetime such as \"3m\" means true."`
}

// translateSearch takes the query out of Addax's search.
func (c *ReaderConfig) translateSearch(f *fault.Findings) {
	if len(c.Search) == 0 {
		return
	}
	f.Refuse(len(c.Search) > 1, "search", "search has several searches, and weft reads one", `join their queries: {"query": {"bool": {"should": [...]}}}`)
	f.Refuse(!c.Scroll, "search", "without scroll Addax reads only the first page of a search, and weft reads all documents", `set "scroll": true`)
	for key, value := range gjson.ParseBytes(c.Search[0]).ForEach {
		f.Refuse(!slices.Contains([]string{"query", "size", "sort", "_source"}, key.Str), "search", fmt.Sprintf("%q in search is not supported", key.Str), "remove it")
		if key.Str == "query" {
			c.Query = Object(value.Raw)
		}
	}
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := c.validate()
	c.translateSearch(&f)
	if len(c.Index) == 0 && c.dialect == plugins.DialectFlinkX {
		c.Index = Names{"*"}
		f.Report(plugins.Warn, "index", "index is missing, so the job reads all indices, as FlinkX does")
	}
	f.Refuse(len(c.Index) == 0, "index", "index is missing", "")
	for _, name := range c.Index {
		if err := checkIndexName(strings.ReplaceAll(strings.TrimPrefix(name, "-"), "*", "x")); err != nil {
			f.Refuse(true, "index", fmt.Sprintf("index %q %v", name, err), "")
		}
	}
	f.Refuse(c.BatchSize < 0, "batchSize", "batchSize must not be negative", "")
	switch keys := gjson.ParseBytes(c.Query).Map(); {
	case len(keys) == 0:
		c.Query = nil
	case len(keys) > 1:
		f.Refuse(true, "query", "query must have exactly one key, such as bool, term or range", "")
	case keys["query"].IsObject(): // the body of a search
		c.Query = Object(keys["query"].Raw)
	}
	if len(c.Column) == 1 && c.Column[0].Name == "*" {
		c.Column = nil
	}
	for i, spec := range c.Column {
		key := fmt.Sprintf("column[%d]", i)
		switch {
		case c.dialect == plugins.DialectNative || spec.Name == "" || spec.Value == nil:
		case *spec.Value == "":
			c.Column[i].Value = nil // user interfaces of FlinkX write "value": "" for a field
		case c.isFlinkX():
			c.Column[i].Value = nil
			f.Report(plugins.Warn, key, "the column reads the field %q, as in FlinkX; for the constant, remove its name", spec.Name)
		}
		f.Refuse(spec.Name == "" && spec.Value == nil, key, "the column has neither name nor value", "")
		if _, err := readColumn(spec, field{}, c.dialect); err != nil {
			f.Refuse(true, key, err.Error(), "")
		}
	}
	return f
}
