package elasticsearch

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Index     Names                 `json:"index" doc:"indices, aliases, data streams or patterns"`
	Type      Names                 `json:"type" weft:"alias=indexType" doc:"mapping types; only Elasticsearch 6 has them"`
	Query     Object                `json:"query" doc:"a query in the server's query language"`
	Column    []textfile.ColumnSpec `json:"column" doc:"fields, with dots for inner ones; default: _id and all fields"`
	BatchSize int                   `json:"batchSize" doc:"most documents in one answer; 0: chosen by their size"`
	Search    []Object              `json:"search" doc:"Addax's form of query: a list with the body of one search"`
	Scroll    Scroll                `json:"scroll" doc:"read with a scroll: after a fault a split is read again from its start"`
}

// Scroll is true or false. Addax has the lifetime of the scroll instead, such as "3m", which means true.
type Scroll bool

// UnmarshalJSON implements json.Unmarshaler.
func (s *Scroll) UnmarshalJSON(data []byte) error {
	switch text := gjson.ParseBytes(data).String(); {
	case text == "false", text == "":
		*s = false
	case text == "true", text[0] >= '0' && text[0] <= '9':
		*s = true
	default:
		return errors.New("it must be true or false")
	}
	return nil
}

// translateSearch takes the query out of Addax's search.
func (c *ReaderConfig) translateSearch(f *findings) {
	if len(c.Search) == 0 {
		return
	}
	f.refuse(len(c.Search) > 1, "search", "search has several searches, and weft reads one", `join their queries: {"query": {"bool": {"should": [...]}}}`)
	f.refuse(!bool(c.Scroll), "search", "without scroll Addax reads only the first page of a search, and weft reads all documents", `set "scroll": "5m"`)
	for key, value := range gjson.ParseBytes(c.Search[0]).ForEach {
		f.refuse(!slices.Contains([]string{"query", "size", "sort", "_source"}, key.Str), "search", fmt.Sprintf("%q in search is not supported", key.Str), "remove it")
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
		f.add(plugins.Warn, "index", "index is missing, so the job reads all indices, as FlinkX does")
	}
	f.refuse(len(c.Index) == 0, "index", "index is missing", "")
	for _, name := range c.Index {
		if err := checkIndexName(strings.ReplaceAll(strings.TrimPrefix(name, "-"), "*", "x")); err != nil {
			f.refuse(true, "index", fmt.Sprintf("index %q %v", name, err), "")
		}
	}
	f.refuse(c.BatchSize < 0, "batchSize", "batchSize must not be negative", "")
	switch keys := gjson.ParseBytes(c.Query).Map(); {
	case len(keys) == 0:
		c.Query = nil
	case len(keys) > 1:
		f.refuse(true, "query", "query must have exactly one key, such as bool, term or range", "")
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
			f.add(plugins.Warn, key, "the column reads the field %q, as in FlinkX; for the constant, remove its name", spec.Name)
		}
		f.refuse(spec.Name == "" && spec.Value == nil, key, "the column has neither name nor value", "")
		if _, err := readColumn(spec, field{}, c.dialect); err != nil {
			f.refuse(true, key, err.Error(), "")
		}
	}
	return f
}
