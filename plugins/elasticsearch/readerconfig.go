package elasticsearch

import (
	"fmt"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// ReaderConfig has the settings of the reader.
type ReaderConfig struct {
	Connection
	Index     Names                 `json:"index" doc:"indices, aliases, data streams or patterns"`
	Type      Names                 `json:"type" doc:"mapping types; only Elasticsearch 6 has them"`
	Query     Object                `json:"query" doc:"a query in the server's query language"`
	Column    []textfile.ColumnSpec `json:"column" doc:"fields, with dots for inner ones; default: _id and all fields"`
	BatchSize int                   `json:"batchSize" doc:"most documents in one answer; 0: chosen by their size"`
	Scroll    bool                  `json:"scroll" doc:"read with a scroll: after a fault a split is read again from its start"`
}

// Validate implements plugins.Config.
func (c *ReaderConfig) Validate() []plugins.Finding {
	f := c.validate()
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
		if c.dialect != plugins.DialectNative && spec.Name != "" && spec.Value != nil && *spec.Value == "" {
			c.Column[i].Value = nil // user interfaces of FlinkX write "value": "" for a field
		}
		f.refuse(spec.Name == "" && spec.Value == nil, key, "the column has neither name nor value", "")
		if _, err := readColumn(spec, field{}, c.dialect); err != nil {
			f.refuse(true, key, err.Error(), "")
		}
	}
	return f
}
