package hive

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// These functions treat a table without partition keys as its own only partition, with the name "".

func partitionNames(ctx context.Context, client *metastore.Client, t *metastore.Table) ([]string, error) {
	if len(t.PartitionKeys) == 0 {
		return []string{""}, nil
	}
	return client.PartitionNames(ctx, t)
}

func partitionsOf(ctx context.Context, client *metastore.Client, t *metastore.Table, names []string) (map[string]*metastore.Partition, error) {
	if len(t.PartitionKeys) == 0 {
		return map[string]*metastore.Partition{"": {Storage: t.Storage, Parameters: t.Parameters}}, nil
	}
	return client.Partitions(ctx, t, names)
}

func allPartitions(ctx context.Context, client *metastore.Client, t *metastore.Table) (map[string]*metastore.Partition, error) {
	names, err := partitionNames(ctx, client, t)
	if err != nil {
		return nil, err
	}
	return partitionsOf(ctx, client, t, names)
}

func alterPartitions(ctx context.Context, client *metastore.Client, t *metastore.Table, partitions []*metastore.Partition) error {
	switch {
	case len(partitions) == 0:
		return nil
	case len(t.PartitionKeys) == 0:
		p := partitions[0]
		if p.Storage.Location != t.Storage.Location && t.Storage.Parameters["path"] != "" {
			t.Storage.Parameters["path"] = p.Storage.Location // Spark reads its own tables from there
		}
		t.Parameters, t.Storage.Location = p.Parameters, p.Storage.Location
		return client.AlterTable(ctx, t)
	}
	return client.AlterPartitions(ctx, t, partitions...)
}

// warehouse gives access to the metastore and the files of the job's table.
type warehouse struct {
	*Address
	find    fsys.Find
	connect Connect
	open    OpenSession
	pool    *plugins.Pool
	client  *metastore.Client // nil until the first question
	// lastRead is the table as withTable has last read it; nil before that.
	lastRead *metastore.Table
}

// withMetastore calls fn with the client.
func (w *warehouse) withMetastore(fn func(*metastore.Client) error) (err error) {
	if w.client == nil {
		w.client, _ = w.pool.Take(w.poolKey()).(*metastore.Client) // it connects again by itself
	}
	if w.client == nil {
		if w.client, err = w.connect(w.Metastore, jobsetting.FlattenHadoopConfig(w.HadoopConfig)); err != nil {
			return filesource.Fatal(plugins.ReasonConfig, "find the metastore", `a job can name it: "metastore": "thrift://host:9083"`, err)
		}
	}
	return fn(w.client)
}

// poolKey names the metastore and the settings of its client.
func (w *warehouse) poolKey() string {
	return fmt.Sprintf("metastore %q %q", w.Metastore, jobsetting.FlattenHadoopConfig(w.HadoopConfig))
}

// disconnect closes the connection, or passes it to the next table. The next question opens another one.
func (w *warehouse) disconnect() {
	if w.client != nil {
		_ = w.pool.Put(w.poolKey(), w.client) // only the answers count
		w.client = nil
	}
}

// withTable calls fn with the table as it is now.
func (w *warehouse) withTable(ctx context.Context, fn func(*metastore.Client, *metastore.Table) error) error {
	return w.withMetastore(func(client *metastore.Client) error {
		t, err := client.Table(ctx, w.database, w.name)
		if err != nil {
			return err
		}
		w.lastRead = t
		return fn(client, t)
	})
}

// withTableName is withTable for a call that needs only the name and the catalog of the table.
func (w *warehouse) withTableName(ctx context.Context, fn func(*metastore.Client, *metastore.Table) error) error {
	if w.lastRead == nil {
		return w.withTable(ctx, fn)
	}
	return w.withMetastore(func(client *metastore.Client) error { return fn(client, w.lastRead) })
}

// source opens the files of the table.
func (w *warehouse) source(run string) filesource.Source {
	return filesource.Source{Find: w.find, Run: run, Settings: fsys.Settings{DefaultFS: w.DefaultFS, Hadoop: jobsetting.FlattenHadoopConfig(w.HadoopConfig)}}
}

// opener returns the opener of the job's file systems.
func (w *warehouse) opener() (*fsys.Opener, error) {
	source := w.source("")
	return source.Opener()
}

// fatalWith is fatal for a hint with remedies.
func (w *warehouse) fatalWith(reason plugins.Reason, hint plugins.Advice, format string, args ...any) error {
	return filesource.Fatal(reason, w.subject(), hint, fmt.Errorf(format, args...))
}

// fatal is an error about the table that no attempt can get around.
func (w *warehouse) fatal(reason plugins.Reason, hint, format string, args ...any) error {
	return filesource.Fatal(reason, w.subject(), hint, fmt.Errorf(format, args...))
}

// resources describes the table. Its data set is named by the first server of the metastore.
func (w *warehouse) resources(fullName string, isPart bool) []plugins.Resource {
	servers, _ := metastore.ParseURIs(w.Metastore) // Validate has checked them
	table := plugins.Resource{Servers: servers, Database: w.database, Table: w.name, IsPart: isPart, Identify: w.identify}
	_ = w.withMetastore(func(c *metastore.Client) error { // the run reports a metastore that is not set
		table.Dataset = plugins.Dataset{Namespace: "hive://" + c.Address(), Name: fullName}
		return nil
	})
	return []plugins.Resource{table}
}

// identify includes the time of creation, because the file systems of two clusters may have one name.
func (w *warehouse) identify(ctx context.Context) (site plugins.Site, _ error) {
	err := w.withTable(ctx, func(_ *metastore.Client, t *metastore.Table) error {
		site.IDs = []string{idOfTable(t)}
		return nil
	})
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return site, nil
	}
	return site, err
}

func idOfTable(t *metastore.Table) string { return fmt.Sprintln(t.Storage.Location, t.Created()) }
