package iceberg

import (
	"cmp"
	"encoding/binary"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/murmur3"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

type partitionSpec struct {
	ID     int              `json:"spec-id"`
	Fields []partitionField `json:"fields"`
}

type partitionField struct {
	Source    int    `json:"source-id"`
	ID        int    `json:"field-id"`
	Name      string `json:"name"`
	Transform string `json:"transform"`
}

const (
	firstPartitionID = 1000
	microsPerHour    = 3_600_000_000
	microsPerDay     = 24 * microsPerHour
)

func (s partitionSpec) isUnpartitioned() bool {
	return !slices.ContainsFunc(s.Fields, func(p partitionField) bool { return p.Transform != "void" })
}

// function splits bucket[16].
func (p partitionField) function() (name string, width int64) {
	name, argument, _ := strings.Cut(p.Transform, "[")
	width, _ = strconv.ParseInt(strings.TrimSuffix(argument, "]"), 10, 32) // 0 if there is none
	return name, width
}

var partitionCall = lazyregexp.New(`^(?:(bucket|truncate)\(\s*([1-9]\d{0,8})\s*,|(year|month|day|hour)s?\()\s*(.+?)\s*\)$`)

// parseSpec reads the setting partition, which has the syntax of Spark.
func parseSpec(entries []string, fields []field) (partitionSpec, error) {
	const hint = "write COLUMN, year(COLUMN), month(COLUMN), day(COLUMN), hour(COLUMN), bucket(16, COLUMN) or truncate(4, COLUMN)"
	spec := partitionSpec{Fields: []partitionField{}}
	for i, entry := range entries {
		column, suffix, p := entry, "", partitionField{ID: firstPartitionID + i, Transform: "identity"}
		if m := partitionCall().FindStringSubmatch(entry); m != nil {
			column, suffix, p.Transform = m[4], "_"+m[1]+m[3], cmp.Or(m[3], m[1]+"["+m[2]+"]")
		}
		at := indexOfName(fields, column)
		if at < 0 {
			return spec, fault.Fatal(plugins.ReasonConfig, hint, "the partition %q names no column of the table", entry)
		}
		p.Source, p.Name = fields[at].ID, fields[at].Name+suffix
		isTaken := slices.ContainsFunc(spec.Fields, func(other partitionField) bool { return other.Name == p.Name })
		if isTaken || suffix != "" && indexOfName(fields, p.Name) >= 0 {
			return spec, fault.Fatal(plugins.ReasonConfig, "rename the column, or remove the partition", "the partition %q needs the name %s, which is taken", entry, p.Name)
		}
		spec.Fields = append(spec.Fields, p)
	}
	return spec, nil
}

// partitionType returns the struct of the partition values of a spec.
func (m *metadata) partitionType(spec partitionSpec) (*hivetype.Type, error) {
	var fields []field
	for _, p := range spec.Fields {
		result := field{ID: p.ID, Name: p.Name, Type: fieldType{name: "int"}}
		switch name, _ := p.function(); name {
		case "day":
			result.Type.name = "date"
		case "identity", "truncate", "void":
			if source, ok := m.field(p.Source); ok {
				result.Type = source.Type
			}
		}
		fields = append(fields, result)
	}
	row, _, err := rowType(fields)
	return row, err
}

// transform turns a value that is not NULL into that of its partition. It may overwrite the value.
type transform func(value []byte) []byte

// transformOf returns nil if the type has no such transform.
func (p partitionField) transformOf(t *hivetype.Type) transform {
	name, width := p.function()
	kind := t.Value.Kind
	isBytes := kind == plugins.KindString || kind == plugins.KindBytes || kind == plugins.KindDecimal
	isTime := kind == plugins.KindDatetime || kind == plugins.KindTimestamp
	switch {
	case t.Nesting != hivetype.Primitive:
	case name == "identity":
		return func(value []byte) []byte { return value }
	case name == "bucket" && width > 0 && kind != plugins.KindBool && !lake.IsFloat(kind):
		return func(value []byte) []byte {
			if !isBytes {
				value = binary.LittleEndian.AppendUint64(value[:0], uint64(lake.IntegerOf(value)))
			}
			return binary.LittleEndian.AppendUint32(value[:0], murmur3.Sum32(value)&math.MaxInt32%uint32(width))
		}
	case name == "truncate" && width > 0 && t.FixedBytes == 0 && (isBytes || kind == plugins.KindInt64):
		return func(value []byte) []byte { return truncate(t, value, width) }
	case name == "hour" && isTime, (name == "day" || name == "month" || name == "year") && (isTime || kind == plugins.KindDate):
		return func(value []byte) []byte {
			micros := lake.IntegerOf(value)
			if !isTime {
				micros *= microsPerDay
			}
			return binary.LittleEndian.AppendUint32(value[:0], uint32(since1970(name, micros)))
		}
	}
	return nil
}

func roundDown(x, step int64) int64 { return x - (x%step+step)%step }

func since1970(unit string, micros int64) int64 {
	switch unit {
	case "hour":
		return roundDown(micros, microsPerHour) / microsPerHour
	case "day":
		return roundDown(micros, microsPerDay) / microsPerDay
	}
	year, month, _ := time.UnixMicro(micros).UTC().Date()
	if unit == "year" {
		return int64(year - 1970)
	}
	return int64((year-1970)*12 + int(month) - 1)
}

func truncate(t *hivetype.Type, value []byte, width int64) []byte {
	switch t.Value.Kind {
	case plugins.KindInt64:
		return lake.AppendInteger(value[:0], t, roundDown(lake.IntegerOf(value), width))
	case plugins.KindDecimal:
		n := bigOf(value)
		return lake.Shortest(fixedOf(n.Sub(n, new(big.Int).Mod(n, big.NewInt(width))), 16))
	case plugins.KindBytes:
		return value[:min(int64(len(value)), width)]
	}
	for at := range string(value) {
		if width--; width < 0 {
			return value[:at]
		}
	}
	return value
}
