package hive

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// properties are the settings of a table or partition. testdata/properties.txt lists those that Hive reads.
type properties map[string]string

// propertiesOf returns the settings with which Hive reads the files of s. A partition has its own, and those of
// the table for the keys that it lacks.
func propertiesOf(t *metastore.Table, s metastore.Storage) properties {
	p := tableProperties(t)
	if len(t.PartitionKeys) > 0 {
		maps.Copy(p, s.Parameters)
	}
	if t.IsOfHive4() && simpleName(s.Serializer) == "MultiDelimitSerDe" { // it has no time formats, and takes these only from the table
		ofTable := tableProperties(t)
		delete(p, timestampFormats)
		for _, key := range []string{"serialization.null.format", "escape.delim"} {
			if value, isSet := ofTable[key]; isSet {
				p[key] = value
			} else {
				delete(p, key)
			}
		}
	}
	return p
}

// tableProperties returns TBLPROPERTIES over SERDEPROPERTIES.
func tableProperties(t *metastore.Table) properties {
	p := properties{}
	maps.Copy(p, t.Storage.Parameters)
	maps.Copy(p, t.Parameters)
	return p
}

func (p properties) isTrue(key string) bool  { return strings.EqualFold(p[key], "true") }
func (p properties) isFalse(key string) bool { return strings.EqualFold(p[key], "false") }

// name names a property in a message.
func (p properties) name(key string) string { return fmt.Sprintf("the property %s=%q", key, p[key]) }

// unsupported lists the properties of which weft knows only the usual value.
var unsupported = []struct {
	key, usual string
	fileTypes  []string
}{
	{"textinputformat.record.delimiter", "\n", []string{text}},
	{"serialization.last.column.takes.rest", "false", []string{text, sequence}},
	{"hive.serialization.decode.binary.as.base64", "true", []string{text, sequence}},
	{"orc.force.positional.evolution.level", "1", []string{orc}},
	{"orc.encrypt", "", []string{orc}},
	{"parquet.encryption.column.keys", "", []string{parquet}},
	{"parquet.encryption.footer.key", "", []string{parquet}},
	{"parquet.encryption.uniform.key", "", []string{parquet}},
}

// firstUnsupported names a property that weft does not implement for a file type; "" if there is none.
func (p properties) firstUnsupported(fileType string) string {
	for _, u := range unsupported {
		if slices.Contains(u.fileTypes, fileType) && !strings.EqualFold(cmp.Or(p[u.key], u.usual), u.usual) {
			return p.name(u.key)
		}
	}
	return ""
}

// headerLines returns how many lines Hive skips in each file, or names what weft does not implement. Only the
// table's properties count. Hive 4 ignores them unless the table is text; Hive 3 skips rows of any format.
func headerLines(t *metastore.Table, fileType string) (lines int, refused string) {
	const header, footer = "skip.header.line.count", "skip.footer.line.count"
	if t.IsOfHive4() && simpleName(t.Storage.InputFormat) != "TextInputFormat" {
		return 0, ""
	}
	p := tableProperties(t)
	switch lines, err := strconv.Atoi(cmp.Or(p[header], "0")); {
	case cmp.Or(p[footer], "0") != "0":
		return 0, p.name(footer)
	case err != nil:
		return 0, p.name(header)
	case lines > 0 && fileType != text:
		return 0, p.name(header) + " with " + fileType + " files"
	default:
		return max(lines, 0), ""
	}
}

const timestampFormats = "timestamp.formats"

// parsesTexts says that the SerDe converts the texts of lines to the types of their columns.
func (f format) parsesTexts() bool { return !f.isTyped() && f.Rows != csvRows }

// refuseWriting refuses a table whose properties would make Hive misread what weft writes.
func (w *writer) refuseWriting(t *metastore.Table, f format) error {
	p := propertiesOf(t, t.Storage)
	formats, err := hivetype.ParseTimeFormats(p[timestampFormats])
	misreads := err != nil || hivetype.MisreadsTimes(formats, !t.IsOfHive4())
	if !f.parsesTexts() || !misreads || !hasType(t.Storage.Columns, plugins.KindDatetime) {
		return nil
	}
	return w.fatal(plugins.ReasonConfig, "", "%s is not supported for writing; %s", p.name(timestampFormats), w.loadWorkaround(t))
}
