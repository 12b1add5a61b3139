package hive

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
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
			code, why = plugins.RowConversion, "ends with a blank, which the database of the metastore ignores"
		default:
			continue
		}
		return "", &plugins.RowError{Column: keys[i].Name, Code: code, Cause: fmt.Sprintf("the partition value %.60q %s", value, why)}
	}
	return name, nil
}

// partitioner finds the partition and the bucket of each row from its values.
type partitioner struct {
	*writer
	// columns has the place of each partition key in a batch; -1 for a static one.
	columns []int
	// names maps encoded values to partition names. distinct is the set of these names.
	names    map[string]string
	distinct map[string]bool
	key      []byte
	buckets  *bucketer // nil in a table without buckets
}

func (w *writer) newPartitioner() (_ *partitioner, err error) {
	p := &partitioner{writer: w, names: map[string]string{}, distinct: map[string]bool{}}
	for _, key := range w.planned.Keys {
		p.columns = append(p.columns, indexOf(w.planned.Written, key.Name))
	}
	if d := w.planned; d.Buckets.Count > 0 {
		p.buckets, err = newBucketer(d.Buckets, d.Columns, d.filled())
	}
	return p, err
}

// Begin implements filetarget.Partitioner. Hive has one partition for NULL and the empty text, which
// is read back as NULL.
func (p *partitioner) Begin(b *plugins.Batch) {
	for _, at := range p.columns {
		if at < 0 || b.Columns[at].Kind != plugins.KindString {
			continue
		}
		v := &b.Columns[at]
		isDefault := func(row int) bool {
			return len(v.Bytes(row)) == 0 || string(v.Bytes(row)) == metastore.DefaultPartition
		}
		first := 0
		for first < b.Rows && (v.IsNull(first) || !isDefault(first)) {
			first++
		}
		if first == b.Rows {
			continue
		}
		var changed plugins.Vector
		changed.Reset(v.Kind)
		for row := range b.Rows {
			if isDefault(row) {
				changed.AppendNull()
			} else {
				changed.Append(v, row)
			}
		}
		*v = changed
	}
}

// Group implements filetarget.Partitioner.
func (p *partitioner) Group(b *plugins.Batch, row int, refused *plugins.Refusals) (g filetarget.Group, err error) {
	if g.Partition, err = p.partition(b, row, refused); err == nil && p.buckets != nil {
		g.Prefix, err = p.buckets.prefix(b, row)
	}
	return g, err
}

// partition returns the name of a row's partition, or refuses the row.
func (p *partitioner) partition(b *plugins.Batch, row int, refused *plugins.Refusals) (string, error) {
	p.key = p.key[:0]
	for _, at := range p.columns {
		if at < 0 {
			continue
		}
		switch v := &b.Columns[at]; {
		case v.IsNull(row):
			p.key = append(p.key, 0)
		case v.InData():
			p.key = append(binary.AppendUvarint(p.key, uint64(len(v.Bytes(row))+2)), v.Bytes(row)...)
		default:
			p.key = binary.AppendVarint(append(p.key, 1), v.Ints[row])
		}
	}
	if name, ok := p.names[string(p.key)]; ok {
		return name, nil
	}
	values := slices.Clone(p.planned.Static)
	for i, at := range p.columns {
		if at >= 0 {
			values[i] = formatValue(&b.Columns[at], row)
		}
	}
	name, problem := partitionName(p.planned.Keys, values)
	if problem != nil {
		problem.Index = row
		refused.Add(*problem)
		return "", nil
	}
	p.names[string(p.key)], p.distinct[name] = name, true
	return name, p.limitPartitions(len(p.distinct), name)
}

func (w *writer) limitPartitions(count int, example string) error {
	if buckets := w.planned.Buckets.Count; count*buckets > mostGroups {
		return w.fatal(plugins.ReasonConfig, "no row is visible; load fewer partitions in one run",
			"the rows belong to at least %d partitions of %d buckets; a run can load %d buckets", count, buckets, mostGroups)
	}
	if count <= w.config.MaxPartitions {
		return nil
	}
	return w.fatal(plugins.ReasonConfig, "no row is visible; check the partition columns, or raise maxPartitions",
		"the rows belong to more than %d partitions, such as %s", w.config.MaxPartitions, example)
}
