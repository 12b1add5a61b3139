package hive

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// parseValue returns a vector with one partition value in the type of its column.
func parseValue(key plugins.Column, value string) (*plugins.Vector, error) {
	v := new(plugins.Vector)
	if value == metastore.DefaultPartition {
		v.Reset(key.Kind)
		v.AppendNull()
		return v, nil
	}
	if strings.HasPrefix(key.SourceType, "CHAR(") { // Hive pads some of these values, and others not
		value = strings.TrimRight(value, " ")
	}
	key.Rules = ""
	converter, err := plugins.NewConverter(plugins.Column{Name: key.Name, Kind: plugins.KindString}, key, nil)
	if err != nil {
		return nil, err
	}
	converter.RefuseLooseTexts()
	v.Reset(plugins.KindString)
	v.AppendString(value)
	var refused plugins.Refusals
	refused.Reset(1)
	if converter.Convert(v, &refused); refused.Len() > 0 {
		return nil, fmt.Errorf("partition column %q: %s", key.Name, refused.Rows()[0].Cause)
	}
	return v, nil
}

// formatValue returns a value as Hive writes it into the name of a partition.
func formatValue(v *plugins.Vector, row int) string {
	if v.IsNull(row) {
		return metastore.DefaultPartition
	}
	value := plugins.AppendText(nil, v, row, 6)
	if (v.Kind == plugins.KindDecimal || v.Kind == plugins.KindDatetime) && bytes.ContainsRune(value, '.') {
		value = bytes.TrimSuffix(bytes.TrimRight(value, "0"), []byte("."))
	}
	return string(value)
}

// canonical returns Hive's spelling of a partition value: 3 for the integer 03.
func canonical(key plugins.Column, value string) (string, error) {
	v, err := parseValue(key, value)
	if err != nil {
		return "", err
	}
	return formatValue(v, 0), nil
}

// canonicalValues returns the values in the name of a partition. A value that is invalid for
// its type is unchanged.
func canonicalValues(keys []metastore.Column, name string) []string {
	values := metastore.ValuesOf(name)
	values = append(values, make([]string, max(0, len(keys)-len(values)))...)[:len(keys)]
	for i := range keys {
		key, err := columnOf(keys[i])
		if err != nil || key.Kind == plugins.KindString && !hivetype.IsChar(key) {
			continue
		}
		if value, err := canonical(key, values[i]); err == nil {
			values[i] = value
		}
	}
	return values
}

// The limits of HDFS for the name of a folder, and of the metastore for that of a partition.
const (
	maxFolderBytes    = 255
	maxPartitionBytes = 767
)

// partitionName returns the name of a partition, or why there can be none with these values.
func partitionName(keys []metastore.Column, values []string) (string, *plugins.RowError) {
	name := metastore.Directory(keys, values)
	folders := strings.Split(name, "/")
	for i, value := range values {
		code, why := plugins.RowTooLong, ""
		switch {
		case len(folders[i]) > maxFolderBytes:
			why = fmt.Sprintf("needs a folder name of %d bytes; the limit is %d", len(folders[i]), maxFolderBytes)
		case len(name) > maxPartitionBytes:
			why = fmt.Sprintf("is part of a name of %d bytes; the limit is %d", len(name), maxPartitionBytes)
		case !utf8.ValidString(value) || strings.ContainsRune(value, 0):
			code, why = plugins.RowEncoding, "has bytes that the metastore cannot store"
		case strings.HasSuffix(value, " "):
			code, why = plugins.RowConversion, "ends with a space, which the database of the metastore ignores"
		default:
			continue
		}
		return "", &plugins.RowError{Column: keys[i].Name, Code: code, Cause: fmt.Sprintf("the partition value %.60q %s", value, why)}
	}
	return name, nil
}
