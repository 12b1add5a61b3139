package filesource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Catalogue is the folder of a job with many tables. A table is a file or a folder in it, and a schema is a
// folder in between.
type Catalogue struct {
	// folder has no slash at its end. entry is the part of the path with {table} or a pattern, if there is one.
	// below is the rest, with its first slash.
	folder, entry, below string
}

const tablePlaceholder = "{table}"

// NewCatalogue takes the setting path: /in, /in/*.csv, /in/{table}_20260301.csv or /in/{table}/dt=2026-03-01.
func NewCatalogue(paths []string) (Catalogue, error) {
	if len(paths) != 1 {
		return Catalogue{}, Fatal(plugins.ReasonConfig, "", "name the folder that holds the tables", fmt.Errorf("a job with tables needs one path, not %d", len(paths)))
	}
	location := paths[0]
	at := strings.Index(location, tablePlaceholder)
	if last := strings.LastIndexByte(location, '/') + 1; at < 0 && strings.ContainsAny(location[last:], "*?") {
		at = last
	}
	if strings.Count(location, tablePlaceholder) > 1 || strings.Contains(location, "{schema}") {
		return Catalogue{}, Fatal(plugins.ReasonConfig, "", "the schema of a rule is a folder below path", errors.New("the reader's path may have {table} once, and no {schema}"))
	}
	if at < 0 {
		return Catalogue{folder: strings.TrimSuffix(location, "/")}, nil
	}
	slash := strings.LastIndexByte(location[:at], '/')
	c := Catalogue{folder: "."}
	if slash >= 0 {
		c.folder = location[:slash]
	}
	if c.entry, c.below, _ = strings.Cut(location[slash+1:], "/"); c.below != "" {
		c.below = "/" + c.below
	}
	if c.entry != anyFolders && strings.Contains(c.entry, anyFolders) {
		return Catalogue{}, Fatal(plugins.ReasonConfig, "", "write * for the files of this folder, or copy all files into one table",
			fmt.Errorf("%s selects files at all depths, but the tables of a job are in one folder", c.entry))
	}
	return c, nil
}

// Folder returns the folder of a schema.
func (c Catalogue) Folder(schema string) (string, error) {
	if schema == "" {
		return c.folder + "/", nil
	}
	return c.folder + "/" + schema + "/", checkEntry(schema)
}

// checkEntry refuses a name that is more than one part of a path, that a reader could take for a pattern, or that is not UTF-8.
func checkEntry(name string) error {
	if name == "" || name == "." || name == ".." || strings.ContainsAny(name, "/*?\x00") {
		return Fatal(plugins.ReasonConfig, "", "rename it, or skip it with a rule", fmt.Errorf("%q is not the plain name of one file or folder", name))
	}
	if !utf8.ValidString(name) {
		return Fatal(plugins.ReasonConfig, "", "rename it, or skip it with a rule. Only a later run finds it under its new name", fmt.Errorf("the name %q is not UTF-8", name))
	}
	return nil
}

// List implements plugins.TableSource.List. location is the answer of Folder, as the source understands it. Hidden
// names and markers are left out, and so are unfinished uploads unless selection asks for them.
func (c Catalogue) List(ctx context.Context, source *Source, location, schema string, selection Selection, log *slog.Logger) ([]plugins.Table, error) {
	entries, err := listFolder(ctx, source, location)
	if err != nil {
		if schema != "" && errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		}
		return nil, ClassedSource("list "+location, err)
	}
	var list []plugins.Table
	count := make(map[string]int)
	for _, e := range entries {
		name, err := c.tableName(e)
		switch {
		case err != nil:
			return nil, Fatal(plugins.ReasonConfig, "list "+location, "", err)
		case name == "" || Hidden(e.Name) || !e.Dir && source.Markers.isMarker(e.Name):
			continue
		case !selection.AllFiles && isUpload(c.entry, "/"+e.Name):
			log.Warn("a file has the name of an unfinished upload and is not read", "name", e.Name)
			continue
		}
		t := plugins.Table{Schema: schema, Name: name, Rows: -1, Bytes: e.Size, Data: e.Name}
		if e.Dir {
			t.Bytes = -1
		}
		list = append(list, t)
		count[name]++
	}
	for i, t := range list {
		if count[t.Name] > 1 { // orders.csv and orders.json
			list[i].Name = t.Data
		}
	}
	slices.SortFunc(list, func(a, b plugins.Table) int { return strings.Compare(a.Name, b.Name) })
	return list, nil
}

func listFolder(ctx context.Context, source *Source, location string) ([]fsys.Info, error) {
	opener, err := source.Opener()
	if err != nil {
		return nil, err
	}
	store, name, err := opener.Open(ctx, location)
	if err != nil {
		return nil, err
	}
	return store.List(ctx, name)
}

// tableName returns the name of the table in a file or folder; "" if the path does not select it.
func (c Catalogue) tableName(e fsys.Info) (string, error) {
	if prefix, suffix, found := strings.Cut(c.entry, tablePlaceholder); found {
		rest, hasPrefix := strings.CutPrefix(e.Name, prefix)
		if name, hasSuffix := strings.CutSuffix(rest, suffix); hasPrefix && hasSuffix && (e.Dir || c.below == "") {
			return name, nil
		}
		return "", nil
	}
	if c.entry != "" {
		if matches, err := path.Match(c.entry, e.Name); !matches {
			return "", err
		}
	}
	if e.Dir {
		return e.Name, nil
	}
	return withoutExtension(withoutExtension(e.Name, codecExtensions), formatExtensions), nil
}

var (
	codecExtensions  = []string{".gz", ".bz2", ".zst", ".lzo", ".zip", ".deflate", ".snappy", ".lz4"}
	formatExtensions = []string{".csv", ".tsv", ".txt", ".dat", ".json", ".jsonl", ".ndjson", ".xlsx", ".parquet", ".orc", ".avro", ".seq"}
)

func withoutExtension(name string, extensions []string) string {
	if extension := path.Ext(name); slices.Contains(extensions, strings.ToLower(extension)) {
		return strings.TrimSuffix(name, extension)
	}
	return name
}

// partName matches the names that weft, Spark and Hive give to the parts and partitions of one table.
var partName = lazyregexp.New(`^(part-([mr]-)?\d{5}|\d{6}_\d|\w+=)`)

// Select implements plugins.TableSource.Select.
func (c Catalogue) Select(tables []plugins.Table) (plugins.Edits, error) {
	if len(tables) == 1 && c.entry == "" && partName().MatchString(tables[0].Data) {
		return nil, Fatal(plugins.ReasonConfig, "", "to copy the folder as one table, end its path with /*, or name one table or file as the target, or select the folder from its parent",
			fmt.Errorf("%s is a part of one table, not a table", tables[0].Data))
	}
	paths := make([]string, len(tables))
	for i, t := range tables {
		entry := t.Data
		switch {
		case entry != "":
		case strings.Contains(c.entry, tablePlaceholder):
			entry = strings.Replace(c.entry, tablePlaceholder, t.Name, 1)
		default:
			entry = t.Name
		}
		folder, err := c.Folder(t.Schema)
		if err := errors.Join(err, checkEntry(entry)); err != nil {
			return nil, err
		}
		paths[i] = folder + entry + c.below
	}
	return plugins.Edits{"/path": paths}, nil
}
