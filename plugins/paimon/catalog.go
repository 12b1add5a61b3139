package paimon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// table gives access to the catalog and the files of the job's table.
type table struct {
	Address
	lake.Files
	lake.Metastore
	// root is the folder of the table. With a metastore it is empty until the table is found.
	root string

	mu sync.Mutex
	// schemas and manifests have files that were read, by their ids and names. Such files never change.
	schemas   map[int64]*schema
	manifests map[string][]entry
}

const databaseSuffix = ".db"

func (s services) table(a Address) *table {
	settings := jobsetting.FlattenHadoopConfig(a.HadoopConfig)
	t := &table{Address: a, schemas: map[int64]*schema{}, manifests: map[string][]entry{},
		Files:     lake.Files{Find: s.find, Settings: func(context.Context, string) (map[string]string, error) { return settings, nil }},
		Metastore: lake.Metastore{Connect: s.connect, Address: a.URI, Config: a.HadoopConfig}}
	if !a.usesMetastore() {
		t.root = t.databaseFolder() + "/" + a.Table
	}
	return t
}

func (t *table) databaseFolder() string {
	return strings.TrimSuffix(t.Warehouse, "/") + "/" + t.Database + databaseSuffix
}

// The classes by which Paimon knows its tables in a metastore.
const (
	hivePackage = "org.apache.paimon.hive."
	inputFormat = hivePackage + "mapred.PaimonInputFormat"
)

func isPaimon(entry *metastore.Table) bool { return entry.Storage.InputFormat == inputFormat }

// findRoot sets the root, unless the metastore lacks the table.
func (t *table) findRoot(ctx context.Context) error {
	if t.root != "" {
		return nil
	}
	if err := t.Open(); err != nil {
		return err
	}
	entry, err := t.Client.Table(ctx, t.Database, t.Table)
	switch {
	case errors.Is(err, metastore.ErrNotFound):
		return nil
	case err != nil:
		return err
	case !isPaimon(entry):
		return fault.Fatal(plugins.ReasonSchema, "use the plugin hive or iceberg", "%s is no table of Paimon", t.subject())
	}
	t.root = strings.TrimRight(cmp.Or(entry.Parameters["paimon_location"], entry.Storage.Location), "/")
	return nil
}

// numbersIn returns the ascending numbers of the files in a folder that have a name such as schema-7.
func (t *table) numbersIn(ctx context.Context, folder, prefix string) (numbers []int64, _ error) {
	entries, err := t.ListFolder(ctx, folder)
	for _, e := range entries {
		digits, hasPrefix := strings.CutPrefix(e.Name, prefix)
		if n, err := strconv.ParseInt(digits, 10, 64); hasPrefix && err == nil {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

// latestSchema returns nil if the table does not exist.
func (t *table) latestSchema(ctx context.Context) (*schema, error) {
	if err := t.findRoot(ctx); err != nil || t.root == "" {
		return nil, err
	}
	ids, err := t.numbersIn(ctx, t.root+"/schema", "schema-")
	if len(ids) == 0 {
		return nil, err
	}
	return t.readSchema(ctx, ids[len(ids)-1])
}

func (t *table) schemaFile(id int64) string { return fmt.Sprint(t.root, "/schema/schema-", id) }

func (t *table) readSchema(ctx context.Context, id int64) (*schema, error) {
	s := new(schema)
	if err := t.readJSON(ctx, t.schemaFile(id), s); err != nil {
		return nil, err
	}
	return s, t.checkVersion(s.Version)
}

func (t *table) checkVersion(version int) error {
	if version > formatVersion {
		return fault.Fatal(plugins.ReasonSchema, "", "%s has version %d of the format, and weft knows only up to %d", t.subject(), version, formatVersion)
	}
	return nil
}

// knownSchema is readSchema for the schema of a data file. It is safe for concurrent use.
func (t *table) knownSchema(ctx context.Context, id int64) (_ *schema, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.schemas[id] == nil {
		s, err := t.readSchema(ctx, id)
		if err != nil {
			return nil, err
		}
		t.schemas[id] = s
	}
	return t.schemas[id], nil
}

func (t *table) readJSON(ctx context.Context, location string, value any) error {
	text, err := t.ReadFile(ctx, location)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, value); err != nil {
		return fault.Fatal("", "", "%s is damaged: %v", location, err)
	}
	return nil
}

// createdAt returns the time of the first schema. It tells a table from an earlier one with its name.
func (t *table) createdAt(ctx context.Context) (int64, error) {
	first, err := t.readSchema(ctx, 0)
	if err != nil {
		return 0, err
	}
	return max(first.Time, 1), nil // old releases of Paimon store no time
}

func (t *table) isOnObjectStore() bool {
	scheme, _, _ := strings.Cut(t.root, "://")
	return fsys.IsObjectScheme(scheme)
}

// publish creates a schema or a snapshot. It returns lake.ErrConflict if that exists. On an object store Paimon itself looks
// for the file and then replaces it, so only the lock of a metastore excludes its writers.
func (t *table) publish(ctx context.Context, location string, data []byte) error {
	files, name, err := t.Resolve(ctx, location)
	if err != nil {
		return err
	}
	write := func(func() error) error {
		err := fsys.WriteFileOnce(ctx, files, name, data, lake.FilePerm)
		if errors.Is(err, fs.ErrExist) {
			return lake.ErrConflict
		}
		return filesource.Classed(location, err)
	}
	if !t.usesMetastore() || !t.isOnObjectStore() {
		return write(nil)
	}
	return t.WithLock(ctx, t.Database, t.Table, write)
}

// create does nothing if the table exists.
func (t *table) create(ctx context.Context, s *schema) error {
	isListed := t.root != ""
	if !isListed {
		if err := t.chooseRoot(ctx); err != nil {
			return err
		}
	}
	if err := t.MakeFolder(ctx, t.root+"/schema"); err != nil {
		return err
	}
	if err := t.publish(ctx, t.schemaFile(0), jsonOf(s)); err != nil && !errors.Is(err, lake.ErrConflict) {
		return err
	} else if isListed {
		return nil
	}
	columns, err := t.columnsToList(ctx, s, nil)
	if err != nil {
		return err
	}
	storage := metastore.Text(t.root, ",", columns, nil)
	storage.InputFormat, storage.OutputFormat, storage.Serializer = inputFormat, hivePackage+"mapred.PaimonOutputFormat", hivePackage+"PaimonSerDe"
	t.root = "" // the metastore decides, also if another run has been faster
	_, err = t.Client.EnsureTable(ctx, &metastore.Table{Database: t.Database, Name: t.Table, Owner: t.Client.User(), Storage: storage,
		Parameters: map[string]string{"table_type": "PAIMON", "storage_handler": hivePackage + "PaimonStorageHandler"}})
	return err
}

// chooseRoot sets the folder for a new table of a metastore. A dropped external table may have left its rows there.
func (t *table) chooseRoot(ctx context.Context) error {
	database, err := t.Client.Database(ctx, t.Database)
	if err != nil {
		return err
	}
	folder, err := t.Client.ExternalFolder(ctx, database)
	if err != nil {
		return err
	}
	root := strings.TrimRight(folder, "/") + "/" + t.Table
	entries, err := t.ListFolder(ctx, root)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(entries, func(e fsys.Info) bool { return e.Name != "schema" }) {
		t.root = root
		return nil
	}
	if err := t.findRoot(ctx); err != nil || t.root != "" {
		return err
	}
	return fault.Fatal(plugins.ReasonConfig, "delete that folder, or write to another table",
		"the metastore lacks %s, but its folder %s has files", t.subject(), root)
}

// drop removes the table with its files. A folder with another name may have more than the table, so it stays.
func (t *table) drop(ctx context.Context) error {
	if err := t.findRoot(ctx); err != nil || t.root == "" {
		return err
	}
	if path.Base(t.root) == t.Table {
		if err := t.RemoveAll(ctx, t.root); err != nil {
			return err
		}
	}
	if !t.usesMetastore() {
		return nil
	}
	return t.Client.DropTable(ctx, &metastore.Table{Database: t.Database, Name: t.Table}, 0, false)
}

// list returns the sorted tables of the database.
func (t *table) list(ctx context.Context) (names []string, err error) {
	if t.usesMetastore() {
		names, err = t.Tables(ctx, t.Database, isPaimon)
		slices.Sort(names)
		return names, err
	}
	entries, err := t.ListFolder(ctx, t.databaseFolder())
	for _, e := range slices.DeleteFunc(entries, func(e fsys.Info) bool { return !e.Dir }) {
		if ids, err := t.numbersIn(ctx, t.databaseFolder()+"/"+e.Name+"/schema", "schema-"); err != nil {
			return nil, err
		} else if len(ids) > 0 {
			names = append(names, e.Name)
		}
	}
	return names, err
}

// Check implements plugins.Checker.
func (t *table) Check(ctx context.Context) []plugins.Finding {
	if _, err := t.latestSchema(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return []plugins.Finding{{Text: "the catalog answers for " + t.subject()}}
}

func (t *table) resources() []plugins.Resource {
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: cmp.Or(t.URI, t.Warehouse, "paimon"), Name: t.fullName()},
		Servers: t.servers(), Database: t.Database, Table: t.Table, Identify: t.identify}}
}

// identify leaves the server out of the folder, because one folder has several spellings. A copy keeps the time.
func (t *table) identify(ctx context.Context) (plugins.Site, error) {
	if s, err := t.latestSchema(ctx); s == nil {
		return plugins.Site{}, err
	}
	created, err := t.createdAt(ctx)
	if err != nil {
		return plugins.Site{}, err
	}
	_, folder, err := t.Resolve(ctx, t.root)
	return plugins.Site{IDs: []string{fmt.Sprint(created, " ", folder)}}, err
}
