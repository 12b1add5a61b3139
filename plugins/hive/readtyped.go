package hive

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/avrofile"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/upgrade"
	"github.com/weft-hadoop/weft/plugins"
)

// typedDecoder returns the decoder of ORC, Parquet or Avro files.
func (r *reader) typedDecoder(l layout, columns []plugins.Column, rules *hivetype.Rules) (fileformat.Decoder, error) {
	typed, hint, err := typedfile.Find(l.Format.FileType)
	if err != nil {
		return nil, r.fatal(plugins.ReasonConfig, hint, "%w", err)
	}
	renaming := *typed
	renaming.Open = func(raw io.ReaderAt, size int64, o fileformat.TypedOptions) (fileformat.TypedFile, error) {
		file, err := typed.Open(raw, size, o)
		if err != nil {
			return nil, err
		}
		return l.rename(file, columns)
	}
	if rules.Storage = hivetype.Typed; l.Format.FileType == orc {
		rules.Storage = hivetype.ORC
	}
	fields := make([]typedfile.Field, len(columns))
	var integers []string
	for i, c := range columns {
		fields[i] = typedfile.Field{Column: c, In: c.Name, Index: 1 << 30} // never found by position
		if to, isOfJob := r.declared(l, c); l.Reading.IsExport {
			fields[i].Cast = func(from plugins.Column) (typedfile.Caster, error) {
				return r.exportedCast(l, l.Stored[i], from, c, *rules)
			}
		} else if !isOfJob {
			fields[i].Cast = func(from plugins.Column) (typedfile.Caster, error) { return hivetype.NewCast(from, to, rules) }
		}
		if c.Kind == plugins.KindInt64 {
			integers = append(integers, c.Name)
		}
	}
	source := &typedfile.Source{TypedFormat: &renaming, Options: fileformat.TypedOptions{Zone: r.setup.Zone, IsJulian: l.Reading.IsJulian}, Zone: r.setup.Zone, MissingIsNull: true}
	source.Options.Settings = map[string]any{"truncateNanos": r.config.TruncateNanos, "prolepticDefault": l.Format.IsProleptic && !l.Reading.IsJulian,
		"integers": integers, avrofile.TableSchema: l.Reading.AvroSchema}
	return source.NewDecoder(fields), nil
}

// renamedFile is a file whose columns have the names of the table.
type renamedFile struct {
	fileformat.TypedFile
	columns []plugins.Column
}

// Columns implements fileformat.TypedFile.
func (f renamedFile) Columns() []plugins.Column { return f.columns }

// isPlaceholder says that a name is one of _col0, _col1 ..., which early versions of Hive wrote into ORC files.
func isPlaceholder(name string) bool {
	number, ok := strings.CutPrefix(name, "_col")
	return ok && number != "" && strings.Trim(number, "0123456789") == ""
}

// rename gives each column of a file the name of the table's column that gets its values, or none. It refuses a
// file that has no column of the table: all its rows would be NULL.
func (l layout) rename(file fileformat.TypedFile, wanted []plugins.Column) (fileformat.TypedFile, error) {
	columns := slices.Clone(file.Columns())
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = strings.ToLower(c.Name)
	}
	byPosition := l.Format.ByPosition || l.Format.FileType == orc && !slices.ContainsFunc(names, func(name string) bool { return !isPlaceholder(name) })
	switch {
	case byPosition:
		clear(names)
		copy(names, l.Columns)
	case l.Format.FileType == orc && l.Reading.Hive == 0:
		names = upgrade.FileColumnsByPlace(names, l.Columns)
	case len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool { return slices.Contains(l.Columns, name) }):
		return nil, filesource.Fatal(plugins.ReasonSchema, "", "move the file out of the table",
			fmt.Errorf("the file has none of the table's columns; it has %.300s", strings.Join(names, ", ")))
	}
	for i, c := range columns {
		at := slices.IndexFunc(wanted, func(w plugins.Column) bool { return w.Name == names[i] })
		if at >= 0 && l.Reading.CaseMatters {
			if err := l.checkCase(c, wanted[at], byPosition); err != nil {
				return nil, err
			}
		}
		columns[i].Name = names[i]
	}
	return renamedFile{file, columns}, nil
}

// checkCase refuses a name in a file that Hive misses only because of its case. Hive shows NULL, which nobody means.
func (l layout) checkCase(stored, declared plugins.Column, byPosition bool) error {
	name, hint := stored.Name, "give the table the schema of the file as avro.schema.literal"
	if byPosition || name == declared.Name {
		name = ""
	}
	if l.Format.FileType == orc {
		hint = "run in Hive: ALTER TABLE ... SET TBLPROPERTIES ('" + metastore.ORCCaseSensitive + "'='false')"
		from, errFrom := hivetype.TypeOf(stored)
		if to, err := hivetype.TypeOf(declared); name == "" && err == nil && errFrom == nil {
			name = fieldInOtherCase(from, to)
		}
	}
	if name == "" {
		return nil
	}
	return filesource.Fatal(plugins.ReasonSchema, "", hint, fmt.Errorf("the file spells %q in another case than the table, so Hive shows NULL for it", name))
}

// fieldInOtherCase returns a field of a stored struct that the declared type has only in another case.
func fieldInOtherCase(stored, declared *hivetype.Type) string {
	for i, part := range stored.Parts {
		at := i
		if stored.Nesting == hivetype.Struct {
			name := stored.Names[i]
			if at = slices.Index(declared.Names, name); at < 0 && slices.ContainsFunc(declared.Names, func(n string) bool { return strings.EqualFold(n, name) }) {
				return name
			}
		}
		if at >= 0 && at < len(declared.Parts) {
			if name := fieldInOtherCase(part, declared.Parts[at]); name != "" {
				return name
			}
		}
	}
	return ""
}
