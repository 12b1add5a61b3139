package iceberg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"uuid"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// hiveCatalog keeps the location of the metadata in a parameter of a table of the metastore.
type hiveCatalog struct {
	*table
	lake.Metastore
}

const metadataParameter = "metadata_location"

func isIceberg(t *metastore.Table) bool {
	return strings.EqualFold(t.Parameters["table_type"], "iceberg")
}

func (c *hiveCatalog) load(ctx context.Context) (*metadata, error) {
	if err := c.Open(); err != nil {
		return nil, err
	}
	entry, err := c.Client.Table(ctx, c.Database, c.Table)
	switch {
	case errors.Is(err, metastore.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	case !isIceberg(entry) || entry.Parameters[metadataParameter] == "":
		return nil, fault.Fatal(plugins.ReasonSchema, "use the plugin hive, or the catalog that owns the table", "%s is no table of Iceberg's Hive catalog", c.subject())
	}
	return c.readMetadata(ctx, entry.Parameters[metadataParameter])
}

// hiveColumns returns the columns as the metastore shows them.
func hiveColumns(s schema) (list []metastore.Column) {
	for _, f := range s.Fields {
		list = append(list, metastore.Column{Name: strings.ToLower(f.Name), Type: hiveType(f.Type)})
	}
	return list
}

func hiveType(t fieldType) string {
	var parts []string
	for _, part := range t.parts {
		if parts = append(parts, hiveType(part.Type)); t.name == "struct" {
			parts[len(parts)-1] = part.Name + ":" + parts[len(parts)-1]
		}
	}
	base, _, _ := strings.Cut(t.name, "[")
	name := cmp.Or(map[string]string{"list": "array", "time": "string", "timestamptz": "timestamp", "fixed": "binary"}[base], hiveNames[base], base)
	if parts == nil {
		return name
	}
	return name + "<" + strings.Join(parts, ",") + ">"
}

func metadataName(folder string, version int) string {
	return fmt.Sprintf("%s/%05d-%s.metadata.json", folder, version, uuid.NewV4().String())
}

func (c *hiveCatalog) create(ctx context.Context, want *metadata) error {
	database, err := c.Client.Database(ctx, c.Database)
	if err != nil {
		return err
	}
	folder, err := c.Client.ExternalFolder(ctx, database)
	if err != nil {
		return err
	}
	want.Location = cmp.Or(want.Location, strings.TrimRight(folder, "/")+"/"+c.Table)
	file := metadataName(want.folder("metadata"), 0)
	text, err := want.firstFile(want.Location)
	if err = cmp.Or(err, c.MakeFolder(ctx, want.folder("metadata"))); err != nil {
		return err
	}
	if err := c.WriteFile(ctx, file, text); err != nil {
		return err
	}
	// These classes are abstract, so a Hive without Iceberg cannot read the files as a plain table.
	storage := metastore.Text(want.Location, ",", hiveColumns(want.Schemas[0]), nil)
	storage.InputFormat, storage.OutputFormat = "org.apache.hadoop.mapred.FileInputFormat", "org.apache.hadoop.mapred.FileOutputFormat"
	parameters := map[string]string{"table_type": "ICEBERG", metadataParameter: file}
	if want.Properties["engine.hive.enabled"] == "true" {
		const class = "org.apache.iceberg.mr.hive.HiveIceberg"
		storage.InputFormat, storage.OutputFormat, storage.Serializer = class+"InputFormat", class+"OutputFormat", class+"SerDe"
		parameters["storage_handler"] = class + "StorageHandler"
	}
	_, err = c.Client.EnsureTable(ctx, &metastore.Table{Database: c.Database, Name: c.Table, Owner: c.Client.User(), Storage: storage, Parameters: parameters})
	return err
}

func (c *hiveCatalog) commit(ctx context.Context, base *metadata, change change) (*metadata, error) {
	number, _, _ := strings.Cut(path.Base(base.file), "-")
	version, _ := strconv.Atoi(number) // it is only for people
	file := metadataName(base.folder("metadata"), version+1)
	text, err := base.nextFile(change)
	if err != nil {
		return nil, err
	}
	if err := c.WriteFile(ctx, file, text); err != nil {
		return nil, err
	}
	err = c.WithLock(ctx, c.Database, c.Table, func(confirm func() error) error {
		return c.commitUnderLock(ctx, base, file, change, confirm)
	})
	if err != nil {
		return nil, err
	}
	c.deleteOldVersions(ctx, base)
	return parseMetadata(file, text)
}

// commitUnderLock lets the table point to a new metadata file.
func (c *hiveCatalog) commitUnderLock(ctx context.Context, base *metadata, file string, change change, confirm func() error) error {
	entry, err := c.Client.Table(ctx, c.Database, c.Table)
	if err != nil {
		return err
	} else if entry.Parameters[metadataParameter] != base.file {
		return lake.ErrConflict
	}
	shown := entry.Storage.Columns
	pointTo(entry, file, change)
	next := entry.Storage.Columns
	onlyAdds := slices.EqualFunc(shown, next[:min(len(shown), len(next))], func(a, b metastore.Column) bool { return a.Type == b.Type })
	if err := confirm(); err != nil { // it may have expired while this process stood still
		return err
	}
	// Other writers of such a table take no lock. Elsewhere the condition is left out, because Hive 4.0 cannot check it on Derby.
	if strings.EqualFold(base.Properties["engine.hive.lock-enabled"], "false") {
		if !onlyAdds { // this call may refuse other types. Readers take them from the metadata
			entry.Storage.Columns = shown
		}
		return c.Client.AlterTableIf(ctx, entry, metadataParameter, base.file)
	}
	if !onlyAdds {
		return c.Client.AlterColumns(ctx, entry)
	}
	return c.Client.AlterTable(ctx, entry)
}

// pointTo also removes the parameters that describe the earlier state.
func pointTo(entry *metastore.Table, file string, c change) {
	p := entry.Parameters
	p["previous_metadata_location"], p[metadataParameter] = p[metadataParameter], file
	maps.DeleteFunc(p, func(key, _ string) bool {
		return strings.HasPrefix(key, "current-s") || slices.Contains([]string{"snapshot-count", "numRows", "numFiles", "totalSize", "COLUMN_STATS_ACCURATE"}, key)
	})
	if c.schema != nil {
		entry.Storage.Columns = hiveColumns(*c.schema)
	}
}

func (c *hiveCatalog) drop(ctx context.Context) error {
	if err := c.Open(); err != nil {
		return err
	}
	return c.Client.DropTable(ctx, &metastore.Table{Database: c.Database, Name: c.Table}, 0, false)
}

func (c *hiveCatalog) list(ctx context.Context) ([]string, error) {
	return c.Tables(ctx, c.Database, isIceberg)
}

func (c *hiveCatalog) close() error { return c.Disconnect() }
