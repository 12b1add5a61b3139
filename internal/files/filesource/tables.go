package filesource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Some tables keep deleted, replaced and uncommitted rows in their files. Only their logs say which
// rows count. This file recognises the folders of such tables.

// Hive pads the numbers of writes to seven digits. Longer numbers may be dates, so they count only
// together with the files of a full ACID table.
var (
	acidFolder = lazyregexp.New(`^(base_\d{7}|(delete_)?delta_\d{7}_\d{7}(_\d{4})?)(_v\d+)?$`)
	acidFile   = lazyregexp.New(`/(base|(delete_)?delta_\d+)_\d+(_\d+)?(_v\d+)?/bucket_\d{5}(_\d+)?$`)
)

// ACIDTable is the TableKind of the tables for which the hive plugin has a way.
const ACIDTable = "a transactional (ACID) table of Hive"

// tableSigns are entries that show what their folder is. If the name is a common word, a name
// inside that entry must confirm it.
var tableSigns = map[string]struct {
	kind   string
	inside func(name string) bool
}{
	"_delta_log":      {kind: "a Delta Lake table"},
	".hoodie":         {kind: "a Hudi table"},
	"_spark_metadata": {kind: "the output of Spark Structured Streaming"},
	"metadata":        {"an Iceberg table", func(name string) bool { return strings.Contains(name, ".metadata.json") }},
	"schema":          {"a Paimon table", func(name string) bool { return name == "schema-0" }},
}

// TableKind says which table a folder with these entries is, such as "a Hudi table". It returns ""
// for a plain folder.
func TableKind(ctx context.Context, store fsys.Reader, dir string, entries []fsys.Info) (string, error) {
	for _, e := range entries {
		sign, isSign := tableSigns[e.Name]
		switch {
		case strings.HasPrefix(e.Name, ".hoodie_partition_metadata"):
			return "a partition of a Hudi table", nil
		case !e.Dir:
		case acidFolder().MatchString(e.Name):
			return ACIDTable, nil
		case isSign && sign.inside == nil:
			return sign.kind, nil
		case isSign:
			inside, err := store.List(ctx, path.Join(dir, e.Name))
			if slices.ContainsFunc(inside, func(e fsys.Info) bool { return sign.inside(e.Name) }) {
				return sign.kind, nil
			}
			if err := ignoreInvisible(err); err != nil {
				return "", err
			}
		}
	}
	return "", nil
}

// ignoreInvisible drops the error of a folder that is not there for this user.
func ignoreInvisible(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return nil
	}
	return ignoreAbsent(err)
}

// tableWatch is a file system that notes the tables among the folders that are listed.
type tableWatch struct {
	fsys.FS
	kinds      map[string]string // of all listed folders
	plain      string            // the last folder that was found to be in no table
	hiddenData []string          // the listed names for which looksLikeHiddenData holds
	uploads    []string          // the results of firstUploads
}

// List implements fsys.Reader.
func (w *tableWatch) List(ctx context.Context, dir string) ([]fsys.Info, error) {
	entries, err := w.FS.List(ctx, dir)
	for _, e := range entries {
		if looksLikeHiddenData(e) {
			w.hiddenData = append(w.hiddenData, path.Join(dir, e.Name))
		}
	}
	w.uploads = append(w.uploads, firstUploads(dir, entries)...)
	if err == nil {
		w.kinds[dir], err = TableKind(ctx, w.FS, dir, entries)
	}
	return entries, err
}

// refuse returns an error if a file is part of a table. A file that the job names is read as it is.
func (w *tableWatch) refuse(ctx context.Context, pattern, name string) error {
	dir := path.Dir(name)
	switch {
	case strings.HasPrefix(path.Base(name), "bucket_") && acidFile().MatchString(name):
		return tableError(path.Dir(dir), ACIDTable)
	case name == pattern || dir == w.plain:
		return nil
	}
	for at, mayBeTable := dir, true; ; at = path.Dir(at) {
		if _, isListed := w.kinds[at]; !isListed && mayBeTable {
			w.kinds[at] = ""
			if _, err := w.List(ctx, at); ignoreInvisible(err) != nil {
				return err
			}
		}
		if kind := w.kinds[at]; kind != "" {
			return tableError(at, kind)
		}
		if at == "/" {
			w.plain = dir
			return nil
		}
		base := path.Base(at) // the path of the job may begin inside a table
		mayBeTable = strings.Contains(base, "=") || base == "data" && at != "/data" || strings.HasPrefix(base, "bucket-")
	}
}

func tableError(dir, kind string) error {
	hint := "let Hive or Spark copy the rows into a plain table, and read that"
	if kind == ACIDTable {
		hint = `read the table with the hive plugin: {"name": "hive", "parameter": {"table": "DATABASE.TABLE"}}`
	}
	return Fatal(plugins.ReasonConfig, "read "+dir, hint+`; "allFiles": true reads the files as they are`,
		fmt.Errorf("the folder is %s: its files may hold deleted, replaced and uncommitted rows", kind))
}
