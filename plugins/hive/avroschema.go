package hive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// table is a table with the columns that Hive shows.
type table struct {
	*metastore.Table
	// avroSchema is the schema that an Avro table names. Its fields are the columns, whatever the metastore has.
	avroSchema string
}

// readable returns a table whose rows weft can read.
func (r *reader) readable(ctx context.Context, stored *metastore.Table) (*table, error) {
	r.isFullACID = stored.Transactional() && fileTypes[simpleName(stored.Storage.InputFormat)] == orc
	if why := whyServerIsNeeded(stored); why != "" {
		return nil, needsServer("%s", why)
	}
	if err := r.refuseSpecial(stored, ""); err != nil {
		return nil, err
	}
	t := &table{Table: stored}
	if simpleName(t.Storage.Serializer) == "AvroSerDe" {
		if err := r.takeAvroSchema(ctx, t); err != nil {
			return nil, err
		}
	}
	if len(t.Storage.Columns) == 0 {
		return nil, needsServer("the metastore does not know its columns")
	}
	return t, nil
}

func (r *reader) takeAvroSchema(ctx context.Context, t *table) (err error) {
	p, key := tableProperties(t.Table), "avro.schema.literal"
	if t.avroSchema = p[key]; t.avroSchema == "" || t.avroSchema == "none" {
		key, t.avroSchema = "avro.schema.url", ""
		switch url := p[key]; {
		case url == "" || url == "none":
			return nil
		case strings.HasPrefix(url, "http"):
			return needsServer("%s is not supported: weft reads schemas only from file systems", p.name(key))
		default:
			if t.avroSchema, err = r.readSchema(ctx, url); err != nil {
				return filesource.Classed("read "+p.name(key)+" of table "+r.fullName(), err)
			}
		}
	}
	names, types, err := avrofile.HiveColumns(t.avroSchema)
	if err != nil {
		return r.fatal(plugins.ReasonSchema, "", "the schema in %s: %w", key, err)
	}
	t.Storage.Columns = nil
	for i, name := range names {
		t.Storage.Columns = append(t.Storage.Columns, metastore.Column{Name: name, Type: types[i]})
	}
	return nil
}

func (r *reader) readSchema(ctx context.Context, location string) (string, error) {
	const maxBytes = 8 << 20
	opener, err := r.opener()
	if err != nil {
		return "", err
	}
	store, name, err := opener.Open(ctx, location)
	if err != nil {
		return "", err
	}
	file, err := store.Open(ctx, name)
	if err != nil {
		return "", err
	}
	schema, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	if len(schema) > maxBytes {
		err = filesource.Fatal(plugins.ReasonSchema, "", "", fmt.Errorf("the schema is larger than %d bytes", maxBytes))
	}
	return string(schema), errors.Join(err, file.Close())
}
