package iceberg

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"strings"
	"sync/atomic"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// catalog finds and changes the metadata of the job's table.
type catalog interface {
	// load returns nil if the table does not exist.
	load(ctx context.Context) (*metadata, error)
	// create does nothing if it exists.
	create(ctx context.Context, want *metadata) error
	// commit returns lake.ErrConflict if the table has changed since base. After any error the outcome is unknown.
	// It returns the new metadata, or nil if the catalogue does not tell it.
	commit(ctx context.Context, base *metadata, c change) (*metadata, error)
	// drop does nothing if the table is missing.
	drop(ctx context.Context) error
	// list returns the tables of the database.
	list(ctx context.Context) ([]string, error)
	close() error
}

// table gives access to the catalogue and the files of the job's table.
type table struct {
	*Address
	lake.Files
	catalog catalog
	// shared is the catalog of a writer of a run; otherwise it is nil.
	shared *sharingCatalog
	// storeKeys returns the settings of S3 that the catalogue hands out for a location. It may be nil.
	storeKeys func(ctx context.Context, location string) (map[string]string, error)
	// isWritten is set by a writer. isInPlace says that a Hadoop catalogue has found the table where its metadata says.
	isWritten bool
	isInPlace atomic.Bool
}

func (s services) table(a *Address) *table {
	t := &table{Address: a}
	t.Files = lake.Files{Find: s.find, Settings: t.settingsFor}
	switch a.CatalogType {
	case catalogREST:
		rest := &restCatalog{Address: a}
		t.catalog, t.storeKeys = rest, rest.storeKeys
	case catalogHive:
		t.catalog = &hiveCatalog{table: t, Metastore: lake.Metastore{Connect: s.connect, Address: a.URI, Config: a.HadoopConfig}}
	default:
		t.catalog = hadoopCatalog{t}
	}
	return t
}

// Check implements plugins.Checker.
func (t *table) Check(ctx context.Context) []plugins.Finding {
	if _, err := t.catalog.load(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return []plugins.Finding{{Text: "the catalog answers for " + t.subject()}}
}

// existing loads a table that must be there.
func (t *table) existing(ctx context.Context, reason plugins.Reason) (*metadata, error) {
	m, err := t.catalog.load(ctx)
	if m == nil && err == nil {
		err = fault.Fatal(reason, remedy.Hint("check its name and its catalog, and %s", remedy.NewRun), "%s does not exist", t.subject())
	}
	return m, err
}

// settingsFor is lake.Files.Settings.
func (t *table) settingsFor(ctx context.Context, location string) (map[string]string, error) {
	settings := map[string]string{}
	if t.storeKeys != nil && strings.HasPrefix(location, "s3") {
		keys, err := t.storeKeys(ctx, location)
		if err != nil {
			return nil, err
		}
		maps.Copy(settings, keys)
	}
	maps.Copy(settings, jobsetting.FlattenHadoopConfig(t.HadoopConfig))
	return settings, nil
}

// removeFile does nothing if the file is missing. It also removes the folder of a run that this leaves empty.
func (t *table) removeFile(ctx context.Context, location string) error {
	files, name, err := t.Resolve(ctx, location)
	if err != nil {
		return err
	}
	if err := files.Remove(ctx, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return filesource.Classed(location, err)
	}
	if _, isStore := fsys.AsObjectStore(files); !isStore && strings.HasPrefix(path.Base(path.Dir(name)), runFolderPrefix) {
		_ = files.Remove(ctx, path.Dir(name)) // it fails while the folder has files
	}
	return nil
}
