package monitor

import (
	"cmp"
	"io"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// datasets are the inputs and outputs of the events of one table.
type datasets struct{ inputs, outputs []object }

// maxInputFields limits the columns of all inputs in an event. A job may read thousands of shards.
const maxInputFields = 20_000

// describe names the data sets of a job with one table. With a plan it adds their schemas and the lineage of columns.
func describe(spec *job.Spec, registry *plugins.Registry, run string, plan *job.Plan) *datasets {
	sources, targets := namesOf(spec.NewReader(registry, run, plan, nil)), namesOf(spec.NewWriter(registry, run, plan, nil))
	plan = cmp.Or(plan, &job.Plan{})
	columns := plan.Source
	if columns == nil {
		columns = plan.Columns
	}
	if len(sources)*len(columns) > maxInputFields {
		columns = nil
	}
	d := new(datasets)
	for _, s := range sources {
		d.inputs = append(d.inputs, dataset(s, columns))
	}
	for _, t := range targets {
		output := dataset(t, plan.Target)
		if fields := columnLineage(spec, plan, sources, columns); fields != nil {
			output["facets"].(object)["columnLineage"] = fields
		}
		d.outputs = append(d.outputs, output)
	}
	return d
}

// namesOf asks a reader or a writer for its data sets, and closes it. The run reports one that cannot be made.
func namesOf(side io.Closer, err error) (list []plugins.Dataset) {
	if err != nil {
		return nil
	}
	defer side.Close()
	for _, r := range plugins.ResourcesOf(side) {
		if r.Dataset.Namespace != "" {
			list = append(list, r.Dataset)
		}
	}
	return list
}

// fieldOf returns the name that column i has in a data set; "" for a constant, or an expression of the source.
func fieldOf(d plugins.Dataset, columns []plugins.Column, i int) string {
	switch {
	case columns[i].Constant != nil:
		return ""
	case len(d.Columns) == len(columns):
		return d.Columns[i]
	}
	return columns[i].Name
}

func dataset(d plugins.Dataset, columns []plugins.Column) object {
	facets, seen := object{}, map[string]bool{"": true}
	var fields []object
	for i, c := range columns {
		if name := fieldOf(d, columns, i); !seen[name] {
			seen[name], fields = true, append(fields, object{"name": name, "type": typeOf(c)})
		}
	}
	if fields != nil {
		facets["schema"] = facet("SchemaDatasetFacet", "1-2-0", object{"fields": fields})
	}
	return object{"namespace": d.Namespace, "name": d.Name, "facets": facets}
}

// typeOf returns the declared type, without the values that an ENUM or a SET lists.
func typeOf(c plugins.Column) string {
	name, _, _ := strings.Cut(cmp.Or(c.SourceType, c.Kind.String()), "'")
	return strings.TrimSuffix(name, "(")
}

// columnLineage returns the facet that says what the columns of the target are made of; nil if that is unknown.
func columnLineage(spec *job.Spec, plan *job.Plan, sources []plugins.Dataset, columns []plugins.Column) object {
	if len(sources) == 0 || len(columns) == 0 {
		return nil
	}
	program, err := transform.Compile(spec.Transforms, columns, transform.Env{Zone: time.UTC, Now: time.Now(), MaxRowBytes: max(spec.Setting.MaxRowBytes, 1)})
	if err != nil || len(program.Columns) != len(plan.Target) {
		return nil // the run reports it
	}
	add := func(list []object, column int, how object) []object {
		for _, s := range sources {
			if name := fieldOf(s, columns, column); name != "" {
				list = append(list, object{"namespace": s.Namespace, "name": s.Name, "field": name, "transformations": []object{how}})
			}
		}
		return list
	}
	fields, filters := object{}, []object{}
	for i, c := range plan.Target {
		var inputs []object
		for _, o := range program.Origins(i) {
			subtype := "IDENTITY"
			if o.IsComputed {
				subtype = "TRANSFORMATION"
			}
			inputs = add(inputs, o.Source, object{"type": "DIRECT", "subtype": subtype, "masking": o.IsMasked})
		}
		if inputs != nil {
			fields[c.Name] = object{"inputFields": inputs}
		}
	}
	for _, column := range program.Filters() {
		filters = add(filters, column, object{"type": "INDIRECT", "subtype": "FILTER", "masking": false})
	}
	return facet("ColumnLineageDatasetFacet", "1-2-0", object{"fields": fields, "dataset": filters})
}

// addCounts adds the rows and bytes. A run does not count them for each of several inputs.
func (d *datasets) addCounts(c plugins.Counters) {
	if len(d.inputs) == 1 {
		d.inputs[0]["inputFacets"] = object{"inputStatistics": facet("InputStatisticsInputDatasetFacet", "1-0-0", object{"rowCount": c.RowsRead, "size": c.BytesRead})}
	}
	if len(d.outputs) == 1 {
		d.outputs[0]["outputFacets"] = object{"outputStatistics": facet("OutputStatisticsOutputDatasetFacet", "1-0-2", object{"rowCount": c.RowsWritten, "size": c.BytesWritten})}
	}
}
