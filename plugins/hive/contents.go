package hive

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.ComparableWriter = (*writer)(nil)

// Contents implements plugins.ComparableWriter.
func (w *writer) Contents(ctx context.Context) (c plugins.Contents, _ error) {
	c.NewReader = func(setup plugins.Setup) (plugins.Reader, error) { return w.newContentsReader(setup), nil }
	c.NewWholeReader = func(setup plugins.Setup) (plugins.Reader, error) {
		r := w.newPartitionReader(setup, "")
		r.beginsWithLast = true
		return r, nil
	}
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		if t.Transactional() {
			return w.fatal(plugins.ReasonConfig, "copy it into files with weft copy, and give those to weft diff",
				"a transactional table cannot be compared, because HiveServer2 would have to export it first")
		}
		stored := slices.Concat(t.Storage.Columns, t.PartitionKeys)
		c.Names = make([]string, len(w.setup.Columns))
		for i, column := range w.columnsFor(w.setup.Columns) {
			if w.config.SchemaChange != "ignore" || indexOf(stored, column.Name) >= 0 {
				c.Names[i] = column.Name
			}
		}
		return nil
	})
	return c, err
}

// newContentsReader returns a reader of the partitions that have the job's static values.
func (w *writer) newContentsReader(setup plugins.Setup) *reader {
	var conditions []string
	for _, key := range w.config.keys {
		if value := w.config.static[key]; value != "" {
			conditions = append(conditions, equalsCondition(key, value))
		}
	}
	return w.newPartitionReader(setup, strings.Join(conditions, " and "))
}

// equalsCondition returns a term of a partitionFilter.
func equalsCondition(key, value string) string {
	return "`" + key + "` = '" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(value) + "'"
}

func (w *writer) newPartitionReader(setup plugins.Setup, filter string) *reader {
	config := &ReaderConfig{Address: w.config.Address, Via: viaAuto, PartitionFilter: filter}
	return newReader(config, setup, warehouse{Address: &config.Address, find: w.find, connect: w.connect, open: w.open, pool: setup.Pool})
}
