package hive

import (
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// Datasets implements plugins.DatasetNamer.
func (r *reader) Datasets() []plugins.Dataset { return r.datasets(r.fullName()) }

// Datasets implements plugins.DatasetNamer.
func (w *writer) Datasets() []plugins.Dataset { return w.datasets(w.fullName()) }

// datasets names a table by the first server of its metastore.
func (w *warehouse) datasets(table string) (list []plugins.Dataset) {
	_ = w.withMetastore(func(c *metastore.Client) error { // the run reports a metastore that is not set
		list = []plugins.Dataset{{Namespace: "hive://" + c.Address(), Name: table}}
		return nil
	})
	return list
}
