package tables

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseOwnSources refuses a list in which the target of a table is the source of another one. Tables are moved in no
// fixed order, so the result would depend on chance. The plan of each table refuses a copy onto itself.
func refuseOwnSources(ctx context.Context, o Options, list []job.Table) (err error) {
	if o.Spec.Reader.Plugin != o.Spec.Writer.Plugin {
		return nil
	}
	type source struct {
		plugins.Resource
		table job.Table
	}
	sources, targets := map[string][]source{}, make([][]plugins.Resource, len(list))
	for i, t := range list {
		one, err := o.Spec.ForTable(t)
		if err != nil {
			continue // the table's run reports it
		}
		for _, p := range tablesOf(one.NewReader(o.Registry, o.Run, nil, o.Log)) {
			sources[strings.ToLower(p.String())] = append(sources[strings.ToLower(p.String())], source{p, t})
		}
		targets[i] = tablesOf(one.NewWriter(o.Registry, o.Run, nil, o.Log))
	}
	var comparer sqlconn.TableComparer
	for i, t := range list {
		for _, target := range targets[i] {
			for _, read := range sources[strings.ToLower(target.String())] {
				if read.table.Name == t.Name {
					continue
				}
				isSource := comparer.Same(ctx, read.Resource, target)
				if !isSource {
					isSource, err = areTied(ctx, o, read.table, t)
				}
				if err != nil {
					return fmt.Errorf("compare source and target: %w", err)
				}
				if isSource {
					return refusal(remedy.Hint("write to another database or schema, or leave that table out: %s", remedy.Exclude),
						"the target of table %q is %s, which the run also reads as table %q", t.Name, target, read.table.Name)
				}
			}
		}
	}
	return nil
}

// areTied asks the servers whether changes in the target of one table reach the source of another.
func areTied(ctx context.Context, o Options, read, written job.Table) (_ bool, err error) {
	reading, err := o.Spec.ForTable(read)
	if err != nil {
		return false, err
	}
	writing, err := o.Spec.ForTable(written)
	if err != nil {
		return false, err
	}
	reader, err := reading.NewReader(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return false, err
	}
	defer job.Close("reader", reader, &err)
	writer, err := writing.NewWriter(o.Registry, o.Run, nil, o.Log)
	if err != nil {
		return false, err
	}
	defer job.Close("writer", writer, &err)
	for _, target := range plugins.ResourcesOf(writer) {
		for _, source := range plugins.ResourcesOf(reader) {
			if tie, err := sqlconn.AskTie(ctx, source, target); tie != sqlconn.Independent || err != nil {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// tablesOf returns the tables of a new reader or writer, and closes it. The table's run reports any error.
func tablesOf(side io.Closer, err error) []plugins.Resource {
	if err != nil || side == nil {
		return nil
	}
	defer func() { _ = side.Close() }() // it has opened nothing
	return slices.DeleteFunc(plugins.ResourcesOf(side), func(r plugins.Resource) bool { return r.Table == "" })
}
