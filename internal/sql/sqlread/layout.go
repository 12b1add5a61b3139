package sqlread

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// columnLayouts is plugins.SourceInfo.Layouts. A column that the job lists twice has two names.
func (r *Reader) columnLayouts(_ context.Context, columns []plugins.Column) ([]plugins.Layout, error) {
	listed := plugins.Layout{Paths: make([][]string, len(columns))}
	if !r.Job.selectsAll() {
		for i, spec := range r.Job.Column[:min(len(r.Job.Column), len(columns))] {
			name, _ := r.Job.Unquote(spec.Name)
			if r.Job.CaseInsensitive {
				name = strings.ToLower(name)
			}
			if spec.Value == nil {
				listed.Paths[i] = []string{"row", name}
			}
		}
	}
	layouts := []plugins.Layout{listed}
	for _, e := range r.Job.Endpoints {
		for _, query := range e.Queries {
			layouts = append(layouts, plugins.Layout{Query: query, PicksByName: !r.Job.selectsAll()})
		}
	}
	return layouts, nil
}
