package hive

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/plugins"
)

// Engines differ in how they read ORC and Parquet files as other types: some fail, and some shift times. So weft
// rewrites the old files that stay, in three steps:
//
//  1. It converts each file into a hidden copy, and reads that back. A failure here changes nothing.
//  2. It alters the table, and sets rewritingProperty in the same call.
//  3. Each copy replaces its file by one rename. Then the property goes.
//
// Each row is visible once at any time. Any run that finds the property does the third step.
const rewritingProperty = "weft.rewriting"

// rewrittenAtOnce limits the open files, of which each takes about 24 MiB.
const rewrittenAtOnce = 2

// canRewrite reports whether weft can replace the files of a table one by one.
func canRewrite(t *metastore.Table) bool {
	return !t.Transactional() && !isOnObjectStore(t.Storage.Location) && (fileTypeOf(t) == orc || fileTypeOf(t) == parquet)
}

// alterWithFiles does the three steps. It owns the table, so that no overwrite removes a file that then comes back.
func (w *writer) alterWithFiles(ctx context.Context) (err error) {
	folder, err := w.folder.BeginRewrite(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.Close(context.WithoutCancel(ctx))) }()
	if err := w.finishRewrite(ctx, folder); err != nil {
		return err
	}
	err = w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		if w.planned.Way != byRewrite || !w.planned.isOnTheWay(t.Storage.Columns, true) {
			return nil
		}
		partitions, err := allPartitions(ctx, client, t)
		if err != nil {
			return err
		}
		w.setup.Log.Info("converting the old files to the new columns", "table", w.fullName(), "partitions", len(partitions))
		t.Storage.Columns = w.planned.altered(t.Storage.Columns)
		return w.eachOutdatedFile(ctx, t, partitions, folder.Convert)
	})
	if err != nil {
		return err
	}
	if err := w.alter(ctx); err != nil {
		return err
	}
	return w.finishRewrite(ctx, folder)
}

// finishRewrite does the third step, if it is due.
func (w *writer) finishRewrite(ctx context.Context, folder *filetarget.Rewrite) error {
	return w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error {
		if t.Parameters[rewritingProperty] == "" {
			return nil
		}
		partitions, err := allPartitions(ctx, client, t)
		if err != nil {
			return err
		}
		if err := w.eachOutdatedFile(ctx, t, partitions, folder.Replace); err != nil {
			return err
		}
		if err := folder.RemoveCopies(ctx); err != nil {
			return err
		}
		return w.withTable(ctx, func(client *metastore.Client, t *metastore.Table) error { return w.registerRewrite(ctx, client, t) })
	})
}

// registerRewrite stores the new sizes, tells Impala, and removes rewritingProperty.
func (w *writer) registerRewrite(ctx context.Context, client *metastore.Client, t *metastore.Table) error {
	partitions, err := allPartitions(ctx, client, t)
	if err != nil {
		return err
	}
	var entries []entry
	for name, p := range partitions {
		now, err := w.folder.Measure(ctx, p.Storage.Location)
		if err != nil {
			return err
		}
		if p.Parameters["totalSize"] != "" {
			p.Parameters["totalSize"] = strconv.FormatInt(now.Bytes, 10)
		}
		entries = append(entries, entry{Name: name, Existed: true})
	}
	for some := range slices.Chunk(slices.Collect(maps.Values(partitions)), partitionsPerOp) {
		if err := alterPartitions(ctx, client, t, some); err != nil {
			return err
		}
	}
	w.fireInsertEvents(ctx, client, t, entries)
	delete(t.Parameters, rewritingProperty)
	return client.AlterTable(ctx, t)
}

// layoutOfTable returns how Hive reads files that have the format of their table.
func (w *writer) layoutOfTable(t *metastore.Table) (l layout, _ error) {
	err := w.withMetastore(func(client *metastore.Client) (err error) {
		l, err = w.newContentsReader(w.setup).layoutOf(&table{Table: t}, "", &metastore.Partition{Storage: t.Storage}, client.Site())
		return err
	})
	return l, err
}

// eachOutdatedFile visits the files that do not have the columns of t.
func (w *writer) eachOutdatedFile(ctx context.Context, t *metastore.Table, partitions map[string]*metastore.Partition,
	visit func(context.Context, filetarget.Conversion) error) error {
	c, err := w.newConverter(t)
	if err != nil {
		return err
	}
	l := &listing{layouts: []layout{c.layout}}
	for name, p := range partitions {
		if p.Storage.InputFormat != t.Storage.InputFormat {
			return w.fatal(plugins.ReasonSchema, rewriteHint, "partition %s has another format than the table, so weft cannot convert it", name)
		}
		l.partitions = append(l.partitions, &listedPartition{name: name, location: p.Storage.Location})
	}
	if err := w.newContentsReader(w.setup).listFiles(ctx, l); err != nil {
		return err
	}
	err = parallel.Each(ctx, rewrittenAtOnce, l.partitions, func(ctx context.Context, _ int, p *listedPartition) error {
		for f := range p.files.All() {
			conversion, err := c.conversionOf(ctx, f)
			if conversion != nil {
				err = visit(ctx, *conversion)
			}
			if errors.Is(err, filetarget.ErrOutsideOfTable) {
				return w.refuseOutsidePartition(t, p)
			}
			if err != nil {
				return filesource.Classed("convert "+f.Path(), err)
			}
		}
		return nil
	})
	if plugins.ClassOf(err) == plugins.Fatal {
		return withHint(err, rewriteHint)
	}
	return err
}

func (w *writer) refuseOutsidePartition(t *metastore.Table, p *listedPartition) error {
	hint := "copy its files to " + t.Storage.Location + "/" + p.name + ", and point it there with ALTER TABLE ... PARTITION ... SET LOCATION; or " + ignoreHint
	return w.fatal(plugins.ReasonSchema, hint,
		"the files of partition %s need the new column types, but %s is outside the folder of the table, so others may use them", p.name, p.location)
}

const (
	ignoreHint  = `leave the table as it is with "schemaChange": "ignore"`
	rewriteHint = "overwrite or drop that partition in Hive; or " + ignoreHint
)
