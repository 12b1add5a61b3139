package kafka

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// oldEncoder makes the records of Addax, FlinkX or ChunJun. All name the columns by position.
type oldEncoder struct {
	config  *WriterConfig
	columns []plugins.Column
	names   []string
	// fields are the columns in the order of the value, and key those that choose the partition.
	fields, key []int
	number      plugins.Vector
}

func newOldEncoder(config *WriterConfig, columns []plugins.Column) (*encoder, error) {
	key, names := config.oldNames()
	e := &oldEncoder{config: config, columns: columns, names: names}
	if len(names) < len(columns) || e.isAddax() && len(names) > len(columns) {
		return nil, fault.Fatal(plugins.ReasonSchema, "list one name for each", "%s has %d names, but the reader has %d columns", key, len(names), len(columns))
	}
	for i, c := range columns {
		if c.Bits > 1 {
			return nil, fault.Fatal(plugins.ReasonSchema, "cast it to a number in the query", "the old tools have no common form for the bits of %q", c.Name)
		}
		e.fields = append(e.fields, i)
		isAlwaysKey := config.RecordsOf == toolFlinkX && slices.Contains([]string{"database", "schema", "table"}, names[i])
		if isAlwaysKey || slices.Contains(config.PartitionAssignColumns, names[i]) {
			e.key = append(e.key, i)
		}
	}
	if e.isAddax() {
		slices.SortStableFunc(e.fields, func(a, b int) int { return cmp.Compare(e.bucket(a), e.bucket(b)) })
	} else if config.RecordsOf == toolFlinkX {
		slices.SortFunc(e.key, func(a, b int) int { return cmp.Compare(names[a], names[b]) })
	}
	return &encoder{config: config, old: e}, nil
}

func (e *oldEncoder) isAddax() bool { return e.config.dialect == plugins.DialectDataX }

// bucket is the place of a field in Java's HashMap.
func (e *oldEncoder) bucket(i int) uint32 {
	size, hash := 16, uint32(javaHash(e.names[i]))
	for len(e.names) > size*3/4 {
		size *= 2
	}
	return (hash ^ hash>>16) % uint32(size)
}

// javaHash is String.hashCode.
func javaHash(text string) (hash int32) {
	for _, unit := range utf16.Encode([]rune(text)) {
		hash = 31*hash + int32(unit)
	}
	return hash
}

// oldProducerOptions has the partitioner of FlinkX and ChunJun. It takes the hash that encode has put into Partition.
func (c *WriterConfig) oldProducerOptions() []kgo.Opt {
	if c.dialect != plugins.DialectFlinkX {
		return nil
	}
	choose := func(record *kgo.Record, partitions int) int {
		rest := int(record.Partition) % partitions
		return max(rest, -rest)
	}
	return []kgo.Opt{kgo.RecordPartitioner(kgo.BasicConsistentPartitioner(func(string) func(*kgo.Record, int) int { return choose }))}
}

// encode fills a record, whose value it appends to room.
func (e *oldEncoder) encode(record *kgo.Record, room []byte, b *plugins.Batch, row int) ([]byte, error) {
	values, err := e.valuesOf(b, row)
	if err != nil {
		return room, err
	}
	start := len(room)
	room = e.appendObject(room, e.fields, values)
	switch record.Value = room[start:]; {
	case e.isAddax():
	case e.config.RecordsOf == toolFlinkX:
		key := e.flinkXKey(values)
		record.Key, record.Partition = []byte(key), javaHash(key)
	case e.key != nil: // ChunJun sends no key
		record.Partition = javaHash(string(e.appendObject(nil, e.key, values)))
	default:
		record.Partition = javaHash(string(record.Value))
	}
	return room, nil
}

func (e *oldEncoder) flinkXKey(values []oldValue) string {
	var parts []string
	for _, i := range e.key {
		if values[i].text != "" {
			parts = append(parts, values[i].text)
		}
	}
	if parts != nil || e.config.DataCompelOrder {
		return strings.Join(parts, "-")
	}
	for i, value := range values {
		parts = append(parts, e.names[i]+"="+value.text)
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func (e *oldEncoder) appendObject(dst []byte, fields []int, values []oldValue) []byte {
	dst = append(dst, '{')
	for _, i := range fields {
		if values[i].isOmitted {
			continue
		}
		if dst = append(e.appendString(dst, e.names[i]), ':'); values[i].isBare {
			dst = append(dst, values[i].text...)
		} else {
			dst = e.appendString(dst, values[i].text)
		}
		dst = append(dst, ',')
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), '}')
}

// appendString escapes as fastjson does for Addax, and Jackson for the others.
func (e *oldEncoder) appendString(dst []byte, text string) []byte {
	hex := "0123456789ABCDEF"
	if e.isAddax() {
		hex = "0123456789abcdef"
	}
	dst = append(dst, '"')
	for _, c := range []byte(text) {
		if c >= ' ' && c != '"' && c != '\\' {
			dst = append(dst, c)
		} else if i := strings.IndexByte("\"\\\b\f\n\r\t", c); i >= 0 {
			dst = append(dst, '\\', `"\bfnrt`[i])
		} else {
			dst = append(dst, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
		}
	}
	return append(dst, '"')
}
