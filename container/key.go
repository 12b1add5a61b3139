package container

import (
	"slices"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// documentKey identifies a document of MongoDB or Elasticsearch.
const documentKey = "_id"

// keyOfRows returns the columns that identify the rows of a split; nil if there are none. newReader does no I/O.
func keyOfRows(plan *job.Plan, split plugins.Split, newReader func() (plugins.Reader, error)) []string {
	if key := tablesync.KeyNames(plan); key != nil {
		return key
	}
	if plan.Definition != nil && len(plan.Definition.Key) > 0 {
		return plan.Definition.Key
	}
	if slices.ContainsFunc(plan.Columns, func(c plugins.Column) bool { return c.Name == documentKey }) {
		return []string{documentKey}
	}
	reader, err := newReader()
	if err != nil {
		return nil
	}
	defer reader.Close() // it has not been opened
	if info := plugins.SourceInfoOf(reader); info.Key != nil && !plan.Kept.Has(split.ID) {
		return info.Key(split)
	}
	return nil
}
