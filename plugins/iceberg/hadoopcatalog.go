package iceberg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"uuid"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// hadoopCatalog has no server. The metadata file with the highest number is the current one, whatever version-hint.text says.
type hadoopCatalog struct{ *table }

var numberedMetadata = lazyregexp.New(`^v(\d+)(?:\.gz)?\.metadata\.json(?:\.gz)?$`)

// versionOf returns 0 for other files.
func versionOf(name string) (version int) {
	if m := numberedMetadata().FindStringSubmatch(name); m != nil {
		version, _ = strconv.Atoi(m[1])
	}
	return version
}

func (c hadoopCatalog) location(table string) string {
	return strings.TrimRight(c.Warehouse, "/") + "/" + strings.ReplaceAll(c.Database, ".", "/") + "/" + table
}

// newest returns "" if there is no such table.
func (c hadoopCatalog) newest(ctx context.Context, table string) (name string, _ error) {
	if name := c.hinted(ctx, table); name != "" {
		return name, nil
	}
	entries, err := c.ListFolder(ctx, c.location(table)+"/metadata")
	for _, e := range entries {
		if versionOf(e.Name) > versionOf(name) {
			name = e.Name
		} else if versionOf(e.Name) == 0 && strings.HasPrefix(e.Name, "0000") && strings.Count(e.Name, "-") == 5 && strings.HasSuffix(e.Name, ".metadata.json") {
			return "", fault.Fatal(plugins.ReasonConfig, "name that catalog in uri", "%s belongs to a REST or Hive catalog", c.location(table))
		}
	}
	return name, err
}

// hinted spares the list of a large folder. It returns "" unless version-hint.text names a file without a successor.
func (c hadoopCatalog) hinted(ctx context.Context, table string) string {
	files, folder, err := c.Resolve(ctx, c.location(table)+"/metadata")
	if err != nil {
		return ""
	}
	hint, _ := fsys.ReadFile(ctx, files, folder+"/version-hint.text", 32) // without it the version is wrong
	version, err := strconv.Atoi(strings.TrimSpace(string(hint)))
	if err != nil {
		return ""
	}
	for _, form := range []string{"v%d.metadata.json", "v%d.gz.metadata.json", "v%d.metadata.json.gz"} {
		if isThere, err := fsys.Exists(ctx, files, folder+"/"+fmt.Sprintf(form, version+1)); isThere || err != nil {
			return ""
		}
	}
	name := fmt.Sprintf("v%d.metadata.json", version)
	if isThere, _ := fsys.Exists(ctx, files, folder+"/"+name); !isThere { // the list reports an error
		return ""
	}
	return name
}

func (c hadoopCatalog) load(ctx context.Context) (*metadata, error) {
	name, err := c.newest(ctx, c.Table)
	if name == "" || err != nil {
		return nil, err
	}
	m, err := c.readMetadata(ctx, c.location(c.Table)+"/metadata/"+name)
	if err == nil && c.isWritten {
		err = c.checkPlace(ctx, m.Location)
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

// checkPlace refuses a copied or moved folder. Its metadata names the files of the original, which a commit would expire.
// One folder has many spellings, so only a file that is seen in both proves that they are the same.
func (c hadoopCatalog) checkPlace(ctx context.Context, recorded string) error {
	own := c.location(c.Table)
	if recorded == own || c.isInPlace.Load() {
		return nil
	}
	probe := "/metadata/.weft-probe-" + uuid.NewV4().String()
	if err := c.WriteFile(ctx, own+probe, nil); plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil // this account may only look
	} else if err != nil {
		return err
	}
	_, unseen := c.ReadFile(ctx, recorded+probe)
	if err := c.removeFile(ctx, own+probe); err != nil {
		return err
	}
	if unseen != nil && plugins.ClassOf(unseen) == plugins.Transient && !errors.Is(unseen, fs.ErrNotExist) {
		return unseen
	} else if unseen != nil {
		return fault.Fatal(plugins.ReasonConfig, "move the folder back, or delete "+own+": the next run creates the table again",
			"%s was copied or moved: its metadata names the files in %s", own, recorded)
	}
	c.isInPlace.Store(true)
	return nil
}

func (c hadoopCatalog) create(ctx context.Context, want *metadata) error {
	text, err := want.firstFile(c.location(c.Table))
	if err = cmp.Or(err, c.MakeFolder(ctx, c.location(c.Table)+"/metadata")); err != nil {
		return err
	}
	if err := c.publish(ctx, 1, text); !errors.Is(err, lake.ErrConflict) {
		return err
	}
	return nil
}

func (c hadoopCatalog) commit(ctx context.Context, base *metadata, change change) (*metadata, error) {
	if strings.EqualFold(base.Properties["write.metadata.compression-codec"], "gzip") { // the next version would have two names
		return nil, fault.Fatal(plugins.ReasonConfig, "set its property write.metadata.compression-codec to none", "%s compresses its metadata", c.subject())
	}
	text, err := base.nextFile(change)
	if err != nil {
		return nil, err
	}
	if name, err := c.newest(ctx, c.Table); name != path.Base(base.file) { // the next version may be deleted already
		return nil, cmp.Or(err, lake.ErrConflict)
	}
	version := versionOf(path.Base(base.file)) + 1
	if err := c.publish(ctx, version, text); err != nil {
		return nil, err
	}
	c.deleteOldVersions(ctx, base)
	return parseMetadata(fmt.Sprintf("%s/metadata/v%d.metadata.json", c.location(c.Table), version), text)
}

func (c hadoopCatalog) publish(ctx context.Context, version int, text []byte) error {
	files, folder, err := c.Resolve(ctx, c.location(c.Table)+"/metadata")
	if err != nil {
		return err
	}
	err = fsys.WriteAndRename(ctx, files, fmt.Sprintf("%s/v%d.metadata.json", folder, version), text, lake.FilePerm, files.RenameNoReplace)
	if errors.Is(err, fs.ErrExist) {
		return lake.ErrConflict
	} else if err == nil {
		err = fsys.ReplaceFile(ctx, files, folder+"/version-hint.text", []byte(strconv.Itoa(version)), lake.FilePerm)
	}
	return filesource.Classed(c.location(c.Table), err)
}

func (c hadoopCatalog) drop(ctx context.Context) error { return c.RemoveAll(ctx, c.location(c.Table)) }

func (c hadoopCatalog) list(ctx context.Context) (names []string, _ error) {
	entries, err := c.ListFolder(ctx, c.location(""))
	for _, e := range slices.DeleteFunc(entries, func(e fsys.Info) bool { return !e.Dir }) {
		if file, err := c.newest(ctx, e.Name); err != nil {
			return nil, err
		} else if file != "" {
			names = append(names, e.Name)
		}
	}
	return names, err
}

func (hadoopCatalog) close() error { return nil }
