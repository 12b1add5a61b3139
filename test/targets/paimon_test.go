package targets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// askPaimon lets the Java library work on a local table.
func askPaimon(t *testing.T, folder string, commands ...string) ([]string, error) {
	return server(t, "Paimon", cluster.StartPaimon).Script(t.Context(), folder, commands...)
}

// readPaimon also checks the buckets and the order of the keys.
func readPaimon(t *testing.T, folder string) (rows []row, _ error) {
	lines, err := askPaimon(t, folder, "read")
	if len(lines) > 0 {
		_, err = askPaimon(t, folder, "check")
	}
	for _, line := range lines {
		rows = append(rows, rowOfJSON(line))
	}
	return rows, err
}

// readCopyOfPaimon reads a table from a local copy of its files.
func readCopyOfPaimon(t *testing.T, files compare.Folder) ([]row, error) {
	names, err := files.List(t.Context())
	if err != nil {
		return unlessMissing(nil, err)
	}
	folder := t.TempDir()
	for _, name := range names {
		must(t, copyFile(t.Context(), files, name, filepath.Join(folder, name)))
	}
	return readPaimon(t, folder)
}

func copyFile(ctx context.Context, files compare.Folder, name, to string) error {
	file, err := files.Open(ctx, name)
	if err != nil {
		return err
	}
	content, err := io.ReadAll(file)
	return errors.Join(err, file.Close(), os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, content, 0o644))
}

// inPaimon has a local warehouse, or with Kerberos the metastore.
func inPaimon(flags ...string) func(*testing.T, *site) schema {
	return func(t *testing.T, s *site) schema {
		if s.secure != nil {
			return inPaimonOfMetastore(t, s.secure, flags)
		}
		warehouse := t.TempDir()
		return func(table string) *place {
			folder := warehouse + "/shop.db/" + table
			return &place{url: "paimon+file://" + warehouse + "/shop/" + table, flags: flags, folder: folder,
				read:       func() ([]row, error) { return readPaimon(t, folder) },
				list:       func() ([]string, error) { return filepath.Glob(warehouse + "/*/*") },
				drop:       func() error { return os.RemoveAll(folder) },
				loseLedger: func() error { return os.RemoveAll(folder + "/.weft-ledger") },
				dropDay: func(day string) error {
					_, err := askPaimon(t, folder, fmt.Sprintf("truncate %q, %q", dayColumn, day))
					return err
				}}
		}
	}
}

func inPaimonOfMetastore(t *testing.T, c *secureCluster, flags []string) schema {
	database := newName()
	parent := c.teamFolder(t, database)
	dbrig.Must(c.hive.Query(t.Context(), fmt.Sprintf("CREATE DATABASE %s LOCATION '%s'", database, parent)))(t)
	return func(table string) *place {
		files := compare.WebHDFS{Base: c.hadoop.ActiveNNWeb(), Path: parent + "/" + table, User: c.hadoop.Superuser()}
		return &place{url: "paimon://" + database + "/" + table, flags: flags,
			read: func() ([]row, error) { return readCopyOfPaimon(t, files) },
			drop: func() error { return c.hadoop.Remove(t.Context(), files.Path) }}
	}
}

func inPaimonOnHDFS(t *testing.T, s *site) schema {
	h, warehouse := s.newFolderOnHDFS(t)
	return func(table string) *place {
		files := compare.WebHDFS{Base: h.ActiveNNWeb(), Path: warehouse + "/shop.db/" + table, User: h.Superuser()}
		return &place{url: "paimon+hdfs://" + warehouse + "/shop/" + table, env: h.ClientEnv(),
			read: func() ([]row, error) { return readCopyOfPaimon(t, files) },
			drop: func() error { return h.Remove(t.Context(), files.Path) }}
	}
}

func inPaimonOnS3(t *testing.T, _ *site) schema {
	bucket := dbrig.Shared.Bucket(t, cluster.MinIO)
	return func(table string) *place {
		prefix := "lake/shop.db/" + table + "/"
		return &place{url: "paimon+s3://" + bucket.Name + "/lake/shop/" + table, env: bucket.Store.Environ(),
			read: func() ([]row, error) { return readCopyOfPaimon(t, compare.Objects{Bucket: bucket, Prefix: prefix}) },
			drop: func() error {
				keys, err := bucket.Keys(t.Context(), prefix)
				for _, key := range keys {
					err = errors.Join(err, bucket.Delete(t.Context(), key))
				}
				return err
			}}
	}
}

const firstPaimonColumns = `"id": "BIGINT", "night": "INT", "note": "VARCHAR(60)"`

var ownersOfPaimon = []ownerTable{
	{name: "dynamic buckets", target: "paimon", flags: []string{"--writer=schemaChange=add"},
		create: createInPaimon(`"primary-key": "id", "dynamic-bucket.target-row-num": "3", "file.format": "orc"`)},
	{name: "deletion vectors", target: "paimon", modes: []*mode{upsert, syncing},
		create:  createInPaimon(`"primary-key": "id", "bucket": "2", "deletion-vectors.enabled": "true"`),
		refuses: map[*mode]refusal{upsert: hasVectors, syncing: hasVectors}},
}

var hasVectors = refusal{exit: 2, code: "E3007", words: "deletion-vectors.enabled"}

func createInPaimon(options string) func(*play) func() []string {
	return func(p *play) func() []string {
		dbrig.Must(askPaimon(p.t, p.place.folder, fmt.Sprintf("create {%s}, {%s}", firstPaimonColumns, options)))(p.t)
		return func() (lines []string) {
			schema := dbrig.Must(askPaimon(p.t, p.place.folder, "schema"))(p.t)[0]
			for _, f := range gjson.Get(schema, "fields").Array() {
				lines = append(lines, f.Raw)
			}
			for name, value := range gjson.Get(schema, "options").Map() {
				if name != "path" {
					lines = append(lines, name+"="+value.Str)
				}
			}
			slices.Sort(lines)
			return append(lines, gjson.Get(schema, "[primaryKeys,partitionKeys]").Raw)
		}
	}
}
