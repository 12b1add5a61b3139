package plan

import (
	"context"
	"fmt"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// maxColumnsWithoutRows is the widest target that columnsWithoutRows finds.
const maxColumnsWithoutRows = 1024

// columnsWithoutRows returns columns for a source that has no rows to take them from, such as an empty
// file that is read with "*". FlinkX and DataX match columns by position, so any columns serve whose
// number the writer accepts. cause is the reader's error, which stands if there are none.
func columnsWithoutRows(ctx context.Context, o Options, plan *job.Plan, cause error) (columns []plugins.Column, err error) {
	if o.Spec.Dialect == plugins.DialectNative {
		return nil, cause
	}
	writer, err := o.Spec.NewWriter(o.Registry, o.Run, plan, o.Log)
	if err != nil {
		return nil, err
	}
	defer job.Close("writer", writer, &err)
	for i := range maxColumnsWithoutRows {
		columns = append(columns, plugins.Column{Name: fmt.Sprintf("c%d", i), Kind: plugins.KindString, Nullable: true, SourceType: "text"})
		if _, _, err := mapColumns(ctx, abilities.OfWriter(writer), columns); plugins.ReasonOf(err).General() != plugins.ReasonSchema {
			return columns, err
		}
	}
	return nil, cause
}
