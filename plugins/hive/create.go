package hive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/filesource"
	"github.com/weft-hadoop/weft/internal/hivetype"
	"github.com/weft-hadoop/weft/internal/metastore"
	"github.com/weft-hadoop/weft/internal/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

// newLocation returns the folder of a table that does not exist yet, and the release of the server.
func (w *writer) newLocation(ctx context.Context, client *metastore.Client) (_ string, isHive4 bool, _ error) {
	database, err := client.Database(ctx, w.database)
	if errors.Is(err, metastore.ErrNotFound) {
		return "", false, w.fatal(plugins.ReasonNotFound, "create it in Hive: CREATE DATABASE "+quoteName(w.database), "the database %s does not exist", w.database)
	}
	if err != nil {
		return "", false, err
	}
	source := w.source("")
	opener, err := source.Opener()
	if err != nil {
		return "", false, err
	}
	at, err := opener.Resolve(cmp.Or(w.config.Location, database.Location+"/"+w.name))
	if err != nil {
		return "", false, filesource.Fatal(plugins.ReasonConfig, "location of "+w.fullName(), "", err)
	}
	return at.String(), database.IsOfHive4, nil
}

// newColumns returns the columns and partition keys of a new table for the reader's columns.
func (w *writer) newColumns(source []plugins.Column) (columns, keys []metastore.Column, err error) {
	for _, name := range w.config.keys {
		if filesource.Hidden(name) {
			return nil, nil, w.fatal(plugins.ReasonConfig, "", "partition key %q begins with _, which hides its folders from Hive", name)
		}
		keys = append(keys, metastore.Column{Name: name, Type: "string"})
	}
	for i, c := range w.columnsFor(source) {
		if c.Name == "" || strings.ContainsAny(c.Name, ".:,") {
			return nil, nil, w.fatal(plugins.ReasonSchema, "name the columns in the writer's column list", "%q cannot be the name of a column in Hive", c.Name)
		}
		natural, _ := hivetype.Of(source[i])
		t, err := hivetype.ParseType(cmp.Or(c.Type, natural))
		if err != nil {
			return nil, nil, w.fatal(plugins.ReasonSchema, "", "column %q: %w", c.Name, err)
		}
		respell(t)
		column := metastore.Column{Name: c.Name, Type: t.String(), Comment: c.Comment}
		if at := slices.Index(w.config.keys, c.Name); at >= 0 {
			keys[at] = column
		} else {
			columns = append(columns, column)
		}
	}
	return columns, keys, nil
}

// respell gives a type the name that the metastore accepts: bigint for long.
func respell(t *hivetype.Type) {
	for _, part := range t.Parts {
		respell(part)
	}
	switch c := &t.Value; {
	case t.Nesting != hivetype.Primitive:
	case c.Kind == plugins.KindDecimal && c.Precision == 0:
		c.SourceType = "decimal(10,0)"
	case c.Kind == plugins.KindTimestamp:
		c.SourceType = localZoneType
	case c.Kind == plugins.KindString && c.Length > 0 && c.Length <= 255 && strings.HasPrefix(c.SourceType, "CHAR"):
		c.SourceType = fmt.Sprintf("char(%d)", c.Length)
	case c.Kind == plugins.KindString && c.Length > 0 && c.Length <= 65535:
		c.SourceType = fmt.Sprintf("varchar(%d)", c.Length)
	default:
		c.SourceType, _ = hivetype.Of(*c)
	}
}

// newTable returns the table that the job creates.
func (w *writer) newTable(d *definition) *metastore.Table {
	c, location, columns := w.config, d.Location, d.Columns
	t := &metastore.Table{Database: w.database, Name: w.name, Kind: metastore.External, PartitionKeys: d.Keys, Parameters: map[string]string{}}
	if c.Create == createManaged { // some sites make managed tables transactional unless they say otherwise
		t.Kind, t.Parameters["transactional"] = metastore.Managed, "false"
	}
	if c.Comment != "" {
		t.Parameters["comment"] = c.Comment
	}
	maps.Copy(t.Parameters, c.Properties)
	maps.Copy(t.Parameters, d.Properties)
	const classes = "org.apache.hadoop.hive.ql.io."
	s := &t.Storage
	*s = metastore.Storage{Location: location, Columns: columns, Parameters: map[string]string{"serialization.format": "1"}}
	switch c.FileType {
	case text:
		*s = metastore.Text(location, cmp.Or(textfile.ParseDelimiter(c.FieldDelimiter), "\x01"), columns, nil)
		if c.TablesColumn == nil && c.OnDelimiter == "" { // so the table holds every text
			s.Parameters["escape.delim"] = `\`
			if !d.IsHive1 {
				s.Parameters["serialization.escape.crlf"] = "true"
			}
		}
		if c.Encoding != "" {
			s.Parameters["serialization.encoding"] = c.Encoding
		}
	case parquet:
		s.InputFormat, s.OutputFormat = classes+"parquet.MapredParquetInputFormat", classes+"parquet.MapredParquetOutputFormat"
		s.Serializer = classes + "parquet.serde.ParquetHiveSerDe"
	default:
		s.InputFormat, s.OutputFormat, s.Serializer = classes+"orc.OrcInputFormat", classes+"orc.OrcOutputFormat", classes+"orc.OrcSerde"
	}
	return t
}
